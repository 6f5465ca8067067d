import type { ComponentType, LazyExoticComponent } from "react";
import { BuildPanel } from "../../views/build/on-demand.ts";
import { Diagrams } from "../../views/compare/on-demand.tsx";
import { ScenarioView } from "../../views/editor/on-demand.tsx";
import { LessonPanel } from "../../views/lesson/on-demand.tsx";
import type { HiddenPart } from "../../run/state/view-store.ts";
import { onDemand, soonOnDemand } from "../../shared/components/on-demand.tsx";

// Views other than the first are loaded when they are chosen.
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
const Charts = soonOnDemand(async () => (await import("../../views/charts/charts.tsx")).Charts);

/** One view of the run. To add one: a component in a folder of its own, and a line here. */
export interface View {
  readonly id: string;
  readonly title: string;
  /** With what a teacher hides it from a class. */
  readonly part: HiddenPart;
  readonly Component: ComponentType | LazyExoticComponent<ComponentType>;
  /** In a narrow window the panels beside the stage are views as well. */
  readonly narrowOnly?: boolean;
  /** A phone has no room for its tab: a button in another view leads to it. */
  readonly noNarrowTab?: boolean;
  /** It has nothing to show of a run that only counts. */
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
