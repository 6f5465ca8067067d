/** Compares a run with a control run: the same scenario and seed without the faults. */
import { countLeading, formatPercent, mean, valuesOf } from "../../../base/index.ts";
import { Cluster } from "../../../runtime/index.ts";
import {
  AFTERMATH_US,
  allRequestsOf,
  analyzeRecovery,
  countInFlight,
  endOfEarlierBacklog,
  FAILURE_NOISE,
  findAbnormalSignals,
  findGrowingBacklog,
  findHarm,
  findLargeBacklog,
  findLongTails,
  findNormalLatencies,
  mayHaveSlowSeries,
  hasSlowOutliers,
  formatOwner,
  formatSpan,
  hasBusyQueue,
  hasFailures,
  isBaselineCensored,
  isClearlyFewer,
  isSynchronous,
  lastCompletionUs,
  latencyError,
  MIN_LAG_US,
  normalSince,
  observedAtUs,
  oldestStartUs,
  REQUEST_BIN_US,
  RunMetrics,
  sumBins,
  truncate,
  typicalMaxDurationUs,
  withoutSeriesTested,
  type ClientGroupEvidence,
  type FaultInterval,
  type Recovery,
  type RecoveryEvidence,
  type RequestSeries,
} from "../../../metrics/index.ts";
import { poolGroups } from "./client-pools.ts";
import { withoutDisturbances } from "./disturbances.ts";
import { runExtra, type ExtraRunOptions, type Stop } from "./extra-run.ts";
import { clientGroups, sampledSystems, withOnlyLoadChanges, withoutFaults } from "./recovery-evidence.ts";
import { groupNames } from "../request-log.ts";

type Recovered = Extract<Recovery, { kind: "recovered" }>;

/**
 * A measurement, such as a latency or a backlog, is not blamed on the faults unless it exceeds this multiple of its
 * value in the same run without the faults.
 */
export const MAX_FACTOR = 1.5;
/**
 * The runs with and without the faults count as matching while their failure counts, latencies and backlogs are within
 * this factor of each other.
 */
const MATCH_FACTOR = 1.1;

/** Two runs have similar failure rates if the rates differ by at most this amount. */
const MAX_FAILURE_DIFFERENCE = 0.1;
/** The maximum failure rate at which clients count as healthy in the control run. */
const MAX_HEALTHY_FAILURES = 0.1;

/**
 * When a time span of a run is compared with a control run (the same run without the faults), the control run continues
 * this long past the span. Callers may add the time that a request needs to complete.
 */
export const CONTROL_MARGIN_US = 2_000_000;

/**
 * A finished run, with a cache of the extra simulations that check whether it recovered. These are reruns without the
 * faults and copies that continue past the end.
 *
 * A scenario can contain independent sets of systems and clients that never call each other. Each set gets its own
 * recovery analysis, and the cache lets those analyses share the simulations.
 */
export interface CheckedRun {
  readonly cluster: Cluster;
  readonly options: ExtraRunOptions | undefined;
  readonly cachedRuns: Map<string, Cluster>;
}

export interface Comparison {
  /**
   * Whether the system's failures, latencies and backlogs are about as bad without the faults as with them. For
   * example, a node that pauses every 30s looks healthy in the 10s before the fault. Its next pause then looks like an
   * effect of the fault, but occurs in both runs.
   */
  readonly isAsDegraded: boolean;
  /**
   * Whether the run without the faults has normal failure rates, latencies and backlogs from the end of the last fault
   * to the end of the run.
   */
  readonly isHealthy?: boolean;
  /**
   * Describes a lasting problem that the system has even without the faults, if any.
   *
   * - If the faults make the system worse (`isAsDegraded` is false), this can be any problem, such as a growing
   *   backlog.
   * - If they do not, this only describes a high failure rate, and states the rate in each run. A growing backlog is
   *   described in `overload`.
   */
  readonly symptom?: string | undefined;
  /**
   * A description of a backlog that grows both with and without the faults. Set only if the system is equally degraded
   * in both runs.
   */
  readonly overload?: string | undefined;
  /**
   * Whether the overload begins early. "Early" means that the run without the faults already has a growing backlog by
   * the time the original run's last fault ends.
   */
  readonly isAlwaysOverloaded?: boolean;
  /**
   * Whether the system cannot keep up with its load from the very start, even without the faults: its backlog grows
   * early and never empties after startup.
   *
   * For example, suppose that a system keeps up until an early pause overloads it. This field is then false, but
   * `isAlwaysOverloaded` is true.
   */
  readonly isOverloadedFromStart?: boolean;
}

/**
 * Checks whether a part of the system that has not recovered is just as degraded in a control run: the same scenario
 * and seed without the faults. If the control run does not finish, returns the reason (a `Stop`).
 */
export function compareWithControl(run: CheckedRun, evidence: RecoveryEvidence): Comparison | Stop {
  const control = controlEvidence(run, evidence);
  if ("advice" in control) return control;
  const recovery = analyzeRecovery(control);
  if (recovery.kind === "recovered") return { isAsDegraded: false, isHealthy: recovery.recoveryTimeUs === 0 };
  if (isHealthyWithChanges(run, evidence)) return { isAsDegraded: false };
  const [found, without] = [symptomsOf(evidence), symptomsOf(control)];
  // Find the kinds of request, such as the reads of one client group, that have a high failure rate even without the
  // faults. If the analysis found that the control run stays degraded ("not-recovered"), count its requests in flight
  // as failed (the `failures` rate). Otherwise, count only its completed requests (the `errors` rate).
  const failing = Array.from(without).filter(
    ([, { signal, value }]) =>
      signal === (recovery.kind === "not-recovered" ? "failures" : "errors") && value > MAX_HEALTHY_FAILURES,
  );
  const failures = (symptoms: Symptoms, owner: string): number =>
    symptoms.get(`failures ${owner}`)?.value ?? 0;
  // Select the kinds of request in `failing` whose failure rate the faults do not raise much further. These requests
  // fail in both runs, so the comparison below ignores their latency. If any kind is selected, the comparison also
  // ignores the backlogs of the systems that clients wait for.
  const owners = new Set(
    failing
      .map(([, { owner }]) => owner)
      .filter((owner) => failures(found, owner) <= failures(without, owner) + MAX_FAILURE_DIFFERENCE),
  );
  // If the control run is degraded too, allow for sampling error before blaming the faults. A measurement must then
  // exceed its value in the control run by more than 3 standard errors, in addition to the usual threshold.
  const z = recovery.kind === "not-recovered" ? 3 : 0;
  const isSecondary = ({ signal, owner }: Symptom): boolean =>
    signal === "errors" || (signal === "queue" ? owners.size > 0 : signal === "latency" && owners.has(owner));
  // Detect a backlog or other gauge that grows in the run with the faults, but not in the run without them. The
  // comparison of averages below can miss this, because a gauge that has just started to rise is still close to normal.
  const isOwnGrowth =
    findAbnormalSignals(evidence).some(({ state }) => state === "growing") &&
    findAbnormalSignals(control).every(({ state }) => state === "unclear") &&
    !hasBusyQueue(control);
  // With few writes, a split brain is too small a backlog to differ from the control run.
  const hasSplitBrain = evidence.systems.some(({ splitBrain }) => splitBrain !== undefined);
  if (
    !isOwnGrowth &&
    !hasSplitBrain &&
    !hasLostGoodput(evidence, control) &&
    Array.from(found).every(
      ([key, symptom]) => isSecondary(symptom) || !isWorse(symptom, without.get(key), z),
    )
  ) {
    const name = control.systems.find(
      (one) => growthOf(control, one.name) && growthOf(evidence, one.name),
    )?.name;
    const errors = (symptoms: Symptoms, owner: string): number => symptoms.get(`errors ${owner}`)?.value ?? 0;
    const owner = Array.from(without.values(), (one) => one.owner).find(
      (one) => Math.min(errors(without, one), errors(found, one)) > MAX_HEALTHY_FAILURES,
    );
    const rate = (symptoms: Symptoms): string => formatPercent(errors(symptoms, owner!), 1);
    const isAlwaysOverloaded =
      name !== undefined && growthOf(control, name, evidence.faultEndUs) !== undefined;
    return {
      isAsDegraded: true,
      ...(name !== undefined && {
        overload: growthOf(evidence, name),
        isAlwaysOverloaded,
        isOverloadedFromStart: isAlwaysOverloaded && isNeverEmpty(control, name),
      }),
      symptom:
        owner &&
        `${rate(without)} of the ${owner} ${formatSpan((evidence.faultEndUs + evidence.endUs) / 2, evidence.endUs)} failed without it, and ${rate(found)} with it`,
    };
  }
  return {
    isAsDegraded: false,
    symptom:
      recovery.kind === "not-recovered"
        ? recovery.reason
        : (findGrowingBacklog(control.systems, control.sampleTimesUs, control.endUs) ??
          findLargeBacklog(control.systems, control.sampleTimesUs)),
  };
}

/**
 * Returns whether the run is healthy with its reconfigurations, scaling and deployments, but without its other faults.
 * One of those changes has then fixed the initial settings, so a run without it is not the baseline.
 */
function isHealthyWithChanges(run: CheckedRun, evidence: RecoveryEvidence): boolean {
  const { cluster } = run;
  const { faultStartUs, endUs } = evidence;
  const spec = withoutFaults(cluster, faultStartUs, ({ fault }) =>
    ["reconfigure", "scale", "deploy", "reshard"].includes(fault.do),
  );
  const kept = spec.faults.length;
  if (kept === withoutFaults(cluster, faultStartUs).faults.length || kept === cluster.spec.faults.length)
    return false;
  const control = signalsOf(controlOf(run, spec, endUs), run, evidence);
  return !("advice" in control) && analyzeRecovery(control).kind === "recovered";
}

/**
 * Returns whether the faults significantly reduce the goodput of any client group, compared with the same run without
 * the faults (`control`). Skips groups that have a high failure rate in `control`.
 *
 * Goodput is measured over the second half of the time after the last fault, by counting the successful requests that
 * complete then. Counting the requests that start then would not work for very slow requests. They do not finish in
 * either run, so both runs would show no successes.
 */
function hasLostGoodput({ groups, faultEndUs, endUs }: RecoveryEvidence, control: RecoveryEvidence): boolean {
  const completed = (group: ClientGroupEvidence) =>
    sumBins(allRequestsOf(group).byEnd, (faultEndUs + endUs) / 2, Infinity);
  const normal = new Map(control.groups.map((group) => [group.name, completed(group)]));
  return groups.some((group) => {
    const { succeeded = 0, failed = 0 } = normal.get(group.name) ?? {};
    return (
      failed <= MAX_HEALTHY_FAILURES * (succeeded + failed) &&
      isClearlyFewer(completed(group).succeeded, succeeded / MAX_FACTOR)
    );
  });
}

/**
 * Adds data from a control run (the same run without the faults) to `evidence`, so that random latency tails and busy
 * periods are not blamed on a fault. Returns `evidence` itself if no control run is needed. If the control run does not
 * finish, returns the reason (a `Stop`).
 */
export function withRandomPeaks(run: CheckedRun, evidence: RecoveryEvidence): RecoveryEvidence | Stop {
  const withTails = withLongTails(run, evidence);
  const compared = "advice" in withTails ? withTails : withNormalLatencies(run, withTails);
  const busy = "advice" in compared ? compared : withBusyControl(run, compared);
  return "advice" in busy ? busy : withDelayedFailures(run, busy);
}

/**
 * Attributes failures that begin some time after a permanent fault to that fault, if a control run has none. For
 * example, an isolated primary keeps serving until it fails to renew its lease.
 */
function withDelayedFailures(run: CheckedRun, evidence: RecoveryEvidence): RecoveryEvidence {
  const { faultEndUs, endUs, hasLastingFault, isWithoutEffect } = evidence;
  const isDelayed =
    hasLastingFault &&
    !isWithoutEffect &&
    hasFailures(evidence, faultEndUs, endUs) &&
    analyzeRecovery(evidence).kind === "inconclusive" &&
    analyzeRecovery({ ...evidence, failsOnlyWithFaults: true }).kind === "recovered";
  if (!isDelayed) return evidence;
  const control = controlEvidence(run, evidence);
  return "advice" in control || hasFailures(control, 0, endUs)
    ? evidence
    : { ...evidence, failsOnlyWithFaults: true };
}

/**
 * Keeps random busy periods from being mistaken for a slow recovery. A queue near capacity has such periods, but the
 * short time before the fault may not show any.
 *
 * If the recovery appears to take a second or more, this function simulates a control run (the same run without the
 * faults). Both runs use the same random numbers, so they have the same busy periods once the fault's backlog has
 * drained. The time span in which the runs match is added to the returned evidence.
 *
 * Returns a `Stop` with the reason if the control run does not finish.
 */
function withBusyControl(run: CheckedRun, evidence: RecoveryEvidence): RecoveryEvidence | Stop {
  const { faultEndUs, endUs, isDisturbed, isLasting, isWithoutEffect } = evidence;
  if (!isDisturbed || isLasting || isWithoutEffect) return evidence;
  const normalUs = normalSince(evidence) ?? 0;
  // Choose when to start comparing this run with the control run. If a backlog built up before the fault, wait until it
  // has drained. The control run has that backlog too, so the comparison would dismiss it as a random busy period.
  const startUs = Math.max(faultEndUs, endOfEarlierBacklog(evidence));
  if (normalUs - startUs < WINDOW_US) return evidence;
  const lull = startUs === faultEndUs ? findLull(evidence, normalUs) : undefined;
  const control = controlEvidence(run, evidence);
  if ("advice" in control) return control;
  const toUs = Math.min(endUs, normalUs + CONTROL_MARGIN_US);
  const closedLoop = {
    ...evidence,
    systems: [],
    groups: evidence.groups.filter((group) => group.closedLoopClients > 0),
  };
  const differsFrom = (fromUs: number): boolean => {
    const span = [fromUs, toUs, MATCH_FACTOR, 0] as const;
    // A closed-loop client that is blocked sends no new requests, so it would not show up after `fromUs`. For such
    // clients, extend the comparison back to the start of the oldest request that they are still waiting for.
    const blockedUs = oldestStartUs(closedLoop.groups, fromUs);
    return (
      isEverWorse(evidence, control, ...span) ||
      isEverWorse(control, evidence, ...span) ||
      isEverWorse(closedLoop, control, blockedUs, fromUs, MATCH_FACTOR, 0)
    );
  };
  const bins = Math.floor((normalUs - startUs) / REQUEST_BIN_US);
  const differing = countLeading(bins, (index) => differsFrom(startUs + index * REQUEST_BIN_US));
  // Find the time at which this run starts to match the control run. Round up to the next sample time, because backlogs
  // are known only at sample times.
  const matchUs = observedAtUs(evidence, startUs + differing * REQUEST_BIN_US);
  const fromUs = lull !== undefined && matchUs <= lull.toUs ? Math.min(matchUs, lull.fromUs) : matchUs;
  // Record when this run matches the control run.
  // - If no requests fail during the match, set `matchesControlUs`. High latencies and backlogs in that span then do
  //   not count toward the recovery time.
  // - If requests fail, set `failsLikeControlFromUs`. An outage must be reported even if it also occurs without the
  //   faults, so the recovery time becomes a range, from the start of the match to the return to normal.
  const match: Partial<RecoveryEvidence> = hasFailures(evidence, fromUs, toUs)
    ? { failsLikeControlFromUs: fromUs }
    : { matchesControlUs: [fromUs, toUs] };
  return {
    ...evidence,
    controlSystems: control.systems,
    ...(normalUs - matchUs >= WINDOW_US && match),
    ...(lull !== undefined && normalSince(control) !== faultEndUs && { firstNormalFromUs: lull.fromUs }),
  };
}

/**
 * Keeps ordinary, occasional request failures from being mistaken for a slow recovery.
 *
 * Some systems always fail a few requests, but the time before the fault can be too short to show that. So this
 * function estimates the normal failure rate from the time after the recovery and from a control run (the same run
 * without the faults). If tolerating that rate gives an earlier recovery, the recovery time is reported as a range
 * between the two times.
 *
 * Returns a `Stop` with the reason if the control run does not finish.
 */
export function withRandomFailures(
  run: CheckedRun,
  evidence: RecoveryEvidence,
  recovery: Recovered,
): Recovered | Stop {
  const { faultEndUs, recoveryTimeUs, lastRecoveryUs, busyPeriod } = recovery;
  const normalUs = faultEndUs + recoveryTimeUs;
  const { fromUs = normalUs, toUs = normalUs } = busyPeriod ?? {};
  if (fromUs - faultEndUs < WINDOW_US || !hasFailures(evidence, faultEndUs, normalUs, 0)) return recovery;
  const stageAt = (us: number): RecoveryEvidence => ({
    ...(evidence.earlierStages?.find(({ endUs }) => endUs > us) ?? evidence),
    faultEndUs,
  });
  // `earlierUs` returns how early the system recovered if a given failure rate counts as normal.
  //
  // Ordinary failures can hide a recovery between two faults, so that two outages look like one (`isJoined`). If that
  // is possible, look for a recovery before the next fault first.
  const [first, last] = [stageAt(faultEndUs), stageAt(normalUs)];
  const isJoined = first.endUs < last.endUs && normalSince(first) === undefined;
  const earlierUs = (randomFailureRate: (group: string, operation: string) => number): number | undefined => {
    const since = (stage: RecoveryEvidence) => normalSince({ ...stage, randomFailureRate });
    const us = (isJoined ? since(first) : undefined) ?? since(last) ?? Infinity;
    return us <= fromUs - WINDOW_US ? us : undefined;
  };
  if (earlierUs(() => MAX_HEALTHY_FAILURES) === undefined) return recovery;
  const control = controlEvidence(run, evidence);
  if ("advice" in control) return control;
  // Estimate the failure rate of the system in its steady state. Use the higher of:
  //
  // - The rate in the run without the faults.
  // - The rate in this run after the recovery and all later faults. It includes the effect of permanent changes.
  //
  // After a permanent fault, assume that at least one request failed, even if none did. For example, 50 successes give
  // a rate of 2%, because so few requests cannot prove a rate of zero.
  const afterFaults = (startedBeforeUs: number, minUs: number): number =>
    evidence.periods
      .filter((one) => one.fromUs < startedBeforeUs && one.toUs < evidence.endUs)
      .reduce((us, one) => Math.max(us, one.toUs), minUs);
  const rates = [
    // The control run keeps the changes before `faultStartUs`, whose failures are not random either.
    failureRates(control, afterFaults(evidence.faultStartUs, faultEndUs), 0),
    failureRates(evidence, afterFaults(Infinity, lastRecoveryUs ?? normalUs), Number(evidence.isLasting)),
  ];
  const us = earlierUs((group, operation) => Math.max(...rates.map((rateOf) => rateOf(group, operation))));
  // The failures can also end before the fault does, in which case the tolerance makes no difference.
  return us === undefined || us === earlierUs(() => 0)
    ? recovery
    : { ...recovery, busyPeriod: { signal: "the failure rate", fromUs: us, toUs } };
}

/**
 * Estimates normal failure rates from the requests that started since `fromUs`. Returns a function that gives the
 * estimate for a client group and an operation type, such as "read".
 *
 * The estimate is the higher of that type's rate and the whole group's rate. It is capped at `MAX_HEALTHY_FAILURES`,
 * because a higher rate is never normal.
 *
 * @param minFailures - A lower bound on each group's failure count. A few successes do not prove a failure rate of
 *   zero.
 */
function failureRates(
  { groups }: RecoveryEvidence,
  fromUs: number,
  minFailures: number,
): (group: string, operation: string) => number {
  const byName = new Map(groups.map((group) => [group.name, group]));
  const rateOf = (series: RequestSeries | undefined, minFailed = 0): number => {
    if (series === undefined) return 0;
    const { succeeded, failed } = sumBins(series.byStart, fromUs, Infinity);
    return Math.min(MAX_HEALTHY_FAILURES, Math.max(failed, minFailed) / Math.max(1, succeeded + failed));
  };
  return (name, operation) => {
    const group = byName.get(name);
    return Math.max(
      rateOf(group && allRequestsOf(group), minFailures),
      rateOf(group?.operations.get(operation)),
    );
  };
}

/**
 * Looks for a lull: a temporary return to normal soon after the fault, before the final recovery at `normalUs`. The
 * lull may be the true recovery, if the failures, latencies or backlogs that follow it are unrelated to the fault.
 */
function findLull(
  evidence: RecoveryEvidence,
  normalUs: number,
): { fromUs: number; toUs: number } | undefined {
  const lastUs = Math.min(normalUs, evidence.faultEndUs + AFTERMATH_US);
  for (let toUs = evidence.faultEndUs + WINDOW_US; toUs < lastUs; toUs += WINDOW_US) {
    const fromUs = normalSince(truncate(evidence, toUs));
    if (fromUs !== undefined && fromUs + WINDOW_US / 2 <= toUs) return { fromUs, toUs };
  }
  return undefined;
}

/**
 * Keeps normal tail latency from being blamed on a fault. If a few isolated slow requests could affect the recovery
 * verdict or time, this function measures the latency tail in a control run (the same run without the faults) and adds
 * it to `evidence`. If the control run does not finish, returns the reason (a `Stop`).
 */
function withLongTails(run: CheckedRun, evidence: RecoveryEvidence): RecoveryEvidence | Stop {
  const { isDisturbed, isWithoutEffect, groups, earlierStages = [] } = evidence;
  if (!isDisturbed || isWithoutEffect || !groups.some((group) => hasSlowOutliers(group, evidence)))
    return evidence;
  const signals = analyzeRecovery(evidence);
  if (
    signals.kind === "recovered" &&
    signals.recoveryTimeUs === 0 &&
    signals.slowdown === undefined &&
    earlierStages.length === 0
  )
    return evidence;
  const control = controlEvidence(run, evidence);
  return "advice" in control
    ? control
    : withLatencies(evidence, { ...evidence, longTails: findLongTails(control) });
}

/**
 * Adds the latencies of a control run (the same run without the faults) to `evidence`, as a reference for what is
 * normal. Returns a `Stop` with the reason if the control run does not finish.
 *
 * This reference is needed only if goodput, mean latency and backlogs have recovered, but individual requests or
 * messages still appear to be slow. In all other cases, this function simulates nothing and returns `evidence`
 * unchanged.
 */
function withNormalLatencies(run: CheckedRun, evidence: RecoveryEvidence): RecoveryEvidence | Stop {
  const { isDisturbed, isWithoutEffect, earlierStages = [] } = evidence;
  const isNeeded = (stage: RecoveryEvidence): boolean => mayHaveSlowSeries(stage, () => normalSince(stage));
  if (!isDisturbed || isWithoutEffect || ![evidence, ...earlierStages].some(isNeeded)) return evidence;
  // Omit every fault from the control run, including those before the analyzed fault. If an earlier fault remained, the
  // requests that it slowed down would count as normal latency.
  const faultStartUs = Math.min(evidence.faultStartUs, evidence.startsUs[0] ?? Infinity);
  const baselineStartUs = Math.min(evidence.baselineStartUs, faultStartUs);
  const control = controlEvidence(run, { ...evidence, baselineStartUs, faultStartUs });
  return "advice" in control
    ? control
    : withLatencies(evidence, { ...evidence, normalLatencies: findNormalLatencies(control) });
}

function hasCensoredBaseline(evidence: RecoveryEvidence): boolean {
  return evidence.groups.some((group) => isBaselineCensored(allRequestsOf(group), evidence));
}

/**
 * Supplies the normal latencies that are needed to analyze a run that was continued past its end.
 *
 * They are usually copied from the original run. They are measured again, in a longer run without the faults, in two
 * cases:
 *
 * - Slow requests did not have enough time to complete before the fault.
 * - Individual requests in the continued run still appear to be slow, although goodput, mean latency and backlogs have
 *   recovered.
 *
 * @param latest - The evidence from the continued run, to which the latencies are added.
 * @param initial - The evidence from the original run.
 */
export function withLaterLatencies(
  run: CheckedRun,
  latest: RecoveryEvidence,
  initial: RecoveryEvidence,
): RecoveryEvidence {
  const own = hasCensoredBaseline(initial) ? withLongTails(run, latest) : undefined;
  const tails = own === undefined || "advice" in own ? undefined : own.longTails;
  const inherited = withLatencies(latest, {
    ...initial,
    ...(tails && { longTails: new Map([...(initial.longTails ?? []), ...tails]) }),
  });
  // If a fault is permanent, skip the new measurement of normal latencies and keep those of the original run. For
  // permanent faults, `harmComparedWithControl` separately compares the end of the continued run with a run without the
  // faults.
  const compared = latest.isLasting ? inherited : withNormalLatencies(run, inherited);
  return "advice" in compared ? inherited : compared;
}

/**
 * Returns a copy of `evidence` with the given latencies, which were measured in a run without the faults. Also sets
 * them in each entry of `earlierStages`. Those entries are copies of `evidence` that end just before the second fault,
 * the third fault, and so on.
 */
export function withLatencies(
  evidence: RecoveryEvidence,
  { longTails, normalLatencies }: Pick<RecoveryEvidence, "longTails" | "normalLatencies">,
): RecoveryEvidence {
  return {
    ...evidence,
    longTails,
    normalLatencies,
    earlierStages: evidence.earlierStages?.map((stage) => ({ ...stage, longTails, normalLatencies })),
  };
}

/** Describes the backlog of a system if it grows steadily from `endUs / 2` to `endUs`. */
function growthOf(evidence: RecoveryEvidence, name: string, endUs = evidence.endUs): string | undefined {
  const systems = evidence.systems.filter((system) => system.name === name);
  const part = truncate({ ...evidence, groups: [], systems }, endUs);
  return findGrowingBacklog(part.systems, part.sampleTimesUs, endUs);
}

/**
 * Returns whether a system or one of its resources always has queued work, from the end of startup to the end of the
 * run. Startup is taken to be the first tenth of the time before the fault.
 */
function isNeverEmpty({ systems, sampleTimesUs, faultStartUs }: RecoveryEvidence, name: string): boolean {
  const { backlog, waits } = systems.find((system) => system.name === name)!;
  return [backlog, ...waits.map(({ waitsUs }) => waitsUs)].some(
    (level) => (sampleTimesUs[level.lastIndexOf(0)] ?? 0) <= faultStartUs / 10,
  );
}

/**
 * Simulates the run without the faults, and returns a copy of `evidence` with that run's request counts, latencies and
 * backlogs. If the simulation does not finish, returns the reason (a `Stop`).
 */
function controlEvidence(run: CheckedRun, evidence: RecoveryEvidence): RecoveryEvidence | Stop {
  const spec = withoutFaults(run.cluster, evidence.faultStartUs);
  return signalsOf(controlOf(run, spec, evidence.endUs), run, evidence);
}

/**
 * Simulates the run without the `excluded` faults, and returns a copy of `evidence` with that run's request counts,
 * latencies and backlogs. If the simulation does not finish, returns the reason (a `Stop`).
 */
export function evidenceWithout(
  run: CheckedRun,
  evidence: RecoveryEvidence,
  excluded: readonly Pick<FaultInterval, "fromUs" | "key">[],
): RecoveryEvidence | Stop {
  const control = createControl(run.cluster, withoutDisturbances(run.cluster, excluded));
  const signals = signalsOf(control, run, evidence);
  const sampleTimesUs = valuesOf(control.samples.taken).map(({ timeUs }) => timeUs);
  return "advice" in signals ? signals : { ...signals, sampleTimesUs };
}

/**
 * Returns whether the `excluded` faults did visible harm, by comparing with a control run: the same run without those
 * faults. Harm means significantly worse failures, latencies or backlogs, even for a short time. Returns a `Stop` with
 * the reason if the control run does not finish.
 *
 * @param first - The fault at which the comparison starts. To save time, the period around this fault is compared
 *   first. The rest of the control run is simulated only if that period shows no difference.
 * @param countsImprovement - Whether doing significantly better than the control run also counts as a difference.
 */
export function differsFromControl(
  run: CheckedRun,
  evidence: RecoveryEvidence,
  excluded: readonly FaultInterval[],
  first: FaultInterval,
  countsImprovement: boolean,
): boolean | Stop {
  const control = createControl(run.cluster, withoutDisturbances(run.cluster, excluded));
  const marginUs = CONTROL_MARGIN_US + typicalMaxDurationUs(evidence);
  // Start the comparison before the fault, early enough to include the oldest request that was in flight when the fault
  // began. Requests are selected by start time, so these requests would otherwise be missed. If they block every
  // client, no new request starts during the fault, and they are the only sign of its effect.
  const fromUs = Math.min(first.fromUs, oldestStartUs(evidence.groups, first.fromUs) + WINDOW_US);
  for (const toUs of [first.toUs + WINDOW_US, evidence.endUs]) {
    // Choose how long to simulate the control run. Requests that started before `toUs` need time to complete there, or
    // they would count as unsuccessful. Estimate that time from when the same requests completed in the original run,
    // plus a margin.
    const completedUs = Math.max(toUs, lastCompletionUs(evidence.groups, toUs));
    const endUs = Math.min(evidence.endUs, completedUs + marginUs);
    const signals = signalsOf(control, run, { ...evidence, endUs });
    if ("advice" in signals) return signals;
    const span = [fromUs, Math.min(toUs, endUs)] as const;
    if (isEverWorse(evidence, signals, ...span)) return true;
    if (countsImprovement && isEverWorse(signals, evidence, ...span)) return true;
  }
  return false;
}

function signalsOf(control: Cluster, run: CheckedRun, evidence: RecoveryEvidence): RecoveryEvidence | Stop {
  const { names, endUs } = evidence;
  return (
    runExtra("control run", control, run.options, endUs) ?? {
      ...evidence,
      groups: poolGroups(run.cluster, clientGroups(control, endUs, names)),
      systems: sampledSystems(control, names),
      pendingEvents: valuesOf(control.samples.taken).map(({ pendingEvents }) => pendingEvents),
      earlierStages: [],
      startsUs: [],
      periods: [],
      matchesControlUs: undefined,
      mask: undefined,
      outages: new Map(),
    }
  );
}

/**
 * Checks whether the faults harmed client requests, by comparing with a control run: the same run with its load changes
 * but no other faults. The period before the fault can be a poor reference, because it may have few requests or include
 * a cold start or a pause.
 *
 * @param spansUs - The time spans to compare. Default: the second half of the time after the last fault.
 * @returns A description of the harm, or undefined if there is none. If the control run does not finish, the reason (a
 *   `Stop`).
 */
export function harmComparedWithControl(
  run: CheckedRun,
  evidence: RecoveryEvidence,
  spansUs: readonly (readonly [fromUs: number, toUs: number])[] = [
    [(evidence.faultEndUs + evidence.endUs) / 2, evidence.endUs],
  ],
): string | Stop | undefined {
  const { endUs, groups, names } = evidence;
  const control = controlOf(run, withOnlyLoadChanges(run.cluster), endUs);
  const stop = runExtra("control run", control, run.options, endUs);
  if (stop !== undefined) return stop;
  const normal = poolGroups(run.cluster, clientGroups(control, endUs, names));
  return spansUs.map((span) => findHarm(groups, normal, ...span)).find((harm) => harm !== undefined);
}

/**
 * Double-checks an apparent recovery by comparing the later client requests with those of a control run. The control
 * run has the same load as this run, including any `load` faults, but omits all other faults.
 *
 * The recovery was evaluated against the period before the fault. That period can be a poor reference, because it may have
 * few requests, a lower load or slow requests of its own.
 *
 * @param normalUs - The time at which the system appears to have recovered.
 * @returns A description of the remaining harm, undefined if there is none, or a `Stop` that says why the control run
 *   did not finish.
 */
export function harmAfterRecovery(
  run: CheckedRun,
  evidence: RecoveryEvidence,
  normalUs: number,
): string | Stop | undefined {
  const { hasLastingFault, isWithoutEffect, intervals, endUs } = evidence;
  if (isWithoutEffect || intervals.every(({ isLoad }) => isLoad)) return undefined;
  const spansUs: [number, number][] = [[normalUs, endUs]];
  // An average over the whole rest of the run would hide a brief slowdown or a brief burst of failures. So also check
  // shorter spans, which start at the recovery and double in length.
  //
  // Skip the shorter spans if a fault is permanent. Reduced capacity makes random latency peaks higher, and in a short
  // span such a peak would look like harm.
  if (!hasLastingFault)
    for (let us = AFTERMATH_US; normalUs + us < endUs; us *= 2) spansUs.push([normalUs, normalUs + us]);
  return harmComparedWithControl(run, { ...evidence, groups: withoutSeriesTested(evidence) }, spansUs);
}

/**
 * Returns a cached control run, creating it from `spec` on first use. Comparisons up to the same time `endUs` share a
 * run if they keep the same faults and load changes.
 */
function controlOf({ cluster, cachedRuns }: CheckedRun, spec: Cluster["spec"], endUs: number): Cluster {
  const loads = spec.nodes.flatMap(({ options }, id) =>
    options === cluster.spec.nodes[id]!.options ? [] : [[id, options]],
  );
  const key = JSON.stringify([endUs, spec.untilUs, spec.faults, spec.drawnFaults, loads]);
  if (!cachedRuns.has(key)) cachedRuns.set(key, createControl(cluster, { ...spec, sampling: "recovery" }));
  return cachedRuns.get(key)!;
}

/**
 * Creates a run of `spec` with the seed of another run. It records only counts, samples and the given kinds of notes.
 */
export function createControl(
  { kernel }: Cluster,
  spec: Cluster["spec"],
  notes: ReadonlySet<string> = new Set(["replica"]),
): Cluster {
  const recording = { notes, observer: new RunMetrics([], groupNames(spec.nodes)) };
  return Cluster.create(spec, kernel.seed, "off", { recording });
}

/**
 * One measurement of a run's health, such as a failure rate or a mean backlog. It is taken in the runs with and without
 * the faults, so that the two can be compared. A higher value is worse.
 *
 * It covers the second half of the time after the last fault. For example, if the fault ends at 20s and the run at 60s,
 * it covers 40s to 60s.
 */
interface Symptom {
  /**
   * The kind of measurement:
   *
   * - `failures`: the failure rate, counting requests in flight as failed.
   * - `errors`: the failure rate among completed requests only.
   * - `latency`: the mean latency. For open-loop clients, the mean time between successes (the inverse of the goodput)
   *   also has this kind.
   * - `queue`: the backlog, or a similar value, of a system whose responses clients wait for.
   * - `other`: anything else, such as the number of blocked clients or the backlog of an asynchronous message queue.
   */
  readonly signal: "failures" | "errors" | "latency" | "queue" | "other";
  /** A label for what was measured: a system's name, or a phrase such as "read requests". */
  readonly owner: string;
  readonly value: number;
  readonly noise: number;
  /** The standard error of `value`, if `value` is estimated from a sample of requests. Otherwise 0. */
  readonly error: number;
}

type Symptoms = ReadonlyMap<string, Symptom>;

/**
 * Returns whether a measurement is significantly worse than its counterpart in the run without the faults (`control`).
 * Both conditions must hold:
 *
 * - It exceeds `MAX_FACTOR` times the control value, plus its `noise` allowance.
 * - It exceeds the control value by more than `z` standard errors.
 */
function isWorse({ value, noise, error }: Symptom, control: Symptom | undefined, z: number): boolean {
  const { value: normal = 0, error: other = 0 } = control ?? {};
  return value > Math.max(MAX_FACTOR * normal + noise, normal + z * Math.sqrt(error * error + other * other));
}

/** The length of the time windows in which requests are compared between the runs with and without the faults. */
const WINDOW_US = 1_000_000;

/**
 * Returns whether failures, latencies or backlogs in the run `found` are significantly worse than in the run `control`
 * at any time from `fromUs` to `toUs`. Usually, `control` is the same run without the faults.
 *
 * @param leadUs - Requests that start up to this long before `fromUs` also count, since they may still be in flight.
 */
export function isEverWorse(
  found: RecoveryEvidence,
  control: RecoveryEvidence,
  fromUs: number,
  toUs: number,
  factor = MAX_FACTOR,
  leadUs = WINDOW_US,
): boolean {
  const exceeds = (value: number, other: number, noise = 0): boolean => value > factor * other + noise;
  const hasWorseRequests = found.groups.some(({ name, operations }) =>
    Array.from(operations).some(([operation, { byStart }]) => {
      const other = control.groups.find((group) => group.name === name)?.operations.get(operation)?.byStart;
      for (let us = fromUs - leadUs; us < toUs; us += WINDOW_US) {
        const endUs = Math.min(us + WINDOW_US, toUs);
        const [a, b] = [sumBins(byStart, us, endUs), other && sumBins(other, us, endUs)];
        if (exceeds(a.requests - a.succeeded, b === undefined ? 0 : b.requests - b.succeeded)) return true;
        if (other === undefined || a.succeeded === 0) continue;
        // Compare the mean latency in this time window with that of the control run. The control run may have no
        // successful request in the window, because closed-loop clients send at different times in the two runs. In
        // that case, use the control run's requests that are closest in time.
        const reference = b!.succeeded > 0 ? b! : nearestSuccesses(other, (us + endUs) / 2);
        if (exceeds(a.latencyUs * reference.succeeded, reference.latencyUs * a.succeeded)) return true;
      }
      return false;
    }),
  );
  const rows = found.sampleTimesUs.flatMap((us, row) => (us >= fromUs && us <= toUs ? [row] : []));
  return (
    hasWorseRequests ||
    found.systems.some((system) => {
      const other = control.systems.find(({ name }) => name === system.name);
      const hasLongerWait = system.waits.some(({ label, waitsUs }) => {
        const otherUs = other?.waits.find((one) => one.label === label)?.waitsUs;
        return rows.some((row) => exceeds(waitsUs[row] ?? 0, otherUs?.[row] ?? 0, MIN_LAG_US));
      });
      return (
        hasLongerWait ||
        (["backlog", "lag", "inFlight", "dropped", "degraded"] as const).some((signal) => {
          const isCounter = signal === "dropped" || signal === "degraded";
          const at = (values: readonly number[] = [], row: number): number =>
            (values[row] ?? 0) - (isCounter ? (values[rows[0]!] ?? 0) : 0);
          return rows.some((row) => exceeds(at(system[signal], row), at(other?.[signal], row), 1));
        })
      );
    })
  );
}

/**
 * Finds the time bin closest to `atUs` in which any request started. Returns the number of successful requests in that
 * bin and the sum of their latencies.
 */
function nearestSuccesses(
  { timesUs, succeeded, latencyUs }: RequestSeries["byStart"],
  atUs: number,
): { succeeded: number; latencyUs: number } {
  const next = countLeading(timesUs.length, (row) => timesUs[row]! < atUs);
  const row = (timesUs[next] ?? Infinity) - atUs < atUs - (timesUs[next - 1] ?? -Infinity) ? next : next - 1;
  return { succeeded: succeeded[row] ?? 0, latencyUs: latencyUs[row] ?? 0 };
}

function symptomsOf(evidence: RecoveryEvidence): Symptoms {
  const { groups, systems, sampleTimesUs, faultEndUs, endUs } = evidence;
  const fromUs = (faultEndUs + endUs) / 2;
  const symptoms = new Map<string, Symptom>();
  const adder =
    (owner: string) =>
    (name: string, signal: Symptom["signal"], value: number, noise = 0, error = 0): unknown =>
      symptoms.set(`${name} ${owner}`, { signal, owner, value, noise, error });
  for (const group of groups) {
    let blocked = 0;
    for (const [operation, { byStart }] of group.operations) {
      const { closedLoopClients } = group;
      const add = adder(`${operation} requests${formatOwner(group)}`);
      const totals = sumBins(byStart, fromUs, Infinity);
      const { requests, succeeded, failed, latencyUs } = totals;
      const perRequest = (count: number): number => count / Math.max(1, requests);
      // Some requests are always in flight at the end of a run. Their number is Poisson distributed, so its standard
      // error is the square root of that number.
      const inFlightError = perRequest(Math.sqrt(requests - succeeded - failed));
      add("failures", "failures", perRequest(requests - succeeded), FAILURE_NOISE, inFlightError);
      add("errors", "errors", failed / Math.max(1, succeeded + failed));
      add(
        "time per success",
        closedLoopClients > 0 ? "other" : "latency",
        (endUs - fromUs) / (succeeded + 1),
      );
      add("latency", "latency", latencyUs / Math.max(1, succeeded), 0, latencyError(totals));
      if (closedLoopClients > 0) blocked += countInFlight(byStart, 0, fromUs);
    }
    adder(`clients${formatOwner(group)}`)("blocked", "other", blocked, 0, Math.sqrt(blocked));
  }
  const row = sampleTimesUs.findIndex((us) => us >= fromUs);
  for (const system of systems) {
    const { name, backlog, lag, inFlight, dropped } = system;
    const add = adder(name);
    const signal = isSynchronous(system) ? "queue" : "other";
    add("backlog", signal, mean(backlog.slice(row)), 1);
    add("lag", signal, mean(lag.slice(row)));
    add("in flight", signal, mean(inFlight.slice(row)), 1);
    add("dropped", signal, dropped.at(-1)! - dropped.at(row)!, 1);
  }
  return symptoms;
}
