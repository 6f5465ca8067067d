import type { ReactNode } from "react";
import { outageName } from "../../shared/catalog/scenarios.ts";
import { hasLesson, isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { useCompared, useRun } from "../../run/state/run-store.ts";
import { setView, useIsHidden, useView, type WorkspaceTab } from "../../run/state/view-store.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { useTheme } from "../../shared/theme/theme-store.ts";
import { OutlineButton } from "../../shared/components/controls.tsx";
import { isBuiltIn } from "../../views/common/exercise-state.ts";
import { closeMap } from "../../views/consistency-map/open-map.ts";
import { openExperiment, openStudy } from "../../views/experiments/open-experiment.ts";
import { setShareOpen } from "../../views/share/share-store.ts";
import { WorkspaceBar, type BarTab } from "../../views/workspace/workspace-bar.tsx";

// Not needed until the run ends and has a verdict.
const RunResult = onDemand(async () => (await import("../../views/common/run-result.tsx")).RunResult);
const RunProgress = onDemand(
  async () => (await import("./run-progress.tsx")).RunProgress,
  <span className="quiet">Simulating: 0%</span>,
);

/** Returns the tabs that apply to the open run and that a teacher has not hidden. */
function useAvailableTabs(): readonly BarTab[] {
  const isLesson = useLesson(hasLesson);
  const isClassMode = useView((state) => state.hide !== undefined);
  const hasReport = useView((state) => state.report !== undefined);
  const hidesLesson = useIsHidden("lesson");
  const isReadOnly = useIsHidden("changes");
  // The other tabs would give away the answer that the teacher collects.
  if (useLesson(isWithheld) && isClassMode && !hidesLesson) return ["lesson"];
  return [
    ...(isLesson && !hidesLesson ? (["lesson"] as const) : []),
    "run",
    ...(isReadOnly ? [] : (["edit"] as const)),
    ...(isClassMode ? [] : (["compare", "experiments"] as const)),
    ...(isClassMode && !hasReport ? [] : (["report"] as const)),
  ];
}

/** Returns the tab to show. It is the Run tab if the selected one is unavailable. */
export function useWorkspaceTab(): WorkspaceTab {
  const selected = useView((state) => state.workspace);
  const isOpening = useRun((state) => state.info === undefined);
  return useAvailableTabs().includes(selected) || isOpening ? selected : "run";
}

/** The workspace bar of the open run. */
export function RunBar(): ReactNode {
  const title = useRun((state) => state.info?.title ?? (state.errors.length > 0 ? "Not opened" : "Opening…"));
  const file = useRun((state) => state.info?.file);
  const isReady = useRun((state) => state.info !== undefined && state.phase === "ready");
  const isClassMode = useView((state) => state.hide !== undefined);
  const isOfStudy = useRun(({ info }) => info?.set.some(([path]) => path === "study.cell") === true);
  const tabs = useAvailableTabs();
  const current = useWorkspaceTab();
  return (
    <WorkspaceBar
      title={title}
      outage={outageName(file)}
      isInGallery={file === undefined ? undefined : isBuiltIn(file)}
      tabs={isReady ? tabs : []}
      current={current}
      onSelect={selectTab}
      status={<Result isInLesson={current === "lesson"} />}
    >
      {isOfStudy && !isClassMode && <OutlineButton onClick={openStudy}>Back to the study</OutlineButton>}
      {isReady && !isClassMode && <OutlineButton onClick={() => setShareOpen(true)}>Share</OutlineButton>}
    </WorkspaceBar>
  );
}

function selectTab(tab: BarTab): void {
  if (tab === "experiments") return openExperiment();
  // The map of consistency models covers the Run tab. Leaving it for another tab must not go back in the history,
  // because that would also restore the previous URL.
  if (tab === "run") closeMap();
  setView({ workspace: tab, models: undefined });
}

/** Shows the run's main result in words, or the progress toward it. */
function Result({ isInLesson }: { readonly isInLesson: boolean }): ReactNode {
  const hasReport = useRun((state) => state.report !== undefined);
  const branch = useRun(({ info, phase }) => (phase === "ready" ? info?.branch : undefined));
  const isDone = useRun((state) => state.done);
  const isCompared = useCompared((state) => state.info !== undefined);
  const isProjector = useTheme((state) => state.isProjector);
  if (useIsHidden("details")) return null;
  if (!hasReport) return branch !== undefined && <RunProgress key={`${branch} ${isDone}`} />;
  return <RunResult side={isCompared ? "A" : undefined} isLink={!isProjector && !isInLesson} />;
}
