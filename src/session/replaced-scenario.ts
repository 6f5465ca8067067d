import { hasOtherSettings, type Scenario } from "../scenario/index.ts";
import type { RunInfo } from "./api.ts";
import type { Branch } from "./branch.ts";

/**
 * Returns whether `after` is a different scenario rather than an edit of `before`: its title and systems both differ,
 * and it does not use the same lesson.
 */
export function isReplacement(before: Scenario, after: Scenario): boolean {
  const systems = ({ document }: Scenario): string => JSON.stringify([document.cluster, document.services]);
  return before.title !== after.title && !sharesLesson(before, after) && systems(before) !== systems(after);
}

/** Returns whether the lesson for `before` no longer applies to `after`. */
export function isLessonDetached(before: Scenario, after: Scenario): boolean {
  return before.document.lesson === undefined ? isReplacement(before, after) : !sharesLesson(before, after);
}

/** Returns whether `after` has a prediction question that it did not inherit from `before`. */
export function hasOwnQuestion(before: Scenario, after: Scenario): boolean {
  const { predict } = after.document;
  if (predict === undefined) return false;
  return (
    isLessonDetached(before, after) || JSON.stringify(predict) !== JSON.stringify(before.document.predict)
  );
}

/**
 * Returns the run for which a branch's prediction question was written. Returns undefined if the branch has the same
 * settings and seed as that run.
 */
export function questionWrittenFor(
  branch: Branch,
  all: ReadonlyMap<number, Branch>,
): RunInfo["questionWrittenFor"] {
  let first = branch;
  while (first.parent !== undefined && !hasOwnQuestion(all.get(first.parent)!.scenario, first.scenario))
    first = all.get(first.parent)!;
  const { original, written, text } = first.scenario;
  const differs =
    branch.seed !== first.seed ||
    hasOtherSettings(branch.scenario.written, first.parent === undefined ? original : written);
  return differs ? { branch: first.id, text, seed: first.seed } : undefined;
}

function sharesLesson({ document: { lesson } }: Scenario, after: Scenario): boolean {
  return lesson !== undefined && lesson === after.document.lesson;
}
