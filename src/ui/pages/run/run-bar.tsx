import { useEffect, useEffectEvent, useState, type ReactNode } from "react";
import { setStopped, useEvaluationProgress } from "../../run/engine/pump.ts";
import { hasLesson, isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { isStopped as isRunStopped, useCompared, useRun } from "../../run/state/run-store.ts";
import { setView, useIsHidden, useView, type WorkspaceTab } from "../../run/state/view-store.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { formatTimeEstimate } from "../../shared/format/time.ts";
import { useTheme } from "../../shared/theme/theme-store.ts";
import { OutlineButton, TextButton } from "../../shared/components/controls.tsx";
import { isBuiltIn } from "../../views/common/exercise-state.ts";
import { closeMap } from "../../views/consistency-map/open-map.ts";
import { openExperiment } from "../../views/experiments/open-experiment.ts";
import { setShareOpen } from "../../views/share/share-store.ts";
import { WorkspaceBar, type BarTab } from "../../views/workspace/workspace-bar.tsx";

// Not needed until the run ends and has a verdict.
const RunResult = onDemand(async () => (await import("../../views/common/run-result.tsx")).RunResult);

/** Returns the tabs that apply to the open run and that a teacher has not hidden. */
function useAvailableTabs(): readonly BarTab[] {
  const isLesson = useLesson(hasLesson);
  const isClassMode = useView((state) => state.hide !== undefined);
  const hidesLesson = useIsHidden("lesson");
  const isReadOnly = useIsHidden("changes");
  // The other tabs would give away the answer that the teacher collects.
  if (useLesson(isWithheld) && isClassMode && !hidesLesson) return ["lesson"];
  return [
    ...(isLesson && !hidesLesson ? (["lesson"] as const) : []),
    "run",
    ...(isReadOnly ? [] : (["edit"] as const)),
    ...(isClassMode ? [] : (["compare", "experiments"] as const)),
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
  const tabs = useAvailableTabs();
  const current = useWorkspaceTab();
  return (
    <WorkspaceBar
      title={title}
      isInGallery={file === undefined ? undefined : isBuiltIn(file)}
      tabs={isReady ? tabs : []}
      current={current}
      onSelect={selectTab}
      status={<Result isInLesson={current === "lesson"} />}
    >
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
  if (!hasReport) return branch !== undefined && <Progress key={`${branch} ${isDone}`} />;
  return <RunResult side={isCompared ? "A" : undefined} isLink={!isProjector && !isInLesson} />;
}

/** The time over which the speed is measured. Shorter work shows no time left and cannot be stopped. */
const MEASURE_MS = 2_000;

function Progress(): ReactNode {
  const { info, done, budget, computedUs } = useRun((state) => state);
  const isStopped = useRun(isRunStopped);
  const evaluated = useEvaluationProgress((all) => all[info?.branch ?? -1] ?? 0);
  const fraction = done ? evaluated : computedUs / (info?.untilUs ?? Infinity);
  const fractionNow = useEffectEvent(() => fraction);
  const [fractionPerMs, setSpeed] = useState(0);
  useEffect(() => {
    const [startMs, start] = [performance.now(), fractionNow()];
    const measure = (): void => setSpeed((fractionNow() - start) / (performance.now() - startMs));
    const timer = isStopped ? undefined : setInterval(measure, MEASURE_MS);
    return () => clearInterval(timer);
  }, [isStopped]);
  if (info === undefined) return null;
  if (budget !== undefined) return <span className="quiet">Stopped: limit of {budget}</span>;
  const percent = Math.floor(fraction * 100);
  if (fractionPerMs <= 0 && !isStopped)
    return <span className="quiet">{done ? "Checking…" : `Simulating: ${percent}%`}</span>;
  const leftS = Math.ceil((1 - fraction) / fractionPerMs / 1_000);
  // The first few percent include the start of a worker, which would inflate the estimate.
  const limit = percent < 5 ? "" : ` up to ${formatTimeEstimate(leftS * 1_000)} left`;
  // To confirm an outage, the checks continue the run. They usually end well before the limit, at an unknown time.
  const [running, stopped] = done
    ? [`Checking…${limit}`, "Stopped without a verdict"]
    : [`Simulating: ${percent}%, ${leftS} s left`, `Stopped at ${percent}%`];
  return (
    <span className="quiet">
      {isStopped ? stopped : running}{" "}
      <TextButton onClick={() => setStopped(!isStopped)}>{isStopped ? "Proceed" : "Stop"}</TextButton>
    </span>
  );
}
