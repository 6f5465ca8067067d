import type { Operation, Value } from "../../../history/index.ts";
import { describeValue } from "../../describe.ts";
import { Findings } from "../findings.ts";
import type { Finding } from "../inference.ts";
import { NONE, type ListOrders } from "./list-order.ts";
import { identity } from "../steps.ts";

type List = readonly Value[];

/** Collects anomalies in list reads and tracks which indeterminate transactions were observed. */
export class ListFindings {
  readonly #findings: Findings;
  readonly #orders: ListOrders;
  /** 1 for each operation whose append was read by another operation. */
  readonly #isSeen: Uint8Array;

  constructor(operations: readonly Operation[], orders: ListOrders) {
    this.#findings = new Findings(operations);
    this.#orders = orders;
    this.#isSeen = new Uint8Array(operations.length);
  }

  get all(): readonly Finding[] {
    return this.#findings.all;
  }

  isSeen(operation: number): boolean {
    return this.#isSeen[operation] === 1;
  }

  /**
   * Checks the elements of the longest list read from a key for anomalies. Also marks each element's writer as
   * observed. An indeterminate transaction counts as committed once it is marked.
   */
  checkOrder(key: number): void {
    const orders = this.#orders;
    const { shownBy, elements } = orders.appends.longest[key]!;
    const start = orders.starts[key]! + 1;
    let [outOfOrder, repeated, aborted, committedAfter] = [NONE, NONE, NONE, NONE];
    for (let slot = start; slot < orders.endOfRead(key); slot++) {
      const append = orders.appendAt(slot);
      this.#checkElement(append, elements[slot - start]!, shownBy, key);
      if (append === NONE) continue;
      if (outOfOrder === NONE && isBehind(orders, orders.before(append), slot)) outOfOrder = append;
      if (repeated === NONE && orders.slotOf(append) !== slot) repeated = slot;
      const type = orders.typeOf(append);
      if (aborted === NONE && type === "fail") aborted = append;
      if (aborted !== NONE && committedAfter === NONE && type === "ok") committedAfter = append;
    }
    if (outOfOrder !== NONE) this.#addOwnOrder(key, outOfOrder);
    if (repeated !== NONE) this.#addRepeated(shownBy, key, elements[repeated - start]!);
    if (committedAfter !== NONE) this.#addDirtyUpdate(key, aborted, committedAfter);
  }

  /**
   * Reports a read whose result is not a prefix of the longest list read from the same key. No single order of the
   * appends explains both results.
   *
   * Also checks the read for elements that are duplicated, aborted or never appended, because `checkOrder` examines
   * only the longest list.
   */
  addIncompatible(reader: number, key: number, list: List): void {
    const { keys, longest } = this.#orders.appends;
    const { elements: all, length, shownBy } = longest[key]!;
    this.#findings.add(
      "incompatible-order",
      "read-committed",
      [reader, shownBy],
      ([t1, t2]) =>
        `${t1} read ${describeValue(list)} from ${keys[key]!} and ${t2} read ${describeValue(all.slice(0, length))}: neither list is a prefix of the other, so one of the two transactions read a state that was never committed.`,
    );
    const elements = new Set<unknown>();
    for (const value of list) {
      const id = identity(value);
      if (elements.has(id)) this.#addRepeated(reader, key, value);
      elements.add(id);
      this.#checkElement(this.#orders.find(key, value), value, reader, key);
    }
  }

  addIntermediate(reader: number, append: number): void {
    const { keys, keyOf, values } = this.#orders.appends;
    const writer = this.#orders.operationOf(append);
    this.#findings.addIntermediateRead(reader, writer, keys[keyOf[append]!]!, values[append]!);
  }

  addFuture(reader: number, key: number, element: Value): void {
    this.#findings.addFutureRead(reader, this.#orders.appends.keys[key]!, element);
  }

  addInternal(reader: number, key: number, list: List, expected: string): void {
    this.#findings.addInternal(reader, this.#orders.appends.keys[key]!, list, expected);
  }

  #checkElement(append: number, element: Value, reader: number, key: number): void {
    const name = this.#orders.appends.keys[key]!;
    if (append === NONE) return this.#findings.addGarbageRead(reader, name, element);
    const writer = this.#orders.operationOf(append);
    if (this.#orders.typeOf(append) === "fail") this.#findings.addAbortedRead(reader, writer, name, element);
    else if (writer !== reader) this.#isSeen[writer] = 1;
  }

  #addRepeated(reader: number, key: number, element: Value): void {
    const name = this.#orders.appends.keys[key]!;
    this.#findings.add(
      "duplicate-elements",
      "read-uncommitted",
      [reader],
      ([t1]) => `${t1} read ${describeValue(element)} from ${name} more often than it was appended.`,
    );
  }

  /**
   * Reports a read that shows one transaction's appends out of order. For example, a transaction appended 1 and then 2,
   * but the read returned [2, 1] or just [2].
   *
   * @param append - The ID of the later of the two appends (2 in the example).
   */
  #addOwnOrder(key: number, append: number): void {
    const { keys, longest, values } = this.#orders.appends;
    const first = describeValue(values[this.#orders.before(append)]!);
    const second = describeValue(values[append]!);
    this.#findings.add(
      "incompatible-order",
      "read-committed",
      [longest[key]!.shownBy, this.#orders.operationOf(append)],
      ([t1, t2]) =>
        `${t2} appended ${first} and then ${second} to ${keys[key]!}, but ${t1} read ${second} without ${first} before it.`,
      [[1, 0, "wr"]],
    );
  }

  #addDirtyUpdate(key: number, aborted: number, committedAfter: number): void {
    const { keys, longest, values } = this.#orders.appends;
    this.#findings.add(
      "dirty-update",
      "read-committed",
      [this.#orders.operationOf(aborted), this.#orders.operationOf(committedAfter), longest[key]!.shownBy],
      ([t1, t2]) =>
        `${t1} aborted, but ${t2}, which committed, appended ${describeValue(values[committedAfter]!)} to ${keys[key]!} after its ${describeValue(values[aborted]!)} (a dirty update).`,
      [[0, 1, "ww"]],
    );
  }
}

/**
 * Returns whether two consecutive appends by one transaction appear out of order in the list, that is, whether the
 * first is missing or appears after the second.
 *
 * @param append - The ID of the first append, or `NONE` if there is none.
 * @param slot - The position of the second append in `orders`.
 */
function isBehind(orders: ListOrders, append: number, slot: number): boolean {
  if (append === NONE) return false;
  const appendSlot = orders.slotOf(append);
  return appendSlot === NONE || appendSlot > slot;
}
