/**
 * A hash table of the partial linearizations (configurations) that a `LinearizationSearch` has already tried, so that
 * it does not explore them again. A configuration is identified by:
 *
 * - Its level, or position in the history. At level 5, the first 5 operations to complete have all been linearized.
 * - The model's state.
 * - The operations that are still in flight at that position but have already been linearized.
 *
 * All configurations are packed into one typed array, a few 32-bit words each. They are numbered from 0 and never
 * removed.
 */
export class Configurations {
  count = 0;
  /** The packed configurations. Configuration n starts at index n * stride. */
  words = new Int32Array(0);
  readonly stride: number;

  /**
   * The size, in 32-bit integers, of the first part of the bit set that records which operations the search has
   * applied. The first part is for in-flight operations that complete later in the history. The second part is for
   * indeterminate (`info`) operations.
   */
  readonly #pendingWords: number;
  readonly #bitWords: number;
  #heads = new Int32Array(1024).fill(-1);

  constructor(pendingWords: number, openWords: number) {
    this.#pendingWords = pendingWords;
    this.#bitWords = pendingWords + openWords;
    this.stride = BITS + this.#bitWords;
    this.words = new Int32Array(64 * this.stride);
  }

  get bytes(): number {
    return this.words.byteLength + this.#heads.byteLength;
  }

  /**
   * Adds a configuration (a node of the linearization search) and returns its ID. The search reached it by applying
   * `operation` to the node `parent`. Both are -1 for the root.
   */
  add(
    level: number,
    state: number,
    parent: number,
    operation: number,
    isUnobserved: boolean,
    bits: Int32Array,
  ): number {
    const number = this.count++;
    if (this.count * this.stride > this.words.length) this.#growWords();
    const at = number * this.stride;
    this.words[at + LEVEL] = level;
    this.words[at + STATE] = state;
    this.words[at + PARENT] = parent;
    this.words[at + OPERATION] = operation;
    this.words[at + CURSOR] = 0;
    this.words[at + UNOBSERVED] = isUnobserved ? 1 : 0;
    this.words.set(bits, at + BITS);
    this.#link(number, this.#bucket(level, state, bits, 0));
    if (this.count > this.#heads.length) this.#growHeads();
    return number;
  }

  /**
   * Returns whether the search can skip the given partial linearization because an earlier one makes it redundant.
   *
   * The earlier one must have the same position in the history, the same state, and the same in-flight operations
   * applied. It may have applied fewer of the indeterminate operations. For example, if it applied only A, it covers a
   * partial linearization that applied A and B, because B is optional and can still be applied later.
   *
   * @param level - The position in the history. At level 5, the first 5 operations to complete have all been
   *   linearized.
   * @param bits - The in-flight and indeterminate operations that have been applied, as a bit set.
   */
  covers(level: number, state: number, bits: Int32Array): boolean {
    const { words, stride } = this;
    let number = this.#heads[this.#bucket(level, state, bits, 0)]!;
    while (number >= 0) {
      const at = number * stride;
      if (words[at + LEVEL] === level && words[at + STATE] === state && this.#coversBits(at + BITS, bits))
        return true;
      number = words[at]!;
    }
    return false;
  }

  #coversBits(at: number, bits: Int32Array): boolean {
    for (let word = 0; word < this.#pendingWords; word++) {
      if (this.words[at + word] !== bits[word]) return false;
    }
    for (let word = this.#pendingWords; word < this.#bitWords; word++) {
      if ((this.words[at + word]! & ~bits[word]!) !== 0) return false;
    }
    return true;
  }

  #bucket(level: number, state: number, bits: Int32Array, at: number): number {
    let mixed = Math.imul(level, 0x9e3779b1) ^ Math.imul(state, 0x85ebca6b);
    for (let word = 0; word < this.#pendingWords; word++) {
      mixed = Math.imul(mixed ^ bits[at + word]!, 0xc2b2ae35);
      mixed ^= mixed >>> 15;
    }
    return (mixed ^ (mixed >>> 13)) & (this.#heads.length - 1);
  }

  #link(number: number, bucket: number): void {
    this.words[number * this.stride] = this.#heads[bucket]!;
    this.#heads[bucket] = number;
  }

  #growWords(): void {
    const words = new Int32Array(2 * this.words.length);
    words.set(this.words);
    this.words = words;
  }

  #growHeads(): void {
    this.#heads = new Int32Array(4 * this.#heads.length).fill(-1);
    for (let number = 0; number < this.count; number++) {
      const at = number * this.stride;
      this.#link(
        number,
        this.#bucket(this.words[at + LEVEL]!, this.words[at + STATE]!, this.words, at + BITS),
      );
    }
  }
}

/**
 * Field offsets within a search node, which is stored as a run of 32-bit integers in `Configurations.words`. Offset 0
 * holds the ID of the next node in the same hash table bucket.
 */
export const LEVEL = 1;
export const STATE = 2;
export const PARENT = 3;
export const OPERATION = 4;
/** Offset, within a packed search node, of the counter of candidate operations tried from that node. */
export const CURSOR = 5;
/**
 * Offset, within a packed search node, of a flag. The flag is 1 if the search reached the node by applying an
 * indeterminate operation whose effect no read has observed yet.
 */
export const UNOBSERVED = 6;
export const BITS = 7;
