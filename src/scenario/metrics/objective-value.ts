import type { Coverage } from "../../metrics/index.ts";
import { computeCoverage, computeMetric, computeQuantile } from "./compute-metric.ts";
import type { MetricRequest } from "./metric-request.ts";
import type { RunView } from "./metric.ts";
import { STATISTICS } from "./summary-statistics.ts";

const LATENCY = /^((?:\w+ )?latency) (.+)$/;
const AVAILABILITY = "answered";
/** Fraction of requests that a mean or another statistic that is not a percentile may leave out. */
const MAX_UNSERVED = 0.01;

/**
 * Returns the value of a metric in the condition of a search, in the metric's unit. A latency statistic normally covers only
 * successful requests, so a configuration could improve it by serving fewer. Here, requests that failed or are overdue at the end of
 * the run count as infinitely slow, as in a latency SLO, and overdue requests count against availability.
 *
 * @param others - All metrics of the condition. If it constrains the availability of the same requests, it states how many may fail,
 *   and failed requests are left out of the latency.
 */
export function objectiveValue(
  request: MetricRequest,
  others: readonly MetricRequest[],
  run: RunView,
): number | null {
  const value = computeMetric(request, run);
  const [, family = "latency", statistic] = LATENCY.exec(request.name) ?? [];
  if (statistic === undefined && request.name !== AVAILABILITY) return value;
  const tail = { ...request, name: `${family} p99` };
  const coverage = computeCoverage(tail, run)!;
  const { requests, covered, inFlight } = coverage;
  const failed = requests - covered - inFlight;
  const overdue = countOverdue(coverage, tail, run);
  if (statistic === undefined) return overdue === 0 ? value : covered / (covered + failed + overdue);
  const allowsFailures = others.some((other) => other.name === AVAILABILITY && hasSameScope(other, request));
  const unserved = overdue + (allowsFailures ? 0 : failed);
  if (unserved === 0) return value;
  if (covered === 0) return Infinity;
  const fraction = STATISTICS[statistic]?.fraction;
  if (fraction === undefined) return unserved > MAX_UNSERVED * (covered + unserved) ? Infinity : value;
  // The margin absorbs rounding when exactly the allowed fraction is unserved.
  const rank = fraction * (covered + unserved) - 1e-9;
  return rank > covered ? Infinity : computeQuantile(tail, Math.max(0, rank / covered), run);
}

/**
 * Returns how many of the requests in flight must be older than the p99 latency: those beyond the number that can have started
 * within that time before the end, which is the Poisson mean plus four standard deviations.
 */
function countOverdue({ requests, inFlight }: Coverage, tail: MetricRequest, run: RunView): number {
  if (inFlight === 0) return 0;
  const { fromUs = 0, toUs = run.untilUs } = tail;
  const recentUs = (computeMetric(tail, run) ?? 0) * 1000 - (run.untilUs - toUs);
  if (recentUs <= 0) return inFlight;
  const expected = (requests * recentUs) / (toUs - fromUs);
  return Math.max(0, inFlight - Math.ceil(expected + 4 * Math.sqrt(expected) + 2));
}

function hasSameScope(one: MetricRequest, other: MetricRequest): boolean {
  return one.fromUs === other.fromUs && one.toUs === other.toUs && one.of?.join() === other.of?.join();
}
