import type { Operation } from "../../history/index.ts";
import type { Budget } from "../budget.ts";
import { modelForKey } from "../initial-value.ts";
import type { LinearizationSearch } from "./linearization-search.ts";
import type { AnyModel } from "../model.ts";
import { createSearch } from "./partition-check.ts";
import { historyPrefix, toPartition } from "./partition.ts";

export interface BadPrefix {
  /** The length, in history entries, of a prefix that is not linearizable. */
  readonly entries: number;
  /** Whether every shorter prefix is linearizable. False if the budget ran out before this was established. */
  readonly isShortest: boolean;
}

/**
 * Finds the shortest non-linearizable prefix of one key's history, given that the full history is not linearizable.
 * Operations that are still in flight at the end of a prefix may or may not have taken effect.
 *
 * Linearizability is prefix-closed (Herlihy & Wing 1990), so this is a binary search over the completion entries.
 * `failed`, the unsuccessful search of the full history, provides a starting point. The prefix that `failed` linearized
 * is valid, and the first completion that it could not pass usually ends the shortest invalid prefix. An exponential
 * search runs backward from that completion.
 */
export function findShortestBadPrefix(
  operations: readonly Operation[],
  model: AnyModel,
  budget: Budget,
  failed?: LinearizationSearch,
): BadPrefix {
  const key = operations[0]?.key;
  const decide = modelForKey(model, key).decide?.(operations);
  const isLinearizable = (entries: number): boolean | undefined =>
    decide?.(entries) ?? searchPrefix(operations, key, model, entries, budget);
  const ends = findEnds(operations);
  let low = failed === undefined ? -1 : ends.indexOf(completionAt(failed, failed.maxLevel - 1) + 1);
  let high = ends.length - 1;
  let probe = failed === undefined ? (low + high) >> 1 : initialProbe(failed, ends);
  for (let stride = 1; high - low > 1; stride *= 4) {
    const result = isLinearizable(ends[probe]!);
    if (result === undefined) return { entries: ends[high]!, isShortest: false };
    if (result) low = probe;
    else high = probe;
    const isGalloping = failed !== undefined && !result && high - stride > (low + high) >> 1;
    probe = isGalloping ? high - stride : (low + high) >> 1;
  }
  return { entries: ends[high]!, isShortest: true };
}

/**
 * Returns the index in `ends` of the first prefix to test. That prefix ends at the first completion that the failed
 * search could not pass. If lookahead pruned the search because of a later completion, the prefix ends there instead.
 */
function initialProbe(failed: LinearizationSearch, ends: readonly number[]): number {
  return ends.indexOf(completionAt(failed, Math.max(failed.maxLevel, failed.lastBlocked)) + 1);
}

/**
 * Returns the lengths of the prefixes that end with a completion. `info` entries add no information and are skipped.
 */
function findEnds(operations: readonly Operation[]): number[] {
  const completed = operations.filter((operation) => operation.type !== "info");
  return completed.map((operation) => operation.completeEntry + 1).sort((a, b) => a - b);
}

function completionAt(search: LinearizationSearch, level: number): number {
  return level < 0 ? -2 : search.problem.completed[level]!;
}

/** Returns whether a prefix is linearizable, or undefined if the budget runs out. */
function searchPrefix(
  operations: readonly Operation[],
  key: string | undefined,
  model: AnyModel,
  entries: number,
  budget: Budget,
): boolean | undefined {
  const search = createSearch(toPartition(key, historyPrefix(operations, entries), model), model);
  const result = budget.finish(search);
  budget.release(search);
  return result === "running" ? undefined : result === "found";
}
