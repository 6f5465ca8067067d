import type { RunInfo, SavedRun } from "../../../session/index.ts";
import { scenarioName } from "../../shared/catalog/scenarios.ts";

type Branches = SavedRun["branches"];

/**
 * Returns a copy of a saved run that keeps only what is needed to show the displayed branch.
 *
 * - If the branch is an edited version of a gallery scenario and that scenario's lesson still applies, it stays a
 *   branch of the scenario. This preserves the lesson text.
 * - Otherwise, the result is a standalone scenario.
 *
 * A lesson's question, and its correct answer, are written for specific settings. Edits made after the question was
 * written stay in separate branches, so that the app can tell that the settings have changed. Otherwise, it would grade
 * students against an answer that may no longer be correct.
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
  // `after` holds the edits made since the lesson's question was written. Do not merge them into one branch. A single
  // branch that changed both the title and a setting would be treated as a new scenario, and the question would be
  // assumed to be written for that new scenario.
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
