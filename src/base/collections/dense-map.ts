/**
 * A map optimized for small, nonnegative integer keys that are often added and deleted, such as the IDs of in-flight
 * calls or active timers.
 *
 * It uses small keys as array indexes, so deleting an entry allocates nothing. A built-in Map rebuilds its table every
 * few deletions, and V8 keeps the old tables until the next full garbage collection. With a built-in Map, those tables
 * make up a third of a busy client's allocations.
 *
 * Iteration is slow, because it first sorts the entries into insertion order.
 */
export class DenseMap<V> implements ReadonlyMap<number, V> {
  #size = 0;
  /** Insertion counter that determines the iteration order. */
  #insertions = 0;
  /** Values indexed by key. */
  readonly #values: (V | undefined)[] = [];
  readonly #insertedAs: number[] = [];
  /** Entries whose keys are too large for the arrays. */
  #others: Map<number, Entry<V>> | undefined;

  constructor(entries?: Iterable<readonly [number, V]>) {
    if (entries !== undefined) for (const [key, value] of entries) this.set(key, value);
  }

  get kind(): "dense-map" {
    return "dense-map";
  }

  get size(): number {
    return this.#size;
  }

  get(key: number): V | undefined {
    return key < MAX_DENSE_KEYS ? this.#values[key] : this.#others?.get(key)?.value;
  }

  has(key: number): boolean {
    return this.get(key) !== undefined;
  }

  /** Sets the value for `key`. `value` must not be undefined. */
  set(key: number, value: V): this {
    const values = this.#values;
    if (key >= values.length) {
      if (key >= MAX_DENSE_KEYS) return this.#setOther(key, value);
      while (key >= values.length) {
        values.push(undefined);
        this.#insertedAs.push(0);
      }
    }
    if (values[key] === undefined) {
      this.#size++;
      this.#insertedAs[key] = ++this.#insertions;
    }
    values[key] = value;
    return this;
  }

  #setOther(key: number, value: V): this {
    this.#others ??= new Map();
    const known = this.#others.get(key);
    if (known === undefined) this.#size++;
    this.#others.set(key, { insertedAs: known?.insertedAs ?? ++this.#insertions, value });
    return this;
  }

  /** Removes `key` and returns whether it was present. */
  delete(key: number): boolean {
    const values = this.#values;
    if (key < values.length) {
      if (values[key] === undefined) return false;
      values[key] = undefined;
    } else if (this.#others?.delete(key) !== true) {
      return false;
    }
    this.#size--;
    return true;
  }

  clear(): void {
    this.#size = 0;
    this.#values.length = 0;
    this.#insertedAs.length = 0;
    this.#others = undefined;
  }

  /** Iterates over a snapshot of the current entries. */
  entries(): MapIterator<[number, V]> {
    const found: [insertedAs: number, key: number, value: V][] = [];
    this.#values.forEach((value, key) => {
      if (value !== undefined) found.push([this.#insertedAs[key]!, key, value]);
    });
    this.#others?.forEach(({ insertedAs, value }, key) => found.push([insertedAs, key, value]));
    found.sort(([one], [other]) => one - other);
    return found.map(([, key, value]): [number, V] => [key, value]).values();
  }

  keys(): MapIterator<number> {
    return Array.from(this.entries(), ([key]) => key).values();
  }

  values(): MapIterator<V> {
    return Array.from(this.entries(), ([, value]) => value).values();
  }

  [Symbol.iterator](): MapIterator<[number, V]> {
    return this.entries();
  }

  forEach(visit: (value: V, key: number, map: ReadonlyMap<number, V>) => void): void {
    for (const [key, value] of this.entries()) visit(value, key, this);
  }
}

interface Entry<V> {
  readonly insertedAs: number;
  readonly value: V;
}

/** Upper bound on array-backed keys. Larger arrays would use more memory than they save. */
const MAX_DENSE_KEYS = 65_536;
