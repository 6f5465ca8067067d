import { err, ok, validateSeed, type InputError, type Result } from "../../base/index.ts";
import { ENGINE, type Scenario } from "../../scenario/index.ts";
import type { SavedRun, ScenarioSource } from "../api.ts";
import { Branches, type RetentionLimits } from "./branches.ts";

/**
 * An open run: the scenario file as it was opened, and the tree of branches (the original run and its edited variants).
 */
export interface OpenedRun {
  readonly source: ScenarioSource;
  readonly branches: Branches;
  readonly notice?: string;
}

/** Starts a run of the scenario that was parsed from `source`. */
export function openRun(
  source: ScenarioSource,
  scenario: Scenario,
  retention: RetentionLimits,
): Result<OpenedRun, readonly InputError[]> {
  const seed = source.seed ?? scenario.seed;
  const seedFailure = seedError(seed);
  if (seedFailure !== undefined) return err([seedFailure]);
  return ok({ source, branches: new Branches({ scenario, seed }, source.set ?? [], retention) });
}

/** Serializes the branch tree. `shown` is the branch to activate when it is restored. */
export function saveTree({ source, branches }: OpenedRun, shown = branches.active): SavedRun {
  const tree = branches.listed(shown);
  const indexById = new Map(tree.map(({ id }, position) => [id, position]));
  const { main } = branches;
  return {
    lightcone: "run",
    version: 1,
    engine: ENGINE,
    file: source.file,
    text: source.text,
    seed: main.seed,
    set: source.set ?? [],
    branches: tree.slice(1).map(({ id, name }) => {
      const branch = branches.get(id)!;
      return { name, parent: indexById.get(branch.parent!)!, changes: branch.changes };
    }),
    shown: indexById.get(shown.id)!,
    ...(shown.fingerprint === undefined ? {} : { fingerprint: shown.fingerprint }),
  };
}

/** Validates a seed that was supplied outside of a scenario file. */
export function seedError(seed: string): InputError | undefined {
  const problem = validateSeed(seed);
  return problem === undefined ? undefined : { file: "the seed", line: 0, column: 0, problem };
}
