import { grown } from "../../base/index.ts";

/**
 * The states that were reached: each a vector of whole numbers, in the order in which they were found, with the state before it. An
 * open-addressing table finds them again.
 */
export class StateTable {
  readonly width: number;
  /** The vectors, one after another. */
  states: Int32Array;
  /** By state, the one from which it was first reached; −1 for the first. */
  parents: Int32Array;
  count = 0;
  /** Two numbers a slot: state + 1, hash. */
  #slots = new Int32Array(2 * 4_096);
  #mask = 4_095;

  constructor(width: number) {
    this.width = width;
    this.states = new Int32Array(2_048 * width);
    this.parents = new Int32Array(2_048);
  }

  /** Bytes that the states take, without room that was only reserved. */
  get bytes(): number {
    return this.count * 4 * (this.width + 1) + this.#slots.byteLength;
  }

  read(state: number, vector: Int32Array): void {
    const { states, width } = this;
    const start = state * width;
    for (let at = 0; at < width; at++) vector[at] = states[start + at]!;
  }

  /** The place of a state; −1 when it was not reached. */
  find(vector: Int32Array, hash: number): number {
    const slots = this.#slots;
    for (let slot = spread(hash) & this.#mask; ; slot = (slot + 1) & this.#mask) {
      const held = slots[2 * slot]!;
      if (held === 0) return -1;
      if (slots[2 * slot + 1] === hash && this.#isAt((held - 1) * this.width, vector)) return held - 1;
    }
  }

  /** True when the vector was not there yet; it is the last state then. */
  add(vector: Int32Array, hash: number, parent: number): boolean {
    const { width } = this;
    const slots = this.#slots;
    const mask = this.#mask;
    let slot = spread(hash) & mask;
    for (;;) {
      const held = slots[2 * slot]!;
      if (held === 0) break;
      if (slots[2 * slot + 1] === hash && this.#isAt((held - 1) * width, vector)) return false;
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
    this.states = grown(this.states, length * this.width);
    this.parents = grown(this.parents, length);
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

/** A factor for each place of a vector: its hash is the sum of factor · number, so a change of one place changes it by a difference. */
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
