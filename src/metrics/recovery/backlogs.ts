/** Checks the signals that clients may not see: the backlogs of services, queues and streams. */
import {
  countLeading,
  formatInstant,
  formatList,
  formatNumber,
  formatTime,
  mean,
  standardDeviation,
  groupDigits,
} from "../../base/index.ts";
import { stepAt } from "../../runtime/index.ts";
import { REQUEST_BIN_US, type RequestBins } from "../request-log.ts";
import { inFlightAt, sumBins } from "../request-queries.ts";
import { changeScenario, LATER_FAULT, RUN_LONGER } from "./recovery.ts";
import {
  endOfFaults,
  formatOwner,
  unchangedUntilUs,
  type ClientGroupEvidence,
  type Finding,
  type RecoveryEvidence,
  type SystemEvidence,
} from "./evidence.ts";
import {
  AFTERMATH_US,
  blockBounds,
  BLOCKS,
  decline,
  differences,
  formatSpan,
  maximum,
  settlingIndex,
  standardError,
  sustainedStep,
} from "./trend.ts";

/**
 * For a backlog to count as normal again, at least this fraction of its recent samples must be within its range from
 * before the fault. A small fraction is enough, because an overloaded queue never gets that short.
 */
const MIN_NORMAL_FRACTION = 0.1;
/**
 * Under a permanent fault, at least this fraction of a backlog's recent samples must be within its range from before
 * the fault. This is stricter than for a temporary fault. A permanent fault can cause a slight overload, in which the
 * queue is still short occasionally.
 */
const MIN_NORMAL_FRACTION_IF_LASTING = 0.6;

/**
 * To decide whether a backlog will ever drain, its trend is extrapolated for 20 times as long as the run continues
 * after the fault. This is that horizon, counted in the intervals ("blocks") over which samples are averaged. The time
 * after the fault is 2 × `BLOCKS` such intervals long.
 */
const HORIZON_BLOCKS = 20 * 2 * BLOCKS;
/**
 * A backlog that never falls below this fraction of its peak is assumed to be a full queue that will stay full. The
 * peak stands in for the queue's size limit.
 */
const MIN_PINNED_FRACTION = 0.7;
/**
 * A backlog that is limited by a deadline or timeout counts as full if it never falls below this fraction of its mean.
 * Such a limit bounds the age of the waiting work, not its amount, so the backlog varies with the arrivals.
 */
const MIN_EXPIRING_FRACTION = 0.5;
/**
 * A full queue with fewer items than this can empty by chance. Its backlog therefore counts as permanent only if the
 * queue is full nearly all the time.
 */
const SMALL_BOUND = 100;
/** A smaller fall in a backlog between two samples is not worth reporting. */
const MIN_SUDDEN_DROP = 10;
/**
 * Backlogs with fewer items than this are not reported for their size or growth alone, because a healthy but busy queue
 * can get that long by chance.
 */
export const MIN_REPORTED_BACKLOG = 50;
/** A run's verdict mentions the queue at a CPU, a disk or a link only if it holds at least this much work, µs. */
export const MIN_REPORTED_WAIT_US = 100_000;
/**
 * A backlog that remains at the end of a run is reported only if the system needs more than this time to process it,
 * µs. A smaller backlog is ordinary queueing.
 */
const MIN_REMAINING_US = 1_000_000;

/**
 * A queue that is nonempty in more than this fraction of its samples counts as persistently backed up. For scale, a
 * single server with Poisson arrivals has requests waiting this often at about 90% utilization.
 */
const MAX_WAITING_FRACTION = 0.75;

/**
 * A queue that is nonempty in more than this fraction of its samples is busy enough to have random peaks, which could
 * be mistaken for the effect of a fault. The fraction corresponds to 50% utilization for a single server, and about 90%
 * for a pool of 50.
 */
const MIN_BUSY_FRACTION = 0.25;

/**
 * Extra backlog that counts as normal under a permanent fault, expressed in microseconds of traffic. For example, 100
 * ms at 500 requests per second allows 50 more queued requests.
 */
const LASTING_SLACK_US = 100_000;
/** A lag (the age of the oldest pending work) below this value does not delay the recovery, µs. */
export const MIN_LAG_US = 500_000;
/** Two lengths of a backlog that differ by no more than this many items count as the same. */
export const MIN_EXCESS = 5;
/** The minimum number of samples for a baseline to establish the normal range. */
const MIN_BASELINE_SAMPLES = 10;

const LOWER_LOAD = changeScenario(
  "Keep the load below the capacity before the fault; starting the fault later helps only if that growth was a warm-up",
);

type Timing = Pick<
  RecoveryEvidence,
  "baselineStartUs" | "faultStartUs" | "faultEndUs" | "endUs" | "sampleTimesUs"
>;

/** Summary statistics of a sampled gauge. */
interface GaugeSummary {
  /**
   * `after` holds all samples from the end of the fault to the end of the run. `late` holds those from the second half
   * of that span.
   */
  readonly after: readonly number[];
  readonly late: readonly number[];
  /**
   * The samples from the second half of the time after the fault are split into `BLOCKS` consecutive blocks. This array
   * holds the mean of each block. It is empty if there are too few samples.
   */
  readonly blocks: readonly number[];
  /** The length of time that each mean in `blocks` covers, µs. */
  readonly blockUs: number;
  /** The midpoint between the end of the fault and the end of the run, µs. */
  readonly lateFromUs: number;
  /** Time of the last sample, µs. */
  readonly lastSampleUs: number;
  /** The highest value of the gauge that counts as normal. It is about twice the gauge's mean before the fault. */
  readonly normal: number;
  /**
   * A stricter version of `normal`, based on a low estimate of the gauge's mean before the fault. If there are few
   * samples from before the fault, they may all fall in one busy period and overstate that mean.
   */
  readonly strictNormal: number;
  readonly baselineMax: number;
  readonly baselineMean: number;
  /** The gauge's value in the last sample before the fault. */
  readonly beforeFault: number;
  /**
   * Whether the gauge's samples from before the fault are too few (`short`), trending upward (`rising`) or `steady`.
   * Only steady samples show which values of the gauge are normal.
   */
  readonly baselineState: "short" | "rising" | "steady";
}

/**
 * Returns the findings for one system.
 *
 * @param requestsPerUs - The rate of new requests of all clients after the fault.
 */
export function checkSystem(
  system: SystemEvidence,
  requestsPerUs: number,
  evidence: RecoveryEvidence,
): Finding[] {
  const name = formatSystem(system);
  const slack = evidence.isLasting ? requestsPerUs * LASTING_SLACK_US : 0;
  const dropped = summarizeDropRate(system, evidence);
  const isDropping = [dropped.blocks.slice(0, 3), dropped.blocks.slice(-3)].every((rates) => mean(rates) > 0);
  const lag = summarizeBacklog(system.lag, 0, evidence, MIN_LAG_US);
  const waiting = summarizeBacklog(system.backlog, slack, evidence);
  // By Little's law, a system that a permanent fault has slowed down has more requests or messages pending at any time.
  // If it still keeps up with its load, that larger backlog is its new normal.
  const keepsUp = evidence.isLasting && isKeepingUp(lag);
  const rebase = (level: GaugeSummary, isKnownBounded = false): GaugeSummary =>
    keepsUp && !hasTrend(level) && (isKnownBounded || isStationary(level) || isStationary(lag))
      ? { ...level, normal: Math.max(level.normal, 2 * mean(level.late) + 1 + slack) }
      : level;
  // Even a healthy replication backlog is nonzero, because it includes updates that are still on the network. Accept
  // such a backlog as bounded if replication is progressing and the backlog fluctuates only a little (`isUnqueued`).
  // Updates that were waiting in a queue would make it fluctuate more.
  const isReplicating =
    system.isReplicated === true && system.completed.at(-1)! > system.completed.at(-waiting.late.length)!;
  const backlog = checkBacklog(
    formatBacklog(system),
    isDropping ? waiting : rebase(waiting, isReplicating && isUnqueued(waiting)),
    isDropping ? countIn(system.dropped, dropped.lateFromUs, evidence.endUs, evidence) : 0,
    evidence,
  );
  const levels = [explainReplication(system, backlog, evidence)];
  if (levels[0]!.state === "normal") levels.push(checkLargeBacklog(system, waiting, evidence));
  if (system.isAsync) {
    const delivered = summarizeBacklog(system.inFlight, slack, evidence);
    levels.push(checkUnacknowledged(name, rebase(delivered, isUnqueued(delivered)), evidence));
  } else if (backlog.state === "normal") {
    // The number of requests in flight at a service includes its queued requests. If the queue is already abnormal,
    // checking that number would report the same problem again, so this check runs only if the queue is normal.
    levels.push(checkInFlight(`the number of requests in ${name}`, system.inFlight, evidence));
  }
  const isDegraded = levels.some(({ state }) => state === "degraded" || state === "growing");
  return [
    ...(isSynchronous(system) ? levels : levels.map((level): Finding => ({ ...level, isAsync: true }))),
    ...(isDegraded ? [] : [checkLag(system, lag, keepsUp, evidence)]),
    checkWarming(name, system.warmth, evidence),
    checkBurst(name, system.burst, evidence),
    checkResumed(name, system.completed, evidence),
  ];
}

/**
 * Adds the replicas that are responsible to the finding about a replication backlog. Rival leaders do not replicate to
 * each other, so their backlog cannot drain, however small it is and whatever its trend.
 */
function explainReplication(system: SystemEvidence, finding: Finding, { endUs }: RecoveryEvidence): Finding {
  const { laggingReplicas = [], splitBrain, backlog } = system;
  const isDegraded = finding.state === "growing" || finding.state === "degraded";
  if (splitBrain !== undefined && splitBrain.fromUs < endUs && backlog.at(-1)! > 0) {
    const size = `${formatBacklog(system)} is ${groupDigits(backlog.at(-1)!)} at ${formatInstant(endUs)}`;
    return {
      state: isDegraded ? finding.state : "degraded",
      description: `${splitBrain.description}, and ${isDegraded ? finding.description! : size}`,
    };
  }
  return isDegraded && laggingReplicas.length > 0
    ? { ...finding, description: `${finding.description!}, leaving ${formatList(laggingReplicas)} behind` }
    : finding;
}

/**
 * Whether the work queued in a system delays its responses to clients. It does not if the system responds first and
 * does the work later, as a message queue does.
 */
export function isSynchronous({
  isAsync,
  defersWrites,
  holdsAcknowledged,
  isReplicated,
}: SystemEvidence): boolean {
  return !(isAsync || defersWrites || holdsAcknowledged || isReplicated);
}

/** Returns a system's name for use in messages, such as `"api"` or `the service`. */
export function formatSystem({
  name,
  consumerGroups = 1,
}: Pick<SystemEvidence, "name" | "consumerGroups">): string {
  if (name === "") return "the service";
  return consumerGroups > 1 ? `"${name}" (summed over ${consumerGroups} consumer groups)` : `"${name}"`;
}

export function formatBacklog(
  system: Pick<SystemEvidence, "name" | "consumerGroups" | "isReplicated">,
): string {
  if (system.isReplicated !== true) return `the backlog of ${formatSystem(system)}`;
  return `the replication backlog${system.name === "" ? "" : ` of ${formatSystem(system)}`}`;
}

/** Returns the phrase that messages use for a system's lag (the age of its pending work). */
export function formatLag({ name }: Pick<SystemEvidence, "name">): string {
  return `the age of the pending work of ${formatSystem({ name })}`;
}

/**
 * Describes a replication backlog that stays larger under a permanent fault than it was before the fault. Returns
 * undefined if there is none. This needs its own check because the backlog does not show in the latency or failures of
 * writes.
 */
export function findReplicationLag(evidence: RecoveryEvidence): string | undefined {
  for (const system of evidence.systems.filter(({ isReplicated }) => isReplicated)) {
    const level = summarizeGauge(system.backlog, 0, evidence);
    if (mean(level.late) > Math.max(level.normal, level.baselineMax))
      return `${formatBacklog(system)} has ${compareMeans(level)}`;
  }
  return undefined;
}

/**
 * Reports a gauge that is far above its level from before the fault and is clearly falling, which suggests that the
 * system is still working off a backlog. A high but steady gauge shows no such progress, so it is not reported.
 */
export function checkDraining(label: string, values: readonly number[], evidence: RecoveryEvidence): Finding {
  const level = summarizeGauge(values, 0, evidence);
  return isFarAboveBaseline(level) && driftScore(level) < -3
    ? drainingFinding(label, level)
    : { state: "normal" };
}

/**
 * Checks whether a gauge is still changing. A high but steady gauge counts as normal. Two cases are reported:
 * - The gauge is growing, which indicates an overload.
 * - The gauge is falling but is still at least `MIN_REPORTED_BACKLOG`, which indicates an unfinished recovery.
 */
export function checkTrend(label: string, values: readonly number[], evidence: RecoveryEvidence): Finding {
  const level = summarizeGauge(values, 0, evidence);
  if (isGrowing(level)) return growingFinding(label, level);
  const isLong = level.after.at(-1)! >= MIN_REPORTED_BACKLOG;
  return isLong && isDraining(level) ? drainingFinding(label, level) : { state: "normal" };
}

/**
 * Detects growing queues at a system's CPUs, disks and links. Clients may not notice these queues, for example if they
 * only delay asynchronous replication.
 */
export function checkWaits({ waits }: SystemEvidence, evidence: RecoveryEvidence): Finding[] {
  return waits.flatMap(({ label, waitsUs, mayGrow }) => {
    const level = summarizeGauge(waitsUs, 0, evidence);
    return mayGrow && keepsGrowing(level, MIN_REPORTED_WAIT_US)
      ? { state: growingFinding(label, level).state, description: describeWait(label, level) }
      : [];
  });
}

/**
 * Measures how long the CPUs, disks and links of a system take to drain their queued work after the fault. The checks
 * of client requests can miss this work, because it may delay few or no new requests.
 */
export function checkDrains({ waits }: SystemEvidence, evidence: RecoveryEvidence): Finding[] {
  return waits.map(({ label, waitsUs }) => {
    const level = summarizeBacklog(waitsUs, 0, evidence, MIN_LAG_US);
    const { after, baselineMax, lateFromUs, lastSampleUs } = level;
    const steadyUs = evidence.isLasting && !hasTrend(level) ? Math.min(...level.blocks) : 0;
    const normalUs = Math.max(MIN_REPORTED_WAIT_US, level.normal, 2 * steadyUs);
    if (maximum(after) <= Math.max(MIN_LAG_US, normalUs, baselineMax)) return { state: "normal" };
    const reference = { normal: normalUs, baselineMax, aftermath: countAftermath(evidence) };
    const settled = settlingIndex(after, reference, evidence.isLasting);
    if (settled < after.length)
      return { state: "normal", normalFromUs: timeOfIndex(settled, evidence), signal: label };
    if (!isDraining(level)) return { state: "normal" };
    return {
      state: "draining",
      description: `${label} fell after ${formatInstant(lateFromUs)}, to ${formatTime(after.at(-1)!)} of work at ${formatInstant(lastSampleUs)}`,
    };
  });
}

/**
 * Detects a system that is saturated by closed-loop clients. These clients slow down with the system, so saturation
 * shows as a queue that rarely or never empties, instead of a growing one.
 *
 * Examines the second half of the time between the end of the fault and the end of the run. Returns a description of
 * the queue, or undefined if there is none.
 */
export function findSaturation(evidence: RecoveryEvidence): string | undefined {
  const { groups, systems } = evidence;
  if (!groups.some(({ closedLoopClients }) => closedLoopClients > 0)) return undefined;
  for (const system of systems) {
    const { backlog, waits } = system;
    const level = summarizeGauge(backlog, 0, evidence);
    if (isSynchronous(system) && level.blocks.length > 0 && !level.late.includes(0))
      return `${formatBacklog(system)} is nonempty in every sample, with ${describeMean(level)}`;
    for (const { label, waitsUs } of waits) {
      // A CPU, disk or link counts as saturated if its mean wait is long and its queue is usually nonempty. Allow some
      // empty samples, because a resource that serves clients in batches empties between batches.
      const { late, lateFromUs, lastSampleUs } = summarizeGauge(waitsUs, 0, evidence);
      if (
        mean(late) >= MIN_REPORTED_WAIT_US &&
        late.filter((us) => us > 0).length > MAX_WAITING_FRACTION * late.length
      )
        return `${label} has a mean of ${formatTime(mean(late))} of work ${formatSpan(lateFromUs, lastSampleUs)}`;
    }
  }
  return undefined;
}

function describeWait(label: string, level: GaugeSummary): string {
  const { after, lastSampleUs } = level;
  return `${label} grew to ${formatTime(after.at(-1)!)} of work at ${formatInstant(lastSampleUs)}`;
}

/**
 * Returns true if a gauge is growing and has reached at least `min`.
 *
 * `isGrowing` detects only linear growth. To catch accelerating growth, such as when retries begin, this function also
 * accepts a gauge that does all of these in the second half of the time after the fault:
 * - It stays at or above `min`.
 * - It more than doubles.
 * - It is still rising at the end.
 */
function keepsGrowing(level: GaugeSummary, min: number): boolean {
  const { late, blocks } = level;
  if (isGrowing(level)) return late.at(-1)! >= min;
  return (
    blocks.length > 0 &&
    late.every((value) => value >= min) &&
    blocks.at(-1)! > 2 * Math.max(blocks[0]!, level.baselineMax) &&
    differences([...blocks.slice(-3), late.at(-1)!]).every((step) => step > 0)
  );
}

/** Describes a backlog that grows steadily in the second half of a run without faults; undefined if there is none. */
export function findGrowingBacklog(
  systems: readonly (Pick<SystemEvidence, "name" | "backlog"> & Partial<SystemEvidence>)[],
  sampleTimesUs: readonly number[],
  endUs: number,
): string | undefined {
  for (const system of systems.filter(({ isReplicated }) => !isReplicated)) {
    const { backlog, lag = [], defersWrites = false } = system;
    const level = summarizeWholeRun(backlog, sampleTimesUs, endUs);
    if (keepsGrowing(level, MIN_REPORTED_BACKLOG))
      return growingFinding(formatBacklog(system), level).description;
    // A write-behind cache holds at most one pending write per key, so its backlog stops growing even when it is
    // overloaded. Check the age of its oldest pending write (`lag`) instead.
    const lagLevel = summarizeWholeRun(defersWrites ? lag : [], sampleTimesUs, endUs);
    if (isStalled(lagLevel)) return describeLag({ ...system, defersWrites }, lagLevel);
  }
  for (const { label, waitsUs, mayGrow } of systems.flatMap(({ waits = [] }) => waits)) {
    const level = summarizeWholeRun(waitsUs, sampleTimesUs, endUs);
    if (mayGrow && keepsGrowing(level, MIN_REPORTED_WAIT_US)) return describeWait(label, level);
  }
  // Replication backlogs are checked last, because an overloaded resource is the more specific finding.
  for (const system of systems.filter(({ isReplicated }) => isReplicated)) {
    const level = summarizeWholeRun(system.backlog, sampleTimesUs, endUs);
    if (keepsGrowing(level, MIN_REPORTED_BACKLOG))
      return growingFinding(formatBacklog(system), level).description;
  }
  return undefined;
}

/**
 * Describes a client group whose number of requests in flight grows in the second half of a run without faults. Returns
 * undefined if there is none. This catches backlogs in queues that no component reports.
 *
 * Growth that has another explanation is ignored:
 * - The request rate is rising.
 * - Some requests take over half the run to serve, so they accumulate even without queueing.
 */
export function findGrowingInFlight(
  groups: readonly ClientGroupEvidence[],
  sampleTimesUs: readonly number[],
  endUs: number,
): string | undefined {
  for (const group of groups)
    for (const [operation, series] of group.operations) {
      const level = summarizeWholeRun(inFlightAt(series, sampleTimesUs), sampleTimesUs, endUs);
      if (!keepsGrowing(level, MIN_REPORTED_BACKLOG)) continue;
      const { byStart } = series;
      const [first, last] = [level.blocks[0]!, level.blocks.at(-1)!];
      const [earlier, later] = [0.5, 0.75].map(
        (from) => sumBins(byStart, from * endUs, (from + 0.25) * endUs).requests,
      );
      const expected = first * Math.max(1, (2 * later!) / Math.max(1, earlier!) - 1);
      if (last > expected + 4 * Math.sqrt(expected) && hasServedFirst(byStart, last, endUs))
        return growingFinding(formatInFlight(group, operation), level).description;
    }
  return undefined;
}

/**
 * Returns whether the `inFlight` requests that remain at the end of the run are waiting in a queue, as opposed to
 * simply taking very long to serve.
 *
 * Requests that take very long would also occur at the start of the run, before any queue has formed. So this tests
 * whether the run's first requests all completed by the middle of the run. It examines enough of them to expect 5 slow
 * ones: if 2% of all requests remain, that is the first 250.
 */
function hasServedFirst(byStart: RequestBins, inFlight: number, endUs: number): boolean {
  const { requests, succeeded, failed, lastEndUs } = byStart;
  let remaining = (5 * sumBins(byStart, 0, Infinity).requests) / inFlight;
  for (let row = 0; remaining > 0; remaining -= requests[row++]!)
    if (succeeded[row]! + failed[row]! < requests[row]! || lastEndUs[row]! > endUs / 2) return false;
  return true;
}

/** Returns the phrase that messages use for the number of requests in flight of a client group and operation. */
export function formatInFlight(group: ClientGroupEvidence, operation: string): string {
  return `the number of ${operation} requests${formatOwner(group)} in flight`;
}

/**
 * Describes the largest backlog that remains at the end of a run, whatever its trend. Returns undefined if there is
 * none. Throughout the last second of the run (`MIN_REMAINING_US`), the backlog must exceed both:
 * - `MIN_REPORTED_BACKLOG` items.
 * - One second's worth of work, at the rate at which the system completed work during that second.
 */
export function findLargeBacklog(
  systems: readonly SystemEvidence[],
  sampleTimesUs: readonly number[],
): string | undefined {
  const lastUs = sampleTimesUs.at(-1) ?? 0;
  const from = sampleTimesUs.findLastIndex((timeUs) => timeUs <= lastUs - MIN_REMAINING_US);
  if (from < 0) return undefined;
  const [largest] = systems
    .filter(({ backlog, completed }) => {
      const work =
        ((completed.at(-1)! - completed[from]!) * MIN_REMAINING_US) / (lastUs - sampleTimesUs[from]!);
      return backlog.slice(from).every((length) => length > Math.max(MIN_REPORTED_BACKLOG, work));
    })
    .sort((one, other) => other.backlog.at(-1)! - one.backlog.at(-1)!);
  return (
    largest &&
    `${formatBacklog(largest)} is ${groupDigits(largest.backlog.at(-1)!)} at ${formatInstant(lastUs)}`
  );
}

/**
 * Decides whether a backlog that is still large at the end of the run is a problem, even though it is in the same range
 * as before the fault. It is accepted as normal only if both of these hold:
 * - It was not rising before the fault. A rise would mean that the system was already overloaded then.
 * - It is bounded: it fluctuates around a fixed mean, or the clients are closed-loop and so limit their own requests.
 */
function checkLargeBacklog(system: SystemEvidence, level: GaugeSummary, evidence: RecoveryEvidence): Finding {
  const description = findLargeBacklog([system], evidence.sampleTimesUs);
  if (description === undefined) return { state: "normal" };
  if (level.baselineState === "rising")
    return {
      state: "unclear",
      description: `${description}, and it had already risen before the fault`,
      advice: changeScenario("Remove the cause of this backlog to get a healthy baseline"),
    };
  const isBounded = isMeanReverting(level) || evidence.groups.some((group) => group.closedLoopClients > 0);
  return isBounded ? { state: "normal" } : wanderingFinding(formatBacklog(system), level);
}

/**
 * Describes a backlog that is rarely empty and whose mean is more than twice its mean before the fault. Returns
 * undefined if there is none. Only the second half of the time after the fault is examined.
 */
export function findStandingBacklog(evidence: RecoveryEvidence): string | undefined {
  const standing = evidence.systems.find(({ backlog }) => {
    const { late, baselineMean } = summarizeGauge(backlog, 0, evidence);
    const waiting = late.filter((length) => length > 0).length;
    return waiting > MAX_WAITING_FRACTION * late.length && mean(late) > 2 * baselineMean;
  });
  return (
    standing &&
    `${formatBacklog(standing)} is empty in less than a quarter of the samples ${formatSpan((evidence.faultEndUs + evidence.endUs) / 2, evidence.endUs)}`
  );
}

/**
 * Returns whether a backlog has stopped emptying: it was sometimes empty in the baseline, but is never empty in the
 * second half of the observation. Such a backlog can be within its normal range and still hold stuck work, as in a
 * deadlock.
 */
export function hasResidualBacklog(evidence: RecoveryEvidence): boolean {
  const { systems, baselineStartUs, faultStartUs, faultEndUs, endUs } = evidence;
  const [first, end, middle] = [
    (baselineStartUs + faultStartUs) / 2,
    faultStartUs,
    (faultEndUs + endUs) / 2,
  ].map((us) => indexAt(us, evidence));
  return systems
    .filter(isSynchronous)
    .some(({ backlog }) => backlog.slice(first, end).includes(0) && !backlog.includes(0, middle));
}

/**
 * Returns whether any queue is busy enough to build up by chance, so that a peak in its length may be unrelated to the
 * fault. It tests how often each queue is nonempty in the last quarter of the time between the end of the fault and the
 * end of the run.
 */
export function hasBusyQueue(evidence: RecoveryEvidence): boolean {
  const { systems, faultEndUs, endUs } = evidence;
  const row = indexAt(endUs - (endUs - faultEndUs) / 4, evidence);
  return systems
    .flatMap(({ backlog, waits }) => [backlog, ...waits.map(({ waitsUs }) => waitsUs)])
    .some((values) => mean(values.slice(row).map(Math.sign)) > MIN_BUSY_FRACTION);
}

/** Describes a cache that is still filling in the second half of a run without faults; undefined if there is none. */
export function findFillingCache(
  systems: readonly SystemEvidence[],
  sampleTimesUs: readonly number[],
  endUs: number,
): string | undefined {
  const filling = systems.find(({ warmth }) => isFilling(summarizeWholeRun(warmth, sampleTimesUs, endUs)));
  return filling && `"${filling.name}" is still filling`;
}

/**
 * Examines the second half of a run without faults for a rate limiter that is steadily using up its burst allowance.
 * Such a limiter will eventually reject requests. Returns a warning, or undefined if there is no such limiter.
 */
export function findDrainingBurst(
  systems: readonly SystemEvidence[],
  sampleTimesUs: readonly number[],
  endUs: number,
): string | undefined {
  const limited = systems.find(({ burst }) => isGrowing(summarizeWholeRun(burst, sampleTimesUs, endUs)));
  return limited && `the rate limit of "${limited.name}" is using up its burst allowance`;
}

function summarizeWholeRun(
  values: readonly number[],
  sampleTimesUs: readonly number[],
  endUs: number,
): GaugeSummary {
  return summarizeGauge(values, 0, {
    baselineStartUs: 0,
    faultStartUs: 0,
    faultEndUs: 0,
    endUs,
    sampleTimesUs,
  });
}

function isFilling(level: GaugeSummary): boolean {
  return driftScore(level) > 3 && level.blocks.at(-1)! > 1.05 * level.blocks[0]! + 5;
}

/**
 * Whether a system keeps up with its work. Both of these must hold:
 * - Its lag (the age of its oldest pending work) has no trend.
 * - All work that is pending at the end of the run arrived in the second half of the time after the fault.
 */
function isKeepingUp(lag: GaugeSummary): boolean {
  return lag.blocks.length > 0 && lag.after.at(-1)! < lag.lastSampleUs - lag.lateFromUs && !hasTrend(lag);
}

function hasTrend(level: GaugeSummary): boolean {
  return Math.abs(driftScore(level)) > 2;
}

/**
 * Returns true if a gauge fluctuates around a fixed mean. Returns false for a queue at 100% utilization, whose length
 * is a random walk, and for a stalled queue, whose length is constant.
 */
function isStationary(level: GaugeSummary): boolean {
  return standardDeviation(differences(level.late)) > 0 && isMeanReverting(level);
}

/**
 * Returns true if the variance of a gauge is about that of a system without queueing (M/G/∞), whose occupancy is
 * Poisson distributed.
 */
function isUnqueued({ late }: GaugeSummary): boolean {
  return standardDeviation(late) <= Math.sqrt(2 * mean(late));
}

/**
 * The safety factor for deciding how long a message may normally stay pending. For example, if messages that arrive
 * long after the fault wait up to 2 s, waits of up to 3 s are not blamed on the fault.
 */
const LATER_LAG_FACTOR = 1.5;

/** Checks the age of the oldest message or key. This detects stalled work that is too little to show in the backlog size. */
function checkLag(
  system: SystemEvidence,
  lag: GaugeSummary,
  keepsUp: boolean,
  evidence: RecoveryEvidence,
): Finding {
  const { faultEndUs, isLasting } = evidence;
  const signal = formatLag(system);
  if (isStalled(lag)) return { state: "growing", description: describeLag(system, lag) };
  if (isLasting && isLagRising(lag)) {
    const [first, last] = [lag.blocks[0]!, lag.blocks.at(-1)!].map(formatTime);
    const span = formatSpan(lag.lateFromUs, lag.lastSampleUs);
    return {
      state: "unclear",
      description: `${signal} rose steadily ${span}, from ${first!} to ${last!} on average`,
    };
  }
  // A write-behind cache counts a flush as overdue only once the flush has timed out, which can be after the fault has
  // ended. So for these caches, also blame the fault for delays that first appear up to `AFTERMATH_US` after it.
  const affectedUs = faultEndUs + (system.defersWrites && !isLasting ? AFTERMATH_US : 0);
  // Estimate the longest time that a message normally waits to be processed. The time before the fault may be too short
  // to include the occasional slow message. So also measure the waits of messages that arrive long after all faults
  // have ended (`laterUs`).
  const unaffectedUs = Math.max(lag.lateFromUs, Math.max(faultEndUs, endOfFaults(evidence)) + AFTERMATH_US);
  const laterUs = isLasting
    ? 0
    : maximum(lag.after.filter((lagUs, index) => timeOfIndex(index, evidence) - lagUs > unaffectedUs));
  const normalUs = Math.max(
    MIN_LAG_US,
    3 * lag.baselineMax,
    LATER_LAG_FACTOR * laterUs,
    keepsUp ? 3 * Math.min(...lag.blocks) : 0,
  );
  // After a permanent fault starts, new messages can be held up until the system adapts, for example by failing over.
  // Such a wait counts toward the recovery time only if it exceeds `peakUs`, which is three times the longest wait once
  // the system has settled. The last quarter of the time after the fault is taken as settled.
  const peakUs = isLasting ? 3 * maximum(lag.late.slice(Math.floor(lag.late.length / 2))) : Infinity;
  // A rollout stops replicas long after its start, and each of them can strand the messages that it was sent.
  const isAfterChange = (arrivalUs: number): boolean =>
    arrivalUs < faultEndUs + AFTERMATH_US ||
    (evidence.replicaStopsUs ?? []).some((us) => Math.abs(arrivalUs - us) < AFTERMATH_US);
  const last = lag.after.findLastIndex((lagUs, index) => {
    const arrivalUs = timeOfIndex(index, evidence) - lagUs;
    return lagUs > normalUs && (lagUs > peakUs ? isAfterChange(arrivalUs) : arrivalUs < affectedUs);
  });
  return last >= 0 && last === lag.after.length - 1
    ? { state: "improving", description: describeLag(system, lag) }
    : { state: "normal", normalFromUs: timeOfIndex(last + 1, evidence), signal };
}

/**
 * The age of a system's oldest pending work counts as rising only if it grows by more than this factor. For example, if
 * the run continues for 20 s after the fault, the age around 20 s must be over 1.1 times the age around 10 s.
 */
const MIN_LAG_RISE = 1.1;

/**
 * The age of the oldest pending work still counts as rising steadily if it dips by up to this fraction of its total
 * rise.
 */
const MAX_LAG_DIP = 0.05;

/**
 * Whether a lag (the age of the oldest pending work) rises steadily. This detects a slight overload long before the
 * backlog has grown by several messages.
 */
function isLagRising(lag: GaugeSummary): boolean {
  const { blocks, baselineMax } = lag;
  const [first = 0, middle = 0, last = 0] = [blocks[0], blocks[BLOCKS / 2], blocks.at(-1)];
  if (first === 0 || last <= Math.max(baselineMax, MIN_LAG_RISE * first)) return false;
  // With periodic arrivals, the sampled lag rises in steps, which `isGrowing` mistakes for noise. So also accept a lag
  // that rises unevenly but never clearly falls.
  const isMonotonic = differences(blocks).every((step) => step >= -MAX_LAG_DIP * (last - first));
  return isGrowing(lag) || (isMonotonic && first < middle && middle < last);
}

/**
 * Whether some work is stuck. The age of the oldest pending work (`lag`) must be growing, and must have reached a
 * quarter of the time between the end of the fault and the end of the run.
 */
function isStalled(lag: GaugeSummary): boolean {
  return isGrowing(lag) && lag.after.at(-1)! >= (BLOCKS / 2) * lag.blockUs;
}

function describeLag(
  { name, defersWrites }: Pick<SystemEvidence, "name" | "defersWrites">,
  { after, lastSampleUs }: GaugeSummary,
): string {
  const [owner, lag, time] = [formatSystem({ name }), formatTime(after.at(-1)!), formatInstant(lastSampleUs)];
  return defersWrites
    ? `a flush of ${owner} is ${lag} overdue at ${time}`
    : `a message in ${owner} has been pending for ${lag} at ${time}`;
}

function checkInFlight(label: string, values: readonly number[], evidence: RecoveryEvidence): Finding {
  const level = summarizeGauge(values, 0, evidence);
  if (!isFarAboveBaseline(level)) return { state: "normal" };
  if (isGrowing(level)) return growingFinding(label, level);
  if (driftScore(level) < -3) return drainingFinding(label, level);
  // The number of requests in flight is high and has no trend. If some of them are queued, the queue might still drain,
  // so report that as a hint. Without queueing, the number simply reflects the request rate and the latency (Little's
  // law).
  return !isUnqueued(level) && mayDrain(level, 0, evidence)
    ? { ...wanderingFinding(label, level), isHint: true }
    : { state: "normal" };
}

/**
 * Checks the number of messages that are delivered but not yet acknowledged. The limit is about three times the mean
 * from before the fault, the same factor as in the latency check.
 */
function checkUnacknowledged(name: string, level: GaugeSummary, evidence: RecoveryEvidence): Finding {
  const normal = Math.max(level.normal + level.baselineMean, level.baselineMax);
  return checkBacklog(
    `the number of unacknowledged messages of ${name}`,
    { ...level, normal, strictNormal: normal },
    0,
    evidence,
  );
}

function isFarAboveBaseline({ blocks, after, baselineMax }: GaugeSummary): boolean {
  return Math.min(blocks.at(-1) ?? 0, after.at(-1) ?? 0) > 2 * baselineMax + 10;
}

/**
 * Detects a system that was stalled until shortly before the end of the run, and so has had no time to reduce its
 * backlog.
 */
function checkResumed(name: string, completed: readonly number[], evidence: RecoveryEvidence): Finding {
  const { blocks } = summarizeGauge(differences([0, ...completed]), 0, evidence);
  if (blocks.findIndex((rate) => rate > 0) < BLOCKS - 2) return { state: "normal" };
  return {
    state: "improving",
    description: `${name} completed no work from halfway through the observation until shortly before its end`,
    isHint: true,
  };
}

/** Detects a rate limit that is using up its burst allowance and will start to reject requests. */
function checkBurst(name: string, values: readonly number[], evidence: RecoveryEvidence): Finding {
  if (!isGrowing(summarizeGauge(values, 0, evidence))) return { state: "normal" };
  return {
    state: "unclear",
    description: `the rate limit of ${name} is using up its burst allowance`,
    advice: RUN_LONGER,
  };
}

/** Detects a cache that is still filling, and so keeps reducing the load on the system behind it. */
function checkWarming(name: string, values: readonly number[], evidence: RecoveryEvidence): Finding {
  return isFilling(summarizeGauge(values, 0, evidence))
    ? { state: "improving", description: `${name} is still filling`, isHint: true }
    : { state: "normal" };
}

/** @param discarded - The work discarded in the second half of the observation, or 0 if discards have stopped. */
function checkBacklog(
  label: string,
  level: GaugeSummary,
  discarded: number,
  evidence: RecoveryEvidence,
): Finding {
  const isDropping = discarded > 0;
  const { after, late, blocks, normal } = level;
  if (after.length === 0) return { state: "normal" };
  if (isGrowing(level)) return growingFinding(label, level);
  const minFraction = evidence.isLasting ? MIN_NORMAL_FRACTION_IF_LASTING : MIN_NORMAL_FRACTION;
  const aftermath = countAftermath(evidence);
  const baselineMax = level.baselineState === "short" ? undefined : level.baselineMax;
  // The user can measure a recovery from a chosen time even in a run without faults. There may be too few samples
  // before that time to show the queue's normal length. In that case, use the queue's maximum over the second half of
  // the remaining time.
  const ordinary =
    evidence.faults === 0 && baselineMax === undefined ? Math.max(normal, maximum(late)) : normal;
  const settled = settlingIndex(after, { normal: ordinary, baselineMax, aftermath }, evidence.isLasting);
  const recent = after.slice(
    Math.max(
      Math.floor((settled + after.length) / 2),
      Math.floor(after.length * (evidence.isLasting ? 0.5 : 0.75)),
    ),
  );
  const isMostlyNormal =
    recent.length > 0 && recent.filter((value) => value <= normal).length >= minFraction * recent.length;
  // A stable queue near its capacity is long most of the time, but keeps returning to its length from before the fault.
  // Accept it as normal if it returns at least once in each of several consecutive intervals late in the run.
  const isRecurrent =
    blocks.length > 0 && splitIntoBlocks(late).every((block) => block.some((value) => value <= normal));
  if (settled < after.length && (isMostlyNormal || isRecurrent)) {
    const drained = evidence.isLasting || baselineMax === undefined ? settled : endOfDrain(level, settled);
    const index = evidence.isLasting && isRoutine(level, settled) ? 0 : drained;
    return { state: "normal", normalFromUs: timeOfIndex(index, evidence), signal: label };
  }
  const last = `${label} is ${groupDigits(after.at(-1)!)} at ${formatInstant(level.lastSampleUs)}`;
  const description = `${last}, with ${describeMean(level)}`;
  if (blocks.length === 0)
    return {
      state: "improving",
      description: `${label} is still ${groupDigits(after.at(-1)!)} at ${formatInstant(level.lastSampleUs)}`,
    };
  if (driftScore(level) < (blocks.at(-1)! < 0.95 * blocks[0]! ? -2 : -5))
    return drainingFinding(label, level);
  const canDrain = mayDrain(level, discarded, evidence);
  const isFlowing = !isDropping && standardDeviation(differences(late)) > 0;
  if (isFlowing && level.baselineState !== "steady") {
    // Suspect that the system was overloaded even before the fault if the queue was already growing, and is above
    // normal in every late sample. Growth alone is not enough, because a queue that is flushed periodically also grows.
    const hasRisen = level.baselineState === "rising";
    const state = canDrain ? "wandering" : "unclear";
    const staysHigh = hasRisen && late.every((value) => value > normal);
    // If the queue was still short when the fault started, its growth before the fault may have been chance. In that
    // case, do not report that growth as the cause of the current backlog.
    if (staysHigh && level.beforeFault < Math.max(MIN_REPORTED_BACKLOG, mean(late) / 4))
      return { ...wanderingFinding(label, level), state };
    return {
      state,
      description: `${description}, and ${hasRisen ? "it had already risen before the fault" : "its baseline is too short"}`,
      advice: staysHigh ? LOWER_LOAD : LATER_FAULT,
    };
  }
  if (canDrain) return wanderingFinding(label, level);
  const isStuck = (isDropping || isMeanReverting(level)) && blocks.every((value) => value > normal);
  return isStuck
    ? {
        state: "degraded",
        description: `${last} and is not draining: it has ${compareMeans(level)}`,
      }
    : { ...wanderingFinding(label, level), state: "unclear" };
}

/**
 * Returns whether the backlog has similar peaks at other times, for example from a periodic batch job, so that its peak
 * just after the fault is not due to the fault. The backlog must get at least as high both before the fault and late in
 * the run.
 *
 * @param samples - The duration of the peak, as a number of samples from the end of the fault.
 */
function isRoutine({ after, late, baselineMax }: GaugeSummary, samples: number): boolean {
  const peak = after.slice(0, samples);
  return (
    samples <= after.length - late.length &&
    maximum(peak) <= baselineMax &&
    late.some((_, from) => peak.every((value, index) => value <= (late[from + index] ?? 0)))
  );
}

/**
 * Returns the index of the sample at which the backlog caused by the fault has fully drained.
 *
 * `settled` is the index at which the backlog reentered its normal range. That range is wide, so the backlog can still
 * hold work from the fault at that point. This function continues to the first sample that is within a tighter limit:
 * the higher of a conservative estimate of the normal length (`strictNormal`) and the length just before the fault.
 */
function endOfDrain(
  { after, strictNormal, beforeFault, baselineMean }: GaugeSummary,
  settled: number,
): number {
  if (after[0]! <= beforeFault + Math.max(MIN_EXCESS, baselineMean)) return settled;
  const limit = Math.max(strictNormal, beforeFault);
  return (
    settled +
    Math.max(
      0,
      after.slice(settled).findIndex((value) => value <= limit),
    )
  );
}

/**
 * Returns the time, in microseconds, by which every backlog that a temporary fault caused has drained for the first
 * time. `firstRecoveryTime` must analyze the run at least this far, or it could overlook a backlog and report a
 * recovery too early.
 */
export function endOfRaisedBacklogs(evidence: RecoveryEvidence): number {
  const levels = (evidence.isLasting ? [] : evidence.systems).map(({ backlog }) =>
    summarizeGauge(backlog, 0, evidence),
  );
  const indexes = levels.map((level) => (level.baselineState === "short" ? 0 : endOfDrain(level, 0)));
  return timeOfIndex(maximum(indexes), evidence);
}

/**
 * Returns the time, in microseconds, at which the system has finished the work that a permanent fault stalled, such as
 * messages that had to wait for a failover. `firstRecoveryTime` must analyze the run at least this far, or it could
 * overlook the stall.
 */
export function endOfStalledWork(evidence: RecoveryEvidence): number {
  return maximum(
    (evidence.isLasting ? evidence.systems : []).map((system) => {
      const lag = summarizeBacklog(system.lag, 0, evidence, MIN_LAG_US);
      return checkLag(system, lag, isKeepingUp(lag), evidence).normalFromUs ?? 0;
    }),
  );
}

/**
 * Returns whether a backlog that is high but has no clear trend might still drain through random fluctuation. If it
 * might, it is too early for the verdict "not recovered".
 */
function mayDrain(level: GaugeSummary, discarded: number, { isLasting }: RecoveryEvidence): boolean {
  const { late, blocks } = level;
  const isDropping = discarded > 0;
  const peak = maximum(late);
  // A backlog that has repeatedly fallen and risen again is oscillating. It is not expected to drain and stay drained.
  const extremes = late
    .filter((value) => value <= 0.5 * peak || value >= 0.75 * peak)
    .map((value) => Number(value > peak / 2));
  if (differences(extremes).filter((step) => step > 0).length >= 2) return false;
  if (driftScore(level) > 2) return false;
  // Extrapolate the fastest decline that the samples plausibly allow, for `HORIZON_BLOCKS` steps. If even that leaves
  // more than half of the backlog, the backlog is stuck.
  const steps = differences(blocks);
  const fastest = 2 * standardError(steps) - mean(steps);
  if (!isDropping && fastest * HORIZON_BLOCKS < blocks.at(-1)! / 2) return false;
  const isFree = !isDropping && !isMeanReverting(level);
  if (isLasting) return isFree && blocks.at(-1)! < blocks[0]!;
  // A queue at its size limit is normally assumed to stay full. Still return true if the limit is small or the length
  // sometimes dips well below it, because such a queue can empty by chance.
  const isSmallBound = peak < SMALL_BOUND && mean(late) < 0.95 * peak;
  // A queue that has discarded more than it ever held is overloaded, and its dips do not come from spare capacity.
  const minPinned = discarded > peak ? MIN_EXPIRING_FRACTION * mean(late) : MIN_PINNED_FRACTION * peak;
  return isFree || isSmallBound || late.some((value) => value < minPinned);
}

/**
 * Returns whether a gauge keeps returning to a fixed mean, as opposed to drifting like a random walk.
 *
 * This is a variance ratio test on the means of consecutive blocks of m samples. In a random walk, a typical step
 * between block means is √(2m/3) times a typical step between samples. Much smaller steps indicate a fixed mean.
 */
function isMeanReverting({ blocks, late }: GaugeSummary): boolean {
  const ofRandomWalk = standardDeviation(differences(late)) * Math.sqrt((2 * late.length) / (3 * BLOCKS));
  return standardDeviation(differences(blocks)) <= 0.35 * ofRandomWalk;
}

function describeMean({ late, lateFromUs, lastSampleUs }: GaugeSummary): string {
  return `a mean of ${groupDigits(Math.round(mean(late)))} ${formatSpan(lateFromUs, lastSampleUs)}`;
}

function compareMeans(level: GaugeSummary): string {
  return `${describeMean(level)}, up from a baseline of ${groupDigits(Math.round(level.baselineMean))}`;
}

function wanderingFinding(label: string, level: GaugeSummary): Finding {
  const { after, late, normal, lastSampleUs } = level;
  const last = after.at(-1)!;
  const detail =
    last <= normal && mean(late) > normal
      ? `but has ${describeMean(level)}`
      : `and was ${groupDigits(late[0]!)} halfway through the observation`;
  return {
    state: "wandering",
    description: `${label} is ${groupDigits(last)} at ${formatInstant(lastSampleUs)}, ${detail}`,
  };
}

/**
 * Summarizes the rate at which a system discards messages or requests. Samples can be more than 100 ms apart, so the
 * count in each sample is scaled to discards per 100 ms.
 */
export function summarizeDropRate({ dropped }: SystemEvidence, evidence: RecoveryEvidence): GaugeSummary {
  const stepsUs = differences([0, ...evidence.sampleTimesUs]);
  const drops = differences([0, ...dropped]).map(
    (count, row) => Math.max(0, count) * (REQUEST_BIN_US / stepsUs[row]!),
  );
  return summarizeGauge(drops, 0, evidence);
}

function isGrowing(level: GaugeSummary): boolean {
  const { blocks, baselineMax } = level;
  return blocks.length > 0 && driftScore(level) > 3 && blocks.at(-1)! > Math.max(baselineMax, blocks[0]!) + 5;
}

function growingFinding(label: string, level: GaugeSummary): Finding {
  const steps = differences(level.blocks);
  const perSecond = (sustainedStep(steps) * 1e6) / level.blockUs;
  // A replica that is deleted or killed takes its backlog with it, so the rate alone does not explain the final value.
  const drop = maximum([0, ...differences(level.late).map((step) => -step)]);
  const isSudden = drop > Math.max(MIN_SUDDEN_DROP, (sustainedStep(steps) * steps.length) / 4);
  const description = `${label} grew by ${formatNumber(perSecond)} per second ${describeTrendEnd(level)}${isSudden ? `, after a sudden drop of ${groupDigits(Math.round(drop))}` : ""}`;
  // A backlog whose growth is slowing may start to shrink, for example as a cache fills and takes load off the system.
  // The growth counts as slowing if the backlog has clearly fallen from its peak (`drawdown`), or if its increases are
  // getting smaller.
  const drawdown = maximum(level.late) - level.late.at(-1)!;
  const noise = Math.max(standardDeviation(differences(level.late)), standardDeviation(steps.slice(0, -1)));
  const hasTurned = drawdown > Math.max(mean(steps) / 4 + 3 * noise, 1.5 * deepestDip(level.late));
  const isSlowing = hasTurned || decline(steps, 2) > mean(steps) / 4;
  return isSlowing
    ? {
        state: "improving",
        description: `${description}, but it is unclear whether the growth will continue`,
      }
    : { state: "growing", description };
}

/**
 * Returns the largest drop in a gauge that was followed by a new peak. A rising sawtooth has such a drop in every
 * cycle.
 */
function deepestDip(values: readonly number[]): number {
  let [peak, dip] = [0, 0];
  for (const value of values.slice(0, values.indexOf(maximum(values)))) {
    peak = Math.max(peak, value);
    dip = Math.max(dip, peak - value);
  }
  return dip;
}

/**
 * Formats when a gauge's rise or fall was measured and the value that it reached, such as "after 20 s, to 1,500 at 30
 * s".
 */
function describeTrendEnd({ after, lateFromUs, lastSampleUs }: GaugeSummary): string {
  return `after ${formatInstant(lateFromUs)}, to ${groupDigits(after.at(-1)!)} at ${formatInstant(lastSampleUs)}`;
}

/**
 * Reports that a gauge is falling steadily, and at what rate. The report does not predict when the gauge reaches zero,
 * because a total can fall while one of its parts, such as one stream partition's backlog, grows.
 */
function drainingFinding(label: string, level: GaugeSummary): Finding {
  const perUs = -mean(differences(level.blocks)) / level.blockUs;
  const description = `${label} fell by ${formatNumber(perUs * 1e6)} per second ${describeTrendEnd(level)}`;
  return { state: "draining", description };
}

/** Returns the t statistic of the drift, treating the block means as a random walk. It is 0 for a constant gauge. */
function driftScore({ blocks }: Pick<GaugeSummary, "blocks">): number {
  const steps = differences(blocks);
  const drift = mean(steps);
  return drift === 0 ? 0 : drift / standardError(steps);
}

/**
 * Summarizes a backlog, or the age of pending work, like `summarizeGauge`, but handles a system that was already
 * overloaded before the fault. The samples from before the fault then do not show which values are normal, so later
 * samples are used.
 *
 * For example, if the backlog was 500 before the fault and settles at 10 afterward, 10 is taken as its normal level. If
 * it is still falling at the end of the run, its final level is unknown, so 0 is assumed.
 */
function summarizeBacklog(
  values: readonly number[],
  slack: number,
  evidence: RecoveryEvidence,
  minExcess = MIN_EXCESS,
): GaugeSummary {
  const level = summarizeGauge(values, slack, evidence);
  if (level.baselineMean <= minExcess) return level;
  const endUs = unchangedUntilUs(evidence);
  const { late, blocks } = summarizeGauge(values.slice(0, indexAt(endUs + 1, evidence)), 0, {
    ...evidence,
    endUs,
  });
  if (blocks.length === 0) return level;
  const settled = isDraining({ blocks }) ? [0] : late.slice(Math.floor(late.length / 2));
  return level.baselineMean > Math.max(4 * mean(settled) + minExcess, maximum(settled))
    ? { ...level, normal: 2 * mean(settled) + 1 + slack, baselineMax: maximum(settled) }
    : level;
}

/**
 * Returns the time, in microseconds, at which a backlog that already existed before the fault has drained. Returns 0 if
 * there was no such backlog.
 *
 * `firstRecoveryTime` must analyze the run at least this far. Otherwise it would see a long queue both before and after
 * the fault, and would take that length as normal.
 */
export function endOfEarlierBacklog(evidence: RecoveryEvidence): number {
  const endsUs = evidence.systems.map(({ backlog }) => {
    const { after, normal, baselineMean } = summarizeBacklog(backlog, 0, evidence);
    if (normal > 2 * baselineMean) return 0;
    const index = after.findIndex((length) => length <= normal);
    return index < 0 ? Infinity : timeOfIndex(index, evidence);
  });
  const drains = evidence.systems.flatMap((system) => checkDrains(system, evidence));
  return maximum([
    ...endsUs,
    ...drains.map(({ state, normalFromUs = 0 }) => (state === "normal" ? normalFromUs : Infinity)),
  ]);
}

function isDraining({ blocks }: Pick<GaugeSummary, "blocks">): boolean {
  return driftScore({ blocks }) < -3 && blocks[0]! > blocks.at(-1)! + MIN_EXCESS;
}

function summarizeGauge(values: readonly number[], slack: number, evidence: Timing): GaugeSummary {
  const { faultStartUs, faultEndUs, endUs } = evidence;
  const [first, middle, end] = [
    evidence.baselineStartUs,
    (evidence.baselineStartUs + faultStartUs) / 2,
    faultStartUs,
  ].map((us) => indexAt(us, evidence));
  const half = values.slice(middle, end);
  // The gauge's normal level is usually measured over the second half of the time before the fault (`half`). If the
  // mean of `half` is over four times the mean of its last quarter (`tail`), an earlier backlog was still draining, so
  // use only `tail`.
  const tail = half.slice(-Math.max(MIN_BASELINE_SAMPLES, Math.ceil(half.length / 4)));
  const recent = mean(half) > 4 * mean(tail) + MIN_EXCESS ? tail : half;
  const whole = values.slice(first, end);
  // Detect a backlog that is already large and still growing before the fault, for example after a load ramp. The
  // comparison of early and late means below can miss it, because the growth is small relative to the backlog's size.
  const wasGrowing = whole[0]! >= MIN_REPORTED_BACKLOG && driftScore({ blocks: whole }) > 2;
  const isRising =
    wasGrowing || [recent, whole].some((some) => decline(some.toReversed(), 2) > mean(some) / 4 + 5);
  // Choose the samples that define the gauge's normal level:
  // - If the gauge was steady before the fault, use the samples just before the fault.
  // - If it was rising, those are too high, so use the first samples from `baselineStartUs` on.
  // - If it was already large and growing at `baselineStartUs` (`wasGrowing`), use the first samples of the run.
  const start = wasGrowing ? 0 : first!;
  const baseline =
    isRising && recent.length >= MIN_BASELINE_SAMPLES
      ? values.slice(start, start + MIN_BASELINE_SAMPLES)
      : recent;
  const late = values.slice(indexAt((faultEndUs + endUs) / 2, evidence));
  const quarters = splitIntoBlocks(baseline, 4).map(mean);
  return {
    after: values.slice(indexAt(faultEndUs, evidence)),
    late,
    blocks: late.length < BLOCKS ? [] : blockMeans(values, late, evidence),
    blockUs: (endUs - faultEndUs) / 2 / BLOCKS,
    lateFromUs: (faultEndUs + endUs) / 2,
    lastSampleUs: evidence.sampleTimesUs.at(-1) ?? endUs,
    normal: 2 * mean(baseline) + 1 + slack,
    strictNormal:
      Math.max(2 * (mean(baseline) - 3 * standardError(quarters)), Math.min(...quarters)) + 1 + slack,
    baselineMax: maximum(baseline),
    baselineMean: mean(baseline),
    beforeFault: whole.at(-1) ?? 0,
    baselineState: recent.length < MIN_BASELINE_SAMPLES ? "short" : isRising ? "rising" : "steady",
  };
}

/**
 * Splits `late`, the samples in the second half of the time after the fault, into blocks of equal duration and returns
 * their means. If the sampling interval changes, the blocks have different numbers of samples.
 */
function blockMeans(values: readonly number[], late: readonly number[], evidence: Timing): number[] {
  const { faultEndUs, endUs } = evidence;
  const fromUs = (faultEndUs + endUs) / 2;
  const rows = blockBounds(fromUs, endUs).map((us) => indexAt(us, evidence));
  const byTime = rows.slice(1).map((row, block) => values.slice(rows[block], row));
  const isUneven = stepAt(fromUs) !== stepAt(endUs - 1) && byTime.every(({ length }) => length > 0);
  return (isUneven ? byTime : splitIntoBlocks(late)).map(mean);
}

function splitIntoBlocks(values: readonly number[], count = BLOCKS): number[][] {
  const bound = (block: number): number => Math.floor((values.length * block) / count);
  return Array.from({ length: count }, (_, block) => values.slice(bound(block), bound(block + 1)));
}

/** Returns the number of samples within `AFTERMATH_US` after the fault. */
function countAftermath(evidence: Timing): number {
  return indexAt(evidence.faultEndUs + AFTERMATH_US, evidence) - indexAt(evidence.faultEndUs, evidence);
}

/** Returns the increase of a sampled counter in a time span. */
export function countIn(
  totals: readonly number[],
  fromUs: number,
  toUs: number,
  evidence: RecoveryEvidence,
): number {
  return (totals[indexAt(toUs + 1, evidence) - 1] ?? 0) - (totals[indexAt(fromUs, evidence) - 1] ?? 0);
}

/** Returns the index of the first sample at or after a time. */
export function indexAt(timeUs: number, { sampleTimesUs }: Timing): number {
  return countLeading(sampleTimesUs.length, (index) => sampleTimesUs[index]! < timeUs);
}

/**
 * Returns the time of a sample, with `index` counted from the first sample after the fault. Index 0 maps to the end of
 * the fault itself, so that an immediate recovery has a recovery time of exactly 0.
 */
export function timeOfIndex(index: number, evidence: RecoveryEvidence): number {
  const { sampleTimesUs, faultEndUs } = evidence;
  return index <= 0 ? faultEndUs : sampleTimesUs[indexAt(faultEndUs, evidence) + index]!;
}
