import { formatInputError, type InputError } from "../../../../base/index.ts";
import {
  runExperiment,
  RunWarnings,
  scenarioJobs,
  Sensitivity,
  type Factor,
  type PreparedSweep,
  type SensitivityResult,
  type SweepSource,
} from "../../../../experiments/index.ts";
import type { WorkerPool } from "../../../run/worker-pool/worker-pool.ts";
import type { Settings } from "../../../shared/navigation/route.ts";
import { parseVariedFactors, valuesOfFactor } from "../form/parse-plan.ts";

/** Progress and results of a sensitivity analysis. */
export interface SensitivityState {
  readonly factors: readonly Factor[];
  readonly units: PreparedSweep["units"];
  readonly warnings: PreparedSweep["warnings"];
  readonly runs: number;
  readonly expected: number;
  /** Updated after each of the two phases: Morris screening and Sobol indices. */
  readonly result?: SensitivityResult;
}

export const INITIAL_SENSITIVITY_STATE: SensitivityState = {
  factors: [],
  units: {},
  warnings: [],
  runs: 0,
  expected: 1,
};

/** Sample sizes. They are lower than the command-line defaults, to keep the UI interactive. */
export const MORRIS_TRAJECTORIES = 32;
export const SOBOL_SAMPLES = 64;

/**
 * Estimates the effect of each parameter and of their interactions on each metric. `effort` multiplies the number of
 * runs.
 */
export async function runSensitivityAnalysis(
  pool: WorkerPool,
  document: SweepSource,
  vary: Settings,
  requestedMetrics: readonly string[],
  effort: number,
  onProgress: (news: Partial<SensitivityState>) => void,
): Promise<string | undefined> {
  const all: Factor[] = [];
  for (const [index, factor] of parseVariedFactors(vary).entries()) {
    if (!factor.ok) return `${vary[index]![0]}: ${factor.error}`;
    all.push(factor.value);
  }
  const extremes = all.map((factor) => [factor.path, valuesOfFactor(factor)] as const);
  const [resolved, prepared, varied] = await Promise.all([
    pool.call((api) => api.resolveFactors(document, all)),
    pool.call((api) => api.prepareSweep(document, [], requestedMetrics)),
    pool.call((api) => api.prepareSweep(document, extremes, requestedMetrics)),
  ]);
  if (!resolved.ok) return formatErrorLines(resolved.error);
  if (!prepared.ok) return formatErrorLines(prepared.error.errors);
  const { source, columns, units } = prepared.value;
  const scenarioMetrics = columns.results.flatMap(({ kind, name }) => (kind === "metric" ? [name] : []));
  const metrics = requestedMetrics.length > 0 ? requestedMetrics : scenarioMetrics;
  if (metrics.length === 0) return "The scenario has no metrics. Enter a metric to measure.";
  const factors = resolved.value;
  const search = new Sensitivity({
    factors,
    metrics,
    trajectories: MORRIS_TRAJECTORIES * effort,
    points: SOBOL_SAMPLES * effort,
    seeds: 1,
    confidence: 0.95,
  });
  const { warnings } = varied.ok ? varied.value : prepared.value;
  onProgress({ factors, units, warnings, expected: search.progress.expected });
  const runWarnings = new RunWarnings();
  await runExperiment(search, pool.executor(scenarioJobs(source)), {
    signal: pool.signal,
    onResults: (rows) => runWarnings.take(rows),
    // Recompute the result only at the end of a round, when the analysis has received all finished runs. It cannot
    // change in between.
    onProgress: (progress) =>
      onProgress(
        progress.runs === search.progress.runs ? { ...progress, result: search.result() } : progress,
      ),
  });
  onProgress({ warnings: [...warnings, ...runWarnings.warnings()] });
  return undefined;
}

export const formatErrorLines = (errors: readonly InputError[]): string =>
  errors.map(formatInputError).join("\n");
