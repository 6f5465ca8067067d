import { pairBranch, type RunInfo } from "../../../session/index.ts";
import { openSaved, saveRun } from "../../run/engine/run-controller.ts";
import { settle } from "../../run/state/player.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";

/** Returns the ID of the branch that holds the second run of a pair, or undefined if there is none. */
export function secondSideOf(info: RunInfo | undefined): number | undefined {
  return info?.branches.find(({ name }) => name === info.pair?.sides[1].name)?.id;
}

/**
 * Opens the current scenario again with its pair's second run as a branch. The user's other branches are kept.
 *
 * @param set - Settings for both runs. Default: those of the open run.
 */
export async function reopenPair(set?: RunInfo["set"]): Promise<void> {
  const { info } = runNow();
  const saved = await saveRun();
  if (saved === undefined || info?.pair === undefined) return;
  const { fingerprint: _, ...run } = saved;
  const added = secondSideOf(info) === undefined ? [{ ...pairBranch(info.pair), parent: run.shown }] : [];
  await openSaved(
    { ...run, set: set ?? run.set, branches: [...run.branches, ...added] },
    playheadNow().timeUs,
  );
  settle();
}
