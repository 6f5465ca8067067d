import type { Budget } from "../budget.ts";
import { joinTruncated } from "../describe.ts";
import { NOTHING, type ObservedHistory } from "./observed-history.ts";
import { Saturation } from "./saturation.ts";
import { SequentialSearch, type Machine } from "./sequential-search.ts";
import type { Versions } from "./versions.ts";
import { findThinAir, type Violation } from "./violation.ts";

/**
 * Checks sequential consistency (Lamport 1979): a single order of all operations must respect process order and explain
 * every result. The problem is NP-complete (Gibbons & Korach 1997), so the checker first infers a partial order from
 * the reads in polynomial time. A cycle in that order proves a violation, which catches most histories that violate
 * causal memory or causal convergence. Otherwise, the checker searches for a total order that extends the partial
 * order.
 */
export function findSequentialViolation(history: ObservedHistory, budget: Budget): Violation | undefined {
  return findTotalOrderViolation(history, { failedCas: [], candidates: [] }, budget);
}

/**
 * The failed cas operations, which a sequentially consistent order must explain in addition to the reads. The checks
 * for levels weaker than sequential consistency ignore them.
 */
export interface FailedCasConstraints {
  /** The failed cas operations. `after` is the preceding operation of the same process, or -1. */
  readonly failedCas: readonly FailedCas[];
  /**
   * For each operation, the IDs of the values that it may have read. For a cas, these are the values that match its
   * expected value.
   *
   * The search uses this only for an indeterminate cas whose effect was never observed. Such a cas is not matched to
   * one particular write, but it can still succeed only while the key holds its expected value.
   */
  readonly candidates: readonly (readonly number[] | undefined)[];
}

/**
 * A failed cas. It would have succeeded if the key had held one of the values whose IDs are in `versions`. There can be
 * several IDs, because each write of the expected value has its own.
 */
interface FailedCas {
  readonly process: number;
  readonly after: number;
  readonly key: number;
  readonly versions: ReadonlySet<number>;
  readonly completeEntry: number;
}

/** The step limit, equivalent to a few seconds. A search that exceeds it rarely finishes at all. */
export const SEARCH_STEPS = 5_000_000;

/**
 * Checks sequential consistency, taking failed cas operations into account. The total order must place each failed cas
 * at a point where the key's value differs from the expected one.
 */
export function findTotalOrderViolation(
  history: ObservedHistory,
  constraints: FailedCasConstraints,
  budget: Budget,
): Violation | undefined {
  const thinAir = findThinAir(history);
  if (thinAir !== undefined) return thinAir;
  const { operations, processes } = history.layout;
  if (!budget.reserveMemory(4 * operations.length * processes)) return undefined;
  const saturation = new Saturation(history, budget);
  const readers = Array.from(operations.keys()).filter((operation) => history.reads[operation] !== NOTHING);
  for (const reader of readers) saturation.addReadsFrom(reader);
  const forced = saturation.saturate(readers, { cyclic: "CyclicSC", initial: "WriteSCInitRead" }, true);
  if (forced !== undefined || budget.exceeded !== undefined) return forced;
  const search = new SequentialSearch(toMachine(history, constraints, saturation));
  const result = budget.within(SEARCH_STEPS, (childBudget) => search.run(childBudget));
  return result === "exhausted" ? noOrder(history) : undefined;
}

function noOrder({ layout }: ObservedHistory): Violation {
  return {
    pattern: "NoTotalOrder",
    operations: Array.from(layout.operations.keys()),
    arrows: [],
    explain: (name) =>
      `Every order of these operations that preserves process order was tried, and none produces the observed results: ${joinTruncated(Array.from(layout.operations.keys(), name), "; ")}.`,
  };
}

/** In the search, a key's state is the ID of its current value. This ID stands for any value that no read observed. */
const UNSEEN = 0x7fffffff;

/**
 * Converts a history to the input of the sequential consistency search. A key's state is the ID of its current value.
 *
 * Indeterminate writes that no read observed are normally omitted. They are kept if the history has a failed cas,
 * because one of them may be the reason that the cas failed.
 */
function toMachine(
  { layout, versions, reads }: ObservedHistory,
  { failedCas, candidates }: FailedCasConstraints,
  saturation: Saturation,
): Machine {
  const count = layout.operations.length;
  const { seen, appended } = findSeen(reads, versions);
  const isUnread = (operation: number): boolean =>
    operation < count && layout.operations[operation]!.type === "info" && seen[operation] === 0;
  return {
    byProcess: withFailedCas(layout.byProcess, failedCas, count, isUnread),
    key: [...layout.key, ...failedCas.map(({ key }) => key)],
    keys: failedCas.reduce((max, { key }) => Math.max(max, key + 1), layout.keys),
    initialOf: (key) => versions.initial(key),
    step(state, operation) {
      if (operation >= count) return failedCas[operation - count]!.versions.has(state) ? -1 : state;
      const wanted = reads[operation]!;
      if (wanted >= 0 && wanted !== state) return -1;
      if (isUnread(operation) && candidates[operation]?.includes(state) === false) return -1;
      if (!layout.isWrite(operation)) return state;
      if (appended[operation] === 0) return versions.base(operation);
      const next = state === UNSEEN ? -1 : versions.seenAfter(state, operation);
      return next < 0 ? UNSEEN : next;
    },
    isObserver: (operation) => operation >= count || !layout.isWrite(operation),
    isOptional: isUnread,
    rankOf: (operation) =>
      rankOf(
        (operation < count ? layout.operations[operation]! : failedCas[operation - count]!).completeEntry,
      ),
    mustWait: (operation, isDone) => operation < count && saturation.mustWait(operation, isDone),
    needs: (operation) => (operation < count && reads[operation]! >= 0 ? reads[operation]! : undefined),
  };
}

/**
 * Finds the writes that reads observed. Returns two arrays of 0/1 flags, indexed by operation:
 *
 * - `seen` marks the observed writes. For example, a read of "ab" observes both put "a" and append "b".
 * - `appended` marks the observed writes that are appends.
 */
function findSeen(
  reads: Int32Array,
  versions: Versions,
): { readonly seen: Uint8Array; readonly appended: Uint8Array } {
  const seen = new Uint8Array(reads.length);
  const appended = new Uint8Array(reads.length);
  const visited = new Uint8Array(versions.count);
  for (const version of reads) {
    for (let at = version; at >= 0 && visited[at] === 0; at = versions.parentOf(at)) {
      visited[at] = 1;
      const write = versions.lastOf(at);
      if (write < 0) continue;
      seen[write] = 1;
      if (versions.parentOf(at) >= 0) appended[write] = 1;
    }
  }
  return { seen, appended };
}

/** Operations that never completed are tried last. */
function rankOf(completeEntry: number): number {
  return completeEntry < 0 ? Infinity : completeEntry;
}

function withFailedCas(
  byProcess: readonly (readonly number[])[],
  failedCas: readonly FailedCas[],
  count: number,
  isUnread: (operation: number) => boolean,
): readonly (readonly number[])[] {
  if (failedCas.length === 0)
    return byProcess.map((processOperations) =>
      processOperations.filter((operation) => !isUnread(operation)),
    );
  const after = new Map<string, number[]>();
  for (const [index, one] of failedCas.entries()) {
    const groupKey = `${one.process} ${one.after}`;
    const group = after.get(groupKey);
    if (group === undefined) after.set(groupKey, [count + index]);
    else group.push(count + index);
  }
  const processes = failedCas.reduce((max, { process }) => Math.max(max, process + 1), byProcess.length);
  return Array.from({ length: processes }, (_, process) =>
    [-1, ...(byProcess[process] ?? [])].flatMap((operation) => [
      ...(operation < 0 ? [] : [operation]),
      ...(after.get(`${process} ${operation}`) ?? []),
    ]),
  );
}
