import binomialCdf from "@stdlib/stats-base-dists-binomial-cdf";

/**
 * The fewest independent values whose largest is an upper bound of the quantile with this confidence: shareⁿ ≤ 1 − confidence
 * (Wilks 1941). With fewer, a sample tells nothing about how large the quantile may be.
 */
export function leastValuesFor(share: number, confidence: number): number {
  let count = 1;
  // By powers of two, then by halves: no logarithm whose last bit could decide.
  while (binomialCdf(count - 1, count, share) < confidence) count *= 2;
  let tooFew = Math.floor(count / 2);
  while (count - tooFew > 1) {
    const middle = Math.floor((count + tooFew) / 2);
    if (binomialCdf(middle - 1, middle, share) < confidence) tooFew = middle;
    else count = middle;
  }
  return count;
}
