import { countLeading, pow } from "../base/index.ts";

/** A key distribution: uniform, or Zipf, where the key of rank r has a probability proportional to 1 / r^α. */
export type KeyDistribution =
  | { readonly kind: "uniform" }
  | { readonly kind: "zipf"; readonly alpha: number };

/** How clients choose keys: at random, or in order. */
export type KeyPattern = KeyDistribution | { readonly kind: "sequential" };

/** Maps a random number in [0, 1) to a key index in [0, count). Key 0 is the most popular. */
export type KeyChooser = (random: number) => number;

/**
 * Creates a key sampler that is exact for any count and α. Zipf sampling searches the cumulative weights rather than
 * using rejection, and a guide table keeps the search short (Chen & Asau 1974).
 *
 * Each sample consumes one random number, so a client's random stream does not depend on the distribution.
 */
export function createKeyChooser(count: number, distribution: KeyDistribution): KeyChooser {
  if (distribution.kind === "uniform" || count === 1) return (random) => Math.floor(random * count);
  return createWeightedChooser(
    new Float64Array(count).map((_, index) => 1 / pow(index + 1, distribution.alpha)),
  );
}

/** Creates a sampler that selects an index with a probability proportional to its weight. At least one weight must be positive. */
export function createWeightedChooser(weights: ArrayLike<number>): KeyChooser {
  let total = 0;
  const sums = Float64Array.from(weights, (weight) => (total += weight));
  const guideTable = buildGuideTable(sums);
  const intervalCount = guideTable.length - 1;
  return (random) => {
    const interval = Math.floor(random * intervalCount);
    return firstAbove(sums, random * total, guideTable[interval]!, guideTable[interval + 1]!);
  };
}

/**
 * Builds the guide table, which divides [0, 1) into equal intervals and stores the first key in each. The number of
 * intervals is the number of keys rounded up to a power of two, so that the boundaries are exact.
 */
function buildGuideTable(sums: Float64Array): Int32Array {
  const last = sums.length - 1;
  const intervalCount = 1 << (32 - Math.clz32(last));
  const guideTable = new Int32Array(intervalCount + 1).fill(last);
  let key = 0;
  for (let interval = 0; interval < intervalCount; interval++) {
    while (key < last && sums[key]! <= (interval / intervalCount) * sums[last]!) key++;
    guideTable[interval] = key;
  }
  return guideTable;
}

function firstAbove(sums: Float64Array, value: number, first: number, last: number): number {
  return first + countLeading(last - first, (offset) => sums[first + offset]! <= value);
}
