/** Describes measured durations as a distribution of the scenario format. */
import normalQuantile from "@stdlib/stats-base-dists-normal-quantile";
import {
  countLeading,
  exp,
  formatDuration,
  ln,
  mean,
  percentile,
  standardDeviation,
  sum,
  GOLDEN_FRACTION,
} from "../../base/index.ts";

/** Formats a duration with three significant digits. */
export const formatMeasured = (us: number): string => formatDuration(Math.round(Number(us.toPrecision(3))));

/** Durations within this fraction of their mean count as constant. */
const CONSTANT_VARIATION = 0.07;
const PERCENTILES = [0, 10, 25, 50, 75, 90, 95, 99, 100];
/** The probabilities at which a named distribution must match the samples. */
const CHECKED = [0.1, 0.25, 0.5, 0.75, 0.9, 0.99];

/**
 * Returns a constant, an exponential or a lognormal distribution if one fits, and otherwise percentiles. Its mean is that
 * of the samples, because the mean decides the capacity.
 *
 * @param censoredUs - Lower bounds of durations that a timeout cut short.
 */
export function fitDistribution(samplesUs: readonly number[], censoredUs: readonly number[] = []): string {
  const sorted = withTail(Array.from(new Float64Array(samplesUs).sort()), censoredUs);
  const meanUs = mean(sorted);
  if (sorted.length < 5 || isConstant(sorted, meanUs)) return formatMeasured(meanUs);
  // A quantile matches if it is within 5% of the mean, or within the sampling error of its probability.
  const fits = (quantileOf: (probability: number) => number): boolean =>
    CHECKED.every((probability) => {
      const error = 2.5 * Math.sqrt((probability * (1 - probability)) / sorted.length);
      const [low, high] = [probability - error, probability + error].map((at) =>
        percentile(sorted, Math.min(1, Math.max(0, at))),
      );
      const quantileUs = quantileOf(probability);
      const slackUs = 0.05 * Math.max(meanUs, quantileUs);
      return quantileUs >= low! - slackUs && (quantileUs <= high! + slackUs || probability + error >= 1);
    });
  const sigma = Number(sigmaOf(sorted).toFixed(2));
  const medianUs = meanUs / exp((sigma * sigma) / 2);
  if (gapsOf(sorted, meanUs).length > 0) return formatPercentiles(sorted, meanUs);
  const variation = standardDeviation(sorted) / meanUs;
  if (Math.abs(variation - 1) < 0.15 && fits((probability) => -meanUs * ln(1 - probability)))
    return `exponential(${formatMeasured(meanUs)})`;
  if (
    sigma > 0 &&
    medianUs >= 1 &&
    fits((probability) => medianUs * exp(sigma * normalQuantile(probability, 0, 1)))
  )
    return `lognormal(${formatMeasured(medianUs)}, ${sigma})`;
  return formatPercentiles(sorted, meanUs);
}

/** A few outliers that hardly change the mean do not make durations vary. */
function isConstant(sorted: readonly number[], meanUs: number): boolean {
  return [0.01, 0.99].every(
    (rank) => Math.abs(percentile(sorted, rank) - meanUs) <= CONSTANT_VARIATION * meanUs,
  );
}

/** Returns the slope of the logarithms of some values against their normal scores. */
function sigmaOf(sorted: readonly number[]): number {
  const points = Array.from({ length: 19 }, (_, index) => (index + 1) / 20).map((probability) => ({
    x: normalQuantile(probability, 0, 1),
    y: ln(Math.max(1, sorted[Math.ceil(probability * sorted.length) - 1]!)),
  }));
  return sum(points.map(({ x, y }) => x * y)) / sum(points.map(({ x }) => x * x));
}

/** The tail's rate of decay is estimated from the samples above this quantile. */
const TAIL = 0.75;
/** Above this quantile, too few samples exceed a lower bound to draw from. */
const LAST_KNOWN = 0.98;

/**
 * Replaces each lower bound with a value above it: one of the other durations, as in the Kaplan-Meier estimator, or
 * beyond those, one from an exponential tail. The choices are evenly spread instead of random.
 */
function withTail(sorted: number[], censoredUs: readonly number[]): number[] {
  if (censoredUs.length === 0 || sorted.length === 0) return sorted;
  const [fromUs, knownUs] = [percentile(sorted, TAIL), percentile(sorted, LAST_KNOWN)];
  const exposureUs = sum([...sorted, ...censoredUs].map((us) => Math.max(0, us - fromUs)));
  const scaleUs = exposureUs / Math.max(1, (1 - TAIL) * sorted.length);
  const rankOf = (index: number): number => (0.5 + index * GOLDEN_FRACTION) % 1;
  const tail = censoredUs
    .filter((us) => us >= knownUs)
    .map((us, index) => us - scaleUs * ln(1 - rankOf(index)));
  const known = [...sorted, ...tail].sort((a, b) => a - b);
  const others = censoredUs
    .filter((us) => us < knownUs)
    .map((us, index) => {
      const below = countLeading(known.length, (at) => known[at]! < us);
      return known[below + Math.floor(rankOf(index) * (known.length - below))]!;
    });
  return [...known, ...others].sort((a, b) => a - b);
}

type Point = readonly [rank: number, us: number];

/** The width of a gap between two modes, in percentile ranks. It is narrower before a rare mode. */
const GAP_RANKS = 0.2;
/** Fewer samples are outliers, not a mode. */
const MIN_MODE = 5;

/** Returns the percentiles on both sides of each wide gap between samples, such as that between cache hits and misses. */
function gapsOf(sorted: readonly number[], meanUs: number): Point[] {
  const { length } = sorted;
  const usual = Math.max(MIN_MODE, Math.ceil(0.01 * length));
  const points: Point[] = [];
  for (let at = usual; at <= length - MIN_MODE; at++) {
    // A slow mode can be rare, and still have much of the work.
    const isRare = length - at < usual;
    const margin = isRare ? MIN_MODE : usual;
    const [belowUs, aboveUs] = [sorted[at - 1]!, sorted[at]!];
    const spreadUs = sorted[at + margin - 1]! - sorted[at - margin]!;
    if (aboveUs - belowUs < Math.max(meanUs / 4, isRare ? belowUs : 0, 0.75 * spreadUs)) continue;
    const above = (100 * (length - at)) / length;
    const offset = Math.min(GAP_RANKS / 2, above / 10);
    const digits = Math.ceil(-ln(offset) / Math.LN10 - 1e-9);
    const rankAt = (sign: number): number => Number((100 - above + sign * offset).toFixed(digits));
    points.push([rankAt(-1), belowUs], [rankAt(1), aboveUs]);
  }
  return points;
}

/** A straight line between two percentiles may change the mean by at most this fraction. */
const MAX_BEND = 0.015;

/** Returns the percentiles that the samples between two others need, such as the start of a slow mode (Ramer 1972). */
function bendsOf(sorted: readonly number[], from: Point, to: Point, meanUs: number): Point[] {
  const [first, last] = [from, to].map(([rank]) => Math.round((rank / 100) * sorted.length)) as [
    number,
    number,
  ];
  let [totalUs, worstUs, worst] = [0, 0, first];
  for (let at = first; at < last; at++) {
    const errorUs = Math.abs(
      from[1] + ((to[1] - from[1]) * (at + 0.5 - first)) / (last - first) - sorted[at]!,
    );
    totalUs += errorUs;
    if (errorUs > worstUs) [worstUs, worst] = [errorUs, at];
  }
  const rank = Number(((100 * (worst + 0.5)) / sorted.length).toFixed(2));
  const isStraight = last - first < 2 * MIN_MODE || totalUs <= MAX_BEND * meanUs * sorted.length;
  if (isStraight || rank <= from[0] || rank >= to[0]) return [];
  const bend: Point = [rank, sorted[worst]!];
  return [...bendsOf(sorted, from, bend, meanUs), bend, ...bendsOf(sorted, bend, to, meanUs)];
}

function formatPercentiles(sorted: readonly number[], meanUs: number): string {
  const gaps = gapsOf(sorted, meanUs);
  const fixed = PERCENTILES.filter(
    (rank) => rank === 100 || (100 - rank) * sorted.length >= 500 || rank % 50 === 0,
  )
    .filter((rank) => rank === 100 || gaps.every(([other]) => Math.abs(rank - other) > GAP_RANKS))
    .map((rank): Point => [rank, percentile(sorted, rank / 100)])
    .concat(gaps)
    .sort(([a], [b]) => a - b);
  const known = fixed.flatMap((point, at) =>
    at === 0 || point[0] === 100 ? [point] : [...bendsOf(sorted, fixed[at - 1]!, point, meanUs), point],
  );
  const ranks = known.map(([rank]) => rank);
  const values = known.map(([, us]) => us).sort((a, b) => a - b);
  // One outlier would stretch the whole last segment, so its end is set to give that segment its measured mean.
  const top = sorted.slice(Math.floor((ranks.at(-2)! / 100) * sorted.length));
  values[values.length - 1] = Math.max(values.at(-2)!, 2 * mean(top) - values.at(-2)!);
  const interpolatedUs = ranks
    .slice(1)
    .reduce((total, rank, at) => total + ((rank - ranks[at]!) / 200) * (values[at]! + values[at + 1]!), 0);
  const points = ranks.map(
    (rank, at) => `p${rank}=${formatMeasured((values[at]! * meanUs) / interpolatedUs)}`,
  );
  return `percentiles(${points.join(", ")})`;
}
