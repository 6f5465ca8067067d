import { useEffect, useMemo, useState } from "react";
import {
  sampleVariations,
  type Factor,
  type SamplePlan,
  type SweepSource,
  type Variations,
} from "../../../../experiments/index.ts";
import { startCrew } from "../../../run/worker-pool/crew.ts";
import type { Settings } from "../../../shared/navigation/route.ts";
import { inWords } from "../sensitivity/find-matter.ts";
import { MOST_RUNS, readPlan } from "../form/read-plan.ts";
import { readFactors, readSample } from "./read-sample.ts";

interface Planned {
  /** Undefined if the plan is invalid, too large, or still pending. */
  readonly variations?: Variations;
  /** The reason the scenario rejects the bounds of a range. */
  readonly error?: string;
}

interface Answer extends Planned {
  /** Whether the result is still being computed. */
  readonly isPending: boolean;
  /** Caches variations that were already computed for the next inputs. */
  readonly accept: (vary: Settings, sample: string | undefined, variations: Variations) => void;
}

/** Debounce delay for typing. */
const QUIET_MS = 250;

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
): Answer {
  const [found, setFound] = useState<Planned & { readonly of: string }>({ of: "" });
  const key = keyOf(vary, sample);
  const all = useMemo(
    () => (sample === undefined ? readPlan(vary, seeds) : undefined),
    [vary, seeds, sample],
  );
  const asked = useMemo(() => readSampled(vary, sample), [vary, sample]);
  useEffect(() => {
    if (asked === undefined || found.of === key) return;
    let crew: ReturnType<typeof startCrew> | undefined;
    const timer = setTimeout(() => {
      const own = (crew = startCrew(1));
      own
        .doAll([asked.factors], async (api, factors) => ({
          settled: await api.settleFactors(source, factors),
        }))
        .then(([answer]) => {
          const { settled } = answer!;
          if (!settled.ok) return setFound({ of: key, error: inWords(settled.error) });
          setFound({ of: key, variations: sampleVariations(settled.value, asked.plan) });
        })
        .catch((error: unknown) => setFound({ of: key, error: String(error) }))
        .finally(() => own.stop());
    }, QUIET_MS);
    return () => {
      clearTimeout(timer);
      crew?.stop();
    };
    // Depend on the contents of the array instead of its identity.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [source, key]);
  const accept: Answer["accept"] = (next, points, variations) =>
    setFound({ of: keyOf(next, points), variations });
  if (sample === undefined)
    return { ...(all === undefined ? {} : { variations: all }), isPending: false, accept };
  if (asked === undefined || asked.plan.points * seeds > MOST_RUNS) return { isPending: false, accept };
  return found.of === key ? { ...found, isPending: false, accept } : { isPending: true, accept };
}

interface Sampled {
  readonly plan: SamplePlan;
  readonly factors: readonly Factor[];
}

function readSampled(vary: Settings, sample: string | undefined): Sampled | undefined {
  const plan = readSample(sample ?? "");
  const factors = readFactors(vary).flatMap((factor) => (factor.ok ? [factor.value] : []));
  return plan === undefined || vary.length === 0 || factors.length < vary.length
    ? undefined
    : { plan, factors };
}
