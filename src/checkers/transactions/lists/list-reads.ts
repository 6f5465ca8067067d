import { IntList } from "../../../base/index.ts";
import { visitSteps, type Operation, type Value } from "../../../history/index.ts";
import { describeValue } from "../../describe.ts";
import type { ListFindings } from "./list-findings.ts";
import { beginsWith, NONE, matchesAt, type ListOrders } from "./list-order.ts";
import { identity } from "../steps.ts";

type List = readonly Value[];

/**
 * Records which state (version) of each list every transaction read, ignoring its own appends. For example, a
 * transaction that appends 3 and then reads [1, 2, 3] has read the version [1, 2].
 *
 * `slots` is one flat array of version IDs from `ListOrders`. The versions that the history's transaction i read are
 * the entries from index `starts[i]` up to, but not including, `starts[i + 1]`.
 */
export interface ExternalReadSlots {
  readonly starts: Int32Array;
  readonly slots: Int32Array;
}

/**
 * The list that a transaction's next read of a key must return: the first `baseLength` elements of `base`, followed by
 * the transaction's own appends. `base` is unknown until the first read.
 */
class Expected {
  operation = NONE;
  base: List | undefined = undefined;
  baseLength = 0;
  own: Value[] = [];
  /**
   * The longest prefix that this transaction has read from the key so far, stored as the first `longestBaseLength`
   * elements of `longestBase`. The prefix excludes the transaction's own trailing appends.
   *
   * If the transaction later appends an element that is in this prefix, it has read its own future write. `base` would
   * not suffice to detect that, because it holds only the latest read, which may be shorter.
   */
  longestBase: List = [];
  longestBaseLength = 0;
}

/**
 * Replays each transaction's steps and validates its reads against its own earlier steps and the key's version order.
 */
export class ListReads {
  readonly #operations: readonly Operation[];
  readonly #orders: ListOrders;
  readonly #findings: ListFindings;
  readonly #expected: readonly Expected[];
  readonly #slots = new IntList();
  /** For each list version (a slot of `ListOrders`), the last operation recorded as reading it. */
  readonly #lastReader: Int32Array;
  #operation = 0;
  /**
   * The ID of the next append to be replayed. Appends are numbered across the whole history, by transaction and then by
   * position within the transaction.
   */
  #append = 0;

  constructor(operations: readonly Operation[], orders: ListOrders, findings: ListFindings) {
    this.#operations = operations;
    this.#orders = orders;
    this.#findings = findings;
    this.#expected = orders.appends.keys.map(() => new Expected());
    this.#lastReader = new Int32Array(orders.starts.at(-1)!).fill(NONE);
  }

  read(): ExternalReadSlots {
    const starts = new Int32Array(this.#operations.length + 1);
    const { keyNumbers } = this.#orders.appends;
    for (const [number, operation] of this.#operations.entries()) {
      this.#operation = number;
      const isOk = operation.type === "ok";
      visitSteps(operation, (f, name, value, length) => {
        const key = keyNumbers.numberOf(name);
        if (f !== "r") this.#recordAppend(key, value);
        else if (isOk) this.#recordRead(key, (value ?? []) as List, length);
      });
      starts[number + 1] = this.#slots.length;
    }
    return { starts, slots: this.#slots.data };
  }

  #expectedOf(key: number): Expected {
    const expected = this.#expected[key]!;
    if (expected.operation === this.#operation) return expected;
    expected.operation = this.#operation;
    expected.base = undefined;
    expected.longestBaseLength = 0;
    if (expected.own.length > 0) expected.own = [];
    return expected;
  }

  #recordAppend(key: number, element: Value): void {
    const append = this.#append++;
    const expected = this.#expectedOf(key);
    expected.own.push(element);
    if (expected.base === undefined) return;
    const orders = this.#orders;
    const known = orders.slotOf(append);
    const slot = known === NONE ? orders.slotOf(orders.find(key, element)) : known;
    const position = slot - orders.starts[key]! - 1;
    const isKnown = position < expected.longestBaseLength && slot < orders.endOfRead(key);
    if (isKnown && identity(expected.longestBase[position]!) === identity(element))
      this.#findings.addFuture(this.#operation, key, element);
  }

  #recordRead(key: number, list: List, length: number): void {
    const longest = this.#orders.appends.longest[key]!;
    const isInOrder = length <= longest.length && beginsWith(longest.elements, list, length);
    if (!isInOrder) this.#findings.addIncompatible(this.#operation, key, list.slice(0, length));
    const expected = this.#expectedOf(key);
    const { base, own } = expected;
    const baseLength = length - own.length;
    const isBase =
      base === undefined || (baseLength === expected.baseLength && beginsWith(list, base, baseLength));
    const fits = isBase && baseLength >= 0 && matchesAt(own, own.length, list, baseLength);
    if (fits && base !== undefined) return;
    if (!fits) this.#addInternal(key, list.slice(0, length), expected);
    expected.base = list;
    expected.baseLength = fits ? baseLength : length;
    if (!fits) expected.own = [];
    if (expected.baseLength >= expected.longestBaseLength) {
      expected.longestBase = list;
      expected.longestBaseLength = expected.baseLength;
    }
    this.#recordExternalRead(key, list, expected.baseLength, isInOrder);
  }

  #recordExternalRead(key: number, list: List, length: number, isInOrder: boolean): void {
    const orders = this.#orders;
    const start = orders.starts[key]!;
    if (length === 0) return this.#recordSlot(start);
    const append = isInOrder ? orders.appendAt(start + length) : orders.find(key, list[length - 1]!);
    if (append === NONE || orders.operationOf(append) === this.#operation) return;
    this.#recordSlot(orders.slotOf(append));
    if (!orders.isLast(append)) this.#findings.addIntermediate(this.#operation, append);
  }

  #recordSlot(slot: number): void {
    if (this.#lastReader[slot] === this.#operation) return;
    this.#lastReader[slot] = this.#operation;
    this.#slots.push(slot);
  }

  #addInternal(key: number, list: List, { base, baseLength, own }: Expected): void {
    const start = base === undefined ? "… " : "";
    const expected = [...(base ?? []).slice(0, baseLength), ...own]
      .map((one) => describeValue(one))
      .join(", ");
    this.#findings.addInternal(this.#operation, key, list, `[${start}${expected}]`);
  }
}
