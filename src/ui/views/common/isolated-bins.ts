/**
 * A line segment that spans this many bins or fewer is too short to see. One bin has no length, and two span about one
 * pixel on a phone.
 */
const MAX_ISOLATED_BINS = 2;

/**
 * Returns the bins that a line chart must mark with dots. These bins form a line segment between two gaps in the data,
 * and that segment is too short to see. Considers only the first `shown` bins.
 */
export function isolatedBins(values: ArrayLike<number | null | undefined>, shown: number): number[] {
  const isolated: number[] = [];
  let start = 0;
  for (let bin = 0; bin <= shown; bin++) {
    if (bin < shown && typeof values[bin] === "number") continue;
    if (bin - start <= MAX_ISOLATED_BINS) for (let at = start; at < bin; at++) isolated.push(at);
    start = bin + 1;
  }
  return isolated;
}
