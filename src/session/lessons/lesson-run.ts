/** Operations on a saved tree of branches, which find the run that a lesson describes and prepare it for sharing. */
import type { RunInfo, SavedRun } from "../api.ts";

type Branches = SavedRun["branches"];

/** Makes a saved tree show the lesson's run. `info` describes the branch that it shows now. */
export function toLessonRun(saved: SavedRun, info: RunInfo, gallerySeed?: string): SavedRun {
  const { fingerprint: _, ...run } = saved;
  const shown = info.branches.findIndex(({ id }) => id === (info.questionWrittenFor ?? info).branch);
  return {
    ...run,
    shown,
    seed: lessonSeedOf(info, gallerySeed) ?? run.seed,
    set: shown === 0 ? [] : run.set,
  };
}

/** Returns the gallery's seed, which a URL may have overridden, unless the user has redefined the lesson. */
export function lessonSeedOf(info: RunInfo, gallerySeed: string | undefined): string | undefined {
  return info.hasOwnQuestion === true || info.isLessonDetached === true ? undefined : gallerySeed;
}

/** Returns the path of branches from `main` (exclusive) to the branch with the given index. */
export function pathTo(run: SavedRun, branchIndex: number): Branches {
  const branch = run.branches[branchIndex - 1];
  return branch === undefined ? [] : [...pathTo(run, branch.parent), branch];
}

export function squashBranches(path: Branches): Branches {
  return path.slice(-1).map((last) => ({ ...last, changes: path.flatMap(({ changes }) => changes) }));
}

export function withPath(run: SavedRun, path: Branches): SavedRun {
  return { ...run, branches: path.map((branch, parent) => ({ ...branch, parent })), shown: path.length };
}
