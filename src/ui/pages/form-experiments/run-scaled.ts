import {
  DEFAULT_SCALED_SEEDS,
  parseScale,
  runExperiment,
  SCALE_FORMS,
  ScaledRun,
  scenarioJobs,
  type ScaledRunResult,
  type SweepRow,
  type SweepSource,
} from "../../../experiments/index.ts";
import type { WorkerPool } from "../../run/worker-pool/worker-pool.ts";
import { commandLine, type Flag } from "../../views/experiments/command-line.ts";
import { formatFormErrors, withLabels, type Field, type Values } from "./fields.ts";

export const SCALED_RUN_FIELDS: readonly Field[] = [
  {
    name: "scale",
    label: "Scale",
    alias: "--scale",
    initial: "auto",
    suggestions: ["auto", "1/10", "1/100", "1/1000"],
    hint: "The fraction of the replicas and of the load to simulate, such as 1/100, or auto.",
    validate: (text) =>
      parseScale(text) === undefined
        ? `Enter auto or a fraction between 0 and 1: ${SCALE_FORMS.join(", ")}.`
        : undefined,
  },
  {
    name: "confirm",
    label: "Confirm at full size",
    hint: "Tests the estimates with one full-size run.",
    isCheckbox: true,
  },
  {
    name: "seeds",
    label: "Runs per scale",
    initial: String(DEFAULT_SCALED_SEEDS),
    range: [2, 500],
    isRequired: true,
    isAdvanced: true,
  },
];

export function scaledRunCommand(source: SweepSource, values: Values): string {
  const seeds = Number(values["seeds"]);
  const flags: Flag[] = [["--scale", values["scale"]!.trim()]];
  if (seeds !== DEFAULT_SCALED_SEEDS) flags.push(["--seeds", String(seeds)]);
  if (values["confirm"] === "true") flags.push(["--confirm"]);
  return commandLine("run", source, flags);
}

export interface ScaledRunState {
  readonly runs: number;
  readonly expected: number;
  /** The completed share of the work of the scaled runs. */
  readonly share: number;
  /** The work of the scaled runs, in full-size runs. */
  readonly cost?: number;
  /** Present once the scaled runs have finished. The full-size run, if any, adds its values later. */
  readonly result?: ScaledRunResult;
  /** What keeps the scenario from scaling: one message per component or setting. */
  readonly refusals?: readonly string[];
}

/** Makes the same runs as `lightcone run --scale`. */
export async function runScaled(
  pool: WorkerPool,
  source: SweepSource,
  values: Values,
  onProgress: (patch: Partial<ScaledRunState>) => void,
): Promise<void> {
  const plan = await pool.call((api) => api.planScaledRun(source, parseScale(values["scale"]!.trim())!));
  if (!plan.ok)
    return onProgress({
      refusals: plan.error.map((error) =>
        error.file === "--scale"
          ? withLabels(formatFormErrors([error]), SCALED_RUN_FIELDS)
          : withLabels(error.problem, []),
      ),
    });
  const executor = pool.executor(scenarioJobs(plan.value.source));
  // The estimates appear before the slow full-size run starts. The second pass finds the scaled runs in the cache.
  for (const confirms of values["confirm"] === "true" ? [false, true] : [false]) {
    const experiment = new ScaledRun(plan.value, { seeds: Number(values["seeds"]), confirms });
    const finished: SweepRow[] = [];
    onProgress({ expected: experiment.progress.expected, cost: experiment.cost });
    await runExperiment(experiment, executor, {
      signal: pool.signal,
      onProgress({ runs }, rows) {
        finished.push(...rows);
        onProgress({ runs, share: experiment.shareOf(finished) });
      },
    });
    if (pool.signal.aborted) return;
    onProgress({ result: experiment.result() });
  }
}
