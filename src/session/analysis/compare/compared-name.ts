import type { BranchInfo, RunInfo } from "../../api.ts";

/** A name that lists more changes is too long for a headline. */
const MAX_NAMED_CHANGES = 3;
/** Matches the start of a setting's description, and captures its path without the section of components. */
const SETTING = /^(?:services\.|clients\.)?(\S+): /;

/**
 * Names a run in a comparison after all the changes that it has and the other run lacks, such as
 * `Circuit breaker + payments.maxInFlight = 501`. The branch's own name describes only the last change, and would credit
 * it with the whole difference. Without a short list of changes, the older run is `Baseline` and the newer `Variant`.
 *
 * @param hidesBranches - Whether the runs of a pair must be named only after its sides.
 */
export function comparedName(run: RunInfo, other: RunInfo, hidesBranches = false): string {
  const name = nameOf(run, other);
  const [first, second] = run.pair?.sides ?? [];
  // The first run of a pair has no branch with its name.
  if (first !== undefined && (name === "main" || (hidesBranches && name !== second!.name))) return first.name;
  if (name !== undefined && name !== nameOf(other, run)) return name;
  return run.branch < other.branch ? "Baseline" : "Variant";
}

function nameOf(run: RunInfo, other: RunInfo): string | undefined {
  const lineage = lineageOf(run);
  const branch = lineage.at(-1);
  if (branch !== undefined && hasOwnName(branch)) return branch.name;
  const shared = new Set(lineageOf(other).map(({ id }) => id));
  const changes = lineage.filter(({ id }) => !shared.has(id));
  // A text edit can change anything, and can undo the changes before it.
  const hasTextEdit = changes.some(({ edits }) => edits.includes("text"));
  const paths = changes.flatMap(({ description }) => SETTING.exec(description)?.[1] ?? []);
  const hasOverride = new Set(paths).size < paths.length;
  if (hasOverride || changes.length === 0 || changes.length > MAX_NAMED_CHANGES || hasTextEdit)
    return undefined;
  return changes
    .map((one) => (hasOwnName(one) ? one.name : one.description.replace(SETTING, "$1 = ")))
    .join(" + ");
}

/** Returns the branches from `main` to the run's own. */
function lineageOf({ branches, branch }: RunInfo): BranchInfo[] {
  const byId = new Map<number | undefined, BranchInfo>(branches.map((one) => [one.id, one]));
  const lineage: BranchInfo[] = [];
  for (let at = byId.get(branch); at !== undefined; at = byId.get(at.parent)) lineage.unshift(at);
  return lineage;
}

/** The default name of a branch is its description, with a number if that is taken. */
function hasOwnName({ name, description }: BranchInfo): boolean {
  return name.replace(/ \(\d+\)$/, "") !== description;
}
