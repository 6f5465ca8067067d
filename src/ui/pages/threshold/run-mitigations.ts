import type { MitigationSet, Mitigation, MitigationRun } from "../../../experiments/index.ts";
import { findScenario, readNext } from "../../shared/catalog/scenarios.ts";
import type { WorkerPool } from "../../run/worker-pool/worker-pool.ts";
import type { ThresholdUrl } from "../../views/experiments/threshold-url.ts";
import { loadRunSource, type RunSource } from "../../run/worker-pool/run-source.ts";

/** Results of the mitigation runs, which all use the same seed. */
export interface MitigationResults {
  readonly mitigations: MitigationSet;
  readonly seed: string;
  readonly from: RunSource;
  /** Completed runs, keyed by `Mitigation.description`. The baseline run without a mitigation has the key `NO_MITIGATION`. */
  readonly runs: ReadonlyMap<string, MitigationRun>;
}

export const NO_MITIGATION = "";

/** Cached mitigation runs, keyed by settings and seed. */
export type MitigationCache = Map<string, MitigationRun>;

/**
 * Runs each mitigation that is described in the scenario's lesson or in the next lesson, and a baseline without one.
 */
export async function runMitigations(
  pool: WorkerPool,
  current: RunSource,
  { of, seed: requestedSeed }: ThresholdUrl,
  cache: MitigationCache,
  onProgress: (tried: MitigationResults) => void,
): Promise<void> {
  const head = findScenario(of);
  const following = head && (await readNext(head));
  const next = following && (await loadRunSource({ of: following.name }));
  const nextSource = next?.ok === true ? next.value : undefined;
  const mitigations = await pool.call((api) => api.findMitigations(current.source, nextSource?.source));
  if (mitigations === undefined) return;
  const { list, source, isFromNextLesson } = mitigations;
  const seed = requestedSeed ?? mitigations.seed;
  const from = isFromNextLesson ? nextSource! : current;
  let runs: MitigationResults["runs"] = new Map();
  onProgress({ mitigations, seed, from, runs });
  const baseline: Mitigation = {
    description: NO_MITIGATION,
    set: [],
    atUs: Math.min(...list.map(({ atUs }) => atUs)),
  };
  await Promise.all(
    [baseline, ...list].map(async (mitigation) => {
      const key = JSON.stringify([source.set, mitigation.set, seed]);
      const run = cache.get(key) ?? (await pool.call((api) => api.runMitigation(source, mitigation, seed)));
      cache.set(key, run);
      runs = new Map(runs).set(mitigation.description, run);
      onProgress({ mitigations, seed, from, runs });
    }),
  );
}
