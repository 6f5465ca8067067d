/** A lesson describes one run. Its editor, handout and class link all find that run through this module. */
import { formatVariantName } from "../../../base/index.ts";
import { lessonSeedOf, toLessonRun, type RunInfo } from "../../../session/index.ts";
import { reviseRun } from "../../run/engine/run-controller.ts";
import { edit } from "../../run/engine/run-edits.ts";
import { currentRunOrigin } from "../../run/link/run-origin.ts";

/** Returns whether a run has other settings, faults or another seed than the lesson's run. */
export function differsFromLesson(info: RunInfo | undefined): boolean {
  if (info === undefined) return false;
  return (
    info.questionWrittenFor !== undefined ||
    info.seed !== (lessonSeedOf(info, currentRunOrigin().entry?.seed) ?? info.seed)
  );
}

/** Returns to the lesson's run at the same time. The user's branches are kept. */
export function showLessonRun(): Promise<void> {
  return reviseRun((saved, info) => toLessonRun(saved, info, currentRunOrigin().entry?.seed));
}

/** Shows the lesson's run with the overrides in `set`, leaving out the user's other changes. */
export function varyLessonRun(set: RunInfo["set"]): void {
  void showLessonRun();
  if (set.length > 0) void edit({ do: "variant", name: formatVariantName(set), set });
}
