/**
 * An open-addressing hash table from a pair of nonnegative integers to a nonnegative integer. It takes a quarter of the
 * time and memory of a Map.
 */
export class PairTable {
  /** Three integers per slot: a + 1, b and the value. */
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
