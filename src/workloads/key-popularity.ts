import { countLeading, pow } from "../base/index.ts";

/** Popularity of keys: uniform, or the r-th key in proportion to 1 / r^α (Zipf). */
export type Popularity = { readonly kind: "uniform" } | { readonly kind: "zipf"; readonly alpha: number };

/** Picks a key, 0 ≤ key < count, for a draw from [0, 1). Key 0 is the most popular one. */
export type KeyChooser = (random: number) => number;

/**
 * Exact for any count and α: a Zipf choice is a search in the running sums of the weights, not an
 * approximation by rejection. One draw a choice, so that a client's luck does not depend on the popularity.
 * The search is short: for each part of [0, 1) it is known between which keys the choice lies (Chen & Asau 1974).
 */
export function createKeyChooser(count: number, popularity: Popularity): KeyChooser {
  if (popularity.kind === "uniform" || count === 1) return (random) => Math.floor(random * count);
  const sums = runningSums(count, popularity.alpha);
  const total = sums[count - 1]!;
  const firsts = firstKeys(sums);
  const parts = firsts.length - 1;
  return (random) => {
    const part = Math.floor(random * parts);
    return firstAbove(sums, random * total, firsts[part]!, firsts[part + 1]!);
  };
}

/** The choice at the beginning of each part; as many parts as keys, rounded up to a power of two so that they begin exactly. */
function firstKeys(sums: Float64Array): Int32Array {
  const last = sums.length - 1;
  const parts = 1 << (32 - Math.clz32(last));
  const firsts = new Int32Array(parts + 1).fill(last);
  let key = 0;
  for (let part = 0; part < parts; part++) {
    while (key < last && sums[key]! <= (part / parts) * sums[last]!) key++;
    firsts[part] = key;
  }
  return firsts;
}

function runningSums(count: number, alpha: number): Float64Array {
  const sums = new Float64Array(count);
  let sum = 0;
  for (let rank = 1; rank <= count; rank++) {
    sum += 1 / pow(rank, alpha);
    sums[rank - 1] = sum;
  }
  return sums;
}

function firstAbove(sums: Float64Array, value: number, first: number, last: number): number {
  return first + countLeading(last - first, (offset) => sums[first + offset]! <= value);
}
