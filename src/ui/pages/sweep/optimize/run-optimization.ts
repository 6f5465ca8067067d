import {
  Optimizer,
  conditionSettings,
  isSatisfied,
  parseOptimization,
  runExperiment,
  RunWarnings,
  scenarioJobs,
  type OptimizeResult,
  type SweepSource,
  type Variations,
} from "../../../../experiments/index.ts";
import type { WorkerPool } from "../../../run/worker-pool/worker-pool.ts";
import { formatErrorLines } from "../sensitivity/run-sensitivity.ts";

/** An optimization problem: a constraint and a cost to minimize. */
export interface OptimizationProblem {
  readonly vary: Variations;
  /** The constraint: a claim expression or a boolean metric. */
  readonly constraint: string;
  /** The quantity to minimize. It is either the name of a metric or a formula in terms of the varied parameters. */
  readonly cost: string;
}

export interface OptimizationState {
  readonly runs: number;
  readonly expected: number;
  readonly warnings: readonly string[];
  readonly result?: OptimizeResult;
  /**
   * Maps a combination of parameter values, as JSON, to the seed of a run that violated the constraint with those
   * values. Combinations without such a run have no entry.
   */
  readonly failed: ReadonlyMap<string, string>;
}

export const INITIAL_OPTIMIZATION_STATE: OptimizationState = {
  runs: 0,
  expected: 1,
  warnings: [],
  failed: new Map(),
};

/** Fraction of runs in which the constraint must hold. */
const REQUIRED_PROBABILITY = 0.95;
export const MAX_RUNS_PER_COMBINATION = 400;

/** The form's label for each flag that an input error can name. */
const FIELD_LABELS: Readonly<Record<string, string>> = {
  "--vary": "Vary",
  "--constraint": "Constraint",
  "--minimize": "Minimize",
};

/** Searches for the cheapest combination that meets the constraint. Performs the same runs as `lightcone optimize`. */
export async function runOptimization(
  pool: WorkerPool,
  document: SweepSource,
  { vary, constraint, cost }: OptimizationProblem,
  onProgress: (news: Partial<OptimizationState>) => void,
): Promise<string | undefined> {
  const plan = parseOptimization({
    vary,
    constraint,
    minimize: cost,
    probability: REQUIRED_PROBABILITY,
    maxRuns: MAX_RUNS_PER_COMBINATION,
  });
  if (!plan.ok)
    return formatErrorLines(
      plan.error.map((error) => ({ ...error, file: FIELD_LABELS[error.file] ?? error.file })),
    );
  const { condition } = plan.value;
  const constrained = { ...document, set: [...document.set, ...conditionSettings(condition)] };
  const metrics = plan.value.cost.kind === "metric" ? [plan.value.cost.metric] : [];
  const prepared = await pool.call((api) => api.prepareSweep(constrained, vary, metrics));
  if (!prepared.ok) return formatErrorLines(prepared.error.errors);
  const { source, warnings } = prepared.value;
  const search = new Optimizer(plan.value);
  const runWarnings = new RunWarnings();
  const failed = new Map<string, string>();
  onProgress({ warnings, expected: search.progress.expected });
  await runExperiment(search, pool.executor(scenarioJobs(source)), {
    signal: pool.signal,
    onResults(rows) {
      runWarnings.take(rows);
      for (const row of rows)
        if (row.longRun === undefined && isSatisfied(condition, row) === false)
          failed.set(JSON.stringify(row.set), row.seed);
    },
    onProgress(progress) {
      // Recompute the result only at the end of a search round, when the optimizer has received all finished runs. It
      // cannot change in between.
      const isRoundOver = progress.runs === search.progress.runs;
      onProgress(isRoundOver ? { ...progress, result: search.result(), failed: new Map(failed) } : progress);
    },
  });
  onProgress({ warnings: [...warnings, ...runWarnings.warnings()] });
  return undefined;
}
