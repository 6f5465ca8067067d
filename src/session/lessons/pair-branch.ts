import { shellQuote } from "../../base/index.ts";
import type { PairInfo, RunInfo, SavedBranch, SavedRun } from "../api.ts";

/** Returns the branch that holds a pair's second run. */
export function pairBranch({ sides, set }: PairInfo): SavedBranch {
  return {
    name: sides[1].name,
    parent: 0,
    changes: set.map(([path, value]) => ({ do: "set", path, value })),
  };
}

/** Returns the ID of the branch that holds the second run of a pair, or undefined if there is none. */
export function secondSideOf(info: RunInfo | undefined): number | undefined {
  return info?.branches.find(({ name }) => name === info.pair?.sides[1].name)?.id;
}

/** Returns whether a pair's second run has all the changes of the run shown. */
export function isPairInSync(info: RunInfo | undefined): boolean {
  const branchOf = (id: number | undefined) => info?.branches.find((branch) => branch.id === id);
  const first = branchOf(secondSideOf(info))?.parent;
  let at = branchOf(info?.branch);
  while (at?.edits.every((edit) => edit === "question") === true && at.id !== first) at = branchOf(at.parent);
  return at !== undefined && at.id === first;
}

/** Returns the command for the compared run. The second run of a pair uses the file of the first. */
export function comparedCommand(run: RunInfo, other: RunInfo): string {
  if (!isPairInSync(run) || other.branch !== secondSideOf(run)) return other.command;
  return [run.command, ...run.pair!.set.map((one) => `--set ${shellQuote(one.join("="))}`)].join(" ");
}

/** Returns a saved tree in which the pair's second run is a branch of the run shown. */
export function withSecondSide(saved: SavedRun, pair: PairInfo): SavedRun {
  const { fingerprint: _, ...run } = saved;
  const second = pairBranch(pair);
  const { branches, shown } = withoutBranch(run, second.name);
  return { ...run, shown, branches: [...branches, { ...second, parent: shown }] };
}

/** Removes the branch with a name, or renames it if it is shown or has children. */
function withoutBranch({ branches, shown }: SavedRun, name: string): Pick<SavedRun, "branches" | "shown"> {
  const at = branches.findIndex((branch) => branch.name === name);
  if (at < 0) return { branches, shown };
  if (shown === at + 1 || branches.some(({ parent }) => parent === at + 1))
    return { branches: branches.with(at, { ...branches[at]!, name: `${name} (earlier)` }), shown };
  const renumber = (index: number): number => (index > at ? index - 1 : index);
  const others = branches.toSpliced(at, 1).map((branch) => ({ ...branch, parent: renumber(branch.parent) }));
  return { branches: others, shown: renumber(shown) };
}
