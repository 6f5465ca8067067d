/** A lesson describes one run. Its editor, handout and class link all find that run through this module. */
import { formatVariantName } from "../../../base/index.ts";
import type { RunInfo, SavedRun } from "../../../session/index.ts";
import { edit, openSaved, saveRun, showBranch } from "../../run/engine/run-controller.ts";
import { currentRunOrigin } from "../../run/link/run-origin.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";

/** Returns whether a run has other settings, faults or another seed than the lesson's run. */
export function differsFromLesson(info: RunInfo | undefined): boolean {
  if (info === undefined) return false;
  return info.questionWrittenFor !== undefined || info.seed !== (gallerySeedOf(info) ?? info.seed);
}

/** Makes a saved tree show the lesson's run. `info` describes the branch that it shows now. */
export function toLessonRun(saved: SavedRun, info: RunInfo): SavedRun {
  const { fingerprint: _, ...run } = saved;
  const shown = info.branches.findIndex(({ id }) => id === (info.questionWrittenFor ?? info).branch);
  return { ...run, shown, seed: gallerySeedOf(info) ?? run.seed, set: shown === 0 ? [] : run.set };
}

/** Returns to the lesson's run at the same time. The user's branches are kept. */
export async function showLessonRun(): Promise<void> {
  const saved = await saveRun();
  const { info } = runNow();
  if (saved === undefined || info === undefined) return;
  const run = toLessonRun(saved, info);
  if (run.seed === saved.seed && run.set.length === saved.set.length)
    await showBranch(info.branches[run.shown]!.id);
  else await openSaved(run, playheadNow().timeUs);
}

/** Shows the lesson's run with the overrides in `set`, leaving out the user's other changes. */
export async function varyLessonRun(set: RunInfo["set"]): Promise<void> {
  await showLessonRun();
  if (set.length > 0) await edit({ do: "variant", name: formatVariantName(set), set });
}

/** Returns the seed of a gallery lesson, which a URL may have overridden. */
function gallerySeedOf({ hasOwnQuestion, isLessonDetached }: RunInfo): string | undefined {
  return hasOwnQuestion === true || isLessonDetached === true ? undefined : currentRunOrigin().entry?.seed;
}
