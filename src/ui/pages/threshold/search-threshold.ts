import {
  ThresholdSearch,
  RECOVERED_CONDITION,
  conditionSettings,
  isSatisfied,
  RunWarnings,
  DEFAULT_THRESHOLD_PROBABILITY,
  type ThresholdResult,
  type LoadSearchPlan,
  type SkippedFaultRuns,
  type SweepJob,
  type SweepRow,
  type SweepSource,
} from "../../../experiments/index.ts";
import type { WorkerPool } from "../../run/worker-pool/worker-pool.ts";
import { findCapacity, type Capacity } from "./capacity.ts";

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
   * The estimate from all of `runs`. Undefined until the first batch of runs, which spans the whole load range, has
   * finished.
   */
  readonly result?: ThresholdResult;
  /** Whether the search has finished. */
  readonly isSettled: boolean;
  /** Present once the search has finished. */
  readonly warnings?: readonly string[];
  readonly skippedFaultRuns?: SkippedFaultRuns | undefined;
  /** Measured last, and only if the system does not recover at high loads. */
  readonly capacity?: Capacity;
}

/** Cached run results, keyed by settings and seed. */
export type RowCache = Map<string, SweepRow>;

/** Precision of the threshold search. It is coarser than the command-line default, to keep the UI interactive. */
export const PRECISION = 0.05;
export const MAX_THRESHOLD_RUNS = 600;

/**
 * Searches for the highest load at which the scenario recovers from its faults without intervention. Performs the same
 * runs as `lightcone threshold`.
 */
export async function searchThreshold(
  pool: WorkerPool,
  source: SweepSource,
  question: LoadSearchPlan,
  cache: RowCache,
  onProgress: (soFar: ThresholdSearchState) => void,
): Promise<void> {
  const [parameter, range] = question.vary;
  const search = new ThresholdSearch({
    parameter,
    range,
    isWhole: false,
    condition: RECOVERED_CONDITION,
    share: DEFAULT_THRESHOLD_PROBABILITY,
    confidence: 0.95,
    precision: PRECISION,
    mostRuns: MAX_THRESHOLD_RUNS,
  });
  const withCondition = { ...source, set: [...source.set, ...conditionSettings(RECOVERED_CONDITION)] };
  let soFar: ThresholdSearchState = { runs: [], expected: search.progress.expected, isSettled: false };
  const update = (patch: Partial<ThresholdSearchState>): void => onProgress((soFar = { ...soFar, ...patch }));
  const found = new RunWarnings();
  for (let jobs = search.next(); jobs.length > 0; jobs = search.next()) {
    const rows = await runAll(pool, withCondition, jobs, cache, (row) => {
      const runs = [...soFar.runs, toThresholdRun(row)];
      update({ runs, ...(soFar.result && { result: search.result(runs.slice(search.progress.runs)) }) });
    });
    search.take(rows);
    found.take(rows);
    update({ expected: search.progress.expected, result: search.result() });
  }
  update({ isSettled: true, warnings: found.warnings(), skippedFaultRuns: found.skippedFaultRuns });
  const { kind, holds, point = 0 } = search.result();
  const isDownAbove = (kind === "found" && holds === "up-to") || kind === "nowhere";
  if (!isDownAbove) return;
  update({
    capacity: await findCapacity(source, question, point, (faultFree, jobs) =>
      runAll(pool, faultFree, jobs, cache),
    ),
  });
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

function runAll(
  pool: WorkerPool,
  source: SweepSource,
  jobs: readonly SweepJob[],
  cache: RowCache,
  onRow?: (row: SweepRow) => void,
): Promise<SweepRow[]> {
  return pool.doAll(
    jobs,
    async (api, job) => {
      const key = JSON.stringify([source.set, job.set, job.seed]);
      const row = cache.get(key) ?? (await api.row(source, job));
      cache.set(key, row);
      return row;
    },
    onRow,
  );
}
