import type { ComponentType, LazyExoticComponent } from "react";
import { BuildPanel } from "../../views/build/on-demand.ts";
import { Diagrams } from "../../views/compare/on-demand.tsx";
import { ScenarioView } from "../../views/editor/on-demand.tsx";
import { LessonPanel } from "../../views/lesson/on-demand.tsx";
import type { HiddenPart } from "../../run/state/view-store.ts";
import { onDemand, onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";

// These views are loaded when they are first shown.
const EventsTable = onDemand(async () => (await import("../../views/tables/events-table.tsx")).EventsTable);
const HistoryTable = onDemand(
  async () => (await import("../../views/tables/history-table.tsx")).HistoryTable,
);
const SelectionPanel = onDemand(
  async () => (await import("../../views/inspector/inspector.tsx")).SelectionPanel,
);
const VerdictsPanel = onDemand(
  async () => (await import("../../views/inspector/inspector.tsx")).VerdictsPanel,
);
const RunPanel = onDemand(async () => (await import("./run-panel.tsx")).RunPanel);
const Charts = onDemandWithoutSuspense(async () => (await import("../../views/charts/charts.tsx")).Charts);

/** A view of the run. To add one, create a component in its own folder and add an entry to `VIEWS`. */
export interface View {
  readonly id: string;
  readonly title: string;
  /**
   * The UI section that this view belongs to. If a teacher hides that section in a link for students, the view is
   * hidden.
   */
  readonly part: HiddenPart;
  readonly Component: ComponentType | LazyExoticComponent<ComponentType>;
  /** Whether the view is a tab only in narrow windows. In wide windows it is a side panel. */
  readonly narrowOnly?: boolean;
  /** Whether the tab is omitted in narrow windows, where a button in another view opens it instead. */
  readonly noNarrowTab?: boolean;
  /** Whether the view requires a run that records individual events. */
  readonly showsEvents?: boolean;
}

export const VIEWS: readonly View[] = [
  { id: "build", part: "changes", title: "Build", Component: BuildPanel, narrowOnly: true },
  { id: "lesson", part: "lesson", title: "Lesson", Component: LessonPanel, narrowOnly: true },
  { id: "space-time", part: "views", title: "Space-time", Component: Diagrams, showsEvents: true },
  { id: "selection", part: "details", title: "Nodes", Component: SelectionPanel, narrowOnly: true },
  { id: "verdicts", part: "details", title: "Verdicts", Component: VerdictsPanel, narrowOnly: true },
  { id: "events", part: "views", title: "Events", Component: EventsTable, showsEvents: true },
  { id: "history", part: "views", title: "History", Component: HistoryTable, showsEvents: true },
  { id: "charts", part: "views", title: "Charts", Component: Charts },
  { id: "scenario", part: "changes", title: "Scenario", Component: ScenarioView, noNarrowTab: true },
  { id: "parameters", part: "changes", title: "Run", Component: RunPanel, narrowOnly: true },
];
