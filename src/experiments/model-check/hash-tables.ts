import { growInt32Array } from "../../base/index.ts";

/**
 * The visited states in discovery order, each an integer vector with a parent pointer. An open-addressing hash table
 * indexes them.
 */
export class StateTable {
  readonly width: number;
  /** The state vectors, concatenated. */
  states: Int32Array;
  /** The state from which each state was first reached, or -1 for the initial state. */
  parents: Int32Array;
  count = 0;
  /** Two integers per slot: the state's index plus 1, so that 0 means an empty slot, and the state's hash. */
  #slots = new Int32Array(2 * 4_096);
  #mask = 4_095;

  constructor(width: number) {
    this.width = width;
    this.states = new Int32Array(2_048 * width);
    this.parents = new Int32Array(2_048);
  }

  /** Memory used by the states, excluding spare capacity. */
  get bytes(): number {
    return this.count * 4 * (this.width + 1) + this.#slots.byteLength;
  }

  read(state: number, vector: Int32Array): void {
    const { states, width } = this;
    const start = state * width;
    for (let at = 0; at < width; at++) vector[at] = states[start + at]!;
  }

  /** Returns the index of a state, or -1 if it was not reached. */
  find(vector: Int32Array, hash: number): number {
    const slots = this.#slots;
    for (let slot = spread(hash) & this.#mask; ; slot = (slot + 1) & this.#mask) {
      const stored = slots[2 * slot]!;
      if (stored === 0) return -1;
      if (slots[2 * slot + 1] === hash && this.#isAt((stored - 1) * this.width, vector)) return stored - 1;
    }
  }

  /** Appends the vector unless it is already present. Returns whether it was added. */
  add(vector: Int32Array, hash: number, parent: number): boolean {
    const { width } = this;
    const slots = this.#slots;
    const mask = this.#mask;
    let slot = spread(hash) & mask;
    for (;;) {
      const stored = slots[2 * slot]!;
      if (stored === 0) break;
      if (slots[2 * slot + 1] === hash && this.#isAt((stored - 1) * width, vector)) return false;
      slot = (slot + 1) & mask;
    }
    if (this.count === this.parents.length) this.#growStates();
    slots[2 * slot] = this.count + 1;
    slots[2 * slot + 1] = hash;
    const { states } = this;
    const start = this.count * width;
    for (let at = 0; at < width; at++) states[start + at] = vector[at]!;
    this.parents[this.count++] = parent;
    if (3 * this.count > 2 * mask) this.#growSlots();
    return true;
  }

  #isAt(start: number, vector: Int32Array): boolean {
    const { states, width } = this;
    for (let at = 0; at < width; at++) if (states[start + at] !== vector[at]) return false;
    return true;
  }

  #growStates(): void {
    const length = 2 * this.parents.length;
    this.states = growInt32Array(this.states, length * this.width);
    this.parents = growInt32Array(this.parents, length);
  }

  #growSlots(): void {
    const old = this.#slots;
    const mask = 2 * this.#mask + 1;
    const slots = new Int32Array(2 * old.length);
    for (let at = 0; at < old.length; at += 2) {
      if (old[at] === 0) continue;
      let slot = spread(old[at + 1]!) & mask;
      while (slots[2 * slot] !== 0) slot = (slot + 1) & mask;
      slots[2 * slot] = old[at]!;
      slots[2 * slot + 1] = old[at + 1]!;
    }
    this.#slots = slots;
    this.#mask = mask;
  }
}

/**
 * Returns a multiplier for each vector position. The hash is the dot product with the vector, so it can be updated
 * incrementally.
 */
export function hashFactors(width: number): Int32Array {
  let factor = 0x9e3779b1;
  return Int32Array.from({ length: width }, () => {
    factor = Math.imul(factor ^ (factor >>> 15), 0x2c1b3c6d) + 0x297a2d39;
    return factor | 1;
  });
}

function spread(hash: number): number {
  const mixed = Math.imul(hash ^ (hash >>> 16), 0x7feb352d);
  return mixed ^ (mixed >>> 15);
}

/**
 * An open-addressing hash table from a pair of nonnegative integers to a nonnegative integer. It takes a quarter of the
 * time and memory of a Map.
 */
export class PairTable {
  /**
   * Three integers per slot: the first key plus 1, the second key, and the value. Adding 1 lets 0 mean an empty slot.
   */
  #slots = new Int32Array(3 * 1_024);
  #mask = 1_023;
  #size = 0;

  get bytes(): number {
    return this.#slots.byteLength;
  }

  /** Returns the value, or -1 if there is none. */
  get(a: number, b: number): number {
    const slots = this.#slots;
    const mask = this.#mask;
    for (let slot = hashOf(a, b) & mask; ; slot = (slot + 1) & mask) {
      const at = 3 * slot;
      const stored = slots[at]!;
      if (stored === a + 1 && slots[at + 1] === b) return slots[at + 2]!;
      if (stored === 0) return -1;
    }
  }

  /** Adds a pair, which must not already be in the table. */
  add(a: number, b: number, value: number): void {
    if (2 * ++this.#size > this.#mask) this.#grow();
    this.#insert(a, b, value);
  }

  #insert(a: number, b: number, value: number): void {
    const slots = this.#slots;
    let slot = hashOf(a, b) & this.#mask;
    while (slots[3 * slot] !== 0) slot = (slot + 1) & this.#mask;
    slots[3 * slot] = a + 1;
    slots[3 * slot + 1] = b;
    slots[3 * slot + 2] = value;
  }

  #grow(): void {
    const old = this.#slots;
    this.#mask = 2 * this.#mask + 1;
    this.#slots = new Int32Array(2 * old.length);
    for (let at = 0; at < old.length; at += 3)
      if (old[at] !== 0) this.#insert(old[at]! - 1, old[at + 1]!, old[at + 2]!);
  }
}

function hashOf(a: number, b: number): number {
  const mixed = Math.imul(a, 0x9e3779b1) ^ Math.imul(b, 0x85ebca6b);
  return mixed ^ (mixed >>> 15);
}
