import type { MicroOperation, StepVisitor } from "../transaction.ts";
import type { Value } from "../value.ts";

/** Micro-operation names. The columns store a name as its index in this array. */
const STEP_NAMES = ["r", "w", "append"] as const;
const READ = 0;

/**
 * How a step's value is encoded in its 32-bit cell:
 *
 * - `null`: the value is null and the cell is unused.
 * - `integer`: the cell holds the value.
 * - `prefix`: the value is a prefix of the longest list read from the key, and the cell holds its length.
 * - `other`: the cell holds an index into a side table.
 */
const ENCODING = { null: 0, integer: 1, prefix: 2, other: 3 } as const;

const PAGE_SIZE = 1 << 16;
/** Maximum number of 32-bit integers (cells) that encode one transaction. Each step takes two. */
const MAX_CELLS = PAGE_SIZE >> 4;

/**
 * Compact storage for transaction steps, encoded as integers. In a long list-append history, the lists read from a key
 * are prefixes of one another. Only the longest list per key is stored, and each read stores a prefix length.
 */
export class StepColumns {
  /**
   * Encoded transactions, stored consecutively. A transaction is its cell count followed by two cells per step. The
   * first cell packs the key ID, operation name and encoding. The second holds the encoded value.
   */
  readonly #pages: Int32Array[] = [];
  #used = PAGE_SIZE;
  /** Buffer for the transaction being built. */
  readonly #draft = new Int32Array(MAX_CELLS);
  #length = 0;
  readonly #keys: Value[] = [];
  readonly #keyIds = new Map<Value, number>();
  readonly #longestLists: Value[][] = [];
  readonly #others: Value[] = [];

  /** The distinct database keys that the stored transactions access, as they appeared in the input. */
  get keys(): readonly Value[] {
    return this.#keys;
  }

  /**
   * Stores a transaction and returns a handle for {@link read}, or undefined if the value cannot be stored in columns.
   */
  add(value: Value): number | undefined {
    if (!isStorable(value)) return undefined;
    this.begin();
    for (const [name, key, part] of value) this.put(STEP_NAMES.indexOf(name), this.internKey(key), part);
    return this.finish();
  }

  /** Starts a transaction, discarding any unfinished one. */
  begin(): void {
    this.#length = 0;
  }

  /** Interns a key and returns its ID. The key must be a string or number, because objects do not compare by value. */
  internKey(key: Value): number {
    const known = this.#keyIds.get(key);
    if (known !== undefined) return known;
    const number = this.#keys.push(key) - 1;
    this.#keyIds.set(key, number);
    this.#longestLists.push([]);
    return number;
  }

  put(name: number, key: number, value: Value): void {
    if (value === null) this.#write(name, key, ENCODING.null, 0);
    else if (isSmallInteger(value)) this.#write(name, key, ENCODING.integer, value);
    else if (
      name === READ &&
      Array.isArray(value) &&
      value.every((one, at) => this.matchOrExtend(key, at, one))
    )
      this.putPrefix(key, value.length);
    else this.#write(name, key, ENCODING.other, this.#others.push(value) - 1);
  }

  /**
   * Adds a read whose result is a prefix of the longest list already stored for `key`. For example, if that list is
   * `[1 2 3]`, a read of `[1 2]` is stored as just its `length`, 2.
   */
  putPrefix(key: number, length: number): void {
    this.#write(READ, key, ENCODING.prefix, length);
  }

  /**
   * Helps to test whether a list that was read from `key` can be stored as a prefix of the longest list read from that
   * key so far. Call it for each element in order, with the element's index in `at`.
   *
   * Returns false if the stored list has a different element at that index. If the stored list ends before that index,
   * appends the element to it and returns true.
   */
  matchOrExtend(key: number, at: number, element: unknown): boolean {
    const longest = this.#longestLists[key]!;
    if (at < longest.length) return longest[at] === element;
    longest.push(element as Value);
    return true;
  }

  /** Stores the current transaction and returns its handle, or undefined if it has too many steps. */
  finish(): number | undefined {
    const length = this.#length;
    if (length > MAX_CELLS) return undefined;
    if (this.#used + 1 + length > PAGE_SIZE) {
      this.#pages.push(new Int32Array(PAGE_SIZE));
      this.#used = 0;
    }
    const page = this.#pages.at(-1)!;
    const start = this.#used;
    page[start] = length;
    for (let at = 0; at < length; at++) page[start + 1 + at] = this.#draft[at]!;
    this.#used += 1 + length;
    return (this.#pages.length - 1) * PAGE_SIZE + start;
  }

  read(handle: number): MicroOperation[] {
    const steps: MicroOperation[] = [];
    this.visit(handle, (f, key, value, length) =>
      steps.push([f, key, Array.isArray(value) ? (value as readonly Value[]).slice(0, length) : value]),
    );
    return steps;
  }

  /** Visits the steps of a transaction without copying any list. */
  visit(handle: number, visit: StepVisitor): void {
    const page = this.#pages[Math.floor(handle / PAGE_SIZE)]!;
    const start = (handle % PAGE_SIZE) + 1;
    const end = start + page[start - 1]!;
    for (let at = start; at < end; at += 2) {
      const head = page[at]!;
      const key = head >> 4;
      const encoding = head & 3;
      const cell = page[at + 1]!;
      const value = this.#valueOf(key, encoding, cell);
      const length = encoding === ENCODING.prefix ? cell : Array.isArray(value) ? value.length : 0;
      visit(STEP_NAMES[(head >> 2) & 3]!, this.#keys[key]!, value, length);
    }
  }

  #write(name: number, key: number, encoding: number, cell: number): void {
    this.#draft[this.#length++] = (key << 4) | (name << 2) | encoding;
    this.#draft[this.#length++] = cell;
  }

  #valueOf(key: number, encoding: number, cell: number): Value {
    if (encoding === ENCODING.null) return null;
    if (encoding === ENCODING.integer) return cell;
    return encoding === ENCODING.other ? this.#others[cell]! : this.#longestLists[key]!;
  }
}

function isStorable(value: Value): value is readonly MicroOperation[] {
  return Array.isArray(value) && value.every(isPlainStep);
}

function isPlainStep(step: unknown): boolean {
  return (
    Array.isArray(step) && step.length === 3 && STEP_NAMES.includes(step[0] as "r") && isPlainKey(step[1])
  );
}

export function isPlainKey(key: unknown): boolean {
  return typeof key === "string" || typeof key === "number";
}

/**
 * Returns whether `value` is a 32-bit integer. Excludes -0, which must survive when the history is written back out.
 */
function isSmallInteger(value: Value): value is number {
  return typeof value === "number" && (value | 0) === value && !Object.is(value, -0);
}
