/**
 * Estimates the requests that closed-loop clients did not send while they waited for failed, stalled or unanswered
 * ones. Leaving those out makes an outage look small (coordinated omission; Tene 2013).
 */
import { sum } from "../base/index.ts";
import type { ClientGroupEvidence } from "./recovery/evidence.ts";
import { REQUEST_BIN_US } from "./request-log.ts";
import { inFlightStarts, mergeSeries, sumBins } from "./request-queries.ts";

interface Omission {
  /** The number of requests that were sent. */
  readonly sent: number;
  /** The requests per microsecond that one client sends while it is not blocked. */
  readonly perUs: number;
  /** The numbers of requests that were not sent during failed ones, and during stalled ones. */
  readonly whileFailing: number;
  readonly whileStalled: number;
  /** The duration of the longest request, in microseconds. */
  readonly longestUs: number;
}

/** A request blocks its client if it takes this many times the median latency. */
const [BLOCKING_FAILURE, BLOCKING_SUCCESS] = [2, 10];

/**
 * Returns undefined unless the group is closed-loop.
 *
 * @param minStallUs - Shorter successful requests never count as stalled.
 */
export function estimateOmission(
  { closedLoopClients, operations }: ClientGroupEvidence,
  fromUs: number,
  toUs: number,
  minStallUs = 0,
): Omission | undefined {
  if (closedLoopClients === 0) return undefined;
  const { byStart, byDuration } = mergeSeries([...operations.values()]);
  const successes = [...byDuration].filter(([key]) => key > 0).sort(([a], [b]) => a - b);
  let remaining = sum(successes.map(([, { requests }]) => sum(requests))) / 2;
  const [, median] = successes.find(([, { requests }]) => (remaining -= sum(requests)) <= 0) ?? [];
  const medianUs = median === undefined ? 0 : sum(median.totalUs) / sum(median.requests);
  const blockedUs = (isSuccess: boolean, minUs: number): number =>
    sum(
      [...byDuration].flatMap(([key, { timesUs, requests, totalUs }]) =>
        key > 0 === isSuccess
          ? timesUs.map((endUs, row) => {
              const durationUs = totalUs[row]! / requests[row]!;
              const overlapUs = Math.min(endUs, toUs) - Math.max(endUs - durationUs, fromUs);
              return durationUs > minUs ? requests[row]! * Math.max(0, overlapUs) : 0;
            })
          : [],
      ),
    );
  const failingUs = blockedUs(false, BLOCKING_FAILURE * medianUs);
  const stalledUs = blockedUs(true, Math.max(minStallUs, BLOCKING_SUCCESS * medianUs));
  const unansweredUs = sum(
    inFlightStarts(byStart, 0, toUs).map((startUs) => toUs - Math.max(startUs, fromUs)),
  );
  const activeUs = closedLoopClients * (toUs - fromUs) - failingUs - stalledUs - unansweredUs;
  const sent = sumBins(byStart, fromUs, toUs).requests;
  const perUs = sent / Math.max(REQUEST_BIN_US, activeUs);
  return {
    sent,
    perUs,
    whileFailing: perUs * failingUs,
    whileStalled: perUs * stalledUs,
    longestUs: byStart.longestUs.reduce((longest, us) => Math.max(longest, us), 0),
  };
}
