/**
 * Interns byte ranges, assigning ids from 0 in order of first appearance. Ranges are compared without copying, because
 * creating a string per request would dominate the replay time.
 */
export class ByteInterner {
  count = 0;
  readonly #bytes: Uint8Array;
  /** The hash, start and end of the first occurrence, by id. */
  readonly #hashes: number[] = [];
  readonly #starts: number[] = [];
  readonly #ends: number[] = [];
  /** A hash table with linear probing. Each cell holds an id plus 1, or 0 if empty. It is never more than half full. */
  #table = new Int32Array(1024);

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  intern(start: number, end: number): number {
    const hash = this.#hash(start, end);
    const mask = this.#table.length - 1;
    let cell = hash & mask;
    for (;;) {
      const id = this.#table[cell]! - 1;
      if (id < 0) return this.#add(cell, hash, start, end);
      if (this.#hashes[id] === hash && this.#isSame(id, start, end)) return id;
      cell = (cell + 1) & mask;
    }
  }

  #add(cell: number, hash: number, start: number, end: number): number {
    this.#hashes.push(hash);
    this.#starts.push(start);
    this.#ends.push(end);
    this.#table[cell] = ++this.count;
    if (2 * this.count > this.#table.length) this.#grow();
    return this.count - 1;
  }

  #grow(): void {
    const table = new Int32Array(2 * this.#table.length);
    for (const [id, hash] of this.#hashes.entries()) {
      let cell = hash & (table.length - 1);
      while (table[cell] !== 0) cell = (cell + 1) & (table.length - 1);
      table[cell] = id + 1;
    }
    this.#table = table;
  }

  #isSame(id: number, start: number, end: number): boolean {
    const first = this.#starts[id]!;
    if (this.#ends[id]! - first !== end - start) return false;
    for (let at = start; at < end; at++)
      if (this.#bytes[at] !== this.#bytes[at - start + first]) return false;
    return true;
  }

  /** Computes FNV-1a and mixes the upper bits into the lower bits, which select the table cell. */
  #hash(start: number, end: number): number {
    let hash = 0x811c9dc5;
    for (let at = start; at < end; at++) hash = Math.imul(hash ^ this.#bytes[at]!, 0x01000193);
    return hash ^ (hash >>> 15);
  }
}
