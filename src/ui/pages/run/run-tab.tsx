import { ChevronDownIcon, ChevronUpIcon } from "lucide-react";
import { Tabs } from "radix-ui";
import type { ReactNode } from "react";
import { CompareDiagram } from "../../views/compare/compare-diagram.tsx";
import { CompareTopology } from "../../views/compare/compare-topology.tsx";
import { SpaceTime } from "../../views/diagram/space-time.tsx";
import { TopologyView } from "../../views/topology/topology-view.tsx";
import { ZoomTools } from "../../views/diagram/zoom-tools.tsx";
import { Inspector } from "../../views/inspector/inspector.tsx";
import { useIsPhone, useIsTall } from "../../shared/browser/use-media.ts";
import { useCompared, useRun } from "../../run/state/run-store.ts";
import { useSelection } from "../../run/state/selection-store.ts";
import { setView, useIsHidden, useView } from "../../run/state/view-store.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { handlePageKeys } from "../../views/playback/keys.ts";
import { Computing, PlaybackBar } from "../../views/playback/playback-bar.tsx";
import { useTheme } from "../../shared/theme/theme-store.ts";
import { OutlineButton, ToolButton } from "../../shared/components/controls.tsx";
import { edit } from "../../run/engine/run-edits.ts";

const EventsTable = onDemand(async () => (await import("../../views/tables/events-table.tsx")).EventsTable);
const HistoryTable = onDemand(
  async () => (await import("../../views/tables/history-table.tsx")).HistoryTable,
);
const Charts = onDemand(async () => (await import("../../views/charts/charts.tsx")).Charts);

/** The views of a run. `showsEvents` marks those that need a run that records individual events. */
export const VIEWS = [
  { id: "topology", title: "Topology", Component: Overview, showsEvents: false },
  { id: "space-time", title: "Space-time", Component: Diagrams, showsEvents: true },
  { id: "events", title: "Events", Component: EventsTable, showsEvents: true },
  { id: "history", title: "History", Component: HistoryTable, showsEvents: true },
  { id: "charts", title: "Charts", Component: Charts, showsEvents: false },
] as const;

/** Shows the run in one large view, with the inspector and the playback bar. */
export function RunTab(): ReactNode {
  const hasRun = useRun((state) => state.info !== undefined);
  const hasServices = useRun((state) => state.data?.samples !== undefined);
  const isProjector = useTheme((state) => state.isProjector);
  const isTall = useIsTall();
  const isPhone = useIsPhone();
  const isViewTall = useView((state) => state.isViewTall);
  const hasViews = !useIsHidden("views") && hasRun;
  const isHistory = useView((state) => state.tab === "history");
  const hasSelection = useSelection((state) => state.selection.kind !== "none");
  // On a projector, the inspector takes space only to show the details of an operation from the history.
  const hasInspector = !useIsHidden("details") && hasRun && (!isProjector || (isHistory && hasSelection));
  // A cluster's topology stays above the other views, if both fit.
  const isStacked = !hasServices && !isPhone && (isTall || !isProjector);
  return (
    <div className="run-tab">
      <main className="center pane">
        {(!hasViews || (isStacked && !isViewTall)) && <Topologies />}
        {hasViews && <Views isStacked={isStacked} />}
      </main>
      {hasInspector && <Inspector />}
      <PlaybackBar />
    </div>
  );
}

function Views({ isStacked }: { readonly isStacked: boolean }): ReactNode {
  const views = isStacked ? VIEWS.slice(1) : VIEWS;
  const tab = useView((state) => state.tab);
  const { id, Component, showsEvents } = views.find((view) => view.id === tab) ?? views[0];
  const isCounted = useRun((state) => state.info?.isCounted) === true;
  const isCompared = useCompared((state) => state.info !== undefined);
  const isPhone = useIsPhone();
  return (
    <Tabs.Root
      className="views stack"
      data-view={id}
      value={id}
      onValueChange={(next) => setView({ tab: next })}
    >
      <div className="view-bar actions">
        <Tabs.List className="segments" aria-label="Views of this run">
          {views.map((view) => (
            <Tabs.Trigger key={view.id} value={view.id} onKeyDown={handlePageKeys}>
              {view.title}
            </Tabs.Trigger>
          ))}
        </Tabs.List>
        <div className="view-ends">
          {id === "space-time" && !isPhone && <ZoomTools />}
          {isStacked && <TopologyToggle />}
        </div>
      </div>
      {isCompared && id !== "space-time" && id !== "topology" && (
        <p>Run A only. Swap to see run B, or use the Compare tab to see both.</p>
      )}
      <Tabs.Content className="view-body pane" value={id} tabIndex={-1}>
        {isCounted && showsEvents ? <NoEventsNotice /> : <Component />}
      </Tabs.Content>
      <Computing />
    </Tabs.Root>
  );
}

export function Topologies(): ReactNode {
  return useCompared((state) => state.info !== undefined) ? <CompareTopology /> : <TopologyView />;
}

export function Diagrams(): ReactNode {
  return useCompared((state) => state.info !== undefined) ? <CompareDiagram /> : <SpaceTime />;
}

/** Shows the topology. For a run with services, the default charts appear below it, if both fit. */
function Overview(): ReactNode {
  const hasServices = useRun((state) => state.data?.samples !== undefined);
  const isCompared = useCompared((state) => state.info !== undefined);
  const isProjector = useTheme((state) => state.isProjector);
  const fitsCharts = useIsTall() || !isProjector;
  return (
    <>
      <div className="center pane">
        <Topologies />
      </div>
      {hasServices && !isCompared && fitsCharts && (
        <div className="overview-charts stack">
          <Charts />
        </div>
      )}
    </>
  );
}

/** Hides or shows the topology view, to make space for a long text or table. */
function TopologyToggle(): ReactNode {
  const isTall = useView((state) => state.isViewTall);
  return (
    <ToolButton
      aria-pressed={isTall}
      aria-label="Hide the topology"
      title={isTall ? "Show the topology" : "Hide the topology"}
      onClick={() => setView({ isViewTall: !isTall })}
    >
      {isTall ? <ChevronDownIcon /> : <ChevronUpIcon />}
    </ToolButton>
  );
}

/** Replaces the per-event views when the run does not record individual events. */
function NoEventsNotice(): ReactNode {
  const isReadOnly = useIsHidden("changes");
  return (
    <div className="table-empty">
      <p className="quiet">
        This run counts its messages and operations instead of recording each one, which saves memory in long
        runs. The charts and the topology show the counts.
      </p>
      <p>
        <OutlineButton
          disabled={isReadOnly}
          onClick={() => void edit({ do: "set", path: "run.record", value: "full" })}
        >
          Record every event
        </OutlineButton>
      </p>
    </div>
  );
}
