import { blocksOf, isAppendList, type AppendList, type Block } from "./collections/append-list.ts";
import { isDenseMap, isPersistentMap } from "./collections/map-kinds.ts";
import { keyOrder, type KeyHashInput } from "./collections/sorted-keys.ts";

/**
 * A running 64-bit digest in two 32-bit lanes. It uses only integer operations, so it is identical in every JavaScript
 * engine. It distinguishes runs but is not cryptographically secure.
 */
export interface Digest {
  high: number;
  low: number;
}

export function createDigest(): Digest {
  return { high: 0x9e3779b9 | 0, low: 0x7f4a7c15 | 0 };
}

/** Mixes one 32-bit integer into the digest. */
export function mix(digest: Digest, word: number): void {
  const low = Math.imul(digest.low ^ word, 0x85ebca6b);
  const high = Math.imul(digest.high ^ word ^ (low >>> 15), 0xc2b2ae35);
  digest.low = low ^ (high >>> 13);
  digest.high = high ^ (low << 7);
}

/**
 * Mixes four 32-bit integers into the digest. This runs for every event, so for speed it combines the four into two, by
 * multiplying them by constants, and calls `mix` only twice.
 *
 * The rotations prevent a collision. Without them, flipping the top bit of both `c` and `d`, for example, would leave
 * the digest unchanged.
 */
export function mixFour(digest: Digest, a: number, b: number, c: number, d: number): void {
  mix(digest, a ^ rotate(Math.imul(b, 0x9e3779b1)));
  mix(digest, (Math.imul(a, 0x2c1b3c6d) + Math.imul(c, 0x297a2d39)) ^ rotate(Math.imul(d, 0x1b56c4f5)));
}

function rotate(word: number): number {
  return (word << 13) | (word >>> 19);
}

/** Formats the digest as 16 hexadecimal digits. */
export function formatDigest({ high, low }: Digest): string {
  return hex(finish(high ^ (low >>> 3))) + hex(finish(low + Math.imul(high, 5)));
}

/** Mixes any plain data by value: object keys in sorted order, maps and sets in insertion order. */
export function mixValue(digest: Digest, value: unknown): void {
  // Use an if chain, because `switch (typeof value)` makes the engine compute the type string with a call.
  if (typeof value === "number") mixNumber(digest, value);
  else if (typeof value === "string") mixString(digest, value);
  else if (typeof value === "boolean") mix(digest, value ? 0x11 : 0x12);
  else if (value === undefined) mix(digest, 0x13);
  else mixObject(digest, value);
}

/** Returns the 64-bit hash of plain data as 16 hexadecimal digits. */
export function hashValue(value: unknown): string {
  const digest = createDigest();
  mixValue(digest, value);
  return formatDigest(digest);
}

/** Returns an unsigned 32-bit hash of a string, for distributing keys over a ring or table. */
export function hashText(text: string): number {
  const digest = createDigest();
  mixString(digest, text);
  return finish(digest.high ^ finish(digest.low));
}

/** Hashes a string to a number in the open interval (0, 1). */
export function hashToUnit(text: string): number {
  return (hashText(text) + 0.5) / 0x1_0000_0000;
}

/**
 * Mixes a string's length and UTF-16 code units into the digest. For speed, the loop inlines `mix` and keeps the
 * digest's two 32-bit halves in local variables.
 */
export function mixString(digest: Digest, text: string): void {
  mix(digest, 0x20 + text.length);
  let { high, low } = digest;
  for (let index = 0; index < text.length; index++) {
    const word = text.charCodeAt(index);
    const nextLow = Math.imul(low ^ word, 0x85ebca6b);
    const nextHigh = Math.imul(high ^ word ^ (nextLow >>> 15), 0xc2b2ae35);
    low = nextLow ^ (nextHigh >>> 13);
    high = nextHigh ^ (nextLow << 7);
  }
  digest.high = high;
  digest.low = low;
}

const float = new Float64Array(1);
const floatWords = new Int32Array(float.buffer);
const lowWord = new Uint8Array(new Uint16Array([1]).buffer)[0] === 1 ? 0 : 1;

function mixNumber(digest: Digest, value: number): void {
  if ((value | 0) === value) {
    mix(digest, 0x30);
    mix(digest, value | 0);
    return;
  }
  float[0] = Number.isNaN(value) ? 0 : value;
  mix(digest, Number.isNaN(value) ? 0x32 : 0x31);
  mix(digest, floatWords[lowWord]!);
  mix(digest, floatWords[1 - lowWord]!);
}

function mixObject(digest: Digest, value: object | null): void {
  if (value === null) {
    mix(digest, 0x14);
  } else if (Array.isArray(value)) {
    mixSequence(digest, 0x40, value);
  } else if (Object.getPrototypeOf(value) === Object.prototype) {
    mixRecord(digest, value as Readonly<Record<string, unknown>>);
  } else if (ArrayBuffer.isView(value)) {
    mixSequence(digest, 0x40, value as unknown as ArrayLike<unknown>);
  } else if (value instanceof Map || isPersistentMap(value) || isDenseMap(value)) {
    mixMap(digest, value);
  } else if (value instanceof Set) {
    mixSequence(digest, 0x43, Array.from(value));
  } else {
    mixRecord(digest, value as Readonly<Record<string, unknown>>);
  }
}

function mixRecord(digest: Digest, record: Readonly<Record<string, unknown>>): void {
  const { sorted, words } = keyOrder(record);
  if (words?.hasKind !== false && isAppendList(record)) {
    mixList(digest, record);
    return;
  }
  if (words !== undefined) {
    mixShape(digest, record, sorted, words);
    return;
  }
  mix(digest, 0x50 + sorted.length);
  for (const key of sorted) {
    mixString(digest, key);
    mixValue(digest, record[key]);
  }
}

/**
 * Hashes an object using a prebuilt array of its encoded keys, `words`. This is the fast path of `mixRecord`.
 *
 * The array leaves a gap after each key: [key count, key 1, _, _, key 2, _, _].
 * - A boolean or 32-bit integer value is written into the gap and hashed in the same loop as its key. The gap has two
 *   elements because an integer is encoded as a type tag followed by the number.
 * - Any other value is hashed by a call to `mixValue`, and its gap is skipped.
 */
function mixShape(
  digest: Digest,
  record: Readonly<Record<string, unknown>>,
  sorted: readonly string[],
  { words, valueOffsets }: KeyHashInput,
): void {
  let { high, low } = digest;
  let at = 0;
  for (let index = 0; index < sorted.length; index++) {
    const value = record[sorted[index]!];
    const valueOffset = valueOffsets[index]!;
    const end = valueOffset + writeScalar(words, valueOffset, value);
    for (; at < end; at++) {
      const word = words[at]!;
      const nextLow = Math.imul(low ^ word, 0x85ebca6b);
      const nextHigh = Math.imul(high ^ word ^ (nextLow >>> 15), 0xc2b2ae35);
      low = nextLow ^ (nextHigh >>> 13);
      high = nextHigh ^ (nextLow << 7);
    }
    at = valueOffset + 2;
    if (end > valueOffset) continue;
    digest.high = high;
    digest.low = low;
    mixValue(digest, value);
    ({ high, low } = digest);
  }
  digest.high = high;
  digest.low = low;
}

/**
 * Encodes a boolean or 32-bit integer into `words` at index `at` and returns the number of elements written. Returns 0
 * for any other value. The encoding must match that of the general hash function, `mixValue`.
 */
function writeScalar(words: Int32Array, at: number, value: unknown): number {
  if (typeof value === "boolean") {
    words[at] = value ? 0x11 : 0x12;
    return 1;
  }
  if (typeof value !== "number" || (value | 0) !== value) return 0;
  words[at] = 0x30;
  words[at + 1] = value;
  return 2;
}

/** Mixes a map as a sequence of entries. */
function mixMap(digest: Digest, map: ReadonlyMap<unknown, unknown>): void {
  mix(digest, 0x42);
  mix(digest, map.size);
  if (map.size === 0) return;
  for (const [key, value] of map) {
    mix(digest, 0x40);
    mix(digest, 2);
    mixValue(digest, key);
    mixValue(digest, value);
  }
}

function mixSequence(digest: Digest, tag: number, values: ArrayLike<unknown>): void {
  mix(digest, tag);
  mix(digest, values.length);
  for (let index = 0; index < values.length; index++) mixValue(digest, values[index]);
}

/**
 * Adds a list to the digest by hashing each chunk of 256 values separately. The hash of a chunk that can no longer
 * change is cached, so later calls do not read that chunk's values again.
 */
function mixList(digest: Digest, list: AppendList<unknown>): void {
  mix(digest, 0x41);
  mix(digest, list.length);
  for (const block of blocksOf(list)) {
    const { high, low } = block.isFinal ? digestOfFinal(block) : digestOf(block);
    mix(digest, high);
    mix(digest, low);
  }
}

const finalDigests = new WeakMap<object, Digest>();

function digestOfFinal(block: Block): Digest {
  const known = finalDigests.get(block.values);
  if (known !== undefined) return known;
  const digest = digestOf(block);
  finalDigests.set(block.values, digest);
  return digest;
}

/**
 * Saves the hash of one chunk of an `AppendList` before the chunk's values are discarded, so that the hash of the whole
 * list does not change. `placeholder` is the empty array that will replace the chunk, and it serves as the cache key.
 */
export function cacheBlockDigest(block: Block, placeholder: object): void {
  finalDigests.set(placeholder, block.isFinal ? digestOfFinal(block) : digestOf(block));
}

function digestOf({ values, length }: Block): Digest {
  const digest = createDigest();
  for (let index = 0; index < length; index++) mixValue(digest, values[index]);
  return digest;
}

function finish(word: number): number {
  let mixed = word ^ (word >>> 16);
  mixed = Math.imul(mixed, 0x7feb352d);
  mixed ^= mixed >>> 15;
  mixed = Math.imul(mixed, 0x846ca68b);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}

/**
 * Formats a word as eight hexadecimal digits. `toString(16)` with `padStart` is many times slower, and every run calls
 * this.
 */
function hex(word: number): string {
  return String.fromCharCode(
    digit(word >>> 28),
    digit(word >>> 24),
    digit(word >>> 20),
    digit(word >>> 16),
    digit(word >>> 12),
    digit(word >>> 8),
    digit(word >>> 4),
    digit(word),
  );
}

/** Returns the character code of a word's lowest hexadecimal digit. */
function digit(word: number): number {
  const value = word & 15;
  return value < 10 ? 48 + value : 87 + value;
}
