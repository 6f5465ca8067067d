/** A lesson describes one run. Its editor, handout and class link all find that run through this module. */
import { formatVariantName } from "../../../base/index.ts";
import { lessonSeedOf, toLessonRun, type RunInfo } from "../../../session/index.ts";
import { edit, openSaved, saveRun, showBranch } from "../../run/engine/run-controller.ts";
import { currentRunOrigin } from "../../run/link/run-origin.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";

/** Returns whether a run has other settings, faults or another seed than the lesson's run. */
export function differsFromLesson(info: RunInfo | undefined): boolean {
  if (info === undefined) return false;
  return (
    info.questionWrittenFor !== undefined ||
    info.seed !== (lessonSeedOf(info, currentRunOrigin().entry?.seed) ?? info.seed)
  );
}

/** Returns to the lesson's run at the same time. The user's branches are kept. */
export async function showLessonRun(): Promise<void> {
  const saved = await saveRun();
  const { info } = runNow();
  if (saved === undefined || info === undefined) return;
  const run = toLessonRun(saved, info, currentRunOrigin().entry?.seed);
  if (run.seed === saved.seed && run.set.length === saved.set.length)
    await showBranch(info.branches[run.shown]!.id);
  else await openSaved(run, playheadNow().timeUs);
}

/** Shows the lesson's run with the overrides in `set`, leaving out the user's other changes. */
export async function varyLessonRun(set: RunInfo["set"]): Promise<void> {
  await showLessonRun();
  if (set.length > 0) await edit({ do: "variant", name: formatVariantName(set), set });
}
