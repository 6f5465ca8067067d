import { countLeading, rateAt, type RateCurve } from "../base/index.ts";
import { REQUEST_BIN_US } from "./request-log.ts";
import { MIN_BASELINE_US, settlingTimeUs, type ClientLoadPlan } from "./warm-up.ts";

/**
 * An alert on the rate at which an error budget is consumed. A burn rate of 1 exhausts it exactly at the end of the SLO
 * period.
 */
export interface BurnAlert {
  readonly name: string;
  readonly burnRate: number;
  readonly longUs: number;
  /**
   * The length of the short window. The alert fires only if both windows reach the burn rate, so it resolves soon after
   * the failures stop.
   */
  readonly shortUs: number;
}

const MINUTE_US = 60_000_000;

/**
 * Multiwindow, multi-burn-rate alerts from Beyer et al., The Site Reliability Workbook (2018), chapter 5, table 5-8.
 */
export const BURN_ALERTS: readonly BurnAlert[] = [
  { name: "1h", burnRate: 14.4, longUs: 60 * MINUTE_US, shortUs: 5 * MINUTE_US },
  { name: "6h", burnRate: 6, longUs: 360 * MINUTE_US, shortUs: 30 * MINUTE_US },
  { name: "3d", burnRate: 1, longUs: 4_320 * MINUTE_US, shortUs: 360 * MINUTE_US },
];

/** The availability target for clients that do not set `slo`. */
const DEFAULT_SLO = 0.999;

/** Returns the strictest of the clients' SLOs, as the fraction of operations that must succeed. */
export function strictestSlo(slos: readonly (number | undefined)[]): number {
  return slos.length === 0 ? DEFAULT_SLO : Math.max(...slos.map((objective) => objective ?? DEFAULT_SLO));
}

/** Cumulative counts of successful and failed requests since the start of the run, in time order. */
export interface ResponseCounts {
  readonly timesUs: readonly number[];
  readonly good: readonly number[];
  readonly bad: readonly number[];
}

/**
 * Builds a time series of a client group's cumulative successes and failures.
 *
 * The series has a data point for each periodic sample. The simulator samples less often as a run gets longer, so the
 * series also has a point for each 100 ms bin in which a request completes. Call `addSample` and `addCompletions` in
 * time order.
 */
export class ResponseCountSeries implements ResponseCounts {
  readonly timesUs: number[] = [];
  readonly good: number[] = [];
  readonly bad: number[] = [];
  #succeeded = 0;
  #failed = 0;
  /** The end of the 100 ms bin that contains the latest completion, µs. */
  #binEndUs = 0;

  addCompletions(timeUs: number, succeeded: number, failed: number): void {
    if (timeUs >= this.#binEndUs) this.flush();
    this.#binEndUs = timeUs - (timeUs % REQUEST_BIN_US) + REQUEST_BIN_US;
    this.#succeeded += succeeded;
    this.#failed += failed;
  }

  /** Appends the cumulative numbers of successful and failed requests that a periodic sample reported at `timeUs`. */
  addSample(timeUs: number, succeeded: number, failed: number): void {
    if (this.#binEndUs < timeUs) this.flush();
    this.#addRow(timeUs, succeeded, failed);
  }

  /**
   * Appends a data point with the current totals of successful and failed requests. Its time is that of the latest
   * completion, rounded up to the next 100 ms but capped at `endUs`.
   */
  flush(endUs = Infinity): void {
    if (this.#binEndUs > 0) this.#addRow(Math.min(this.#binEndUs, endUs), this.#succeeded, this.#failed);
  }

  #addRow(timeUs: number, succeeded: number, failed: number): void {
    if (timeUs <= (this.timesUs.at(-1) ?? -1)) return;
    this.timesUs.push(timeUs);
    this.good.push(succeeded);
    this.bad.push(failed);
  }
}

/**
 * Estimates the request rate, per µs, that a client group would have had before the run began. An alert needs this rate
 * because its window, such as 1 hour, can be longer than the run so far.
 *
 * @param responses - The group's cumulative counts of successful and failed requests over time.
 * @param at - The index of the latest data point to use. It must not decrease from one call to the next.
 */
export type PriorRate = (responses: ResponseCounts, at: number) => number;

/**
 * Threshold of the CUSUM test that detects an outage. An outage begins when there are this many more failures than
 * `HEALTHY_FAILURE_RATE` allows.
 */
const OUTAGE_FAILURES = 4;
const HEALTHY_FAILURE_RATE = 0.1;

/**
 * Thresholds of the CUSUM test that detects a drop in the throughput of closed-loop clients. While throughput is below
 * 2/3 of normal, the shortfall accumulates, and a total of 10 requests counts as a drop. For example, if 30 requests
 * per second is normal, one second with only 10 is 10 short of the required 20.
 */
const MISSING_REQUESTS = 10;
const MIN_THROUGHPUT = 2 / 3;
/**
 * A client group that joins mid-run counts as normal load only after it has stayed healthy for as long as the run had
 * lasted when it joined. This is the cap on that period, in microseconds. For example, a group that joins at 3 s needs
 * 3 s, but one that joins at 60 s needs only 10 s.
 */
const MAX_SETTLING_US = 10_000_000;

/**
 * Returns a function that estimates a client group's normal request rate, which is assumed for the time before the run.
 * It uses the first of these that is available:
 * 1. The group's `priorRate` setting.
 * 2. The group's configured rate after any warm-up.
 * 3. The rate measured before the first outage, drop in throughput or load change.
 *
 * If a group joins mid-run and an outage follows soon after, the group is treated as a traffic spike. Its normal rate
 * is then capped at the total rate of the clients that were already calling the same system.
 *
 * The estimate does not depend on fault times or on the length of the run.
 *
 * @param all - The clients of all groups.
 */
export function priorRateOf(group: readonly ClientLoadPlan[], all: readonly ClientLoadPlan[]): PriorRate {
  const { calls, priorRate, fromUs = 0 } = group[0] ?? {};
  if (priorRate !== undefined) return () => priorRate;
  const earlierPerUs = (): number =>
    all
      .filter((one) => one.calls === calls && one.fromUs < fromUs && (one.untilUs ?? Infinity) > fromUs)
      .reduce(
        (sum, one) => sum + (one.rate === undefined ? 0 : normalRate(one.rate, one.fromUs, Infinity)),
        0,
      );
  let maxPerUs = Infinity;
  const isConfigured = group.every(({ rate }) => rate !== undefined);
  const changeUs = group
    .flatMap(changeTimesUs)
    .reduce((minUs, us) => (us >= fromUs + MIN_BASELINE_US ? Math.min(minUs, us) : minUs), Infinity);
  const configured = (outageUs: number): number =>
    group.reduce((sum, { rate }) => sum + normalRate(rate!, fromUs, outageUs), 0);
  let perUs = isConfigured ? configured(Infinity) : undefined;
  let [row, excess, missing, firstUs, healthyUs] = [0, 0, 0, Infinity, fromUs];
  return ({ timesUs, good, bad }, at) => {
    for (; row <= at && excess < OUTAGE_FAILURES && missing < MISSING_REQUESTS; row++) {
      const timeUs = timesUs[row]!;
      const [succeeded, failed] = [good[row]! - (good[row - 1] ?? 0), bad[row]! - (bad[row - 1] ?? 0)];
      if (succeeded + failed > 0) firstUs = Math.min(firstUs, timeUs);
      // This loop measures the normal request rate and stops at the first outage. Ignore the first `MIN_BASELINE_US` of
      // traffic when detecting that outage, so that cold-start failures, such as before the first election, do not stop
      // the loop.
      if (timeUs >= firstUs + MIN_BASELINE_US) {
        const expected = isConfigured ? 0 : (perUs ?? 0) * (timeUs - timesUs[row - 1]!);
        excess = Math.max(0, excess + failed - HEALTHY_FAILURE_RATE * (succeeded + failed));
        missing = Math.max(0, missing + MIN_THROUGHPUT * expected - succeeded - failed);
      }
      if (excess === 0 && missing === 0 && succeeded > 0) {
        healthyUs = timeUs;
        if (!isConfigured && timeUs <= changeUs) perUs = (good[row]! + bad[row]!) / (timeUs - fromUs);
      }
      if (excess < OUTAGE_FAILURES) continue;
      if (isConfigured) perUs = configured(healthyUs);
      if (healthyUs - fromUs < Math.min(fromUs, MAX_SETTLING_US)) maxPerUs = earlierPerUs() || Infinity;
    }
    // `perUs` is undefined if the group has no configured rate and no request has succeeded yet. Fall back to the
    // group's mean request rate so far.
    return Math.min(
      maxPerUs,
      perUs ?? (timesUs[at]! > fromUs ? (good[at]! + bad[at]!) / (timesUs[at]! - fromUs) : 0),
    );
  };
}

/**
 * Picks a client's normal request rate from `curve`, its configured rate over time. It is the first of these that
 * applies:
 * 1. The rate at which the curve levels off, if it does so before the first outage (`outageUs`). A rate reached later
 *    may be what caused the outage.
 * 2. The rate when the client starts (`fromUs`), if it is positive.
 * 3. The curve's first positive point, such as 100/s for a ramp from 0 to 100/s.
 */
function normalRate(curve: RateCurve, fromUs: number, outageUs: number): number {
  const settledUs = settlingTimeUs(curve, fromUs);
  if (settledUs < Infinity && settledUs + MIN_BASELINE_US <= outageUs) return rateAt(curve, settledUs);
  if (rateAt(curve, fromUs) > 0) return rateAt(curve, fromUs);
  const [warmUs, perUs] = curve.find(([us, rate]) => us >= fromUs && rate > 0) ?? [0, 0];
  // The client's request rate ramps up from zero to `perUs`. If requests start to fail during the ramp (at `outageUs`),
  // the normal rate is the rate at that time instead of `perUs`.
  return (warmUs >= outageUs && rateAt(curve, outageUs)) || perUs;
}

/**
 * Returns the times at which a client's load changes: when the client stops sending, and when each rise or fall of its
 * request rate begins.
 */
function changeTimesUs({ untilUs = Infinity, rate = [] }: ClientLoadPlan): number[] {
  const ramps = rate.filter(([, perUs], index) => perUs !== (rate[index + 1]?.[1] ?? perUs));
  return [untilUs, ...ramps.map(([us]) => us)];
}

/** An interval during which an alert fires. `toUs` is Infinity while it is still firing. */
export interface Firing {
  readonly alert: BurnAlert;
  readonly fromUs: number;
  readonly toUs: number;
}

/** Returns the alert firings for an SLO (0.999 for 99.9%), in time order. */
export function findAlertFirings(
  responses: ResponseCounts,
  objective: number,
  priorRate: PriorRate,
): readonly Firing[] {
  const monitor = new BurnRateMonitor(responses, objective, priorRate);
  monitor.extend();
  return monitor.firings;
}

/**
 * Evaluates burn-rate alerts incrementally while a run appends to its counts of successful and failed requests
 * (`ResponseCounts`). Each new data point costs a few binary searches.
 *
 * The alert windows reach back to before the start of the run. For that earlier time, requests are assumed to have
 * arrived at `priorRate` and to have all succeeded.
 */
export class BurnRateMonitor {
  /** The intervals during which a burn-rate alert has fired so far, in order of start time. */
  readonly firings: Firing[] = [];
  readonly #responses: ResponseCounts;
  readonly #objective: number;
  readonly #priorRate: PriorRate;
  /** The index in `firings` of each alert that is currently firing. */
  readonly #activeFirings = new Map<BurnAlert, number>();
  #processedRows = 0;

  constructor(responses: ResponseCounts, objective: number, priorRate: PriorRate) {
    this.#priorRate = priorRate;
    this.#responses = responses;
    this.#objective = objective;
  }

  /** Processes the rows added since the last call. */
  extend(): void {
    for (; this.#processedRows < this.#responses.timesUs.length; this.#processedRows++)
      for (const alert of BURN_ALERTS) this.#evaluate(alert, this.#processedRows);
  }

  #evaluate(alert: BurnAlert, at: number): void {
    const timeUs = this.#responses.timesUs[at]!;
    const limit = alert.burnRate * (1 - this.#objective);
    const priorPerUs = this.#priorRate(this.#responses, at);
    const isFiring = [alert.longUs, alert.shortUs].every(
      (spanUs) => failureRatio(this.#responses, at, spanUs, priorPerUs) >= limit,
    );
    const firingIndex = this.#activeFirings.get(alert);
    if (isFiring && firingIndex === undefined) {
      this.#activeFirings.set(alert, this.firings.length);
      this.firings.push({ alert, fromUs: timeUs, toUs: Infinity });
    } else if (!isFiring && firingIndex !== undefined) {
      this.#activeFirings.delete(alert);
      this.firings[firingIndex] = { ...this.firings[firingIndex]!, toUs: timeUs };
    }
  }
}

/** Returns the fraction of requests that failed in the `spanUs` before row `at`. */
function failureRatio(
  { timesUs, good, bad }: ResponseCounts,
  at: number,
  spanUs: number,
  priorPerUs: number,
): number {
  const timeUs = timesUs[at]!;
  const begin = timeUs <= spanUs ? -1 : countLeading(at, (index) => timesUs[index]! <= timeUs - spanUs) - 1;
  const [goodBefore, badBefore] = begin < 0 ? [0, 0] : [good[begin]!, bad[begin]!];
  const failed = bad[at]! - badBefore;
  const all = good[at]! - goodBefore + failed;
  const earlier = Math.max(0, spanUs - timeUs) * priorPerUs;
  return all === 0 ? 0 : failed / (all + earlier);
}
