import { toCanonicalJson, type Value } from "../../history/index.ts";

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
