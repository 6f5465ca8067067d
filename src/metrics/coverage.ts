import { groupDigits, pluralize, toPercent } from "../base/index.ts";

/** The requests that a latency statistic or an availability is computed from. */
export interface Coverage {
  /** Requests that started in the metric's time span. */
  readonly requests: number;
  /**
   * The number of requests that the metric includes: successful requests for a latency metric, completed requests for
   * availability.
   */
  readonly covered: number;
  /**
   * Requests that were still in flight at the end of the run. Their outcome is unknown, so the metric's value leaves
   * them out and they do not count as failed.
   */
  readonly inFlight: number;
  /**
   * The number of in-flight requests that have already waited much longer than any completed request of the same client
   * group and operation type took. Absent if there are none.
   */
  readonly overdue?: number;
}

/**
 * Formats a coverage for display next to a metric's value, such as "covers 83.6% of 1,000 requests; 164 in flight".
 * Returns "" if there is no coverage or there were no requests.
 */
export function formatCoverage(coverage: Coverage | undefined): string {
  if (coverage === undefined || coverage.requests === 0) return "";
  const { requests, covered, inFlight } = coverage;
  // Rounded down, so that 100% means every request.
  const percent = toPercent(covered / requests, 1, Math.floor);
  return `covers ${percent}% of ${pluralize(requests, "request")}${inFlight === 0 ? "" : `; ${groupDigits(inFlight)} in flight`}`;
}

/**
 * The fraction of a metric's requests that may still be in flight at the end of a run before the user is warned that
 * the metric may be biased. Even a healthy run ends with a few requests in flight.
 */
export const MAX_NORMAL_IN_FLIGHT = 0.05;
/** A request must have been in flight for at least this long to count as overdue (unlikely ever to complete), µs. */
export const MIN_OVERDUE_US = 500_000;

/**
 * Returns whether a metric may be badly biased by requests that never completed. That is the case if either holds:
 * - A request is overdue: it has been in flight much longer than any similar request took to complete.
 * - The fraction of requests that are still in flight exceeds `MAX_NORMAL_IN_FLIGHT`.
 */
export function isCensored(coverage: Coverage | undefined): boolean {
  if (coverage === undefined) return false;
  // A single overdue (apparently stuck) request is enough to distrust the metric. It can block a closed-loop client,
  // which then stops sending, so even a severe problem produces few such requests.
  return coverage.overdue !== undefined || coverage.inFlight > MAX_NORMAL_IN_FLIGHT * coverage.requests;
}

/**
 * Advice on how to reduce the number of requests in flight at the end of a run. A `timeout` does not help, because it
 * ends only one attempt.
 */
export const DEADLINE_ADVICE = "Give the clients a `policy.deadline` that is much shorter than the run";

/** Returns the warning for a value whose coverage is censored (see `isCensored`); empty for any other. */
export function formatCensoring(coverage: Coverage | undefined): string {
  return isCensored(coverage)
    ? `censored: the value may be far off, because it leaves out the requests in flight. ${DEADLINE_ADVICE}`
    : "";
}

/**
 * When a latency quantile has too few successful requests to be computed, the user is advised to send more. The advice
 * is omitted if less than this fraction of the requests succeeded, because more requests may not help then.
 */
const MIN_HEALTHY_COVERAGE = 0.95;

/**
 * Explains that a quantile has no value because too few requests succeeded. `coverage` describes the quantile's
 * requests, summed over all runs.
 */
export function formatTooFew(
  { operations, required }: { operations: number; required: number },
  coverage: Coverage | undefined,
): string {
  const shortfall = `too few successful requests: ${groupDigits(operations)} per run, but at least ${groupDigits(required)} are required`;
  if (coverage !== undefined && coverage.covered < MIN_HEALTHY_COVERAGE * coverage.requests)
    return `${shortfall}; ${formatCoverage(coverage)}; the others failed or did not complete`;
  return operations === 0
    ? shortfall
    : `${shortfall}; send ${Math.ceil(required / operations)} times as many`;
}
