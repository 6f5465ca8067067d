import { useEffect, useMemo, useState } from "react";
import {
  sampleVariations,
  type Factor,
  type SamplePlan,
  type SweepSource,
  type Variations,
} from "../../../../experiments/index.ts";
import { startWorkerPool } from "../../../run/worker-pool/worker-pool.ts";
import type { Settings } from "../../../shared/navigation/route.ts";
import { formatErrorLines } from "../sensitivity/run-sensitivity.ts";
import { MAX_SWEEP_RUNS, parseSamplePlan, parseSweepPlan, parseVariedFactors } from "../form/parse-plan.ts";

interface VariationsResult {
  /** Undefined if the plan is invalid, too large, or still pending. */
  readonly variations?: Variations;
  /** Error message, set if sampling failed, for example because the scenario rejects a bound of a range. */
  readonly error?: string;
}

interface VariationsState extends VariationsResult {
  /** Whether the result is still being computed. */
  readonly isPending: boolean;
  /**
   * Caches already computed `variations` for the given `vary` and `sample`. The hook then returns them for those inputs
   * instead of sampling again.
   */
  readonly accept: (vary: Settings, sample: string | undefined, variations: Variations) => void;
}

/** Debounce delay for typing. */
const DEBOUNCE_MS = 250;

const keyOf = (vary: Settings, sample: string | undefined): string => JSON.stringify([vary, sample]);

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
  const [found, setFound] = useState<VariationsResult & { readonly of: string }>({ of: "" });
  const key = keyOf(vary, sample);
  const all = useMemo(
    () => (sample === undefined ? parseSweepPlan(vary, seeds) : undefined),
    [vary, seeds, sample],
  );
  const request = useMemo(() => parseSampleRequest(vary, sample), [vary, sample]);
  useEffect(() => {
    if (request === undefined || found.of === key) return;
    let pool: ReturnType<typeof startWorkerPool> | undefined;
    const timer = setTimeout(() => {
      const activePool = (pool = startWorkerPool(1));
      activePool
        .call((api) => api.resolveFactors(source, request.factors))
        .then((factors) => {
          if (!factors.ok) return setFound({ of: key, error: formatErrorLines(factors.error) });
          setFound({ of: key, variations: sampleVariations(factors.value, request.plan) });
        })
        .catch((error: unknown) => setFound({ of: key, error: String(error) }))
        .finally(() => activePool.stop());
    }, DEBOUNCE_MS);
    return () => {
      clearTimeout(timer);
      pool?.stop();
    };
    // Depend on the contents of the array instead of its identity.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [source, key]);
  const accept: VariationsState["accept"] = (next, points, variations) =>
    setFound({ of: keyOf(next, points), variations });
  if (sample === undefined)
    return { ...(all === undefined ? {} : { variations: all }), isPending: false, accept };
  if (request === undefined || request.plan.points * seeds > MAX_SWEEP_RUNS)
    return { isPending: false, accept };
  return found.of === key ? { ...found, isPending: false, accept } : { isPending: true, accept };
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
