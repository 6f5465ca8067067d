import {
  Optimizer,
  combinationsOf,
  conditionSettings,
  isSatisfied,
  parseSearchCondition,
  parseCost,
  RunWarnings,
  type OptimizeResult,
  type SweepSource,
  type Variations,
} from "../../../../experiments/index.ts";
import type { WorkerPool } from "../../../run/worker-pool/worker-pool.ts";
import { formatErrorLines } from "../sensitivity/run-sensitivity.ts";
import { formatCombination } from "../measure-labels.ts";
import { runAll } from "../use-experiment.ts";

/** An optimization problem: a constraint and a cost to minimize. */
export interface OptimizationProblem {
  readonly vary: Variations;
  /** The constraint: a claim expression or a boolean metric. */
  readonly keep: string;
  /** A formula over the varied parameters, or a metric. */
  readonly cost: string;
}

export interface OptimizationState {
  readonly runs: number;
  readonly expected: number;
  readonly warnings: readonly string[];
  readonly result?: OptimizeResult;
  /** Seed of a run that violated the constraint, for each combination that has one. */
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

/** Searches for the cheapest combination that meets the constraint. Performs the same runs as `lightcone optimize`. */
export async function runOptimization(
  pool: WorkerPool,
  document: SweepSource,
  { vary, keep, cost }: OptimizationProblem,
  onProgress: (news: Partial<OptimizationState>) => void,
): Promise<string | undefined> {
  const names = vary.map(([path]) => path);
  const price = parseCost(cost, names);
  if (!price.ok) {
    const { problem, offset, nearest } = price.error;
    return `Cost: ${problem} (column ${offset + 1}).${nearest === undefined ? "" : ` Did you mean "${nearest}"?`}`;
  }
  const points = combinationsOf(vary);
  const { value } = price;
  const invalidPoint =
    value.kind === "known" ? points.find((point) => Number.isNaN(value.of(point))) : undefined;
  if (invalidPoint !== undefined) return `The cost is not a number for ${formatCombination(invalidPoint)}.`;
  const condition = parseSearchCondition(keep);
  const constrained = { ...document, set: [...document.set, ...conditionSettings(condition)] };
  const [answer] = await pool.doAll([constrained], async (api, one) => ({
    prepared: await api.prepareSweep(one, vary, value.kind === "metric" ? [value.metric] : []),
  }));
  const { prepared } = answer!;
  if (!prepared.ok) return formatErrorLines(prepared.error.errors);
  const { source, units, warnings } = prepared.value;
  if (condition.kind === "metric" && units[condition.text] !== "1 or 0")
    return `"${keep}" is a metric, not a condition: compare it, as in "metric(${keep}) < 50".`;
  const common = { share: REQUIRED_PROBABILITY, confidence: 0.95, mostRuns: MAX_RUNS_PER_COMBINATION };
  const search = new Optimizer({ points, cost: value, condition, ...common });
  const found = new RunWarnings();
  const failed = new Map<string, string>();
  onProgress({ warnings, expected: search.progress.expected });
  for (let jobs = search.next(); jobs.length > 0; jobs = search.next()) {
    const { runs } = search.progress;
    const rows = await runAll(pool, source, jobs, (done) => onProgress({ runs: runs + done }));
    search.take(rows);
    found.take(rows);
    for (const row of rows)
      if (row.longRun === undefined && isSatisfied(condition, row) === false)
        failed.set(JSON.stringify(row.set), row.seed);
    onProgress({ result: search.result(), expected: search.progress.expected, failed: new Map(failed) });
  }
  onProgress({ warnings: [...warnings, ...found.warnings()] });
  return undefined;
}
