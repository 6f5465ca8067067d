import { pushAll } from "../../base/index.ts";
import { isObservedMismatch, type Operation } from "../../history/index.ts";
import type { Relation } from "../level-result.ts";
import type { AnyModel, TextAccess } from "../model.ts";

/**
 * Shrinks a violating history whose reads-from relation is ambiguous. It removes chunks of operations, from half the
 * history down to single operations, as long as the violation remains. The following can be removed at any level
 * without creating a false violation:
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
 * Removes the unwanted operations and those that depend on them. An operation is retained if removing it could create a
 * false violation.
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
 * An index of the operations that must be removed together with a write, such as the reads of its value. Each group of
 * operations is looked up by the written text and returned only once.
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

  /** Returns the text that the operation observed, or undefined if it is not known to have observed anything. */
  #seenBy(operation: Operation): string | undefined {
    return operation.type === "fail" ? undefined : this.#texts.seen(operation);
  }

  /** Returns the operations that depend on a write and that no earlier call has returned. */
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
  /** The operations that read or wrote each text. */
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
