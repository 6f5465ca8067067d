import { formatInputError } from "../../../base/index.ts";
import {
  CapacitySearch,
  parseScale,
  SCALE_FORMS,
  ScaledThresholdSearch,
  type ScaledThresholdResult,
  ThresholdSearch,
  RECOVERED_CONDITION,
  conditionSettings,
  isSatisfied,
  runExperiment,
  RunWarnings,
  scenarioJobs,
  DEFAULT_THRESHOLD_PROBABILITY,
  type Capacity,
  type ThresholdResult,
  type LoadSearchPlan,
  type SkippedFaultRuns,
  type SweepRow,
  type SweepSource,
} from "../../../experiments/index.ts";
import type { ThresholdUrl } from "../../views/experiments/experiment-urls.ts";
import type { WorkerPool } from "../../run/worker-pool/worker-pool.ts";

/** One run of the search. */
export interface ThresholdRun {
  readonly at: number;
  readonly seed: string;
  /** Whether the system recovered. Undefined if the run was too short to decide. */
  readonly didHold: boolean | undefined;
  /** Whether the run exceeded `run.limits`. */
  readonly hasStoppedEarly?: true;
  /** The value of `run.until` if the run had to be extended. */
  readonly extendedTo?: string;
}

export interface ThresholdSearchState {
  /** In order of completion. */
  readonly runs: readonly ThresholdRun[];
  readonly expected: number;
  /**
   * The estimate of the highest load at which the scenario recovers, computed from all of `runs`. Undefined until the
   * first batch of runs, which spans the whole load range, has finished.
   */
  readonly result?: ThresholdResult | ScaledThresholdResult;
  /** Whether the search has finished. */
  readonly isFinished: boolean;
  /** Present once the search has finished. */
  readonly warnings?: readonly string[];
  readonly skippedFaultRuns?: SkippedFaultRuns | undefined;
  /**
   * The load that the system sustains without faults, in requests per second. It is measured after the search, and only
   * if the search found one of these results:
   *
   * - The system stops recovering above some load.
   * - The system fails to recover at every load in the range.
   */
  readonly capacity?: Capacity;
}

/** Precision of the threshold search. It is coarser than the command-line default, to keep the UI interactive. */
export const PRECISION = 0.05;
export const MAX_THRESHOLD_RUNS = 600;

/**
 * Searches for the highest load at which the scenario recovers from its faults without intervention. Performs the same
 * runs as `lightcone threshold`.
 *
 * @returns An error message if the scenario cannot be scaled as requested.
 */
export async function searchThreshold(
  pool: WorkerPool,
  source: SweepSource,
  plan: LoadSearchPlan,
  { scale, confirm }: Pick<ThresholdUrl, "scale" | "confirm">,
  onProgress: (soFar: ThresholdSearchState) => void,
): Promise<string | undefined> {
  const [parameter, range] = plan.vary;
  const searchPlan = {
    parameter,
    range,
    isInteger: false,
    condition: RECOVERED_CONDITION,
    probability: DEFAULT_THRESHOLD_PROBABILITY,
    confidence: 0.95,
    precision: PRECISION,
    maxRuns: MAX_THRESHOLD_RUNS,
  };
  const withCondition = { ...source, set: [...source.set, ...conditionSettings(RECOVERED_CONDITION)] };
  let search: ThresholdSearch | ScaledThresholdSearch = new ThresholdSearch(searchPlan);
  if (scale !== undefined) {
    const request = parseScale(scale);
    if (request === undefined) return `"${scale}" is not a scale. Use one of ${SCALE_FORMS.join(", ")}.`;
    const scales = await pool.call((api) => api.planThresholdScales(withCondition, searchPlan, request));
    if (!scales.ok) return scales.error.map(formatInputError).join("\n").replace("--scale", "Scale");
    search = new ScaledThresholdSearch(searchPlan, scales.value, confirm);
  }
  let state: ThresholdSearchState = { runs: [], expected: search.progress.expected, isFinished: false };
  const update = (patch: Partial<ThresholdSearchState>): void => onProgress((state = { ...state, ...patch }));
  const runWarnings = new RunWarnings();
  const { signal } = pool;
  await runExperiment(search, pool.executor(scenarioJobs(withCondition)), {
    signal,
    onResults: (rows) => runWarnings.take(rows),
    onProgress({ expected }, rows) {
      const runs = [...state.runs, ...rows.map(toThresholdRun)];
      const processedRuns = search.progress.runs;
      update({
        runs,
        expected,
        ...(processedRuns > 0 && { result: search.result(runs.slice(processedRuns)) }),
      });
    },
  });
  if (signal.aborted) return undefined;
  const result = search.result();
  update({
    result,
    isFinished: true,
    warnings: runWarnings.warnings(),
    skippedFaultRuns: runWarnings.skippedFaultRuns,
  });
  const { kind, holds, point = 0 } = result;
  const failsAtHighLoad = (kind === "found" && holds === "up-to") || kind === "nowhere";
  // Measuring the capacity would take full-size runs.
  if (!failsAtHighLoad || scale !== undefined) return undefined;
  const capacity = new CapacitySearch(source, plan, point);
  await runExperiment(capacity, pool.executor(scenarioJobs(capacity.source)), { signal });
  if (!signal.aborted) update({ capacity: capacity.result() });
  return undefined;
}

function toThresholdRun(row: SweepRow): ThresholdRun {
  return {
    at: Number.parseFloat(row.set[0]![1]),
    seed: row.seed,
    didHold: isSatisfied(RECOVERED_CONDITION, row),
    ...(row.exceededLimit === undefined ? {} : { hasStoppedEarly: true }),
    ...(row.extendedTo === undefined ? {} : { extendedTo: row.extendedTo }),
  };
}
