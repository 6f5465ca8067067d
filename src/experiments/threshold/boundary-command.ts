import { shellWord, toPercent } from "../../base/index.ts";
import { rangeValue, type ValueRange } from "./range.ts";

/** What `lightcone threshold` is asked for, apart from the document. */
export interface BoundaryQuestion {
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

export const USUAL_SHARE = 0.5;
export const USUAL_PRECISION = 0.02;
export const USUAL_RUNS = 2_000;

/**
 * Returns the command that reproduces a search, omitting default arguments. `file` is a scenario file, a run file or a
 * gallery name.
 */
export function boundaryCommand(
  file: string,
  {
    vary: [parameter, range],
    condition,
    set,
    probability = USUAL_SHARE,
    precision,
    confidence,
    maxRuns,
  }: BoundaryQuestion,
): string {
  const ends = `${rangeValue(range, range.low)}..${rangeValue(range, range.high)}`;
  return [
    "npx lightcone threshold",
    shellWord(file),
    `--vary ${shellWord(`${parameter}=${ends}`)}`,
    `--condition ${shellWord(condition)}`,
    ...set.map(([path, value]) => `--set ${shellWord(`${path}=${value}`)}`),
    ...(probability === USUAL_SHARE ? [] : [`--probability ${toPercent(probability)}%`]),
    ...(precision === USUAL_PRECISION ? [] : [`--precision ${toPercent(precision)}%`]),
    ...(confidence === undefined ? [] : [`--confidence ${toPercent(confidence)}%`]),
    ...(maxRuns === USUAL_RUNS ? [] : [`--max-runs ${maxRuns}`]),
  ].join(" ");
}
