import type { Violation } from "../objects/violation.ts";
import { addOf, type SetHistory } from "./set-history.ts";

/**
 * The versions of a key: its distinct read results, from smallest to largest. A single copy of the set would pass
 * through them in this order.
 */
export interface KeyVersions {
  readonly count: number;
  /** The reads, grouped by version. Those of version v start at `readsFrom[v]`. */
  readonly reads: readonly number[];
  readonly readsFrom: readonly number[];
  /**
   * The elements, grouped by the first version that contains them. Those of version v start at `elementsFrom[v]`.
   * Elements that no read returned come last.
   */
  readonly elements: readonly number[];
  readonly elementsFrom: readonly number[];
}

/** Returns the versions of each key, or a violation if two reads cannot come from the same growing set. */
export function findVersions(history: SetHistory): KeyVersions[] | Violation {
  const { layout, reads } = history;
  const ofKey: number[][] = Array.from({ length: layout.keys }, () => []);
  for (let read = 0; read < reads.length; read++)
    if (reads[read] !== undefined) ofKey[layout.key[read]!]!.push(read);
  const keys: KeyVersions[] = [];
  for (const [key, keyReads] of ofKey.entries()) {
    const sorted = keyReads.sort((a, b) => reads[a]!.size - reads[b]!.size);
    for (let index = 1; index < sorted.length; index++) {
      const [smaller, larger] = [sorted[index - 1]!, sorted[index]!];
      if (reads[larger]!.findMissing(reads[smaller]!) >= 0) return toIncomparable(history, smaller, larger);
    }
    keys.push(toVersions(history, key, sorted));
  }
  return keys;
}

function toVersions(
  { reads, startOf, buffer }: SetHistory,
  key: number,
  sorted: readonly number[],
): KeyVersions {
  const readsFrom: number[] = [];
  const elementsFrom: number[] = [];
  const elements: number[] = [];
  for (const [index, read] of sorted.entries()) {
    if (index > 0 && reads[read]!.size === elements.length) continue;
    readsFrom.push(index);
    elementsFrom.push(elements.length);
    const count = reads[read]!.copyTo(buffer, reads[sorted[index - 1]!]);
    for (let at = 0; at < count; at++) elements.push(buffer[at]!);
  }
  const count = readsFrom.length;
  readsFrom.push(sorted.length);
  elementsFrom.push(elements.length);
  const largest = reads[sorted.at(-1)!];
  for (let element = 0; element < startOf[key + 1]! - startOf[key]!; element++)
    if (largest?.has(element) !== true) elements.push(element);
  elementsFrom.push(elements.length);
  return { count, reads: sorted, readsFrom, elements, elementsFrom };
}

/** Builds the violation for two reads that each contain an element that the other lacks. */
function toIncomparable(history: SetHistory, smaller: number, larger: number): Violation {
  const { reads } = history;
  const add = (read: number, other: number): number =>
    addOf(history, read, reads[read]!.findMissing(reads[other]!));
  const adds = [add(smaller, larger), add(larger, smaller)] as const;
  return {
    pattern: "CyclicSC",
    operations: [...adds, smaller, larger],
    arrows: [],
    explain: (name) =>
      `${name(smaller)} lacks ${name(adds[0])}, and ${name(larger)} lacks ${name(adds[1])}: whichever is added first, one of the two reads is impossible.`,
  };
}
