import { callerName, isObservedMismatch, type Operation } from "../../history/index.ts";
import type { Budget } from "../budget.ts";
import { describeOperation, formatOperationCount } from "../describe.ts";
import { modelForKey } from "../initial-value.ts";
import { LinearizationSearch } from "./linearization-search.ts";
import type { AnyModel } from "../model.ts";
import { createSearch, historyPrefix, toPartition } from "./partition.ts";
import { toSearchProblem } from "./search-problem.ts";

/** Minimal evidence that a history is not linearizable. */
export interface Witness {
  /** The key with the violation. Absent if the operations have no keys. */
  readonly key?: string;
  /** How far into the history the violation appears: the first `entries` entries are already not linearizable. */
  readonly entries: number;
  /** Whether every shorter prefix is linearizable. False if the budget ran out before this was established. */
  readonly isShortest: boolean;
  /** The operation whose completion makes the prefix non-linearizable. */
  readonly culprit: Operation;
  /**
   * The operations on the key that were concurrent with the culprit. These include earlier indeterminate operations,
   * which may take effect at any later time.
   */
  readonly concurrent: readonly Operation[];
  /**
   * A linearization of the operations before the offending operation (`culprit`), each with its resulting state. Only
   * the last `MAX_ORDER_LENGTH` operations are kept.
   */
  readonly order: readonly LinearizedOperation[];
  /** The number of operations omitted from the start of `order`. */
  readonly orderSkipped: number;
  /** A one-sentence explanation, without a final period. */
  readonly because: string;
}

export interface LinearizedOperation {
  readonly operation: Operation;
  readonly state: string;
}

/**
 * The maximum number of operations on a key for which a violation is explained in detail. The details (a valid order up
 * to the violation, and the object's possible states) require additional linearization searches.
 */
const MAX_EXPLAINED_OPERATIONS = 50_000;
/**
 * The maximum number of operations on a set for which a violation is explained in detail. It is lower than the limit
 * for other objects because a set's state grows with the number of elements.
 */
const MAX_EXPLAINED_SET_OPERATIONS = 2_000;
/** The maximum number of operations in `Witness.order`. */
const MAX_ORDER_LENGTH = 100;
/** The step limit for finding a valid order of the operations that precede the first non-linearizable operation. */
const ORDER_STEPS = 1_000_000;
/** The step limit for enumerating the object's possible states. */
const EXPLAIN_STEPS = 50_000;
const EXPLAIN_BYTES = 64 * 1024 * 1024;
/**
 * The maximum length, in characters, of the list of possible states in an explanation. A longer list is replaced by a
 * count ("one of 12 states"). Lists of up to three states are always shown.
 */
const MAX_STATE_LIST_LENGTH = 40;

/**
 * Explains why the first `prefix.entries` entries of a history are not linearizable. `operations` is the subhistory of
 * one key.
 */
export function buildWitness(
  operations: readonly Operation[],
  anyModel: AnyModel,
  prefix: BadPrefix,
  budget: Budget,
  callerOf: (operation: Operation) => string = callerName,
): Witness {
  const key = operations[0]?.key;
  const model = modelForKey(anyModel, key);
  const culprit = operations.find((operation) => operation.completeEntry === prefix.entries - 1)!;
  const before = historyPrefix(operations, prefix.entries - 1);
  const order = findOrder(before, model, budget).filter((operation) => operation.index !== culprit.index);
  return {
    ...(key === undefined ? {} : { key }),
    ...prefix,
    culprit,
    concurrent: findConcurrent(operations, culprit),
    order: withStates(order, model),
    orderSkipped: Math.max(0, order.length - MAX_ORDER_LENGTH),
    because: `${describeOperation(culprit)} by ${callerOf(culprit)} ${describeCulprit(operations, model, prefix, culprit, budget)}`,
  };
}

function maxExplainedOperations(model: AnyModel): number {
  return model.isSetRead === undefined ? MAX_EXPLAINED_OPERATIONS : MAX_EXPLAINED_SET_OPERATIONS;
}

/**
 * Returns a linearization of the operations before the culprit, or an empty array if none is found within the budget.
 */
function findOrder(before: readonly Operation[], model: AnyModel, budget: Budget): Operation[] {
  if (before.length > maxExplainedOperations(model)) return [];
  const search = createSearch(toPartition(before[0]?.key, before, model), model);
  const result = budget.child(ORDER_STEPS, EXPLAIN_BYTES).finish(search);
  return result === "found" ? search.order() : [];
}

function findConcurrent(operations: readonly Operation[], culprit: Operation): Operation[] {
  return operations.filter(
    (operation) =>
      operation !== culprit &&
      operation.invokeEntry < culprit.completeEntry &&
      (operation.type === "info" || operation.completeEntry > culprit.invokeEntry) &&
      (operation.type !== "fail" || isObservedMismatch(operation)),
  );
}

function withStates(order: readonly Operation[], model: AnyModel): LinearizedOperation[] {
  const linearized: LinearizedOperation[] = [];
  let state = model.init;
  for (let index = 0; index < order.length; index++) {
    state = model.step(state, order[index]!) ?? state;
    if (order.length - index <= MAX_ORDER_LENGTH)
      linearized.push({ operation: order[index]!, state: model.describe(state) });
  }
  return linearized;
}

/**
 * Describes why the operation `culprit` cannot be linearized. The text continues a sentence that starts with the
 * operation's name, such as "cannot be linearized: x is initially 0".
 */
function describeCulprit(
  operations: readonly Operation[],
  model: AnyModel,
  prefix: BadPrefix,
  culprit: Operation,
  budget: Budget,
): string {
  if (culprit.type === "fail" && !isObservedMismatch(culprit)) {
    return `definitely failed, but the earlier operations cannot be explained unless it took effect`;
  }
  const wrong = model.blame?.(culprit, operations);
  if (wrong !== undefined) return wrong;
  if (operations.length > maxExplainedOperations(model))
    return `cannot be linearized: no order of the ${formatOperationCount(operations.length - 1)} on ${culprit.key ?? model.noun} is consistent with it`;
  const { findUseful: _, ...whole } = model;
  const partition = toPartition(culprit.key, historyPrefix(operations, prefix.entries), whole);
  const others = formatOperationCount(partition.completed.length + partition.open.length - 1);
  const object = culprit.key ?? model.noun;
  const states = findStates(partition, model, budget);
  if (states === undefined)
    return `cannot be linearized: no order of the ${others} before it is consistent with it`;
  if (others === "0 operations") return `cannot be linearized: ${object} is initially ${states[0] ?? "?"}`;
  const every =
    others === "1 operation" ? "the only operation before it" : `every order of the ${others} before it`;
  const stateList = states.join(" or ");
  if (states.length > 3 && stateList.length > MAX_STATE_LIST_LENGTH)
    return `cannot be linearized: ${every} leaves ${object} in one of ${states.length} states, none of which is consistent with it`;
  return `cannot be linearized: ${every} leaves ${object} = ${stateList}`;
}

/**
 * Lists the states that the object could have been in when the offending operation completed, for use in the
 * explanation. Returns undefined if the search exceeds its budget.
 *
 * The search runs without the optimizations that merge or skip states, so that the list is complete.
 *
 * @param partition - The operations on one key, up to the completion of the offending operation.
 */
function findStates(
  partition: ReturnType<typeof toPartition>,
  model: AnyModel,
  budget: Budget,
): string[] | undefined {
  const search = new LinearizationSearch(toSearchProblem(partition, model), { looksAhead: false });
  if (budget.child(EXPLAIN_STEPS, EXPLAIN_BYTES).finish(search) !== "exhausted") return undefined;
  const states = search.statesAt(partition.completed.length - 1).map((state) => model.describe(state));
  return [...new Set(states)].sort();
}

export interface BadPrefix {
  /** The length, in history entries, of a prefix that is not linearizable. */
  readonly entries: number;
  /**
   * Whether every prefix of the history with fewer than `entries` entries is linearizable. False if the budget ran out
   * before this was established.
   */
  readonly isShortest: boolean;
}

/**
 * Finds the shortest non-linearizable prefix of one key's history, given that the full history is not linearizable.
 * Operations that are still in flight at the end of a prefix may or may not have taken effect.
 *
 * Every prefix of a linearizable history is linearizable (Herlihy & Wing 1990), so a binary search over the prefix
 * length works.
 *
 * @param failed - The unsuccessful search for a linearization of the full history. The result is usually the first
 *   operation that this search could not linearize, so the prefix that ends there is tested first. Shorter prefixes
 *   follow, in exponentially growing steps.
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
 * Chooses the first prefix to test in the search for the shortest non-linearizable prefix of the history. The violation
 * is probably where the linearization search `failed` got stuck, so this chooses the prefix that ends there. If the
 * search got stuck on several operations, the one that completes last is used.
 *
 * @param ends - The candidate prefix lengths. The result is an index into this list.
 */
function initialProbe(failed: LinearizationSearch, ends: readonly number[]): number {
  return ends.indexOf(completionAt(failed, Math.max(failed.maxLevel, failed.lastBlocked)) + 1);
}

/**
 * Returns the lengths of the history prefixes that end with an `ok` or `fail` entry, in ascending order. `info` entries
 * are skipped, because adding one to a prefix cannot change whether the prefix is linearizable.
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
