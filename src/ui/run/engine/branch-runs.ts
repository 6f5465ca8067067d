import { RunData, type RunReport, type Progress, type RunInfo } from "../../../session/index.ts";

/** The UI's data for one branch, cached so that switching back to the branch is instant. */
export interface BranchRun extends BranchSnapshot {
  readonly branch: number;
}

/** The part of a branch's data that is copied into a run store (`useRun` or `useCompared`). */
export interface BranchSnapshot {
  readonly data: RunData;
  readonly computedUs: number;
  readonly done: boolean;
  readonly budget: string | undefined;
  readonly fingerprint: string | undefined;
  readonly report: RunReport | undefined;
}

/**
 * Maximum number of trace records across all cached branches. A record takes 19 bytes in the typed-array columns and
 * about as much again in the lookup indexes.
 */
const MAX_CACHED_RECORDS = 4_000_000;

const runs = new Map<number, BranchRun>();

export function runOf(branch: number): BranchRun | undefined {
  return runs.get(branch);
}

/** Caches a branch and evicts the least recently used ones if the cache is over capacity. */
export function cacheBranchRun(run: BranchRun, inUse: readonly number[]): void {
  runs.delete(run.branch);
  runs.set(run.branch, run);
  let records = 0;
  for (const cached of runs.values()) records += cached.data.columns.length;
  for (const candidate of runs.values()) {
    if (records <= MAX_CACHED_RECORDS) return;
    if (candidate.branch === run.branch || inUse.includes(candidate.branch)) continue;
    records -= candidate.data.columns.length;
    runs.delete(candidate.branch);
  }
}

export function clearBranchCache(): void {
  runs.clear();
}

export function newRun(info: RunInfo): BranchRun {
  return {
    branch: info.branch,
    data: new RunData(info),
    computedUs: 0,
    done: false,
    budget: undefined,
    fingerprint: undefined,
    report: undefined,
  };
}

/** Applies an engine response to a branch. `run.data` is mutated in place. */
export function applyProgress(run: BranchRun, progress: Progress): BranchRun {
  run.data.append(progress);
  return {
    ...run,
    computedUs: Math.max(run.computedUs, progress.computedUs),
    done: progress.done,
    budget: progress.budget,
    fingerprint: progress.fingerprint,
  };
}

export function isOver(run: { readonly done: boolean; readonly budget?: string | undefined }): boolean {
  return run.done || run.budget !== undefined;
}

/** Starts a new branch with the prefix that it has in common with a cached one. */
export function forkRun(info: RunInfo): BranchRun {
  const run = newRun(info);
  const from = runs.get(info.keepFrom);
  if (from === undefined || info.keepRecords === 0) return run;
  run.data.copyPrefix(from.data, info);
  return { ...run, computedUs: run.data.columns.timeUs[info.keepRecords - 1]! };
}

export function toBranchSnapshot(run: BranchRun): BranchSnapshot {
  const { data, computedUs, done, budget, fingerprint, report } = run;
  return { data, computedUs, done, budget, fingerprint, report };
}
