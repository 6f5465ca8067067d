import { pairBranch, type RunInfo, type SavedRun } from "../../../session/index.ts";
import { openSaved, saveRun, whenEdited } from "../../run/engine/run-controller.ts";
import { settle } from "../../run/state/player.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";

/** Returns the ID of the branch that holds the second run of a pair, or undefined if there is none. */
export function secondSideOf(info: RunInfo | undefined): number | undefined {
  return info?.branches.find(({ name }) => name === info.pair?.sides[1].name)?.id;
}

/** Returns whether a pair's second run has all the changes of the run shown. */
export function isPairInSync(info: RunInfo | undefined): boolean {
  const branchOf = (id: number | undefined) => info?.branches.find((branch) => branch.id === id);
  const first = branchOf(secondSideOf(info))?.parent;
  let at = branchOf(info?.branch);
  while (at?.description === "edited question" && at.id !== first) at = branchOf(at.parent);
  return at !== undefined && at.id === first;
}

/**
 * Opens the scenario again with its pair's second run as a branch of the run shown. The user's branches are kept.
 *
 * @param set - Settings for both runs. Default: those of the open run.
 */
export async function reopenPair(set?: RunInfo["set"]): Promise<void> {
  const { info } = runNow();
  const saved = await saveRun();
  // Reopening would discard an edit made in the meantime.
  await whenEdited();
  if (saved === undefined || info?.pair === undefined || info.branch !== runNow().info?.branch) return;
  const { fingerprint: _, ...run } = saved;
  const second = pairBranch(info.pair);
  const { branches, shown } = withoutBranch(run, second.name);
  await openSaved(
    { ...run, set: set ?? run.set, shown, branches: [...branches, { ...second, parent: shown }] },
    playheadNow().timeUs,
  );
  settle();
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
