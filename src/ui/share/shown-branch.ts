import type { RunInfo, SavedRun } from "../../session/index.ts";
import { scenarioName } from "../gallery/scenarios.ts";

/**
 * Reduces a saved tree to the run that is shown. A variation of a gallery lesson stays one branch of that lesson, which keeps the
 * lesson's text. Any other run becomes a scenario of its own.
 */
export function onlyShownBranch(run: SavedRun, info: RunInfo, hasGalleryLesson: boolean): SavedRun {
  const shown = run.branches[run.shown - 1];
  if (shown === undefined) return { ...run, branches: [] };
  if (hasGalleryLesson && info.isLessonDetached !== true)
    return { ...run, branches: [{ ...shown, parent: 0, changes: changesTo(run, run.shown) }], shown: 1 };
  // The name of a gallery file would bring back that file's lesson.
  const file = scenarioName(run.file) === undefined ? run.file : "scenario.yaml";
  return { ...run, file, text: info.text, seed: info.seed, set: [], branches: [], shown: 0 };
}

function changesTo(run: SavedRun, place: number): SavedRun["branches"][number]["changes"] {
  const branch = run.branches[place - 1];
  return branch === undefined ? [] : [...changesTo(run, branch.parent), ...branch.changes];
}
