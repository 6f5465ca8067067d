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

/** A symptom up to this multiple of its value in the control run is not attributed to the faults. */
export const MAX_FACTOR = 1.5;
/** Two runs match while their signals are within this factor of each other. */
const MATCH_FACTOR = 1.1;

/** Two runs have similar failure rates if the rates differ by at most this amount. */
const MAX_FAILURE_DIFFERENCE = 0.1;
/** The maximum failure rate at which clients count as healthy in the control run. */
const MAX_HEALTHY_FAILURES = 0.1;

/** How long a control run continues past the compared time span, in addition to the duration of one request. */
export const CONTROL_MARGIN_US = 2_000_000;

/**
 * A finished run, with a cache of the control runs and continuations that check its recovery verdict. All independent
 * subgraphs of the call graph share the cache.
 */
export interface CheckedRun {
  readonly cluster: Cluster;
  readonly options: ExtraRunOptions | undefined;
  readonly cachedRuns: Map<string, Cluster>;
}

export interface Comparison {
  /**
   * Whether the system is equally degraded without its faults. This can happen if it has periodic pauses and the
   * baseline period was too short to include one.
   */
  readonly isAsDegraded: boolean;
  /** Whether the signals of the control run are within their limits throughout the observation. */
  readonly isHealthy?: boolean;
  /**
   * A clause that describes a persistent symptom of the control run. If `isAsDegraded` is true, the only symptom
   * reported is a high failure rate.
   */
  readonly symptom?: string | undefined;
  /** If `isAsDegraded`, a description of a backlog that grows both with the faults and in the control run. */
  readonly overload?: string | undefined;
  /** Whether the backlog in `overload` was already growing in the control run when the last fault ended. */
  readonly isAlwaysOverloaded?: boolean;
  /**
   * Whether `isAlwaysOverloaded` is true and the control run's backlog also never emptied after startup. If the backlog
   * did empty, the overload was triggered by a later event, such as a pause.
   */
  readonly isOverloadedFromStart?: boolean;
}

/**
 * Compares a subgraph (a connected component of the call graph) that has not recovered with its control run. Returns a
 * `Stop` if the control run does not finish.
 */
export function compareWithControl(run: CheckedRun, evidence: RecoveryEvidence): Comparison | Stop {
  const control = controlEvidence(run, evidence);
  if ("advice" in control) return control;
  const recovery = analyzeRecovery(control);
  if (recovery.kind === "recovered") return { isAsDegraded: false, isHealthy: recovery.recoveryTimeUs === 0 };
  const [found, without] = [symptomsOf(evidence), symptomsOf(control)];
  // Count requests in flight as failures only if the control run has itself not recovered.
  const failing = Array.from(without).filter(
    ([, { signal, value }]) =>
      signal === (recovery.kind === "not-recovered" ? "failures" : "errors") && value > MAX_HEALTHY_FAILURES,
  );
  const failures = (symptoms: Symptoms, owner: string): number =>
    symptoms.get(`failures ${owner}`)?.value ?? 0;
  // If the failure rates are similar in both runs, ignore the latency of the remaining requests and the length of the
  // queue.
  const owners = new Set(
    failing
      .map(([, { owner }]) => owner)
      .filter((owner) => failures(found, owner) <= failures(without, owner) + MAX_FAILURE_DIFFERENCE),
  );
  // If the control run is also degraded, a difference within sampling error does not implicate the faults.
  const z = recovery.kind === "not-recovered" ? 3 : 0;
  const isSecondary = ({ signal, owner }: Symptom): boolean =>
    signal === "errors" || (signal === "queue" ? owners.size > 0 : signal === "latency" && owners.has(owner));
  // Detect a backlog or other gauge that grows only in the run with faults. Comparing the two runs' values would miss
  // it, because a gauge that has just started to rise is still close to its control value.
  const isOwnGrowth =
    findAbnormalSignals(evidence).some(({ state }) => state === "growing") &&
    findAbnormalSignals(control).every(({ state }) => state === "unclear") &&
    !hasBusyQueue(control);
  if (
    !isOwnGrowth &&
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
 * Returns whether significantly fewer requests succeed in the second half of the observation than in the control run.
 * Considers only client groups with few failures in the control run. Counts requests by completion time, because long
 * requests that start in the second half are still in flight in both runs.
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
 * Adds control-run data to the evidence, so that random latency tails and busy periods are not blamed on a fault.
 * Returns the same evidence object if no control run is needed, and a `Stop` if the control run does not finish.
 */
export function withRandomPeaks(run: CheckedRun, evidence: RecoveryEvidence): RecoveryEvidence | Stop {
  const withTails = withLongTails(run, evidence);
  const compared = "advice" in withTails ? withTails : withNormalLatencies(run, withTails);
  return "advice" in compared ? compared : withBusyControl(run, compared);
}

/**
 * Adds a control run to the evidence if random busy periods can distort the recovery time. Returns a `Stop` if the
 * control run does not finish.
 *
 * A queue near capacity has random busy periods that a short baseline does not show. The two runs use the same random
 * numbers, so they have the same busy periods once the fault's backlog has drained. `matchesControlUs` records the time
 * span in which the runs match, even though the signals are not back at their baselines.
 */
function withBusyControl(run: CheckedRun, evidence: RecoveryEvidence): RecoveryEvidence | Stop {
  const { faultEndUs, endUs, isDisturbed, isLasting, isWithoutEffect } = evidence;
  if (!isDisturbed || isLasting || isWithoutEffect) return evidence;
  const normalUs = normalSince(evidence) ?? 0;
  // Start after any backlog from before the fault has drained. Both runs have that backlog, but it is not a random busy
  // period.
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
    // A blocked closed-loop client sends no new requests, so also compare the earlier request that it is blocked on.
    const blockedUs = oldestStartUs(closedLoop.groups, fromUs);
    return (
      isEverWorse(evidence, control, ...span) ||
      isEverWorse(control, evidence, ...span) ||
      isEverWorse(closedLoop, control, blockedUs, fromUs, MATCH_FACTOR, 0)
    );
  };
  const bins = Math.floor((normalUs - startUs) / REQUEST_BIN_US);
  const differing = countLeading(bins, (index) => differsFrom(startUs + index * REQUEST_BIN_US));
  // Move the match forward to the next backlog sample. Without a sample, nothing shows that the backlogs match.
  const matchUs = observedAtUs(evidence, startUs + differing * REQUEST_BIN_US);
  const fromUs = lull !== undefined && matchUs <= lull.toUs ? Math.min(matchUs, lull.fromUs) : matchUs;
  // An outage must be reported even if it also occurs without the faults.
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
 * Adds an uncertainty range to a recovery time if the last failures before the recovery may be unrelated to the faults.
 * That is the case if requests fail at the same rate in the control run or after the recovery. A short baseline can
 * miss such background failures. Returns a `Stop` if the control run does not finish.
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
  // Random failures can also hide a recovery before the next fault, which merges two incidents.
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
  // The control run omits permanent faults and changes, so also use this run's failure rate after the recovery. Under a
  // permanent fault, assume at least one failure, because a few successes do not prove a failure rate of zero.
  const rates = [
    failureRates(control, faultEndUs, 0),
    failureRates(evidence, lastRecoveryUs ?? normalUs, Number(evidence.isLasting)),
  ];
  const us = earlierUs((group, operation) => Math.max(...rates.map((rateOf) => rateOf(group, operation))));
  return us === undefined
    ? recovery
    : { ...recovery, busyPeriod: { signal: "the failure rate", fromUs: us, toUs } };
}

/**
 * Returns a function that computes the failure rate since `fromUs` for a client group and operation. The result is the
 * higher of the operation's rate and the whole group's rate.
 *
 * @param minFailures - The minimum number of failures to assume for a group.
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
 * Returns a lull: a time span soon after the fault in which all signals are temporarily normal. They exceed their
 * limits again later, before the final recovery at `normalUs`.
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
 * Adds the control run's latency tails to the evidence if a few isolated slow requests could change the verdict or the
 * recovery time. Returns a `Stop` if the control run does not finish.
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
 * Adds the latencies of the control run to the evidence if a series of slow requests may follow one of the faults.
 * Returns a `Stop` if the control run does not finish.
 */
function withNormalLatencies(run: CheckedRun, evidence: RecoveryEvidence): RecoveryEvidence | Stop {
  const { isDisturbed, isWithoutEffect, earlierStages = [] } = evidence;
  const isNeeded = (stage: RecoveryEvidence): boolean => mayHaveSlowSeries(stage, () => normalSince(stage));
  if (!isDisturbed || isWithoutEffect || ![evidence, ...earlierStages].some(isNeeded)) return evidence;
  // A baseline between two faults can itself lie within a series of slow requests, so the control run also omits the
  // earlier faults.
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
 * Copies the control-run latencies from the evidence of the original run (`initial`) to the evidence of its
 * continuation (`latest`). The continuation gets its own control run if the original run is too short to evaluate
 * either of these:
 *
 * - a censored baseline, in which mostly the fast requests completed
 * - a series of slow requests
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
  // Skip this under a permanent fault, because `harmComparedWithControl` then checks the end of the continuation.
  const compared = latest.isLasting ? inherited : withNormalLatencies(run, inherited);
  return "advice" in compared ? inherited : compared;
}

/** Sets the control-run latencies on the evidence and on each of its `earlierStages`. */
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

/** Describes the backlog of a system if it grows steadily in the second half of the time up to `endUs`. */
function growthOf(evidence: RecoveryEvidence, name: string, endUs = evidence.endUs): string | undefined {
  const systems = evidence.systems.filter((system) => system.name === name);
  const part = truncate({ ...evidence, groups: [], systems }, endUs);
  return findGrowingBacklog(part.systems, part.sampleTimesUs, endUs);
}

/**
 * Returns whether a system or one of its resources has queued work in every sample, ignoring the first tenth of the
 * time before the fault.
 */
function isNeverEmpty({ systems, sampleTimesUs, faultStartUs }: RecoveryEvidence, name: string): boolean {
  const { backlog, waits } = systems.find((system) => system.name === name)!;
  return [backlog, ...waits.map(({ waitsUs }) => waitsUs)].some(
    (level) => (sampleTimesUs[level.lastIndexOf(0)] ?? 0) <= faultStartUs / 10,
  );
}

/** Returns the evidence with the signals of the control run, or a `Stop` if it does not finish. */
function controlEvidence(run: CheckedRun, evidence: RecoveryEvidence): RecoveryEvidence | Stop {
  const { faultStartUs, endUs } = evidence;
  const spec = withoutFaults(run.cluster, faultStartUs);
  return signalsOf(controlOf(run, `without faults from ${faultStartUs} to ${endUs}`, spec), run, evidence);
}

/**
 * Returns the evidence with the signals of a control run that omits the `excluded` faults, or a `Stop` if that run does
 * not finish.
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
 * Returns whether a signal is ever significantly worse than in a control run that omits the `excluded` faults. Returns
 * a `Stop` if the control run does not finish. The control run ends early if the runs already differ shortly after the
 * fault `first`.
 *
 * @param countsImprovement - Whether a significantly better signal also counts as a difference.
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
  // If all clients are already blocked, a fault shows only in the requests that started before it.
  const fromUs = Math.min(first.fromUs, oldestStartUs(evidence.groups, first.fromUs) + WINDOW_US);
  for (const toUs of [first.toUs + WINDOW_US, evidence.endUs]) {
    // Run the control until the stalled requests have completed. Otherwise, it would count them as unsuccessful.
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
 * Describes how client requests fare worse than in a control run under the same load, or returns undefined if they do
 * not. A comparison with the baseline can miss such harm if the baseline has few requests or was slowed by a cold start
 * or a pause. Returns a `Stop` if the control run does not finish.
 *
 * @param spansUs - The time spans to compare. Default: the second half of the observation.
 */
export function harmComparedWithControl(
  run: CheckedRun,
  evidence: RecoveryEvidence,
  spansUs: readonly (readonly [fromUs: number, toUs: number])[] = [
    [(evidence.faultEndUs + evidence.endUs) / 2, evidence.endUs],
  ],
): string | Stop | undefined {
  const { endUs, groups, names } = evidence;
  const control = controlOf(run, `only load changes to ${endUs}`, withOnlyLoadChanges(run.cluster));
  const stop = runExtra("control run", control, run.options, endUs);
  if (stop !== undefined) return stop;
  const normal = poolGroups(run.cluster, clientGroups(control, endUs, names));
  return spansUs.map((span) => findHarm(groups, normal, ...span)).find((harm) => harm !== undefined);
}

/**
 * Describes how client requests after `normalUs` fare worse than in a control run that has only the load changes, or
 * returns undefined if they do not. A comparison with the baseline misses such harm if the baseline has too few
 * requests, has a lower load or is itself slow. Returns a `Stop` if the control run does not finish.
 */
export function harmAfterRecovery(
  run: CheckedRun,
  evidence: RecoveryEvidence,
  normalUs: number,
): string | Stop | undefined {
  const { hasLastingFault, isWithoutEffect, intervals, endUs } = evidence;
  if (isWithoutEffect || intervals.every(({ isLoad }) => isLoad)) return undefined;
  const spansUs: [number, number][] = [[normalUs, endUs]];
  // Compare shorter spans only if no fault is permanent. A permanent fault can reduce capacity, which causes higher
  // random peaks than in the control run.
  if (!hasLastingFault)
    for (let us = AFTERMATH_US; normalUs + us < endUs; us *= 2) spansUs.push([normalUs, normalUs + us]);
  return harmComparedWithControl(run, { ...evidence, groups: withoutSeriesTested(evidence) }, spansUs);
}

/** Returns the control run for `key`, creating it from `spec` on first use. */
function controlOf({ cluster, cachedRuns }: CheckedRun, key: string, spec: Cluster["spec"]): Cluster {
  if (!cachedRuns.has(key)) cachedRuns.set(key, createControl(cluster, { ...spec, sampling: "recovery" }));
  return cachedRuns.get(key)!;
}

/**
 * Creates a run of `spec` with the seed of another run. It records only counts, samples and the given kinds of notes.
 */
export function createControl(
  { kernel }: Cluster,
  spec: Cluster["spec"],
  notes: ReadonlySet<string> = new Set(),
): Cluster {
  const recording = { notes, observer: new RunMetrics([], groupNames(spec.nodes)) };
  return Cluster.create(spec, kernel.seed, "off", { recording });
}

/** A signal in the second half of the observation. A higher value is worse. */
interface Symptom {
  /**
   * The kind of signal:
   *
   * - `failures`: the failure rate, counting requests in flight as failed.
   * - `errors`: the failure rate among completed requests only.
   * - `queue`: a gauge of a synchronous system, whose queueing delay is visible to clients.
   */
  readonly signal: "failures" | "errors" | "latency" | "queue" | "other";
  /** The requests or the system that the symptom describes. */
  readonly owner: string;
  readonly value: number;
  readonly noise: number;
  /** The standard error of the value, if it is estimated from a sample of requests. */
  readonly error: number;
}

type Symptoms = ReadonlyMap<string, Symptom>;

/**
 * Returns whether a symptom is significantly worse than in the control run.
 *
 * @param z - The number of standard errors by which the symptom must also exceed that of the control run.
 */
function isWorse({ value, noise, error }: Symptom, control: Symptom | undefined, z: number): boolean {
  const { value: normal = 0, error: other = 0 } = control ?? {};
  return value > Math.max(MAX_FACTOR * normal + noise, normal + z * Math.sqrt(error * error + other * other));
}

/** The length of the windows in which requests are compared. */
const WINDOW_US = 1_000_000;

/**
 * Returns whether a signal is significantly worse than in a control run at any time from `fromUs` to `toUs`.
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
        // At a low rate, a closed-loop client's requests can fall into different windows in the two runs. If the
        // control's window has no successes, use the nearest ones.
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
        (["backlog", "lag", "inFlight", "dropped"] as const).some((signal) => {
          const at = (values: readonly number[] = [], row: number): number =>
            (values[row] ?? 0) - (signal === "dropped" ? (values[rows[0]!] ?? 0) : 0);
          return rows.some((row) => exceeds(at(system[signal], row), at(other?.[signal], row), 1));
        })
      );
    })
  );
}

/** Returns the successful requests of the nonempty bin closest to `atUs`. */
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
      // Some requests are always in flight at the end. Their number is Poisson distributed, so its standard error is
      // its square root.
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
