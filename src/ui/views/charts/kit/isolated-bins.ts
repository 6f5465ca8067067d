/**
 * A stretch of a line chart with this many data points (bins) or fewer is too short to see. A single point draws no
 * line, and a line between two points is about one pixel long on a phone.
 */
const MAX_ISOLATED_BINS = 2;

/**
 * Returns the indexes of the data points (bins) that a line chart must draw as dots, because their line would be too
 * short to see. A bin qualifies if it is in a stretch of at most `MAX_ISOLATED_BINS` values with no data on either
 * side. Considers only the first `shown` bins.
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
