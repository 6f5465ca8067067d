import { ChevronDownIcon, ChevronUpIcon } from "lucide-react";
import { Tabs } from "radix-ui";
import { Suspense, type ReactNode } from "react";
import { ZoomTools } from "../../views/diagram/zoom-tools.tsx";
import { hasLesson, useLesson } from "../../run/state/lesson-store.ts";
import { useIsPhone } from "../../shared/browser/use-media.ts";
import { useCompared, useRun } from "../../run/state/run-store.ts";
import { setView, useView } from "../../run/state/view-store.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { handlePageKeys } from "../../views/playback/keys.ts";
import { VIEWS } from "./views.ts";
import { formatSeconds, formatTimestamp } from "../../shared/format/time.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";

const NoEventsNotice = onDemand(async () => (await import("./no-events-notice.tsx")).NoEventsNotice);

/** Views that are empty until the simulation reaches the playhead. */
const RUN_DATA_VIEWS: readonly string[] = ["space-time", "events", "history", "charts"];

/** Renders the tabbed views below the topology view. */
export function ViewTabs(): ReactNode {
  return <Panels isNarrow={false} />;
}

/** Renders the tabs for a narrow window, where every panel except the topology view is a tab. */
export function NarrowPanels(): ReactNode {
  return <Panels isNarrow />;
}

function Panels({ isNarrow }: { readonly isNarrow: boolean }): ReactNode {
  const isPhone = useIsPhone();
  const requestedTab = useView((state) => state.tab);
  const isLesson = useLesson(hasLesson);
  const isBuilding = useView((state) => state.isBuilding === true);
  const hide = useView((state) => state.hide) ?? "";
  const isMissing: Readonly<Record<string, boolean>> = { lesson: !isLesson, build: !isBuilding };
  const views = VIEWS.filter(
    (view) =>
      (view.narrowOnly !== true || isNarrow) &&
      isMissing[view.id] !== true &&
      !hide.split(" ").includes(view.part),
  );
  const tabs = views.filter((view) => !isNarrow || view.noNarrowTab !== true);
  const hasServices = useRun((state) => state.data?.samples !== undefined);
  const isCounted = useRun((state) => state.info?.isCounted) === true;
  const isCompared = useCompared((state) => state.info !== undefined);
  const defaultTab = isBuilding ? (isNarrow ? "build" : "scenario") : hasServices ? "charts" : "space-time";
  const tab = views.some((view) => view.id === requestedTab) ? requestedTab : defaultTab;
  return (
    <Tabs.Root className="views" value={tab} onValueChange={(next) => setView({ tab: next })}>
      <div className="view-bar">
        <Tabs.List className="view-list" aria-label="Views of this run">
          {tabs.map(({ id, title }) => (
            <Tabs.Trigger key={id} className="view-tab" value={id} onKeyDown={handlePageKeys}>
              {title}
            </Tabs.Trigger>
          ))}
        </Tabs.List>
        {!isPhone && (
          <div className="view-ends">
            {tab === "space-time" && <ZoomTools />}
            {!isNarrow && <TopologyToggle />}
          </div>
        )}
      </div>
      {isCompared && tab !== "space-time" && RUN_DATA_VIEWS.includes(tab) && (
        <p>Run A only. Swap to see run B.</p>
      )}
      {views.map(({ id, Component, showsEvents }) => (
        <Tabs.Content key={id} className="view-body" value={id} tabIndex={-1}>
          {id === tab && (
            <Suspense fallback={<p className="table-empty quiet">Loading…</p>}>
              {isCounted && showsEvents === true ? <NoEventsNotice /> : <Component />}
            </Suspense>
          )}
        </Tabs.Content>
      ))}
      {RUN_DATA_VIEWS.includes(tab) && <Computing />}
    </Tabs.Root>
  );
}

/** Hides or shows the topology view, to make space for a long text or table. */
function TopologyToggle(): ReactNode {
  const isTall = useView((state) => state.isViewTall);
  return (
    <button
      type="button"
      className="small"
      aria-pressed={isTall}
      aria-label="Hide the topology"
      title={isTall ? "Show the topology" : "Hide the topology"}
      onClick={() => setView({ isViewTall: !isTall })}
    >
      {isTall ? <ChevronDownIcon /> : <ChevronUpIcon />}
    </button>
  );
}

/** Shows a placeholder over the diagram, charts, and tables until the simulation reaches the playhead. */
function Computing(): ReactNode {
  const targetUs = usePlayhead((state) => (state.isProvisional ? state.timeUs : undefined));
  const computedUs = useRun((state) => (targetUs === undefined ? 0 : state.computedUs));
  if (targetUs === undefined || computedUs >= targetUs) return null;
  return (
    <p className="views-computing quiet">
      Computing the run up to {formatTimestamp(targetUs)}
      {computedUs > 0 && `, ${formatSeconds(computedUs, 1)} s done`}…
    </p>
  );
}
