import type { RunInfo, SavedRun } from "../../../session/index.ts";
import { scenarioName } from "../../shared/catalog/scenarios.ts";

type Branches = SavedRun["branches"];

/**
 * Returns a copy of a saved run for sharing, without the branches that do not lead to the displayed one.
 *
 * The edits that lead to the displayed branch are stored in one of two ways:
 *
 * - If a gallery scenario's lesson still applies, they remain branches of that scenario, which preserves the lesson.
 * - If not, they are merged into the scenario's text.
 *
 * In both cases, edits made after the lesson's question was written stay in branches of their own. The app can then
 * tell that the settings have changed, and avoids grading students against an answer that may no longer be correct.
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
  // Keep each edit in `after` (the edits made since the question was written) as its own branch. The app treats a
  // branch that changes both the title and the systems as a brand-new scenario, and assumes that the question was
  // written for it. Merging the edits could produce such a branch.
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
