import type { MicroOperation, StepVisitor } from "../transaction.ts";
import type { Value } from "../value.ts";

/** The names of steps; in columns a name is its place here. */
const STEP_NAMES = ["r", "w", "append"] as const;
const READ = 0;

/** How a step's value is kept: not at all, as itself, by the length of a list that begins as its key's longest one does, or elsewhere. */
const FORM = { nothing: 0, integer: 1, beginning: 2, other: 3 } as const;

const PAGE = 1 << 16;
/** Cells that the steps of one transaction may take. */
const MOST_CELLS = PAGE >> 4;

/**
 * The steps of many transactions in columns of integers. A long history of lists consists of lists that begin with one another, so
 * of each key the longest is kept, and of a read only how much of it was there.
 */
export class StepColumns {
  /** Cells, a transaction after the other: the number of its cells, and for each step its key, name and form, and its value. */
  readonly #pages: Int32Array[] = [];
  #used = PAGE;
  /** The transaction that is being written. */
  readonly #draft = new Int32Array(MOST_CELLS);
  #length = 0;
  readonly #keys: Value[] = [];
  readonly #numbers = new Map<Value, number>();
  readonly #longest: Value[][] = [];
  readonly #others: Value[] = [];

  /** Every key in the form in which it stood. */
  get keys(): readonly Value[] {
    return this.#keys;
  }

  /** The place from which {@link read} gets the same steps; undefined for a value that is not kept here. */
  add(value: Value): number | undefined {
    if (!isKept(value)) return undefined;
    this.begin();
    for (const [name, key, part] of value) this.put(STEP_NAMES.indexOf(name), this.numberOf(key), part);
    return this.finish();
  }

  /** Begins a transaction. One that was not finished is forgotten. */
  begin(): void {
    this.#length = 0;
  }

  /** The number of a key that is text or a number: others are not equal when their values are. */
  numberOf(key: Value): number {
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    const number = this.#keys.push(key) - 1;
    this.#numbers.set(key, number);
    this.#longest.push([]);
    return number;
  }

  put(name: number, key: number, value: Value): void {
    if (value === null) this.#write(name, key, FORM.nothing, 0);
    else if (isSmallInteger(value)) this.#write(name, key, FORM.integer, value);
    else if (name === READ && Array.isArray(value) && value.every((one, at) => this.continues(key, at, one)))
      this.putBeginning(key, value.length);
    else this.#write(name, key, FORM.other, this.#others.push(value) - 1);
  }

  /** A read of a list whose elements all continued the one before. */
  putBeginning(key: number, length: number): void {
    this.#write(READ, key, FORM.beginning, length);
  }

  /** Whether a list that is like the key's longest one up to `at` is so with this element there. The longest one grows with it. */
  continues(key: number, at: number, element: unknown): boolean {
    const longest = this.#longest[key]!;
    if (at < longest.length) return longest[at] === element;
    longest.push(element as Value);
    return true;
  }

  /** The place of the transaction, or undefined where it has too many steps. */
  finish(): number | undefined {
    const length = this.#length;
    if (length > MOST_CELLS) return undefined;
    if (this.#used + 1 + length > PAGE) {
      this.#pages.push(new Int32Array(PAGE));
      this.#used = 0;
    }
    const page = this.#pages.at(-1)!;
    const start = this.#used;
    page[start] = length;
    for (let at = 0; at < length; at++) page[start + 1 + at] = this.#draft[at]!;
    this.#used += 1 + length;
    return (this.#pages.length - 1) * PAGE + start;
  }

  read(place: number): MicroOperation[] {
    const steps: MicroOperation[] = [];
    this.visit(place, (f, key, value, length) =>
      steps.push([f, key, Array.isArray(value) ? (value as readonly Value[]).slice(0, length) : value]),
    );
    return steps;
  }

  /** The same without a copy of any list. */
  visit(place: number, visit: StepVisitor): void {
    const page = this.#pages[Math.floor(place / PAGE)]!;
    const start = (place % PAGE) + 1;
    const end = start + page[start - 1]!;
    for (let at = start; at < end; at += 2) {
      const head = page[at]!;
      const key = head >> 4;
      const form = head & 3;
      const cell = page[at + 1]!;
      const value = this.#valueOf(key, form, cell);
      const length = form === FORM.beginning ? cell : Array.isArray(value) ? value.length : 0;
      visit(STEP_NAMES[(head >> 2) & 3]!, this.#keys[key]!, value, length);
    }
  }

  #write(name: number, key: number, form: number, cell: number): void {
    this.#draft[this.#length++] = (key << 4) | (name << 2) | form;
    this.#draft[this.#length++] = cell;
  }

  #valueOf(key: number, form: number, cell: number): Value {
    if (form === FORM.nothing) return null;
    if (form === FORM.integer) return cell;
    return form === FORM.other ? this.#others[cell]! : this.#longest[key]!;
  }
}

function isKept(value: Value): value is readonly MicroOperation[] {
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

/** −0 is told from 0 by those who write a history anew. */
function isSmallInteger(value: Value): value is number {
  return typeof value === "number" && (value | 0) === value && !Object.is(value, -0);
}
