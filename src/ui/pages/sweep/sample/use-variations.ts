import { useMemo } from "react";
import {
  sampleVariations,
  type Factor,
  type SamplePlan,
  type SweepSource,
  type Variations,
} from "../../../../experiments/index.ts";
import type { Settings } from "../../../shared/navigation/route.ts";
import { formatErrorLines } from "../sensitivity/run-sensitivity.ts";
import { MAX_SWEEP_RUNS, parseSamplePlan, parseSweepPlan, parseVariedFactors } from "../form/parse-plan.ts";
import { DEBOUNCED, useExperiment } from "../../../run/worker-pool/use-experiment.ts";

interface VariationsState {
  /** Undefined if the plan is invalid, too large, or still pending. */
  readonly variations?: Variations | undefined;
  /** Error message, set if sampling failed, for example because the scenario rejects a bound of a range. */
  readonly error?: string | undefined;
  /** Whether the result is still being computed. */
  readonly isPending?: boolean;
}

/**
 * Returns the points of a sweep: all combinations, or a sample. Sampling is asynchronous because a worker must first
 * determine which parameters are integers.
 */
export function useVariations(
  source: SweepSource,
  vary: Settings,
  seeds: number,
  sample: string | undefined,
): VariationsState {
  const all = useMemo(
    () => (sample === undefined ? parseSweepPlan(vary, seeds) : undefined),
    [vary, seeds, sample],
  );
  const request = parseSampleRequest(vary, sample);
  const isSampled = request !== undefined && request.plan.points * seeds <= MAX_SWEEP_RUNS;
  const { phase, results, error } = useExperiment<Pick<VariationsState, "variations">>(
    isSampled ? ["sample", source, vary, sample] : undefined,
    {},
    async (pool, onProgress) => {
      const factors = await pool.call((api) => api.resolveFactors(source, request!.factors));
      if (!factors.ok) return formatErrorLines(factors.error);
      return onProgress({ variations: sampleVariations(factors.value, request!.plan) });
    },
    DEBOUNCED,
  );
  return isSampled ? { ...results, error, isPending: phase === "running" } : { variations: all };
}

interface SampleRequest {
  readonly plan: SamplePlan;
  readonly factors: readonly Factor[];
}

function parseSampleRequest(vary: Settings, sample: string | undefined): SampleRequest | undefined {
  const plan = parseSamplePlan(sample ?? "");
  const factors = parseVariedFactors(vary).flatMap((factor) => (factor.ok ? [factor.value] : []));
  return plan === undefined || vary.length === 0 || factors.length < vary.length
    ? undefined
    : { plan, factors };
}
