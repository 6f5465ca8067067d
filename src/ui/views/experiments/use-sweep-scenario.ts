import { err, formatInputError, type Result } from "../../../base/index.ts";
import type { FuzzTarget, ModelBounds, SweepFormInfo } from "../../../experiments/index.ts";
import { loadRunSource, type ScenarioRef, type RunSource } from "../../run/worker-pool/run-source.ts";
import { useExperiment, type ExperimentState } from "../../run/worker-pool/use-experiment.ts";

/** A scenario loaded for an experiment. */
export interface SweepScenario extends SweepFormInfo {
  readonly from: RunSource;
  /** Whether the scenario has a load to vary and a fault to recover from, or else what it lacks. */
  readonly threshold: Result<unknown, string>;
  /** Whether the scenario can run at the scale `auto`. */
  readonly isScalable: boolean;
  /** What the fuzzer would test, or why it could not find a violation. */
  readonly fuzzed: Result<{ readonly target: FuzzTarget }, string>;
  /** The gauges that a rare-event search can watch, or why that search does not apply. */
  readonly gauges: Result<readonly string[], string>;
  /** The scenario's model checking bounds, or why it cannot be model checked. */
  readonly modelBounds: Result<ModelBounds, string>;
}

interface Loaded {
  readonly scenario?: SweepScenario;
}

/** Loads the scenario identified by a URL. */
export function useSweepScenario(ref: ScenarioRef): ExperimentState<Loaded> {
  return useExperiment<Loaded>(
    ["scenario", ref.of, ref.seed, ref.set ?? []],
    {},
    async (pool, onProgress) => {
      const from = await loadRunSource(ref);
      if (!from.ok) return from.error;
      const { source } = from.value;
      const info = await pool.call((api) => api.readSweepFormInfo(source));
      if (!info.ok) return info.error.map((error) => formatInputError(error)).join("\n");
      const gauges = await pool.call((api) => api.findRareGauges(source));
      const modelBounds = await pool.call((api) => api.readModelBounds(source));
      const threshold = await pool.call((api) => api.planLoadSearch(source));
      const { ok: isScalable } = await pool.call((api) => api.planScaledRun(source, "auto"));
      const read = await pool.call((api) => api.readFuzzTarget(source));
      const fuzzed =
        read.ok && (read.value.target.requiredChecks.length > 0 || read.value.target.workload !== undefined)
          ? read
          : err("This scenario has no checks that could fail.");
      return onProgress({
        scenario: { from: from.value, ...info.value, threshold, isScalable, fuzzed, gauges, modelBounds },
      });
    },
    { maxWorkers: 1 },
  );
}
