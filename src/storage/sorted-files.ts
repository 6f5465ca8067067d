/** The immutable files of an LSM tree, and how they are merged. */
import { clamp, countLeading, sum } from "../base/index.ts";
import type { KeySpace } from "./key-space.ts";

/** A file whose records have positions from `min` to `max`, inclusive. */
export interface SortedFile {
  /** The ID of the file's first page, which also identifies the file. */
  readonly id: number;
  readonly min: number;
  readonly max: number;
  /** The positions of the records that the run has written, in order. */
  readonly keys: Float64Array;
  /** The number of further records, which were preloaded. They are spread evenly over the range. */
  readonly preloaded: number;
  /**
   * Whether `preloaded` covers every preloaded key in the range. Otherwise, those records are newer versions of keys
   * that the clients do not use.
   */
  readonly isBase: boolean;
}

export type FileContent = Omit<SortedFile, "id">;

/** Most files of a large data set have only preloaded records. */
export const NO_KEYS = new Float64Array();

export function recordsIn({ keys, preloaded }: FileContent): number {
  return keys.length + preloaded;
}

export function fileOf(keys: Float64Array): FileContent {
  return { min: keys[0]!, max: keys.at(-1)!, keys, preloaded: 0, isBase: false };
}

export function countKeysUpTo(keys: ArrayLike<number>, position: number): number {
  return countLeading(keys.length, (at) => keys[at]! <= position);
}

/** Returns the number of a file's preloaded records up to a position. It can be fractional. */
export function countPreloadedUpTo({ min, max, preloaded }: FileContent, position: number): number {
  return position >= max ? preloaded : preloaded * clamp((position - min) / (max - min), 0, 1);
}

/** Returns the files of a sorted run that overlap the positions from `min` to `max`. */
export function overlapIn(run: readonly SortedFile[], min: number, max: number): readonly SortedFile[] {
  const from = countFilesBefore(run, min);
  let to = from;
  while (to < run.length && run[to]!.min <= max) to++;
  return run.slice(from, to);
}

export function countFilesBefore(run: readonly SortedFile[], position: number): number {
  return countLeading(run.length, (at) => run[at]!.max < position);
}

/** Merges files into a sorted run of files with about `maxRecords` records each. Only the newest version of a key remains. */
export function mergeFiles(
  inputs: readonly FileContent[],
  maxRecords: number,
  space: KeySpace,
): FileContent[] {
  const isBase = inputs.some((file) => file.isBase);
  // New versions of preloaded records replace those in a base file, so its number of records stays the same.
  const spread = inputs.filter((file) => file.preloaded > 0 && file.isBase === isBase);
  const isReplacement = (position: number): boolean =>
    isBase &&
    space.isPreloaded(position) &&
    spread.some(({ min, max }) => min <= position && position <= max);
  const all = new Float64Array(sum(inputs.map((file) => file.keys.length)));
  inputs.reduce((offset, file) => (all.set(file.keys, offset), offset + file.keys.length), 0);
  const keys = all.sort().filter((position, at) => position !== all[at - 1] && !isReplacement(position));
  const preloadedUpTo = (position: number): number =>
    Math.round(spread.reduce((count, file) => count + countPreloadedUpTo(file, position), 0));
  const countUpTo = (position: number): number => countKeysUpTo(keys, position) + preloadedUpTo(position);
  const max = inputs.reduce((highest, file) => Math.max(highest, file.max), 0);
  let min = inputs.reduce((lowest, file) => Math.min(lowest, file.min), Infinity);
  const [outputs, total] = [[] as FileContent[], keys.length + preloadedUpTo(max)];
  for (let [keyCount, preloaded] = [0, 0]; keyCount + preloaded < total;) {
    const limit = keyCount + preloaded + maxRecords;
    const end = limit >= total ? max : findPosition(min, max, limit, countUpTo);
    const keyEnd = countKeysUpTo(keys, end);
    const own = keyEnd === keyCount ? NO_KEYS : keys.slice(keyCount, keyEnd);
    const count = preloadedUpTo(end) - preloaded;
    outputs.push(count === 0 ? fileOf(own) : { min, max: end, keys: own, preloaded: count, isBase });
    [keyCount, preloaded, min] = [keyCount + own.length, preloaded + count, end];
  }
  return outputs;
}

/**
 * Finds a position in (low, high] up to which there are `target` records. It alternates interpolation, which is exact
 * for evenly spread records, with bisection, which bounds the number of steps.
 */
function findPosition(
  low: number,
  high: number,
  target: number,
  countUpTo: (position: number) => number,
): number {
  let [lowCount, highCount] = [countUpTo(low), countUpTo(high)];
  for (let step = 0; ; step++) {
    const guess = low + ((high - low) * (target - lowCount)) / (highCount - lowCount);
    const position = step % 2 === 0 && guess > low && guess < high ? guess : (low + high) / 2;
    if (position <= low || position >= high) return high;
    const count = countUpTo(position);
    if (count === target) return position;
    if (count < target) [low, lowCount] = [position, count];
    else [high, highCount] = [position, count];
  }
}
