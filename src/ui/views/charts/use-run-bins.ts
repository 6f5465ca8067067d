import { useEffect, useState } from "react";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { RunBins } from "./run-bins.ts";

export interface BinnedRun {
  readonly bins: RunBins;
  /** Number of fully played bins. Later bins are hidden. */
  readonly shown: number;
  /** Fraction of the available run data that has been processed, in [0, 1]. */
  readonly progress: number;
}

/** Polling interval once the bins are up to date. */
const POLL_INTERVAL_MS = 250;
/** Time budget for one batch, so that binning does not block rendering. */
const TIME_BUDGET_MS = 8;

/** Returns the bins of the current run. Computes them incrementally and updates them as the run grows and plays. */
export function useRunBins(): BinnedRun | undefined {
  const info = useRun((state) => state.info);
  const data = useRun((state) => state.data);
  const [counted, setCounted] = useState<BinnedRun>();
  useEffect(() => {
    if (info === undefined || data === undefined) return;
    const bins = new RunBins(info, data);
    let lastState = "";
    let timer = 0;
    const count = (): void => {
      const endMs = performance.now() + TIME_BUDGET_MS;
      const isDone = bins.extend(() => performance.now() > endMs);
      const { progress } = bins;
      const shown = shownBins(bins);
      const state = `${shown} ${data.columns.length} ${data.pending.length} ${progress}`;
      if (state !== lastState) setCounted({ bins, shown, progress });
      lastState = state;
      timer = window.setTimeout(count, isDone ? POLL_INTERVAL_MS : 0);
    };
    count();
    return () => clearTimeout(timer);
  }, [info, data]);
  return counted;
}

function shownBins({ bins }: RunBins): number {
  const { seenUs } = playheadNow();
  return seenUs >= (runNow().info?.untilUs ?? Infinity) ? bins.count : Math.floor(seenUs / bins.widthUs);
}
