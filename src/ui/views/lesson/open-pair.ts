import { withSecondSide, type RunInfo } from "../../../session/index.ts";
import { openSaved, saveRun, whenEdited } from "../../run/engine/run-controller.ts";
import { settle } from "../../run/state/player.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";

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
  await openSaved({ ...withSecondSide(saved, info.pair), set: set ?? saved.set }, playheadNow().timeUs);
  settle();
}
