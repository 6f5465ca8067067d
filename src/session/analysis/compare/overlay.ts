import type { Series } from "../figures/figure-data.ts";
import { intervalFor, pointTimes, seriesValues, type RunSoFar } from "../figures/run-series.ts";
import { hasLoad, nodesNamed } from "../figures/time-series.ts";

interface Overlay {
  readonly timesUs: readonly number[];
  readonly goodput: readonly Series[];
  readonly offered: readonly Series[];
}

/** Returns the goodput and the offered load of runs at the same times, or undefined unless all of them have load. */
export function overlayRuns(runs: readonly (RunSoFar & { readonly label: string })[]): Overlay | undefined {
  if (!runs.every(({ info }) => hasLoad(info))) return undefined;
  const untilUs = Math.max(...runs.map(({ info }) => info.untilUs));
  const intervalUs = intervalFor(untilUs);
  // The older branch is the baseline, which has the same style in the ranking of mitigations.
  const baseline = Math.min(...runs.map(({ info }) => info.branch));
  const seriesOf = (name: "goodput" | "offered-load"): Series[] =>
    runs.map((run) => ({
      label: run.label,
      ...(run.info.branch === baseline ? { tone: "ink" } : { tone: "blue", dash: "dashed" }),
      values: seriesValues(run, name, nodesNamed(run.info, "clients"), intervalUs),
    }));
  return {
    timesUs: pointTimes(untilUs, intervalUs),
    goodput: seriesOf("goodput"),
    offered: seriesOf("offered-load"),
  };
}
