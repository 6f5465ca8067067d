import { IntList } from "../../../base/index.ts";
import type { Operation, Value } from "../../../history/index.ts";
import { collectAppends, type ListAppends } from "./list-appends.ts";
import { identity } from "../steps.ts";

/** The place of what nobody appended, and the append at a place where there is none. */
export const NONE = -1;

/**
 * Elle's version order (§4 of the paper): a list shows every append before its last one, so the longest read of a key is
 * the order of its versions. What nobody read comes after all that somebody did.
 *
 * Every key has places in a row: one for the empty list, one for each element of its longest read, and one for each append that is not
 * in that. An append is at the first place that shows it. An element that was appended several times stands for the last of them.
 */
export class ListOrders {
  readonly appends: ListAppends;
  /** By key the place of its empty list, and behind the last key the number of places. */
  readonly starts: Int32Array;
  /** True when an element is appended to the same key more than once. */
  hasRepeatedAppends = false;
  readonly #operations: readonly Operation[];
  readonly #appendAt = new IntList();
  readonly #placeOf: Int32Array;
  /** By append the same transaction's one to the key before it, or NONE. */
  readonly #before: Int32Array;
  /** By append: 1 when the same transaction appends to the key again. */
  readonly #isFollowed: Uint8Array;
  /** For keys that were asked for an element: the appends of all elements. */
  readonly #byElement = new Map<number, ReadonlyMap<unknown, number>>();

  constructor(operations: readonly Operation[]) {
    this.#operations = operations;
    this.appends = collectAppends(operations);
    const { keys, values } = this.appends;
    this.#placeOf = new Int32Array(values.length).fill(NONE);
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

  /** The place behind the elements of the key's longest read. */
  endOfRead(key: number): number {
    return this.starts[key]! + 1 + this.appends.longest[key]!.length;
  }

  /** The append that a place shows, or NONE. */
  appendAt(place: number): number {
    return this.#appendAt.data[place]!;
  }

  placeOf(append: number): number {
    return this.#placeOf[append]!;
  }

  before(append: number): number {
    return this.#before[append]!;
  }

  /** False when the same transaction appends to the key again. */
  isLast(append: number): boolean {
    return this.#isFollowed[append] === 0;
  }

  operationOf(append: number): number {
    return this.appends.operations[append]!;
  }

  typeOf(append: number): Operation["type"] {
    return this.#operations[this.operationOf(append)]!.type;
  }

  /** The append of an element, or NONE. For those in the longest read `appendAt` is quicker. */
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
    for (let place = this.starts[key]! + 1; place < this.starts[key + 1]!; place++) {
      const append = this.appendAt(place);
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
      this.#place(byElement.get(identity(elements[position]!)) ?? NONE);
    for (const append of byElement.values()) if (this.#placeOf[append] === NONE) this.#place(append);
    for (const append of replaced) this.#place(append);
  }

  #place(append: number): void {
    if (append !== NONE && this.#placeOf[append] === NONE) this.#placeOf[append] = this.#appendAt.length;
    this.#appendAt.push(append);
  }

  /** By element its append: the last one, but one that failed only where there is no other. `replaced`: those before the last. */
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

/** True when `list` begins with the first `length` elements of `part`. */
export function beginsWith(list: readonly Value[], part: readonly Value[], length: number): boolean {
  return list === part || standsAt(part, length, list, 0);
}

/** True when the first `length` elements of `part` stand in `list` from `start` on. */
export function standsAt(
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

/** Appends by key, those of a key in their order: from `starts[key]` to `starts[key + 1]`. */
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
