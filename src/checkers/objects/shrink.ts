import { pushAll } from "../../base/index.ts";
import type { Budget } from "../budget.ts";
import type { LevelWitness, Relation } from "../level-result.ts";
import { writesSeen } from "./causal/causal-order.ts";
import { restrict, type ObservedHistory } from "./observed-history.ts";
import type { FindViolation, Violation } from "./violation.ts";
import { isObservedMismatch, type Operation } from "../../history/index.ts";
import type { AnyModel, TextAccess } from "../model.ts";

/** A violation and the shrunk history that contains it. */
export interface ShrunkViolation {
  readonly history: ObservedHistory;
  readonly violation: Violation;
}

/** The step limit for shrinking. */
const MAX_STEPS = 3_000_000;

/**
 * Shrinks a violating history by delta debugging (Zeller & Hildebrandt, IEEE TSE 2002). It first removes every
 * operation that the violation does not mention, then chunks from half the remainder down to single operations, as long
 * as a violation remains. The result is 1-minimal unless the budget runs out.
 */
export function shrink(
  whole: ObservedHistory,
  found: Violation,
  find: FindViolation,
  budget: Budget,
): ShrunkViolation {
  const childBudget = budget.child(MAX_STEPS);
  let shrunk = attempt(whole, withBases(whole, found.operations), find, childBudget) ?? {
    history: whole,
    violation: found,
  };
  for (let size = shrunk.history.reads.length >> 1; size >= 1; size >>= 1) {
    let isSmaller = true;
    while (isSmaller) {
      const smaller = removeChunk(shrunk, size, find, childBudget);
      isSmaller = smaller !== undefined;
      shrunk = smaller ?? shrunk;
    }
  }
  return shrunk;
}

function removeChunk(
  { history }: ShrunkViolation,
  size: number,
  find: FindViolation,
  budget: Budget,
): ShrunkViolation | undefined {
  const all = Array.from(history.reads.keys());
  for (let end = all.length; end > 0 && budget.exceeded === undefined; end -= size) {
    const rest = [...all.slice(0, Math.max(0, end - size)), ...all.slice(end)];
    const smaller = attempt(history, rest, find, budget);
    if (smaller !== undefined && smaller.history.reads.length < all.length) return smaller;
  }
  return undefined;
}

function attempt(
  history: ObservedHistory,
  retained: Iterable<number>,
  find: FindViolation,
  budget: Budget,
): ShrunkViolation | undefined {
  const part = restrict(history, retained);
  if (!budget.spend(part.reads.length)) return undefined;
  const violation = find(part, budget);
  return violation === undefined ? undefined : { history: part, violation };
}

/**
 * Returns `operations` plus the writes that their results depend on, so that shrinking keeps those writes. For a value
 * built by appends, only the initial put is added. For example, a read of "ab" adds put "a" but not append "b".
 */
function withBases({ versions, reads }: ObservedHistory, operations: readonly number[]): Set<number> {
  const retained = new Set(operations);
  for (const operation of operations) {
    const base = reads[operation]! < 0 ? -1 : versions.baseOf(reads[operation]!);
    if (base >= 0) retained.add(base);
  }
  return retained;
}

/** Builds a witness from a shrunk violation, with process-order, reads-from and inferred edges. */
export function toWitness({ history, violation }: ShrunkViolation): LevelWitness {
  const { layout } = history;
  const relations: Relation[] = layout.byProcess.flatMap((processOperations) =>
    processOperations
      .slice(1)
      .map((to, index) => ({ from: processOperations[index]!, to, kind: "process order" })),
  );
  for (let reader = 0; reader < history.reads.length; reader++)
    pushAll(
      relations,
      writesSeen(history, reader).map((from) => ({ from, to: reader, kind: "reads from" })),
    );
  return {
    operations: layout.operations,
    relations: [...relations, ...violation.arrows],
    pattern: violation.pattern,
  };
}

/**
 * Shrinks a violating history when it is unclear which write each read observed. It removes chunks of operations, from
 * half the history down to single operations, as long as the violation remains.
 *
 * To avoid creating a false violation, it makes only these removals, which are safe for every consistency model:
 *
 * - A read-only operation, since that leaves fewer results to explain.
 * - All writes of one value to a key, together with every operation that may have observed the value and every failed
 *   cas on the key. Deleting these from a valid order changes no other result.
 * - All operations on one element of a queue.
 */
export function shrinkOperations(
  operations: readonly Operation[],
  model: AnyModel,
  isViolated: (operations: readonly Operation[]) => boolean | undefined,
): readonly Operation[] {
  let retained = operations;
  for (let size = retained.length >> 1; size >= 1; size >>= 1) {
    for (let end = retained.length; end > 0; end -= size) {
      if (end > retained.length) continue;
      const rest = removeWithDependents(retained, retained.slice(Math.max(0, end - size), end), model);
      if (rest.length === retained.length) continue;
      const violated = isViolated(rest);
      if (violated === undefined) return retained;
      if (violated) retained = rest;
    }
  }
  return retained;
}

/**
 * Returns `operations` without the operations in `unwanted` and without their dependents, such as the reads of a
 * removed write.
 *
 * Exception: a write in `unwanted` is kept if the model cannot tell which reads observed it. Removing that write could
 * leave a correct read unexplained, which would look like a violation.
 */
export function removeWithDependents(
  operations: readonly Operation[],
  unwanted: readonly Operation[],
  model: AnyModel,
): Operation[] {
  const { elementOf } = model;
  if (elementOf !== undefined) {
    const elements = new Set(unwanted.map((one) => `${one.key} ${elementOf(one)}`));
    return operations.filter((one) => !elements.has(`${one.key} ${elementOf(one)}`));
  }
  const removed = new Set<Operation>();
  const waiting = [...unwanted];
  let dependents: WriteDependents | undefined;
  for (let operation = waiting.pop(); operation !== undefined; operation = waiting.pop()) {
    if (removed.has(operation)) continue;
    const isObserver = model.isObserver(operation) || isObservedMismatch(operation);
    if (!isObserver && model.texts === undefined) continue;
    removed.add(operation);
    if (isObserver) continue;
    dependents ??= new WriteDependents(operations, model.texts!);
    pushAll(waiting, dependents.take(operation));
  }
  return operations.filter((operation) => !removed.has(operation));
}

/**
 * Indexes operations by key and by the value that they read or wrote. When shrinking removes a write, this index finds
 * the operations that must be removed with it, such as the reads of its value.
 */
class WriteDependents {
  readonly #texts: TextAccess;
  readonly #byKey = new Map<string | undefined, KeyGroup>();

  constructor(operations: readonly Operation[], texts: TextAccess) {
    this.#texts = texts;
    for (const operation of operations) this.#add(operation);
  }

  #add(operation: Operation): void {
    const { written, appends } = this.#texts;
    let group = this.#byKey.get(operation.key);
    if (group === undefined)
      this.#byKey.set(operation.key, (group = { failedCas: [], byText: new Map(), hasAppends: false }));
    group.hasAppends ||= appends(operation);
    if (isObservedMismatch(operation)) {
      group.failedCas.push(operation);
      return;
    }
    for (const text of new Set([this.#seenBy(operation), written(operation)])) {
      if (text === undefined) continue;
      const same = group.byText.get(text);
      if (same === undefined) group.byText.set(text, [operation]);
      else same.push(operation);
    }
  }

  /** Returns the value that the operation read, as a string, or undefined if it is not known to have read anything. */
  #seenBy(operation: Operation): string | undefined {
    return operation.type === "fail" ? undefined : this.#texts.seen(operation);
  }

  /**
   * Returns the operations that must be removed from the history together with `write`. They all have the same key as
   * `write`:
   *
   * - Reads that may have observed the write. With appends, a substring match counts: a read of "ab" may have observed
   *   append "b".
   * - Writes of the same value.
   * - Failed cas operations, because the write may be the reason that they failed.
   *
   * To avoid repeated work, this also deletes the key's failed cas operations and the entry for the written value from
   * the index. A later call may therefore omit operations that an earlier call returned.
   */
  take(write: Operation): Operation[] {
    const text = this.#texts.written(write);
    const group = this.#byKey.get(write.key);
    if (text === undefined || text === "" || group === undefined) return [];
    const found = group.failedCas.splice(0);
    for (const [other, operations] of group.hasAppends
      ? group.byText
      : ([[text, group.byText.get(text)]] as const)) {
      if (operations === undefined) continue;
      for (const operation of operations) {
        const isSeen = this.#seenBy(operation) === other && other.includes(text);
        if (isSeen || this.#texts.written(operation) === text) found.push(operation);
      }
      if (other === text) group.byText.delete(text);
    }
    return found;
  }
}

interface KeyGroup {
  readonly failedCas: Operation[];
  /** For each value of the key, as a string, the operations that read or wrote that value. */
  readonly byText: Map<string, Operation[]>;
  hasAppends: boolean;
}

/**
 * A witness with more operations than this gets no edges, because they would take cubic time to compute and be
 * unreadable.
 */
const MAX_OPERATIONS_WITH_EDGES = 200;

/**
 * Returns the transitive reduction of process order, and optionally real-time order, over a small set of operations.
 */
export function orderRelations(operations: readonly Operation[], hasRealTime: boolean): Relation[] {
  if (operations.length > MAX_OPERATIONS_WITH_EDGES) return [];
  const isBefore = (a: Operation, b: Operation): boolean =>
    a.process === b.process
      ? a.index < b.index
      : hasRealTime && a.completeEntry >= 0 && a.type !== "info" && a.completeEntry < b.invokeEntry;
  return operations.flatMap((a, from) =>
    operations.flatMap((b, to) => {
      if (!isBefore(a, b) || operations.some((c) => isBefore(a, c) && isBefore(c, b))) return [];
      return [{ from, to, kind: a.process === b.process ? "process order" : "real time" }];
    }),
  );
}
