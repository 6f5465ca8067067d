import { VarintReader, VarintWriter } from "./varint.ts";

/**
 * A compact, lossless form of a sequence of plain objects in which neighbors are similar, such as history entries or
 * samples. An integer is stored as its difference from the same field of an earlier record, and an array of numbers as
 * its differences from the previous array. Any other value is kept by reference, once. A bit mask replaces the fields
 * that are the same as in the last record with the same keys.
 */
export interface PackedRecords {
  readonly count: number;
  readonly bytes: Uint8Array;
  /** The distinct lists of keys. */
  readonly shapes: readonly (readonly string[])[];
  readonly references: readonly unknown[];
}

type Numbers = readonly number[] | Float64Array;

/** A token is `KINDS × argument + kind`. */
const KINDS = 4;
const DIFFERENCE = 0;
const REFERENCE = 1;
/** The argument of these two is the length of the array. One token per element, or `UNCHANGED`, follows. */
const ARRAY = 2;
const FLOAT64_ARRAY = 3;
/** Within an array, skips as many elements as its argument says. */
const UNCHANGED = 2;

/** The token for the difference between two integers up to this size is still a safe integer. */
const MAX_INTEGER = 1e14;
const MASK_BITS = 30;

type Fields = Record<string, unknown>;

export function packRecords(records: readonly object[]): PackedRecords {
  const packer = new Packer();
  for (const record of records) packer.addRecord(record as Fields);
  const { writer, shapes, references } = packer;
  return { count: records.length, bytes: writer.finish(), shapes, references };
}

/** Returns records equal to those that were packed. They may share arrays, so they must not be modified. */
export function unpackRecords<T>(packed: PackedRecords): T[] {
  const unpacker = new Unpacker(packed);
  return Array.from({ length: packed.count }, () => unpacker.readRecord() as T);
}

class Packer {
  readonly writer = new VarintWriter();
  readonly shapes: string[][] = [];
  readonly references: unknown[] = [];
  readonly #lastOfShape: Fields[] = [];
  readonly #referenceIds = new Map<unknown, number>();
  readonly #lastIntegers = new Map<string, number>();
  #lastArray: Numbers = [];

  addRecord(record: Fields): void {
    const keys = Object.keys(record);
    let shape = this.shapes.findIndex(
      (known) => known.length === keys.length && known.every((key, at) => key === keys[at]),
    );
    if (shape < 0) shape = this.shapes.push(keys) - 1;
    const last = this.#lastOfShape[shape];
    this.#lastOfShape[shape] = record;
    let repeated = 0;
    const compared = last === undefined ? 0 : Math.min(keys.length, MASK_BITS);
    for (let at = 0; at < compared; at++)
      if (Object.is(record[keys[at]!], last![keys[at]!])) repeated |= 1 << at;
    this.writer.write(shape);
    this.writer.write(repeated);
    for (const key of keys) {
      const isRepeated = (repeated & 1) === 1;
      repeated >>= 1;
      if (isRepeated) continue;
      const value = record[key];
      if (isInteger(value)) {
        this.#addDifference(value - (this.#lastIntegers.get(key) ?? 0));
        this.#lastIntegers.set(key, value);
      } else if (isNumbers(value)) this.#addArray(value);
      else this.#addReference(value);
    }
  }

  #addArray(values: Numbers): void {
    const last = this.#lastArray;
    this.#add(values instanceof Float64Array ? FLOAT64_ARRAY : ARRAY, values.length);
    for (let at = 0; at < values.length;) {
      const from = at;
      while (at < values.length && Object.is(values[at], last[at])) at++;
      if (at > from) this.#add(UNCHANGED, at - from);
      if (at === values.length) break;
      const value = values[at];
      const before = last[at++] ?? 0;
      if (isInteger(value) && isInteger(before)) this.#addDifference(value - before);
      else this.#addReference(value);
    }
    this.#lastArray = values;
  }

  #addDifference(difference: number): void {
    this.#add(DIFFERENCE, difference < 0 ? -2 * difference - 1 : 2 * difference);
  }

  #addReference(value: unknown): void {
    // A map does not tell 0 from -0.
    const key = Object.is(value, -0) ? this : value;
    let id = this.#referenceIds.get(key);
    if (id === undefined) this.#referenceIds.set(key, (id = this.references.push(value) - 1));
    this.#add(REFERENCE, id);
  }

  #add(kind: number, argument: number): void {
    this.writer.write(KINDS * argument + kind);
  }
}

class Unpacker {
  readonly #packed: PackedRecords;
  readonly #reader: VarintReader;
  readonly #lastOfShape: Fields[] = [];
  readonly #lastIntegers = new Map<string, number>();
  #lastArray: Numbers = [];

  constructor(packed: PackedRecords) {
    this.#packed = packed;
    this.#reader = new VarintReader(packed.bytes);
  }

  readRecord(): object {
    const shape = this.#reader.read();
    const last = this.#lastOfShape[shape];
    const record: Fields = (this.#lastOfShape[shape] = {});
    let repeated = this.#reader.read();
    for (const key of this.#packed.shapes[shape]!) {
      const isRepeated = (repeated & 1) === 1;
      repeated >>= 1;
      if (isRepeated) {
        record[key] = last![key];
        continue;
      }
      const token = this.#reader.read();
      const kind = token % KINDS;
      const argument = (token - kind) / KINDS;
      if (kind === DIFFERENCE) {
        const value = (this.#lastIntegers.get(key) ?? 0) + signed(argument);
        this.#lastIntegers.set(key, value);
        record[key] = value;
      } else if (kind === REFERENCE) record[key] = this.#packed.references[argument];
      else record[key] = this.#readArray(kind === FLOAT64_ARRAY, argument);
    }
    return record;
  }

  #readArray(isTyped: boolean, length: number): Numbers {
    const last = this.#lastArray;
    const values = isTyped ? new Float64Array(length) : new Array<number>(length);
    for (let at = 0; at < length;) {
      const token = this.#reader.read();
      const kind = token % KINDS;
      const argument = (token - kind) / KINDS;
      if (kind === UNCHANGED) {
        if (argument === length && last.length === length && Array.isArray(last) !== isTyped) return last;
        for (const end = at + argument; at < end; at++) values[at] = last[at]!;
      } else {
        values[at] =
          kind === DIFFERENCE
            ? (last[at] ?? 0) + signed(argument)
            : (this.#packed.references[argument] as number);
        at++;
      }
    }
    return (this.#lastArray = values);
  }
}

function signed(argument: number): number {
  return argument % 2 === 0 ? argument / 2 : -(argument + 1) / 2;
}

function isInteger(value: unknown): value is number {
  return Number.isInteger(value) && Math.abs(value as number) <= MAX_INTEGER && !Object.is(value, -0);
}

function isNumbers(value: unknown): value is Numbers {
  if (value instanceof Float64Array) return true;
  return Array.isArray(value) && value.length > 0 && value.every((one) => typeof one === "number");
}
