import { IntList } from "../../../base/index.ts";
import { visitSteps, type Operation, type Value } from "../../../history/index.ts";
import { identity, KeyNumbers } from "../steps.ts";

/** The sentinel for a missing index, either of an append or of a position in the version order. */
export const NONE = -1;

/**
 * The order of the appends to each list, inferred as in Elle (Kingsbury & Alvaro, VLDB 2020, §4). The longest list read
 * from a key gives the order of its elements. Appends that no read returned come after those.
 *
 * The appends are stored in that order in one array that all keys share. An index into the array is called a slot. A
 * slot also identifies a version of the list: its state right after that append. Each key's first slot has no append
 * and stands for the empty list.
 *
 * For example, if key x was read as [1, 2] and 3 was appended but never read, x has four consecutive slots: the empty
 * list, the list after append 1, after append 2, and after append 3.
 *
 * Duplicates are resolved as follows:
 *
 * - If an element occurs several times in the longest read, `slotOf` returns the slot of its first occurrence.
 * - If several appends wrote the same element, the element is attributed to the last of those appends.
 */
export class ListOrders {
  readonly appends: ListAppends;
  /**
   * The versions of all lists are stored in one array, key by key. Key k occupies the index range [starts[k], starts[k
   * + 1]). The first version in each range is the empty list.
   */
  readonly starts: Int32Array;
  /** Whether an element is appended to the same key more than once. */
  hasRepeatedAppends = false;
  readonly #operations: readonly Operation[];
  readonly #appendAt = new IntList();
  readonly #slotOf: Int32Array;
  /** For each append, the same transaction's previous append to the key, or `NONE`. */
  readonly #before: Int32Array;
  /** Flags indexed by append ID. A flag is 1 if the same transaction later makes another append to the same key. */
  readonly #isFollowed: Uint8Array;
  /** A lazily built index from element to append, per key. */
  readonly #byElement = new Map<number, ReadonlyMap<unknown, number>>();

  constructor(operations: readonly Operation[]) {
    this.#operations = operations;
    this.appends = collectAppends(operations);
    const { keys, values } = this.appends;
    this.#slotOf = new Int32Array(values.length).fill(NONE);
    this.#before = new Int32Array(values.length).fill(NONE);
    this.#isFollowed = new Uint8Array(values.length);
    this.starts = new Int32Array(keys.length + 1);
    const { starts, sorted } = sortByKey(this.appends);
    for (let key = 0; key < keys.length; key++) {
      this.starts[key] = this.#appendAt.length;
      this.#addKey(key, sorted.subarray(starts[key], starts[key + 1]));
    }
    this.starts[keys.length] = this.#appendAt.length;
  }

  /**
   * Returns the index in the version order just past the elements of the longest list read from `key`. The key's unread
   * appends start at this index.
   */
  endOfRead(key: number): number {
    return this.starts[key]! + 1 + this.appends.longest[key]!.length;
  }

  /**
   * Returns the ID of the append that produced the version at index `slot` of the version order. Returns `NONE` for the
   * empty list and for an element that was never appended.
   */
  appendAt(slot: number): number {
    return this.#appendAt.data[slot]!;
  }

  slotOf(append: number): number {
    return this.#slotOf[append]!;
  }

  before(append: number): number {
    return this.#before[append]!;
  }

  /** Returns whether this is the transaction's last append to the key. */
  isLast(append: number): boolean {
    return this.#isFollowed[append] === 0;
  }

  operationOf(append: number): number {
    return this.appends.operations[append]!;
  }

  typeOf(append: number): Operation["type"] {
    return this.#operations[this.operationOf(append)]!.type;
  }

  /**
   * Returns the ID of the append that wrote `element` to `key`, or `NONE`. If the element's position in the version
   * order is already known, `appendAt` is faster.
   */
  find(key: number, element: Value): number {
    let appends = this.#byElement.get(key);
    if (appends === undefined) {
      appends = this.#indexElements(key);
      this.#byElement.set(key, appends);
    }
    return appends.get(identity(element)) ?? NONE;
  }

  #indexElements(key: number): ReadonlyMap<unknown, number> {
    const appends = new Map<unknown, number>();
    for (let slot = this.starts[key]! + 1; slot < this.starts[key + 1]!; slot++) {
      const append = this.appendAt(slot);
      const id = append === NONE ? undefined : identity(this.appends.values[append]!);
      if (id !== undefined && !appends.has(id)) appends.set(id, append);
    }
    return appends;
  }

  #addKey(key: number, appends: Int32Array): void {
    const { byElement, replaced } = this.#readAppends(appends);
    const { elements, length } = this.appends.longest[key]!;
    this.#appendAt.push(NONE);
    for (let position = 0; position < length; position++)
      this.#addSlot(byElement.get(identity(elements[position]!)) ?? NONE);
    for (const append of byElement.values()) if (this.#slotOf[append] === NONE) this.#addSlot(append);
    for (const append of replaced) this.#addSlot(append);
  }

  #addSlot(append: number): void {
    if (append !== NONE && this.#slotOf[append] === NONE) this.#slotOf[append] = this.#appendAt.length;
    this.#appendAt.push(append);
  }

  /**
   * Maps each element of one list to the append that wrote it (`byElement`). If an element was appended more than once,
   * the later append replaces the earlier one in the map, and the earlier one is added to `replaced`. A later append
   * from a failed transaction is ignored instead.
   */
  #readAppends(appends: Int32Array): {
    readonly byElement: ReadonlyMap<unknown, number>;
    readonly replaced: readonly number[];
  } {
    const byElement = new Map<unknown, number>();
    const replaced: number[] = [];
    let latest = NONE;
    for (const append of appends) {
      const id = identity(this.appends.values[append]!);
      const other = byElement.get(id);
      if (other !== undefined) {
        this.hasRepeatedAppends = true;
        if (this.typeOf(append) === "fail") continue;
        replaced.push(other);
      }
      if (latest !== NONE && this.operationOf(latest) === this.operationOf(append)) {
        this.#before[append] = latest;
        this.#isFollowed[latest] = 1;
      }
      latest = append;
      byElement.set(id, append);
    }
    return { byElement, replaced };
  }
}

/** Returns whether `list` starts with the first `length` elements of `part`. */
export function beginsWith(list: readonly Value[], part: readonly Value[], length: number): boolean {
  return list === part || matchesAt(part, length, list, 0);
}

/** Returns whether the first `length` elements of `part` appear in `list` at offset `start`. */
export function matchesAt(
  part: readonly Value[],
  length: number,
  list: readonly Value[],
  start: number,
): boolean {
  for (let at = 0; at < length; at++) {
    const [a, b] = [part[at]!, list[start + at]!];
    if (a !== b && identity(a) !== identity(b)) return false;
  }
  return true;
}

/** Sorts appends stably by key. The appends of a key are in [starts[key], starts[key + 1]). */
function sortByKey({ keys, keyOf }: ListAppends): {
  readonly starts: Int32Array;
  readonly sorted: Int32Array;
} {
  const starts = new Int32Array(keys.length + 1);
  for (const key of keyOf) starts[key + 1]!++;
  for (let key = 0; key < keys.length; key++) starts[key + 1]! += starts[key]!;
  const next = starts.slice();
  const sorted = new Int32Array(keyOf.length);
  for (let append = 0; append < keyOf.length; append++) sorted[next[keyOf[append]!]!++] = append;
  return { starts, sorted };
}

/**
 * The longest list read from a key. It consists of the first `length` entries of `elements`; the array may have more.
 */
interface LongestRead {
  elements: readonly Value[];
  length: number;
  /**
   * The index of the operation that read the longest list from the key, or -1 if no read of the key returned any
   * elements.
   */
  shownBy: number;
}

/**
 * All appends in a history, stored in columns in operation and step order. Operations, keys and appends are identified
 * by number.
 */
interface ListAppends {
  readonly keys: readonly string[];
  readonly keyNumbers: KeyNumbers;
  /** The operation, key and value of each append. */
  readonly operations: Int32Array;
  readonly keyOf: Int32Array;
  readonly values: readonly Value[];
  /** The longest read of each key. */
  readonly longest: readonly LongestRead[];
}

function collectAppends(operations: readonly Operation[]): ListAppends {
  const keyNumbers = new KeyNumbers();
  const operationOf = new IntList();
  const keyOf = new IntList();
  const values: Value[] = [];
  const longest: LongestRead[] = [];
  for (const [number, operation] of operations.entries()) {
    const isOk = operation.type === "ok";
    visitSteps(operation, (f, name, value, length) => {
      const key = keyNumbers.numberOf(name);
      const known = (longest[key] ??= { elements: [], length: 0, shownBy: -1 });
      if (f !== "r") {
        operationOf.push(number);
        keyOf.push(key);
        values.push(value);
      } else if (isOk && length > known.length) {
        known.elements = value as readonly Value[];
        known.length = length;
        known.shownBy = number;
      }
    });
  }
  return {
    keys: keyNumbers.names,
    keyNumbers,
    operations: operationOf.data.subarray(0, operationOf.length),
    keyOf: keyOf.data.subarray(0, keyOf.length),
    values,
    longest,
  };
}
