import { timeBins, BIN_US, type TimeBins } from "../../../../session/index.ts";

export interface LoadBins extends TimeBins {
  /** End of the last bin, which may be shorter than the others. */
  readonly endUs: number;
}

/**
 * Returns the time bins for a run's load charts. They end at the run's end time (`untilUs`), rounded down to a multiple
 * of the metrics sampling interval (`BIN_US`). No bin is narrower than that interval.
 */
export function loadBins(untilUs: number): LoadBins {
  const endUs = Math.max(1, Math.floor(untilUs / BIN_US)) * BIN_US;
  const widthUs = Math.max(BIN_US, timeBins(endUs).widthUs);
  return { widthUs, count: Math.ceil(endUs / widthUs), endUs };
}

/** Returns the start and end of a bin, in microseconds. */
export function binSpan({ widthUs, endUs }: LoadBins, bin: number): readonly [fromUs: number, toUs: number] {
  return [bin * widthUs, Math.min(endUs, (bin + 1) * widthUs)];
}
