/**
 * A Map whose keys are whole numbers, mostly small, and whose entries come and go: calls under way, armed timers.
 *
 * A Map moves to a new table every few deletions, and V8 holds on to a chain of old tables, and all they refer to, until the next
 * full collection: a third of what a busy client allocated stayed for that long. Here small keys are places in arrays, which
 * deletions leave where they are. Iteration follows the order of insertion, and sorts for it.
 */
export class DenseMap<V> implements ReadonlyMap<number, V> {
  #size = 0;
  /** Raised by every new entry: the order of iteration. */
  #insertions = 0;
  /** By key. */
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
    return key < DENSE_KEYS ? this.#values[key] : this.#others?.get(key)?.value;
  }

  has(key: number): boolean {
    return this.get(key) !== undefined;
  }

  /** `value` is not undefined. */
  set(key: number, value: V): this {
    const values = this.#values;
    if (key >= values.length) {
      if (key >= DENSE_KEYS) return this.#setOther(key, value);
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

  /** True when the key was there. */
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

  /** Those that were there when the iteration began. */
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

/** By its word, not by its class: see `isPersistentMap`. */
export function isDenseMap(value: object): value is DenseMap<unknown> {
  return (value as { kind?: unknown }).kind === "dense-map";
}

interface Entry<V> {
  readonly insertedAs: number;
  readonly value: V;
}

/** Arrays for more keys would take more memory than they save. */
const DENSE_KEYS = 65_536;
