import binomialCdf from "@stdlib/stats-base-dists-binomial-cdf";

/**
 * Returns the smallest sample size n whose maximum is an upper confidence bound on the quantile p: pⁿ ≤ 1 − confidence
 * (Wilks 1941). A smaller sample gives no upper bound.
 */
export function minSampleSize(fraction: number, confidence: number): number {
  let count = 1;
  // Use doubling and bisection instead of a logarithm, whose rounding error could change the result.
  while (binomialCdf(count - 1, count, fraction) < confidence) count *= 2;
  let tooFew = Math.floor(count / 2);
  while (count - tooFew > 1) {
    const middle = Math.floor((count + tooFew) / 2);
    if (binomialCdf(middle - 1, middle, fraction) < confidence) tooFew = middle;
    else count = middle;
  }
  return count;
}
