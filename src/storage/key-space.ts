import { createDigest, hashText, hashToUnit, mix } from "../base/index.ts";

const WORD = 0x1_0000_0000;
/** Hashed positions have 52 bits, so that they are exact and collisions are negligible. */
export const HASHED_SPAN = WORD * 0x10_0000;

/**
 * Maps keys to positions, which are numbers in the order of the keys on disk.
 *
 * The records that exist before the run are called preloaded. They are spread evenly over the positions from 0 to
 * `span`, so an engine needs to store only their number in each range. The size of a data set therefore costs no memory.
 */
export interface KeySpace {
  readonly recordBytes: number;
  readonly preloaded: number;
  readonly span: number;
  /** Whether keys with adjacent numbers are adjacent on disk. */
  readonly isOrdered: boolean;
  positionOf(key: string): number;
  isPreloaded(position: number): boolean;
}

/** A key such as `k12` is the 12th record. A key without a number is treated as one of the first records. */
export function createKeySpace(
  order: "hashed" | "numeric",
  dataBytes: number,
  recordBytes: number,
): KeySpace {
  const preloaded = Math.ceil(dataBytes / recordBytes);
  const split = (key: string): [prefix: string, index: number] => {
    const digits = /\d{1,9}$/.exec(key);
    return digits === null ? [key, 0] : [key.slice(0, digits.index), Math.max(0, Number(digits[0]) - 1)];
  };
  if (order === "numeric")
    return {
      recordBytes,
      preloaded,
      span: preloaded,
      isOrdered: true,
      positionOf(key) {
        const [prefix, index] = split(key);
        return index + hashToUnit(prefix);
      },
      isPreloaded: (position) => position < preloaded,
    };
  return {
    recordBytes,
    preloaded,
    span: HASHED_SPAN,
    isOrdered: false,
    // The lowest bit records whether the key is preloaded.
    positionOf: (key) =>
      hashText(key) * 0x10_0000 +
      (hashText(`#${key}`) >>> 13) * 2 +
      (preloaded > 0 && split(key)[1] < preloaded ? 1 : 0),
    isPreloaded: (position) => position % 2 === 1,
  };
}

/** Hashes a position and a 32-bit integer to a number in [0, 1). */
export function hashPosition(position: number, salt: number): number {
  const digest = createDigest();
  for (const word of [salt, position / WORD, position % WORD, (position % 1) * WORD]) mix(digest, word | 0);
  mix(digest, digest.low);
  return ((digest.high ^ digest.low) >>> 0) / WORD;
}
