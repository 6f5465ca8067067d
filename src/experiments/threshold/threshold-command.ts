import { shellQuote, toPercent } from "../../base/index.ts";
import { rangeValue, type ValueRange } from "./range.ts";

/** The arguments of `lightcone threshold`, other than the scenario. */
export interface ThresholdArguments {
  readonly vary: readonly [parameter: string, range: ValueRange];
  readonly condition: string;
  readonly set: readonly (readonly [path: string, value: string])[];
  /** The fraction of runs in which the condition must hold. Default: 0.5. */
  readonly probability?: number;
  readonly precision: number;
  /** Default: 95%. */
  readonly confidence?: number;
  /** Maximum number of runs. */
  readonly maxRuns: number;
}

export const DEFAULT_THRESHOLD_PROBABILITY = 0.5;
export const DEFAULT_THRESHOLD_PRECISION = 0.02;
export const DEFAULT_THRESHOLD_RUNS = 2_000;

/**
 * Returns the command that reproduces a search, omitting default arguments. `file` is a scenario file, a run file or a
 * gallery name.
 */
export function formatThresholdCommand(
  file: string,
  {
    vary: [parameter, range],
    condition,
    set,
    probability = DEFAULT_THRESHOLD_PROBABILITY,
    precision,
    confidence,
    maxRuns,
  }: ThresholdArguments,
): string {
  const ends = `${rangeValue(range, range.low)}..${rangeValue(range, range.high)}`;
  return [
    "npx lightcone threshold",
    shellQuote(file),
    `--vary ${shellQuote(`${parameter}=${ends}`)}`,
    `--condition ${shellQuote(condition)}`,
    ...set.map(([path, value]) => `--set ${shellQuote(`${path}=${value}`)}`),
    ...(probability === DEFAULT_THRESHOLD_PROBABILITY ? [] : [`--probability ${toPercent(probability)}%`]),
    ...(precision === DEFAULT_THRESHOLD_PRECISION ? [] : [`--precision ${toPercent(precision)}%`]),
    ...(confidence === undefined ? [] : [`--confidence ${toPercent(confidence)}%`]),
    ...(maxRuns === DEFAULT_THRESHOLD_RUNS ? [] : [`--max-runs ${maxRuns}`]),
  ].join(" ");
}
