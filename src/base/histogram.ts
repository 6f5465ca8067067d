/**
 * A log-linear histogram with the bucket layout of HdrHistogram, stored as plain data. Values must be integers in [0,
 * 2^53 - 1].
 *
 * Each value below 128 has its own bucket. Above that, each power of two has 64 buckets, so a bucket's relative width
 * is at most 1/64 and a quantile's relative error is at most 1/128. The count, sum, sum of squares, minimum and maximum
 * are exact. Recording takes a few integer operations.
 */
export interface Histogram {
  count: number;
  sum: number;
  squares: number;
  /** The minimum and maximum. They are Infinity and -Infinity while the histogram is empty. */
  min: number;
  max: number;
  /** Count per bucket. Grows to include the highest bucket in use when `overflow` is full. */
  counts: Float64Array;
  /** The bucket of each value beyond `counts`. It keeps a histogram with few values small, as in a large fleet. */
  overflow: number[];
}

/** A bucket is determined by a value's leading 1 bit and the 6 bits after it. */
const SUB_BITS = 6;
const LINEAR = 128;
const TWO_32 = 4294967296;
const MAX_OVERFLOW = 128;

export function createHistogram(): Histogram {
  return {
    count: 0,
    sum: 0,
    squares: 0,
    min: Infinity,
    max: -Infinity,
    counts: new Float64Array(0),
    overflow: [],
  };
}

export function recordValue(histogram: Histogram, value: number): void {
  addToBucket(histogram, bucketOf(value));
  histogram.count++;
  histogram.sum += value;
  histogram.squares += value * value;
  if (value < histogram.min) histogram.min = value;
  if (value > histogram.max) histogram.max = value;
}

/** Merges `from` into `to`. */
export function addHistogram(to: Histogram, from: Histogram): void {
  if (from.counts.length > to.counts.length) grow(to, from.counts.length - 1);
  const { counts } = to;
  for (let bucket = 0; bucket < from.counts.length; bucket++) counts[bucket]! += from.counts[bucket]!;
  for (const bucket of from.overflow) addToBucket(to, bucket);
  to.count += from.count;
  to.sum += from.sum;
  to.squares += from.squares;
  to.min = Math.min(to.min, from.min);
  to.max = Math.max(to.max, from.max);
}

/** Returns the mean, or NaN if the histogram is empty. */
export function meanValue({ sum, count }: Histogram): number {
  return sum / count;
}

/** Returns the population standard deviation, or NaN if the histogram is empty. */
export function deviation({ count, sum, squares }: Histogram): number {
  return Math.sqrt(Math.max(0, count * squares - sum * sum)) / count;
}

/**
 * Returns the nearest-rank quantile for `fraction` with a relative error of at most 1/128, or NaN if the histogram is
 * empty.
 */
export function quantileValue({ counts, overflow, count, min, max }: Histogram, fraction: number): number {
  if (count === 0) return Number.NaN;
  const rank = Math.max(1, Math.ceil(fraction * count - 1e-9));
  let seen = 0;
  let bucket = -1;
  while (seen < rank && bucket + 1 < counts.length) seen += counts[++bucket]!;
  if (seen < rank) bucket = overflow.toSorted((a, b) => a - b)[rank - seen - 1]!;
  return Math.min(max, Math.max(min, bucketMidpoint(bucket)));
}

function bucketOf(value: number): number {
  if (value < LINEAR) return value;
  if (value < TWO_32) {
    const shift = 31 - Math.clz32(value) - SUB_BITS;
    return (shift << SUB_BITS) + (value >>> shift);
  }
  const shift = 63 - Math.clz32(Math.floor(value / TWO_32)) - SUB_BITS;
  return (shift << SUB_BITS) + Math.floor(value / POWERS[shift]!);
}

/** Returns the midpoint of a bucket's range. */
function bucketMidpoint(bucket: number): number {
  if (bucket < LINEAR) return bucket;
  const shift = (bucket >> SUB_BITS) - 1;
  const width = POWERS[shift]!;
  return (bucket - (shift << SUB_BITS)) * width + (width - 1) / 2;
}

const POWERS = new Float64Array(54);
POWERS.forEach((_, index) => (POWERS[index] = index === 0 ? 1 : POWERS[index - 1]! * 2));

function addToBucket(histogram: Histogram, bucket: number): void {
  if (bucket < histogram.counts.length) histogram.counts[bucket]!++;
  else if (histogram.overflow.push(bucket) > MAX_OVERFLOW) grow(histogram, bucket);
}

/** Extends `counts` to include `bucket`, and moves `overflow` into it. */
function grow(histogram: Histogram, bucket: number): void {
  const counts = new Float64Array((Math.max(bucket, ...histogram.overflow) | (LINEAR - 1)) + 1);
  counts.set(histogram.counts);
  for (const one of histogram.overflow) counts[one]!++;
  histogram.counts = counts;
  histogram.overflow = [];
}
