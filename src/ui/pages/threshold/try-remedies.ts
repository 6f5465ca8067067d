import type { Remedies, Remedy, RemedyRun } from "../../../experiments/index.ts";
import { findScenario, readNext } from "../../shared/catalog/scenarios.ts";
import type { Crew } from "../../run/worker-pool/crew.ts";
import type { BoundaryAddress } from "../../views/experiments/boundary-address.ts";
import { runSource, type RunSource } from "../../run/worker-pool/run-source.ts";

/** Results of the mitigation runs, which all use the same seed. */
export interface Tried {
  readonly remedies: Remedies;
  readonly seed: string;
  readonly from: RunSource;
  /** Completed runs, keyed by `Remedy.say`. The baseline run without a mitigation has the key `NO_MITIGATION`. */
  readonly runs: ReadonlyMap<string, RemedyRun>;
}

export const ALONE = "";

/** Cached mitigation runs, keyed by settings and seed. */
export type KnownRuns = Map<string, RemedyRun>;

/** Runs each mitigation that the scenario's lesson or the following lesson describes. */
export async function tryRemedies(
  crew: Crew,
  own: RunSource,
  { of, seed: asked }: BoundaryAddress,
  known: KnownRuns,
  onNews: (tried: Tried) => void,
): Promise<void> {
  const head = findScenario(of);
  const following = head && (await readNext(head));
  const next = following && (await runSource({ of: following.name }));
  const nextSource = next?.ok === true ? next.value : undefined;
  const [remedies] = await crew.doAll([own.source], async (api, one): Promise<Remedies | undefined> =>
    api.remedies(one, nextSource?.source),
  );
  if (remedies === undefined) return;
  const { list, source, isNext } = remedies;
  const seed = asked ?? remedies.seed;
  const from = isNext ? nextSource! : own;
  let runs: Tried["runs"] = new Map();
  onNews({ remedies, seed, from, runs });
  const alone: Remedy = { description: ALONE, set: [], atUs: Math.min(...list.map(({ atUs }) => atUs)) };
  await crew.doAll(
    [alone, ...list],
    async (api, remedy) => {
      const key = JSON.stringify([source.set, remedy.set, seed]);
      const run = known.get(key) ?? (await api.remedyRun(source, remedy, seed));
      known.set(key, run);
      return run;
    },
    (run, { description }) => {
      runs = new Map(runs).set(description, run);
      onNews({ remedies, seed, from, runs });
    },
  );
}
