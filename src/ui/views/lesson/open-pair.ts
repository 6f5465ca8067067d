import { isPairInSync, secondSideOf, withSecondSide, type RunInfo } from "../../../session/index.ts";
import { reviseRun } from "../../run/engine/run-controller.ts";

/**
 * Makes the pair's second run a branch of the run shown. The user's branches are kept.
 *
 * @param changeSettings - Returns the settings for both runs, given those of the open run.
 */
export function reopenPair(changeSettings?: (set: RunInfo["set"]) => RunInfo["set"]): Promise<void> {
  return reviseRun((saved, info) => {
    const isNeeded =
      changeSettings !== undefined || !(isPairInSync(info) || secondSideOf(info) === info.branch);
    if (info.pair === undefined || !isNeeded) return saved;
    return { ...withSecondSide(saved, info.pair), set: changeSettings?.(saved.set) ?? saved.set };
  });
}
