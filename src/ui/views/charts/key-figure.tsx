import type { ReactNode } from "react";
import { BIN_US, figureOf, type HistoryBar } from "../../../session/index.ts";
import { isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { selectOn, useSide } from "../../run/state/sides.ts";
import { onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";
import { RunFigure } from "./run-figure.tsx";
import { pauseAt, useRunSoFar, useSeenUs } from "./use-run-so-far.ts";
import "./charts.css";

const SweepFigure = onDemandWithoutSuspense(async () => (await import("./sweep-figure.tsx")).SweepFigure);

/** A history is redrawn at most this many times during playback. */
const HISTORY_STEPS = 2_000;

/**
 * Draws the key figure of the surrounding side's run, up to the playhead. It fills its container. Violations, and the
 * results of other runs, stay hidden until the lesson's question is answered.
 */
export function KeyFigure(): ReactNode {
  const run = useRunSoFar();
  const side = useSide();
  const checks = useRun((state) => state.report?.checks);
  // A concept page shows a run of its own, to which the question of an earlier lesson does not apply.
  const isHidden = useLesson(isWithheld) && runNow().info !== undefined;
  const figure = run && figureOf(run.info);
  const seenUs = useSeenUs(figure?.kind === "history" ? run!.info.untilUs / HISTORY_STEPS : BIN_US);
  if (run === undefined || figure === undefined) return null;
  const onSeek = (timeUs: number, bar?: HistoryBar): void => {
    pauseAt(timeUs);
    if (bar?.operation !== undefined) selectOn(side, { kind: "operation", index: bar.operation });
  };
  return (
    <div className="key-figure">
      {figure.vary === undefined ? (
        <RunFigure
          {...{ run, figure, seenUs, onSeek }}
          checks={isHidden ? undefined : (checks ?? [])}
          playhead={side.playhead}
        />
      ) : (
        <SweepFigure {...{ figure, isHidden }} info={run.info} />
      )}
    </div>
  );
}
