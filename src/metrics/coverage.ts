import { groupDigits, pluralize, toPercent } from "../base/index.ts";

/** The requests that a latency statistic or an availability is computed from. */
export interface Coverage {
  /** Requests that started in the metric's time span. */
  readonly requests: number;
  /**
   * The requests that the value is computed from: successful requests for a latency metric, completed requests for
   * availability.
   */
  readonly covered: number;
  /** Requests that were still in flight at the end of the run. They are censored: neither covered nor failed. */
  readonly inFlight: number;
  /**
   * Requests that have been in flight for longer than any request of their kind took to complete. Absent if there are
   * none.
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

/** A healthy run also ends with a few requests in flight, so a fraction up to this is not reported. */
export const MAX_NORMAL_IN_FLIGHT = 0.05;
/** The minimum age of an overdue request, in microseconds. */
export const MIN_OVERDUE_US = 500_000;

/** Returns true if requests were overdue, or so many were still in flight that a value computed from the others may be far off. */
export function isCensored(coverage: Coverage | undefined): boolean {
  if (coverage === undefined) return false;
  // Even one overdue request counts. It can block a closed-loop client, which then stops sending, so overdue requests
  // stay a small fraction.
  return coverage.overdue !== undefined || coverage.inFlight > MAX_NORMAL_IN_FLIGHT * coverage.requests;
}

/**
 * Advice on how to reduce the number of requests in flight at the end of a run. A `timeout` does not help, because it
 * ends only one attempt.
 */
export const DEADLINE_ADVICE =
  "Give the clients a `deadline` (in their `policy`, if they have one) that is much shorter than the run";

/** Returns the warning for a value whose coverage is censored (see `isCensored`); empty for any other. */
export function formatCensoring(coverage: Coverage | undefined): string {
  return isCensored(coverage)
    ? `censored: the value may be far off, because it leaves out the requests in flight. ${DEADLINE_ADVICE}`
    : "";
}

/** Below this coverage, failures may be the reason for a small sample, and a longer run may not add to it. */
const MIN_HEALTHY_COVERAGE = 0.95;

/** Explains why a quantile has no value. `coverage` is that of its requests, summed over the runs. */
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
