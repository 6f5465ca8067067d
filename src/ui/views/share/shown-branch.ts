import type { RunInfo, SavedRun } from "../../../session/index.ts";
import { scenarioName } from "../../shared/catalog/scenarios.ts";

type Branches = SavedRun["branches"];

/**
 * Reduces a saved run's tree of branches to the branch that is displayed.
 *
 * - A variation of a gallery lesson remains a branch of that lesson, which preserves the lesson text.
 * - Any other run becomes a standalone scenario.
 *
 * Changes made after the lesson's question was written are not merged into the run that holds the question. They stay
 * in their own branches. Otherwise, answers would be graded against a solution written for other settings.
 */
export function onlyShownBranch(run: SavedRun, info: RunInfo, hasGalleryLesson: boolean): SavedRun {
  if (run.shown === 0) return { ...run, branches: [] };
  const base = (info.predict === undefined ? undefined : info.questionWrittenFor) ?? info;
  const before = pathTo(
    run,
    info.branches.findIndex(({ id }) => id === base.branch),
  );
  const after = pathTo(run, run.shown).slice(before.length);
  if (hasGalleryLesson && info.isLessonDetached !== true)
    return withPath(run, [...squashBranches(before), ...squashBranches(after)]);
  // Rename the file if it has a gallery scenario's name, because opening it would load that scenario's lesson.
  const file = scenarioName(run.file) === undefined ? run.file : "scenario.yaml";
  const source = before.length === 0 ? {} : { text: base.text, seed: base.seed, set: [] };
  // Do not squash the branches in `after`. A squashed branch could change both the title and a setting, and would then
  // be treated as a new scenario with its own question.
  return withPath({ ...run, file, ...source }, after);
}

/** Returns the path of branches from `main` (exclusive) to the branch with the given index. */
function pathTo(run: SavedRun, branchIndex: number): Branches {
  const branch = run.branches[branchIndex - 1];
  return branch === undefined ? [] : [...pathTo(run, branch.parent), branch];
}

function squashBranches(path: Branches): Branches {
  return path.slice(-1).map((last) => ({ ...last, changes: path.flatMap(({ changes }) => changes) }));
}

function withPath(run: SavedRun, path: Branches): SavedRun {
  return { ...run, branches: path.map((branch, parent) => ({ ...branch, parent })), shown: path.length };
}
