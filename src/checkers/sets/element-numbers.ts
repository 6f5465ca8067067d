import { toCanonicalJson, type Value } from "../../history/index.ts";
import { countLeading } from "../../base/index.ts";

/**
 * An integer is stored in the lookup array of `ElementNumbers` only if it is less than `count * SPARSENESS + MARGIN`.
 * This bounds the array's size.
 */
const SPARSENESS = 8;
const MARGIN = 64;

/**
 * Interns values as consecutive numbers, starting at 0 in order of appearance. Most elements are small integers, which
 * are looked up in an array about ten times faster than in a map.
 */
export class ElementNumbers {
  /** Indexed by a small integer value: the number assigned to that value plus 1, or 0 if none has been assigned. */
  #small = new Int32Array(16);
  readonly #others = new Map<Value, number>();
  count = 0;

  /** Returns the number of a value, assigning one if the value is new. */
  numberOf(value: Value): number {
    const isSmall = typeof value === "number" && value >= 0 && value < this.#small.length && value % 1 === 0;
    if (isSmall && this.#small[value] !== 0) return this.#small[value]! - 1;
    const name = typeof value === "object" && value !== null ? `${OBJECT}${toCanonicalJson(value)}` : value;
    const known = this.#others.size === 0 ? undefined : this.#others.get(name);
    return known ?? this.#add(name);
  }

  #add(name: Value): number {
    const number = this.count++;
    const isNonNegativeInteger = typeof name === "number" && name >= 0 && name % 1 === 0;
    if (isNonNegativeInteger && name < this.count * SPARSENESS + MARGIN) {
      if (name >= this.#small.length) this.#grow(name);
      this.#small[name] = number + 1;
    } else {
      this.#others.set(name, number);
    }
    return number;
  }

  #grow(value: number): void {
    const small = new Int32Array(2 * (value + 1));
    small.set(this.#small);
    this.#small = small;
  }
}

/**
 * The prefix of the map key under which an object or array value is interned. No string in a history starts with it.
 */
const OBJECT = "\0object ";

/** A set of small non-negative integers, stored as a bit set if dense and as a sorted array otherwise. */
export class NumberSet {
  readonly size: number;
  readonly #bits: Int32Array | undefined;
  readonly #list: Int32Array;

  /**
   * Creates a set from the first `count` entries of `numbers`, which may contain duplicates. May reorder and overwrite
   * those entries.
   */
  constructor(numbers: Int32Array, count: number) {
    let max = -1;
    for (let index = 0; index < count; index++) if (numbers[index]! > max) max = numbers[index]!;
    const words = (max + 32) >> 5;
    if (words <= count) {
      this.#bits = new Int32Array(words);
      this.#list = NO_NUMBERS;
      this.size = setBits(this.#bits, numbers, count);
      return;
    }
    const sorted = numbers.subarray(0, count).sort();
    let size = 0;
    for (let index = 0; index < count; index++)
      if (index === 0 || sorted[index] !== sorted[index - 1]) sorted[size++] = sorted[index]!;
    this.#bits = undefined;
    this.#list = sorted.slice(0, size);
    this.size = size;
  }

  has(number: number): boolean {
    if (this.#bits !== undefined) return ((this.#bits[number >> 5]! >> (number & 31)) & 1) === 1;
    const list = this.#list;
    return list[countLeading(list.length, (index) => list[index]! < number)] === number;
  }

  /**
   * Copies the members to `buffer` in ascending order and returns their count. The buffer must be large enough. If
   * `before` is given, its members are excluded.
   */
  copyTo(buffer: Int32Array, before?: NumberSet): number {
    let count = 0;
    if (this.#bits === undefined) {
      for (const number of this.#list) if (before?.has(number) !== true) buffer[count++] = number;
      return count;
    }
    const excluded = (before === undefined ? undefined : before.#bits) ?? NO_NUMBERS;
    for (let word = 0; word < this.#bits.length; word++) {
      let bits = word < excluded.length ? this.#bits[word]! & ~excluded[word]! : this.#bits[word]!;
      for (; bits !== 0; bits &= bits - 1) buffer[count++] = (word << 5) + 31 - Math.clz32(bits & -bits);
    }
    return before === undefined || before.#bits !== undefined ? count : removeMembers(buffer, count, before);
  }

  /** Returns the smallest member of `other` that is not in this set, or -1 if there is none. */
  findMissing(other: NumberSet): number {
    if (this.#bits !== undefined && other.#bits !== undefined) return findMissingBit(this.#bits, other.#bits);
    if (other.#bits === undefined) {
      for (const number of other.#list) if (!this.has(number)) return number;
      return -1;
    }
    const numbers = new Int32Array(other.size);
    other.copyTo(numbers);
    return numbers.find((number) => !this.has(number)) ?? -1;
  }
}

const NO_NUMBERS = new Int32Array(0);

/** Removes the members of `excluded` from the first `count` entries of `buffer` and returns the new count. */
function removeMembers(buffer: Int32Array, count: number, excluded: NumberSet): number {
  let retained = 0;
  for (let index = 0; index < count; index++)
    if (!excluded.has(buffer[index]!)) buffer[retained++] = buffer[index]!;
  return retained;
}

function setBits(bits: Int32Array, numbers: Int32Array, count: number): number {
  let size = 0;
  for (let index = 0; index < count; index++) {
    const number = numbers[index]!;
    const bit = 1 << (number & 31);
    if ((bits[number >> 5]! & bit) !== 0) continue;
    bits[number >> 5]! |= bit;
    size++;
  }
  return size;
}

function findMissingBit(held: Int32Array, wanted: Int32Array): number {
  for (let word = 0; word < wanted.length; word++) {
    const missing = wanted[word]! & ~(word < held.length ? held[word]! : 0);
    if (missing !== 0) return (word << 5) + 31 - Math.clz32(missing & -missing);
  }
  return -1;
}
