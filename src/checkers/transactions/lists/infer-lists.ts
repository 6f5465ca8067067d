import type { Operation } from "../../../history/index.ts";
import { INITIAL, NO_WRITER, type Inference, type Version } from "../inference.ts";
import { ListFindings } from "./list-findings.ts";
import { ListOrders, NONE } from "./list-order.ts";
import { ListReads, type ExternalReadSlots } from "./list-reads.ts";
import { withItem } from "../../../base/index.ts";

/**
 * Infers the direct dependencies in a history of list-append transactions. If `includeIndeterminate` is false, every
 * indeterminate transaction is treated as aborted.
 */
export function inferLists(operations: readonly Operation[], includeIndeterminate = true): Inference {
  const orders = new ListOrders(operations);
  const { keys, longest } = orders.appends;
  const findings = new ListFindings(operations, orders);
  const reads = new ListReads(operations, orders, findings).read();
  for (const key of keys.keys()) findings.checkOrder(key);
  const numbers = new Int32Array(operations.length).fill(NO_WRITER);
  const transactions: Operation[] = [];
  for (const [number, operation] of operations.entries()) {
    const { type } = operation;
    if (type === "ok" || (includeIndeterminate && type === "info" && findings.isSeen(number)))
      numbers[number] = transactions.push(operation) - 1;
  }
  const versions = new ListVersions(orders, numbers, reads);
  return {
    style: "list-append",
    transactions,
    keys,
    links: versions,
    get versions() {
      return versions.joined.versions;
    },
    get reads() {
      return versions.joined.reads;
    },
    get writes() {
      return versions.joined.writes;
    },
    findings: findings.all,
    shownBy: longest.map(({ shownBy }) => (shownBy === NONE ? undefined : numbers[shownBy]!)),
    hasRepeatedWrites: orders.hasRepeatedAppends,
  };
}

/** An empty array shared by all versions and transactions that have no entries. */
const NO_TRANSACTIONS: number[] = [];
const NO_VERSIONS: Version[] = [];

type Joined = Pick<Inference, "versions" | "reads" | "writes">;

/**
 * The successive states (versions) of every list, such as [], [1] and [1, 2]. Each version records which transaction
 * wrote it, which transactions read it, and which appended to the list after it.
 *
 * To save memory, iteration generates the versions one key at a time and does not store them. Use the `joined` getter
 * for random access. It builds and stores all versions.
 */
class ListVersions implements Iterable<Version> {
  readonly #orders: ListOrders;
  /** Each operation's index among the committed transactions. */
  readonly #numbers: Int32Array;
  readonly #reads: ExternalReadSlots;
  /**
   * For each version of a list, the index in `#readers` at which the transactions that read that version start. For the
   * version with ID v (its slot in `ListOrders`), they occupy the index range [#readersFrom[v], #readersFrom[v + 1]).
   */
  readonly #readersFrom: Int32Array;
  readonly #readers: Int32Array;
  #joined: Joined | undefined;

  constructor(orders: ListOrders, numbers: Int32Array, reads: ExternalReadSlots) {
    this.#orders = orders;
    this.#numbers = numbers;
    this.#reads = reads;
    const count = orders.starts.at(-1)!;
    const { starts, slots } = reads;
    this.#readersFrom = new Int32Array(count + 1);
    const total = starts.at(-1)!;
    for (let at = 0; at < total; at++) this.#readersFrom[slots[at]! + 1]!++;
    for (let slot = 0; slot < count; slot++) this.#readersFrom[slot + 1]! += this.#readersFrom[slot]!;
    const next = this.#readersFrom.slice();
    this.#readers = new Int32Array(total);
    for (let operation = 0; operation < numbers.length; operation++)
      for (let at = starts[operation]!; at < starts[operation + 1]!; at++)
        this.#readers[next[slots[at]!]!++] = numbers[operation]!;
  }

  *[Symbol.iterator](): Generator<Version> {
    for (let key = 0; key < this.#orders.appends.keys.length; key++)
      for (const version of this.#versionsOf(key, this.#slotsOf(key))) yield version;
  }

  get joined(): Joined {
    this.#joined ??= this.#join();
    return this.#joined;
  }

  /**
   * Returns the IDs (slots in `ListOrders`) of the successive states of one list: first the empty list, and then the
   * state after each append that was read or committed.
   *
   * Two kinds of anomalous elements in a read are skipped: an element that was never appended, and a second copy of an
   * element.
   */
  #slotsOf(key: number): readonly number[] {
    const { starts } = this.#orders;
    const end = this.#orders.endOfRead(key);
    const slots = [starts[key]!];
    for (let slot = starts[key]! + 1; slot < starts[key + 1]!; slot++) {
      const append = this.#orders.appendAt(slot);
      if (append === NONE || this.#orders.slotOf(append) !== slot) continue;
      if (slot < end || this.#writerOf(slot) >= 0) slots.push(slot);
    }
    return slots;
  }

  /**
   * Builds a `Version` object for each state of the list `key`. Each object must name the transaction that appended the
   * next element. The loop runs backward so that this transaction is known from the previous iteration.
   */
  #versionsOf(key: number, slots: readonly number[]): readonly Version[] {
    const start = this.#orders.starts[key]!;
    const end = this.#orders.endOfRead(key);
    const unread = slots.filter((slot) => slot >= end).map((slot) => this.#writerOf(slot));
    let later = unread.length < 2 ? unread : [...new Set(unread)];
    const versions: Version[] = [];
    for (let at = slots.length - 1; at >= 0; at--) {
      const versionSlot = slots[at]!;
      const isRead = versionSlot < end;
      const writer = this.#writerOf(versionSlot);
      versions.push({
        key,
        value:
          versionSlot === start ? null : this.#orders.appends.values[this.#orders.appendAt(versionSlot)]!,
        writer,
        position: isRead ? versionSlot - start - 1 : undefined,
        readers: this.#readersOf(versionSlot),
        later: isRead ? later : NO_TRANSACTIONS,
      });
      if (isRead && writer >= 0) later = [writer];
    }
    return versions.reverse();
  }

  #writerOf(slot: number): number {
    const append = this.#orders.appendAt(slot);
    return append === NONE ? INITIAL : this.#numbers[this.#orders.operationOf(append)]!;
  }

  #readersOf(slot: number): number[] {
    const end = this.#readersFrom[slot + 1]!;
    let at = this.#readersFrom[slot]!;
    if (at === end) return NO_TRANSACTIONS;
    const readers = [this.#readers[at]!];
    while (++at < end) readers.push(this.#readers[at]!);
    return readers;
  }

  #join(): Joined {
    const versions: Version[] = [];
    const bySlot: (Version | undefined)[] = [];
    const count = this.#numbers.reduce((max, number) => Math.max(max, number), -1) + 1;
    const writes = Array.from({ length: count }, () => NO_VERSIONS);
    for (let key = 0; key < this.#orders.appends.keys.length; key++) {
      const slots = this.#slotsOf(key);
      for (const [at, version] of this.#versionsOf(key, slots).entries()) {
        const slot = slots[at]!;
        const { writer } = version;
        versions.push(version);
        while (bySlot.length < slot) bySlot.push(undefined);
        bySlot.push(version);
        if (writer >= 0 && this.#orders.isLast(this.#orders.appendAt(slot)))
          writes[writer] = withItem(writes[writer]!, version);
      }
    }
    return { versions, writes, reads: this.#joinReads(bySlot, count) };
  }

  #joinReads(bySlot: readonly (Version | undefined)[], count: number): Version[][] {
    const { starts, slots } = this.#reads;
    const reads = Array.from({ length: count }, () => NO_VERSIONS);
    for (const [operation, number] of this.#numbers.entries()) {
      for (let at = starts[operation]!; at < starts[operation + 1]!; at++) {
        const version = bySlot[slots[at]!];
        if (version !== undefined) reads[number] = withItem(reads[number]!, version);
      }
    }
    return reads;
  }
}
