import { formatDuration, formatInstant, formatList, formatTime, valuesOf } from "../../../base/index.ts";
import type { Cluster } from "../../../runtime/index.ts";
import {
  analyzeRecovery,
  blockedByOutage,
  countInFlight,
  countRequests,
  describeEarlierOutage,
  describeImpact,
  describeOnset,
  describeHealthyPeriod,
  endOfRetries,
  findAbnormalSignals,
  findGrowingBacklog,
  findLowBaseline,
  findMainOutage,
  findStandingBacklog,
  hasBusyQueue,
  hasHangingRequest,
  hasResidualBacklog,
  hasUnclassifiedSlowRequests,
  inconclusive,
  isIdleBetween,
  LATER_FAULT,
  mergeOverlapping,
  sumBins,
  TOO_MANY_FAULTS,
  withBusyPeriod,
  withCaveat,
  withSamplingBound,
  WITHOUT_REPETITIONS,
  type ClientGroupEvidence,
  type Recovery,
  type RecoveryEvidence,
  type RunMetrics,
} from "../../../metrics/index.ts";
import { describeBypassedBacklogs } from "./bypassed-replicas.ts";
import {
  compareWithControl,
  createControl,
  harmComparedWithControl,
  harmAfterRecovery,
  MAX_FACTOR,
  withLaterLatencies,
  withRandomFailures,
  withRandomPeaks,
  withLatencies,
  type CheckedRun,
  type Comparison,
} from "./control-run.ts";
import { disturbancesOf, RECOVERY_NOTES } from "./disturbances.ts";
import { loadOf } from "./load-plan.ts";
import { checkRoomForCopy, runExtra, type Stop } from "./extra-run.ts";
import { copyOf, formatHorizon, omitsRepetitions } from "./follow-up.ts";
import { rightCensored, type Bounds, type Metric, type RunView } from "../metric.ts";
import { findSubgraphs, nodesIn } from "./outages.ts";
import {
  clientGroups,
  describeSplitBrains,
  faultEndIn,
  hangingCalls,
  laterRateChange,
  MAY_BE_UNRELATED,
  pendingTimer,
  recoveryEvidence,
  repeatingUndo,
  runningCountdown,
  scheduledUndo,
  unconfirmedRequests,
  unmeasuredReplication,
} from "./recovery-evidence.ts";
import {
  withLongestRecovery,
  withoutHarmlessFaults,
  worstStragglers,
  type Recovered,
} from "./recovery-time.ts";
import { describeOomKills, findLateScaleDown, hasChangedPhase } from "./replica-history.ts";

const CRITERIA =
  "A system has recovered when, for every client group and operation, goodput is at least 95% of the rate of new requests and mean " +
  "and tail latency are within 3 times their baselines, and every backlog is back near its baseline or, under a lasting fault, steady (see recovery.md). `from` replaces the end of the last fault. A later fault counts toward the time if it starts within 1 s or before the system is back to normal";

const RUN_LONGER_ADVICE = /(increase) run\.until$/i;

const CONSTANT_LOAD = {
  text: "Change the load well before the first fault, or keep it constant",
  needsLongerRun: false,
};

const common = {
  hasWindow: true,
  readsRecovery: true,
  whyUnknown(view: RunView): string | undefined {
    const recovery = recoveryOfView(view);
    const { cluster, part: { toUs = Infinity } = {} } = view;
    if (recovery === undefined) {
      if (cluster.nodes.every((node) => loadOf(node) === undefined))
        return "no client has a rate or a think time";
      if (disturbancesOf(cluster, view.untilUs).length > 0) return undefined;
      const before = toUs < Infinity ? ` before ${formatInstant(view.untilUs)}` : "";
      const faults = valuesOf(cluster.notes).flatMap(({ fault, timeUs }) =>
        fault !== undefined && timeUs <= view.untilUs ? fault : [],
      );
      if (faults.some(({ issuer, missed }) => issuer !== undefined && missed === undefined))
        return `only automatic actions took effect${before}, and recovery is measured only from scheduled faults and load changes`;
      if (faults.some(({ missed }) => missed !== undefined))
        return `no fault or load change took effect${before}`;
      return toUs < Infinity
        ? `no fault or load change starts${before}`
        : (cluster.spec.lateFaults ?? 0) > 0
          ? "no fault or load change starts before the end of the run"
          : "the run has no fault or load change";
    }
    if (recovery.kind !== "inconclusive") return undefined;
    if (toUs > cluster.spec.untilUs) return recovery.reason;
    // If the metric's `to` parameter sets the end of its time span, a longer run does not extend that span. So advise
    // the user to increase `to`.
    return recovery.reason.replace(
      RUN_LONGER_ADVICE,
      `$1 "to"${toUs < cluster.spec.untilUs ? "" : " and run.until"}`,
    );
  },
} as const;

export const recoveryMetrics: readonly Metric[] = [
  {
    ...common,
    name: "recovery-time",
    unit: "ms",
    description: `Time from the end of a fault until the system has recovered, or from its start if it never ends or a controller ends it; with several faults, the longest such time. A reconfiguration or load change counts as a fault. Of several faults in one incident, those that neither degrade the system on their own nor clearly prolong the outage are ignored, and the others count as one if they overlap. A later fault does not restart the time unless the system was normal before it. ${CRITERIA}. None if it does not recover, if the run is inconclusive, if a longer run gives a very different time, or if it has too many faults.`,
    compute(view) {
      const recovery = recoveryOfView(view);
      return recovery?.kind === "recovered" &&
        !recovery.coversLastFaultOnly &&
        recovery.lookahead === undefined
        ? recovery.recoveryTimeUs / 1000
        : null;
    },
    whyUnknown(view) {
      const recovery = recoveryOfView(view);
      if (degradedForUs(recovery) !== undefined) return undefined;
      return recovery?.kind === "recovered" && recovery.coversLastFaultOnly
        ? TOO_MANY_FAULTS
        : common.whyUnknown(view);
    },
    note(view) {
      const recovery = recoveryOfView(view);
      return recovery?.kind === "recovered" && recovery.earlierOutage !== undefined
        ? `excludes an earlier outage: ${describeEarlierOutage(recovery.earlierOutage)}`
        : "";
    },
    whyNone(view) {
      const recovery = recoveryOfView(view);
      if (recovery?.kind === "recovered" && recovery.lookahead !== undefined)
        return `the run gives ${formatTime(recovery.recoveryTimeUs)}, but ${formatTime(recovery.lookahead.recoveryTimeUs)} if it continues to ${formatInstant(recovery.lookahead.endUs)}`;
      const withinUs = degradedForUs(recovery);
      return withinUs === undefined ? undefined : `no recovery within ${formatTime(withinUs)}`;
    },
    bounds(value, view) {
      const recovery = recoveryOfView(view);
      if (recovery?.kind === "recovered")
        return recovery.coversLastFaultOnly ? undefined : boundsOfTime(recovery);
      return rightCensored(() => degradedForUs(recovery)).bounds(value, view);
    },
  },
  {
    ...common,
    name: "recovered",
    scaling: "independent",
    unit: "1 or 0",
    description: `1 if the system recovers after the last fault, reconfiguration or load change; 0 if it stays degraded and is not improving. ${CRITERIA}. None if the run has no fault or is inconclusive, for example while a backlog is still draining.`,
    compute(view) {
      const kind = recoveryOfView(view)?.kind;
      return kind === "recovered" ? 1 : kind === "not-recovered" ? 0 : null;
    },
  },
];

/**
 * If the system is known not to have recovered, returns for how long after the last fault it was seen to stay degraded.
 * Otherwise, returns undefined.
 */
function degradedForUs(recovery: Recovery | undefined): number | undefined {
  if (recovery?.kind === "inconclusive") return recovery.overloadedForUs;
  return recovery?.kind === "not-recovered" ? recovery.withinUs : undefined;
}

/**
 * Returns the possible values of the recovery time. The true value lies between the lowest and the highest of them:
 *
 * - The measured time.
 * - A lower bound, because the system may have recovered between two samples.
 * - An upper bound, because it may have recovered in a gap between two requests.
 * - The time measured when the run was continued past its end.
 * - The start and the end of a busy period, such as a latency peak. If the peak is random, the system had recovered at
 *   its start. If the fault caused it, the system recovered at its end.
 */
function possibleTimesUs({
  faultEndUs,
  busyPeriod,
  recoveryTimeUs,
  minRecoveryTimeUs,
  maxRecoveryTimeUs,
  lookahead,
}: Recovered): number[] {
  const timesUs = [
    recoveryTimeUs,
    minRecoveryTimeUs ?? recoveryTimeUs,
    maxRecoveryTimeUs ?? recoveryTimeUs,
    lookahead?.recoveryTimeUs ?? recoveryTimeUs,
  ];
  if (busyPeriod !== undefined) timesUs.push(busyPeriod.fromUs - faultEndUs, busyPeriod.toUs - faultEndUs);
  return timesUs;
}

/**
 * Returns the lowest and highest possible recovery time, in milliseconds, with the reason for the uncertainty. Returns
 * undefined if the recovery time is exact.
 */
function boundsOfTime(recovery: Recovered): Bounds | undefined {
  const { busyPeriod, resolutionUs, lookahead, maxRecoveryTimeUs } = recovery;
  if ((resolutionUs ?? lookahead ?? busyPeriod ?? maxRecoveryTimeUs) === undefined) return undefined;
  const timesUs = possibleTimesUs(recovery);
  return {
    low: Math.min(...timesUs) / 1000,
    high: Math.max(...timesUs) / 1000,
    reason:
      maxRecoveryTimeUs !== undefined
        ? "but a gap in the traffic follows the last failure"
        : busyPeriod !== undefined
          ? `but ${busyPeriod.signal} also has random peaks`
          : lookahead === undefined
            ? `but backlogs are sampled every ${formatTime(resolutionUs!)}`
            : `but the recovery time is different if the run continues to ${formatInstant(lookahead.endUs)}${lookahead.omitsRepetitions ? WITHOUT_REPETITIONS : ""}`,
  };
}

/** Verdicts cached by run and time span, because the metrics, the claims and the result all need the same verdict. */
const verdicts = new WeakMap<RunView, Map<string, Recovery | undefined>>();

/**
 * Returns the recovery verdict of a run or a time span. Returns undefined if it has no fault, no load or no samples.
 */
export function recoveryOfView(view: RunView): Recovery | undefined {
  const { untilUs, whole = view } = view;
  // Use `view.part.fromUs`, which is undefined if the user gave no start time, whereas `view.fromUs` defaults to 0.
  // Without a start time, recovery is measured from the end of the last fault, not from time 0.
  const fromUs = view.part?.fromUs;
  const known = verdicts.get(whole) ?? new Map<string, Recovery | undefined>();
  verdicts.set(whole, known);
  const span = `${fromUs ?? ""} ${untilUs}`;
  if (!known.has(span)) known.set(span, analyzeSpan(whole, fromUs, untilUs));
  return known.get(span);
}

/**
 * Returns the recovery verdict of a time span. The analysis needs the state at the end of the span: the nodes' pending
 * timers, the nodes that are down and the requests in flight. A run keeps only its final state, so a span that ends
 * earlier is simulated again up to its end.
 */
function analyzeSpan(whole: RunView, fromUs: number | undefined, endUs: number): Recovery | undefined {
  // The span is half-open. If a fault starts exactly at `endUs`, stop one microsecond earlier to leave it out.
  const endsAtFault =
    endUs < whole.untilUs && disturbancesOf(whole.cluster, endUs).some((one) => one.fromUs === endUs);
  const toUs = endsAtFault ? endUs - 1 : endUs;
  let view = whole;
  if (toUs < whole.untilUs) {
    const cluster = createControl(whole.cluster, { ...whole.cluster.spec, untilUs: toUs }, RECOVERY_NOTES);
    const stop = runExtra(`run to ${formatDuration(toUs)}`, cluster, whole.extraRuns, toUs);
    if (stop !== undefined)
      return {
        kind: "inconclusive",
        faultEndUs: toUs,
        reason: `${stop.reason}. ${stop.advice}`,
        needsLongerRun: false,
      };
    view = { ...whole, cluster, untilUs: toUs, counted: cluster.observer as RunMetrics };
  }
  const recovery = fromUs === undefined ? analyze(view, undefined, toUs) : analyzeFrom(view, fromUs, toUs);
  return recovery && withSplitBrain(withOomKills(recovery, view.cluster), view.cluster);
}

/** Names the OOM kills since the last fault in a verdict other than "recovered", unless its reason does so already. */
function withOomKills(recovery: Recovery, cluster: Cluster): Recovery {
  if (recovery.kind === "recovered" || recovery.reason.includes("OOM-killed")) return recovery;
  const kills = describeOomKills(cluster, recovery.faultEndUs).values();
  return { ...recovery, reason: [...kills, recovery.reason].join("; ") };
}

/** Names the rival leaders at the end of a run, whatever the verdict and its reason are. */
function withSplitBrain(recovery: Recovery, cluster: Cluster): Recovery {
  const unnamed = describeSplitBrains(cluster).filter(
    (one) => recovery.kind === "recovered" || !recovery.reason.includes(one),
  );
  if (unnamed.length === 0) return recovery;
  return recovery.kind === "recovered"
    ? { ...recovery, splitBrain: formatList(unnamed, "; ") }
    : { ...recovery, reason: [...unnamed, recovery.reason].join("; ") };
}

/**
 * Returns the recovery verdict for a metric that sets an explicit start time (`from`). The recovery time is measured
 * from `fromUs` instead of from the end of the last fault.
 */
function analyzeFrom(view: RunView, fromUs: number, toUs: number): Recovery | undefined {
  const all = disturbancesOf(view.cluster, toUs);
  const effective = all.filter((one) => one.hadEffect);
  const startsUs = (effective.length > 0 ? effective : all).map((one) => one.fromUs).sort((a, b) => a - b);
  // Start measuring no earlier than the first fault. The time before that fault defines normal behavior.
  const startUs = Math.max(fromUs, startsUs[0] ?? 0);
  const recovery = analyze(view, startUs, toUs);
  if (recovery?.kind !== "recovered") return recovery;
  const normalUs = startUs + recovery.recoveryTimeUs;
  // If another fault starts after this recovery, the system must recover from the last fault too.
  if (startsUs.some((us) => us > normalUs)) {
    const last = analyze(view, undefined, toUs);
    if (last?.kind !== "recovered") return last;
  }
  // The user asked to measure from a time before the first fault (`fromUs`), and the faults caused no degradation. The
  // system may still have been degraded before them, for example by a cold start. So measure the recovery in the span
  // from `fromUs` to the first fault.
  if (recovery.recoveryTimeUs === 0 && startUs > fromUs) {
    const earlier = analyze(view, fromUs, startUs - 1);
    if (earlier?.kind === "inconclusive") {
      const reason = `the time before the first fault at ${formatInstant(startUs)} is inconclusive on its own. Set "from" to the start of that fault`;
      return { kind: "inconclusive", faultEndUs: fromUs, reason, needsLongerRun: false };
    }
    if (earlier?.kind !== "not-recovered") return earlier;
  }
  const { lookahead } = recovery;
  return {
    ...recovery,
    faultEndUs: fromUs,
    recoveryTimeUs: normalUs - fromUs,
    ...(lookahead && {
      lookahead: { ...lookahead, recoveryTimeUs: lookahead.recoveryTimeUs + startUs - fromUs },
    }),
  };
}

/**
 * A run whose recovery verdict is being checked. `fromUs` is the start time that the user gave to the `recovered` or
 * `recovery-time` metric with `from`, if any.
 */
interface Analysis extends CheckedRun {
  readonly view: RunView;
  readonly fromUs: number | undefined;
}

function isAffected({ isDisturbed, isWithoutEffect }: RecoveryEvidence): boolean {
  return isDisturbed && !isWithoutEffect;
}

/** Analyzes each subgraph (connected component of the call graph) separately, and combines their verdicts. */
function analyze(view: RunView, fromUs: number | undefined, toUs: number): Recovery | undefined {
  const { cluster, extraRuns } = view;
  if (cluster.samples.nextUs === Infinity) return undefined;
  const run: Analysis = { view, cluster, fromUs, options: extraRuns, cachedRuns: new Map() };
  // Order the unconnected parts of the system as follows:
  // - Parts that a fault affected come before the others.
  // - Next, the part whose last fault ended earlier comes first.
  // - Next, the part with more failures comes first, so that the verdict quotes the worst one.
  // - Ties are broken by name, so that the order in the scenario does not matter.
  const firstName = ({ names }: RecoveryEvidence): string => Array.from(names).sort()[0] ?? "";
  const subgraphs = findSubgraphs(cluster.nodes)
    .flatMap((names) => recoveryEvidence(cluster, names, fromUs, toUs) ?? [])
    .sort(
      (a, b) =>
        Number(isAffected(b)) - Number(isAffected(a)) ||
        a.faultEndUs - b.faultEndUs ||
        lateFailures(b) - lateFailures(a) ||
        (firstName(a) < firstName(b) ? -1 : 1),
    );
  const verdict = worstVerdictOf(run, subgraphs);
  const { earlierOutage } = subgraphs.find((one) => one.earlierOutage !== undefined) ?? {};
  // A time that the user has chosen need not be that of a fault.
  if (verdict === undefined || earlierOutage === undefined || earlierOutage.faultUs === fromUs)
    return verdict;
  return verdict.kind === "recovered"
    ? { ...verdict, earlierOutage }
    : { ...verdict, reason: `${describeEarlierOutage(earlierOutage)}; ${verdict.reason}` };
}

/** Returns the worst verdict or, if all subgraphs have recovered, the one with the longest recovery time. */
function worstVerdictOf(run: Analysis, subgraphs: readonly RecoveryEvidence[]): Recovery | undefined {
  const { cluster, fromUs } = run;
  /**
   * Returns whether to leave a part of the system out of the recovery time and the reported impact, because no fault
   * affected it.
   *
   * There is one exception, for a run in which the faults affected no part at all. The parts that those faults were
   * aimed at are then kept, so that there is a verdict to report.
   */
  const isExempt = (one: RecoveryEvidence): boolean =>
    !isAffected(one) && (!one.isDisturbed || isAffected(subgraphs[0]!));
  const results: Recovery[] = [];
  for (const subgraph of subgraphs) {
    const add = (verdict: Recovery) =>
      results.push(subgraphs.length > 1 ? withScope(verdict, subgraph) : verdict);
    const compared = withRandomPeaks(run, subgraph);
    if ("advice" in compared) {
      add(withdrawUnchecked(subgraph, analyzeRecovery(subgraph), compared));
      continue;
    }
    // Normally, a degradation is ignored while a rerun without the faults has it too. But the user may have set the
    // metric's `from` parameter (`fromUs`) to measure just such a degradation, such as a cold start. So if the two runs
    // match from `fromUs` on, discard the match and keep only the rerun's normal latencies.
    const isExplicit = fromUs !== undefined && compared.matchesControlUs?.[0] === fromUs;
    const evidence = isExplicit ? withLatencies(subgraph, compared) : compared;
    const signals = analyzeRecovery(evidence);
    // Skip a part of the system that had no fault and is healthy. If a part is degraded even without a fault, analyze
    // it, because the run as a whole has then not recovered.
    if (!evidence.isDisturbed && !staysDegraded(run, evidence, signals)) continue;
    const verdict = withRecoveryTime(run, evidence, checkVerdict(run, evidence, signals));
    if (verdict.kind === "not-recovered") {
      const onset = describeOnset(evidence);
      return onset === undefined ? verdict : { ...verdict, reason: `${verdict.reason}; ${onset}` };
    }
    if (verdict.kind !== "recovered") add(verdict);
    else if (!isExempt(evidence)) add(withUncertainty(run, evidence, verdict));
  }
  const undecided = results.filter((verdict) => verdict.kind === "inconclusive");
  const recovered = results.filter((verdict) => verdict.kind === "recovered");
  if (undecided.length > 0 || recovered.length === 0)
    return (
      undecided.find(({ overloadedForUs }) => overloadedForUs !== undefined) ??
      undecided.find(({ needsLongerRun }) => needsLongerRun) ??
      undecided[0]
    );
  const asyncSystems = recovered.flatMap((verdict) => verdict.asyncSystems ?? []);
  const exempt = subgraphs.filter((one) => isExempt(one) && isAffected(subgraphs[0]!));
  const repeating = exempt.map((one): Partial<Recovered> => ({
    ...(one.repeatingFault && { repeatingFault: one.repeatingFault.description }),
  }));
  const clauses = (["slowdown", "saturation", "repeatingFault"] as const).flatMap((key) => {
    const all = Array.from(new Set([...recovered, ...repeating].flatMap((verdict) => verdict[key] ?? [])));
    return all.length === 0 ? [] : [[key, formatList(all, "; ")] as const];
  });
  const unmeasured = unmeasuredReplication(cluster);
  const bypassedBacklogs = describeBypassedBacklogs(cluster);
  const longest = longestOf(recovered);
  const stragglers = worstStragglers([longest, ...recovered].map((one) => one.stragglers));
  const lastRecoveryUs = Math.max(...recovered.map((one) => one.lastRecoveryUs ?? normalUsOf(one)));
  const counted = subgraphs.filter((one) => !isExempt(one));
  const intervals = counted.flatMap((subgraph) => subgraph.intervals);
  // Check whether the clients were idle while the faults were active. Load changes and client pauses can be the very
  // reason for the idleness, so they count as faults here only if the run has no other kind.
  const withoutLoad = intervals.filter((one) => !one.isLoad);
  const faults =
    [withoutLoad.filter((one) => !one.isClientPause), withoutLoad].find(({ length }) => length > 0) ??
    intervals;
  const span = {
    fromUs: faults.reduce((us, one) => Math.min(us, one.fromUs), Infinity),
    toUs: faults.reduce((us, one) => Math.max(us, one.toUs), 0),
  };
  const isIdle =
    faults.length > 0 &&
    faults.every((one) => one.toUs > one.fromUs) &&
    recovered.every((one) => !one.hasLastingFault && one.repeatingFault === undefined) &&
    isIdleBetween(clientGroups(cluster, Infinity), span.fromUs, span.toUs);
  const groups = counted.flatMap((subgraph) => subgraph.groups);
  const firstUs = intervals.reduce((us, one) => Math.min(us, one.fromUs), lastRecoveryUs);
  const impact = describeImpact(groups, firstUs, lastRecoveryUs);
  // Without a recovery time, no incident is singled out.
  const all = { fromUs: firstUs, toUs: lastRecoveryUs };
  const origin = mergeOverlapping(intervals.toSorted((a, b) => a.fromUs - b.fromUs)).find(
    ({ toUs }) => toUs >= longest.faultEndUs,
  );
  const outage = findMainOutage(
    groups,
    all,
    longest.recoveryTimeUs === 0
      ? all
      : { fromUs: origin?.fromUs ?? longest.faultEndUs, toUs: normalUsOf(longest) },
  );
  const omitsRequests = subgraphs.some(
    (one) => isExempt(one) && countRequests(one, 0, Infinity, "requests") > 0,
  );
  // The verdict names the fault with the longest recovery, but the impact also covers the other incidents.
  const hasOtherIncident =
    longest.recoveryTimeUs > 0 &&
    intervals.some(
      (other) =>
        other.fromUs > normalUsOf(longest) ||
        intervals.some((one) => one.toUs === longest.faultEndUs && one.fromUs > other.toUs),
    );
  return {
    ...(impact !== undefined && {
      impact: `${hasOtherIncident ? "across all faults, " : ""}${impact}${omitsRequests ? " (not counting systems that no fault affected)" : ""}`,
    }),
    ...(outage && { outage }),
    ...(isIdle && { idleSpan: span }),
    ...longest,
    ...Object.fromEntries(clauses),
    ...(stragglers && { stragglers }),
    ...(recovered.some((verdict) => verdict.hasLastingFault) && { hasLastingFault: true }),
    ...(lastRecoveryUs > normalUsOf(longest) && { lastRecoveryUs }),
    ...(recovered.some((verdict) => verdict.coversLastFaultOnly) && { coversLastFaultOnly: true }),
    ...(asyncSystems.length > 0 && { asyncSystems }),
    ...(unmeasured.length > 0 && { unmeasuredReplication: unmeasured }),
    ...(bypassedBacklogs.length > 0 && { bypassedBacklogs }),
  };
}

/**
 * Given the recoveries of several unconnected parts of the system, returns the one that took longest. On a tie, prefers
 * the one whose fault ended last.
 *
 * Uncertain times are combined across all parts. For example, if one part took 4s to 6s and another took 3s to 8s, the
 * result has bounds of 4s to 8s.
 */
function longestOf(all: readonly Recovered[]): Recovered {
  if (all.length === 1) return all[0]!;
  const longest = all.reduce((a, b) =>
    (b.recoveryTimeUs - a.recoveryTimeUs || b.faultEndUs - a.faultEndUs) > 0 ? b : a,
  );
  const { faultEndUs, recoveryTimeUs } = longest;
  const minUs = Math.max(...all.map((one) => Math.min(...possibleTimesUs(one))));
  let { busyPeriod, lookahead } = longest;
  for (const other of all) {
    const toUs = faultEndUs + (other.busyPeriod?.toUs ?? 0) - other.faultEndUs;
    if (toUs > (busyPeriod?.toUs ?? faultEndUs + recoveryTimeUs)) busyPeriod = { ...other.busyPeriod!, toUs };
    if ((other.lookahead?.recoveryTimeUs ?? 0) > Math.max(recoveryTimeUs, lookahead?.recoveryTimeUs ?? 0))
      lookahead = other.lookahead;
  }
  const maxUs = Math.max(...all.map(({ maxRecoveryTimeUs = 0 }) => maxRecoveryTimeUs));
  return {
    ...longest,
    ...(maxUs > recoveryTimeUs && { maxRecoveryTimeUs: maxUs }),
    ...(lookahead && { lookahead }),
    ...(busyPeriod && { busyPeriod: { ...busyPeriod, fromUs: faultEndUs + minUs } }),
    ...(longest.minRecoveryTimeUs !== undefined && { minRecoveryTimeUs: minUs }),
  };
}

/**
 * Returns whether a part of the system is degraded although no fault affected it. A clearly abnormal failure rate,
 * latency or backlog is enough. In a doubtful case, continues the run past its end and checks again.
 */
function staysDegraded(run: Analysis, evidence: RecoveryEvidence, signals: Recovery): boolean {
  const abnormal = findAbnormalSignals(evidence);
  if (abnormal.some(({ state }) => state === "degraded" || state === "growing")) return true;
  if (abnormal.length === 0 && !mayChange(signals, evidence, run.cluster)) return false;
  const canContinue = evidence.endUs === run.cluster.spec.untilUs;
  return findAbnormalSignals(canContinue ? continueRun(run, evidence, signals).latest : evidence).length > 0;
}

/**
 * Adds lower and upper bounds to a recovery time that is uncertain because of coarse samples, random busy periods or
 * background failures.
 *
 * Returns an inconclusive verdict instead if the period before the fault is a poor reference for normal behavior. For
 * example, that period may be so short that only the fast requests completed in it, or its request rate may differ from
 * the rate after the fault.
 */
function withUncertainty(run: Analysis, evidence: RecoveryEvidence, verdict: Recovered): Recovery {
  const needsBaseline = verdict.recoveryTimeUs > 0 || verdict.slowdown !== undefined;
  const low = needsBaseline ? findLowBaseline(evidence, normalUsOf(verdict)) : undefined;
  if (low !== undefined) return inconclusive(evidence, low, LATER_FAULT);
  const hidden = harmAfterRecovery(run, evidence, verdict.lastRecoveryUs ?? normalUsOf(verdict));
  if (typeof hidden === "object") return withdrawUnchecked(evidence, verdict, hidden);
  if (hidden !== undefined)
    return evidence.isLoadRaised
      ? inconclusive(evidence, `${hidden}, but the baseline has a different load`, CONSTANT_LOAD)
      : inconclusive(
          evidence,
          `${hidden}, but the baseline is too small or too slow to measure the recovery`,
          LATER_FAULT,
        );
  const bounded = withBusyPeriod(evidence, withSamplingBound(evidence, verdict));
  if (bounded.kind !== "recovered") return bounded;
  const checked = withRandomFailures(run, evidence, bounded);
  return "advice" in checked ? withdrawUnchecked(evidence, bounded, checked) : checked;
}

/**
 * Prefixes the reason of an inconclusive verdict with the names of the client groups and systems that it covers.
 * Unconnected parts of a scenario are analyzed separately, so a statement such as "all signals are normal" may not hold
 * for the others.
 */
function withScope(verdict: Recovery, { names }: RecoveryEvidence): Recovery {
  if (verdict.kind !== "inconclusive") return verdict;
  const quoted = Array.from(names, (name) => `"${name}"`).sort();
  return { ...verdict, reason: `considering only ${formatList(quoted)}: ${verdict.reason}` };
}

function normalUsOf({ faultEndUs, recoveryTimeUs }: Recovered): number {
  return faultEndUs + recoveryTimeUs;
}

/**
 * Replaces the recovery time in `verdict`, which covers only the last fault, with the longest recovery time of any
 * fault in the run.
 *
 * The verdict may have a second measurement, taken by continuing the run past its end (`lookahead`). That time is also
 * replaced if recovery from an earlier fault took longer.
 */
function withRecoveryTime(run: Analysis, evidence: RecoveryEvidence, verdict: Recovery): Recovery {
  if (verdict.kind !== "recovered") return verdict;
  const { lookahead, ...recovery } = verdict;
  const harmful =
    lookahead === undefined && !verdict.isWithoutEffect ? withoutHarmlessFaults(run, evidence) : evidence;
  if ("advice" in harmful) return withdrawUnchecked(evidence, verdict, harmful);
  const signals = harmful === evidence ? undefined : analyzeRecovery(harmful);
  const now =
    signals?.kind === "recovered"
      ? withLongestRecovery(run, harmful, {
          ...recovery,
          faultEndUs: signals.faultEndUs,
          recoveryTimeUs: signals.recoveryTimeUs,
        })
      : withLongestRecovery(run, evidence, recovery);
  if ("advice" in now) return withdrawUnchecked(evidence, verdict, now);
  if (now.recoveryTimeUs === 0 && (now.lastRecoveryUs ?? 0) > verdict.faultEndUs && !now.coversLastFaultOnly)
    return inconclusive(
      evidence,
      `a signal is outside its limits until ${formatInstant(now.lastRecoveryUs!)}, but the control runs do not attribute that to a fault`,
      {
        text: "If it is a random peak, use another seed. Otherwise, remove its cause",
        needsLongerRun: false,
      },
    );
  // A recovery time is reported together with the end of the fault that it is counted from (`faultEndUs`). A time of 0
  // means that no fault degraded the system, so default to the end of the last fault.
  if (lookahead === undefined)
    return now.recoveryTimeUs === 0 ? { ...now, faultEndUs: verdict.faultEndUs } : now;
  const later = withLongestRecovery(
    run,
    evidence,
    { ...recovery, recoveryTimeUs: lookahead.recoveryTimeUs },
    true,
  );
  if ("advice" in later) return withdrawUnchecked(evidence, verdict, later);
  const { recoveryTimeUs } = later;
  return recoveryTimeUs === now.recoveryTimeUs
    ? now
    : { ...now, lookahead: { ...lookahead, recoveryTimeUs } };
}

/**
 * Checks a preliminary verdict (`signals`), which is based only on the run's own failure rates, latencies and backlogs.
 * Uses up to two more simulations: the same run without the faults, and a copy of the run that continues past its end.
 */
function checkVerdict(run: Analysis, evidence: RecoveryEvidence, signals: Recovery): Recovery {
  const { cluster } = run;
  const canContinue = evidence.endUs === cluster.spec.untilUs;
  // Further repetitions of a repeating fault (`every`) could change the verdict. For example, a repeating crash adds
  // damage, and a repeating `restart` ends an outage. Continuing the run would not reveal this, because no repetitions
  // are scheduled past the original end. So make the verdict inconclusive in these cases.
  if (
    signals.kind === "recovered" &&
    !signals.isWithoutEffect &&
    evidence.repeatingFault?.isCumulative === true
  )
    return inconclusive(
      evidence,
      `all signals are within their limits so far${signals.slowdown === undefined ? "" : ` (${signals.slowdown})`}, but further repetitions of a lasting fault can add to its effect`,
    );
  const undo = signals.kind !== "recovered" && canContinue ? repeatingUndo(cluster, evidence) : undefined;
  if (undo !== undefined)
    return signals.kind === "not-recovered"
      ? inconclusive(evidence, withCaveat(signals.reason, undo))
      : signals;
  if (signals.kind === "inconclusive" && evidence.pendingAction !== undefined && canContinue)
    return awaitPendingAction(run, evidence, signals);
  let controlSymptom: string | undefined;
  if (signals.kind === "not-recovered") {
    const control = compareWithControl(run, evidence);
    if ("advice" in control) return withdrawUnchecked(evidence, signals, control);
    if (control.isAsDegraded) return notCausedByFault(evidence, signals.reason, control);
    controlSymptom = control.symptom;
    const { faultEndUs, endUs } = evidence;
    const respite = control.isHealthy
      ? undefined
      : describeHealthyPeriod(evidence, faultEndUs, endUs - faultEndUs, controlSymptom !== undefined);
    if (respite !== undefined)
      return inconclusive(
        evidence,
        `${withCaveat(signals.reason, respite)}, and the system also degrades without the fault`,
        { text: "Remove that cause to get a healthy baseline", needsLongerRun: false },
      );
  }
  // A degradation that neither improves nor worsens (a plateau) is always inconclusive. Continuing the run past its end
  // does not change that verdict, but shows whether to advise a longer run.
  //
  // To save time, experiments (`sampling: "recovery"`) skip the continuation if the clients are still sending. If the
  // clients have stopped, only the continuation can show whether a longer run would help.
  const isPlateau =
    signals.kind === "inconclusive" &&
    signals.plateau !== undefined &&
    (cluster.spec.sampling !== "recovery" || !evidence.hasLoadLeft);
  const isAccepted = signals.kind === "not-recovered" && run.options?.acceptsOutage === true;
  const checked =
    canContinue && !isAccepted && (isPlateau || mayChange(signals, evidence, cluster))
      ? lookAhead(run, evidence, signals)
      : signals;
  return withControlSymptom(checked, controlSymptom);
}

/**
 * Tries to resolve a verdict that is inconclusive only because the system may still heal itself, for example when a
 * pending election timeout fires.
 *
 * Continues a copy of the run for up to 10 times the original duration (see `LOOKAHEAD_FACTORS`). Returns "not
 * recovered" if nothing is pending by then and the system is still degraded. Otherwise, the verdict stays inconclusive.
 */
function awaitPendingAction(run: Analysis, evidence: RecoveryEvidence, signals: Recovery): Recovery {
  const settled = { ...evidence, pendingAction: undefined };
  const presumed = analyzeRecovery(settled);
  if (presumed.kind !== "not-recovered")
    return evidence.mask?.mayBeBlocked === true ? withBlockedChange(run, evidence, signals) : signals;
  const continuation = continueRun(run, evidence, presumed);
  const { cluster, latest, later, countdown, stop } = continuation;
  if (stop !== undefined || latest.endUs < LOOKAHEAD_FACTORS.at(-1)! * evidence.endUs) return signals;
  if (later.kind === "not-recovered" && laterRateChange(cluster, latest) === undefined) {
    const control = compareWithControl(run, settled);
    if ("advice" in control) return signals;
    if (control.isAsDegraded) return notCausedByFault(evidence, presumed.reason, control);
    if (countdown !== undefined)
      return withdrawForCountdown(evidence, presumed, formatHorizon(cluster, latest.endUs), countdown);
    return withControlSymptom(inconclusiveIfIntermittent(evidence, presumed, continuation), control.symptom);
  }
  if (later.kind !== "inconclusive") return signals;
  const isStillPending = analyzeRecovery({ ...latest, pendingAction: undefined }).kind === "not-recovered";
  if (isStillPending)
    return inconclusive(
      evidence,
      `${presumed.reason}; a signal is still outside its limits if the run continues to ${formatHorizon(cluster, latest.endUs)}, but ${latest.pendingAction!}`,
      latest.pendingAdvice ?? {
        text: "Increase run.until",
        needsLongerRun: true,
      },
    );
  // The continued run is inconclusive too. The original explanation (`signals`) names something pending, such as an
  // election timeout. Keep that explanation if something is still pending and a longer run would help. Otherwise, use
  // the continued run's explanation (`later`).
  return later.needsLongerRun && latest.pendingAction !== undefined
    ? signals
    : {
        ...later,
        faultEndUs: evidence.faultEndUs,
        reason: `${presumed.reason}; if the run continues to ${formatHorizon(cluster, latest.endUs)}, ${later.reason}`,
      };
}

/** Replaces the advice to wait for an unfinished change, if that change makes no progress in the lookahead. */
function withBlockedChange(run: Analysis, evidence: RecoveryEvidence, signals: Recovery): Recovery {
  const { latest, later } = continueRun(run, evidence, signals);
  const { mask } = latest;
  const isBlocked = mask?.description === evidence.mask!.description && mask.mayBeBlocked !== true;
  return isBlocked && later.kind === "inconclusive" && !later.needsLongerRun
    ? analyzeRecovery({ ...evidence, mask, pendingAction: undefined })
    : signals;
}

/**
 * Changes "no recovery" to inconclusive if the outage is intermittent. That is the case if a copy of the run, continued
 * past its end, becomes healthy for a while and then degrades again.
 */
function inconclusiveIfIntermittent(
  initial: RecoveryEvidence,
  recovery: Recovery,
  { latest, later }: Continuation,
): Recovery {
  if (recovery.kind !== "not-recovered" || later.kind !== "not-recovered") return recovery;
  const respite = describeHealthyPeriod(latest, initial.endUs, initial.endUs - initial.faultEndUs);
  return respite === undefined
    ? recovery
    : inconclusive(
        initial,
        `${recovery.reason}, but if the run continues, ${respite}, before the system degrades again`,
      );
}

function withControlSymptom(recovery: Recovery, symptom: string | undefined): Recovery {
  return recovery.kind === "not-recovered" && symptom !== undefined
    ? { ...recovery, reason: `${recovery.reason}; even without the fault, ${symptom}` }
    : recovery;
}

/**
 * Makes a verdict inconclusive because an extra simulation that was needed to confirm it, such as a rerun without the
 * faults, did not finish.
 */
function withdrawUnchecked(
  evidence: RecoveryEvidence,
  recovery: Recovery,
  { reason, advice }: Stop,
): Recovery {
  const text =
    recovery.kind === "inconclusive"
      ? `${recovery.reason}; in addition, ${reason}`
      : `${recovery.kind === "not-recovered" ? recovery.reason : "all signals are normal"}, but this is unconfirmed because ${reason}`;
  return inconclusive(evidence, text, { text: advice, needsLongerRun: false });
}

/**
 * Returns an inconclusive verdict that names a pending automatic action, such as a failover. The action had still not
 * happened when the run was extended to `horizon`, and it could reverse the original verdict.
 */
function withdrawForCountdown(
  evidence: RecoveryEvidence,
  recovery: Recovery,
  horizon: string,
  countdown: string,
): Recovery {
  const now = recovery.kind === "not-recovered" ? recovery.reason : "all signals are normal";
  return inconclusive(evidence, `${now}, but if the run continues to ${horizon}, ${countdown}`);
}

/**
 * Returns an inconclusive verdict for a degradation that also occurs in the same run without the faults.
 *
 * @param context - Text to put before the explanation, such as "if the run continues to 60s, ". Used if the degradation
 *   was found by continuing the run past its end.
 */
function notCausedByFault(
  evidence: RecoveryEvidence,
  reason: string,
  control: Comparison,
  context = "",
): Recovery {
  const { symptom, overload, isAlwaysOverloaded = false, isOverloadedFromStart = false } = control;
  // Choose which problem to describe. Prefer a growing backlog (`overload`) to the high latency or failures described
  // in `reason`, because those are only symptoms of the backlog.
  const finding =
    overload === undefined
      ? `${reason}, but this also happens without the fault${symptom === undefined ? "" : `: ${symptom}`}`
      : `${isOverloadedFromStart ? "the system does not keep up with the load: " : ""}${overload}, and also grows without the fault${symptom === undefined ? "" : `; ${symptom}`}`;
  const advice = isOverloadedFromStart
    ? "Remove the overload to test recovery. If the overload is intended, compare goodput and latency instead"
    : overload !== undefined
      ? "Remove the cause of this growth to test recovery"
      : symptom !== undefined || evidence.isBystander
        ? "Remove that cause to get a healthy baseline"
        : "If that is normal behavior, such as warm-up or a periodic task, start the first fault after the system has reached its steady state. Otherwise, remove its cause";
  return {
    ...inconclusive(evidence, context + finding, { text: advice, needsLongerRun: false }),
    ...(isAlwaysOverloaded &&
      !evidence.isBystander && { overloadedForUs: evidence.endUs - evidence.faultEndUs }),
  };
}

/** A backlog of at least this many requests or messages at the end of a run may be the start of a slow overload. */
const SUSPICIOUS_BACKLOG = 20;
/**
 * The highest failure rate that counts as healthy. A system that exceeded this rate even before the fault may fail
 * again on its own, so its recovery is confirmed by continuing the run past its end.
 */
const MAX_HEALTHY_FAILURES = 0.02;

/**
 * Returns whether a longer run could reverse a verdict.
 *
 * - "Recovered" could be reversed if something is left over, such as a permanent fault, a stuck call or a large
 *   backlog.
 * - "Not recovered" is final only for a clear collapse: new requests keep the system overloaded, and nothing can
 *   intervene. A stopped node or a network fault could still trigger a failover, and an adaptive mechanism such as a
 *   circuit breaker could still react.
 * - An inconclusive verdict has nothing to reverse, so the result is false.
 */
function mayChange({ kind }: Recovery, evidence: RecoveryEvidence, cluster: Cluster): boolean {
  const { systems, isLasting, pendingAction } = evidence;
  if (kind === "recovered")
    return (
      isLasting ||
      evidence.hasUnusedFault ||
      unconfirmedRequests(evidence) !== undefined ||
      pendingAction !== undefined ||
      // A rule, a probe or an autoscaler can act long after all signals have become normal.
      nodesIn(cluster.nodes, evidence.names).some(({ program }) => program.display.kind === "controller") ||
      laterRateChange(cluster, evidence) !== undefined ||
      stuckCalls(cluster, evidence) !== undefined ||
      hasHangingRequest(evidence) ||
      hasResidualBacklog(evidence) ||
      hasUnclassifiedSlowRequests(evidence) ||
      isLate(endOfRetries(evidence, evidence.endUs), evidence) ||
      failureRate(evidence, 0, evidence.faultStartUs) > MAX_HEALTHY_FAILURES ||
      systems.some(({ backlog }) => backlog.at(-1)! >= SUSPICIOUS_BACKLOG)
    );
  if (kind === "inconclusive") return false;
  const nodes = nodesIn(cluster.nodes, evidence.names);
  return (
    nodes.some(({ status }) => status !== "up") ||
    cluster.network.conditions.length > 0 ||
    !isCollapsing(evidence) ||
    hasLongCalls(cluster, evidence) ||
    laterRateChange(cluster, evidence) !== undefined ||
    nodes.some(({ program, state }) => state !== undefined && program.recovery?.isAdaptive?.(state) === true)
  );
}

/**
 * Returns whether `timeUs` is close to the end of the run: in the last quarter of the time after the last fault. If a
 * delayed effect of the fault, such as a wave of retries, continues until then, the run may be too short to distinguish
 * that effect from random variation.
 */
function isLate(timeUs: number, { faultEndUs, endUs }: RecoveryEvidence): boolean {
  return timeUs > endUs - (endUs - faultEndUs) / 4;
}

/**
 * Describes a stuck call that still occupies a resource, such as a concurrency slot. For example, the call's request
 * was lost in a crash. A call counts as stuck if it has been waiting for more than half of the time since the last
 * fault ended.
 */
function stuckCalls(cluster: Cluster, { names, faultEndUs, endUs }: RecoveryEvidence): string | undefined {
  return hangingCalls(cluster, -Infinity, (faultEndUs + endUs) / 2, names);
}

/**
 * Returns whether a client request or a call between services has been in flight for a long time: at least a quarter of
 * the time since the last fault ended. A service may still be retrying such a call after the client has timed out. The
 * overload may end when those retries do, so a longer run could show a recovery.
 */
function hasLongCalls(cluster: Cluster, { names, groups, faultEndUs, endUs }: RecoveryEvidence): boolean {
  const beforeUs = endUs - (endUs - faultEndUs) / 4;
  return (
    hangingCalls(cluster, -Infinity, beforeUs, names) !== undefined ||
    groups.some(({ operations }) =>
      Array.from(operations.values()).some(({ byStart }) => countInFlight(byStart, 0, beforeUs) > 0),
    )
  );
}

/**
 * The minimum backlog growth that counts as a collapse, in standard deviations. Over a period in which N requests
 * arrive, a backlog fluctuates by about sqrt(N). For example, with 10,000 requests, the backlog must grow by more than
 * 1,000.
 */
const MIN_GROWTH_DEVIATIONS = 10;

/**
 * Returns whether both of these hold in the second half of the time after the last fault:
 *
 * - More than half of the completed requests failed.
 * - A backlog keeps growing far faster than chance explains.
 */
function isCollapsing(evidence: RecoveryEvidence): boolean {
  const { groups, systems, pendingEvents, sampleTimesUs, faultEndUs, endUs } = evidence;
  const fromUs = (faultEndUs + endUs) / 2;
  const row = sampleTimesUs.findIndex((us) => us >= fromUs);
  const increase = (values: readonly number[]): number => (values.at(-1) ?? 0) - (values[row] ?? 0);
  const requests = groups
    .flatMap(({ operations }) => Array.from(operations.values()))
    .reduce((sum, { byStart }) => sum + sumBins(byStart, fromUs, endUs).requests, 0);
  const backlogs = [...systems, { name: "", backlog: pendingEvents, completed: [] }].filter(
    ({ backlog, completed }) =>
      increase(backlog) > MIN_GROWTH_DEVIATIONS * Math.sqrt(Math.max(requests, increase(completed))),
  );
  return (
    failureRate(evidence, fromUs, endUs) > 0.5 &&
    findGrowingBacklog(backlogs, sampleTimesUs, endUs) !== undefined
  );
}

/**
 * Returns whether the backlog from the faults may have drained once the run was continued past its end, leaving only
 * the ordinary queueing of a busy system. All of these must hold:
 *
 * - No fault is permanent.
 * - The continued run ends with a backlog that is not growing.
 * - The continued run ends with few failures, or significantly fewer than the original run.
 *
 * @param initial - The evidence from the original run.
 * @param latest - The evidence from the continued run.
 */
function mayHaveDrained(initial: RecoveryEvidence, latest: RecoveryEvidence): boolean {
  return (
    !latest.isLasting &&
    hasBusyQueue(latest) &&
    lateFailures(latest) <= Math.max(MAX_HEALTHY_FAILURES, lateFailures(initial) / MAX_FACTOR) &&
    findGrowingBacklog(latest.systems, latest.sampleTimesUs, latest.endUs) === undefined
  );
}

function lateFailures(evidence: RecoveryEvidence): number {
  return failureRate(evidence, (evidence.faultEndUs + evidence.endUs) / 2, evidence.endUs);
}

/** Returns the fraction of requests completed in a time span that failed, or 0 if none completed. */
function failureRate({ groups }: RecoveryEvidence, fromUs: number, toUs: number): number {
  const totals = groups
    .flatMap(({ operations }) => Array.from(operations.values()))
    .map(({ byEnd }) => sumBins(byEnd, fromUs, toUs));
  const count = (column: "failed" | "requests"): number => totals.reduce((sum, one) => sum + one[column], 0);
  return count("failed") / Math.max(1, count("requests"));
}

/**
 * Returns whether a client group was still failing when it stopped sending. "Failing" means that fewer than half of the
 * requests of some operation type succeeded in the last second of sending. False if the group is still sending.
 */
function endsInFailure({ isSending, operations }: ClientGroupEvidence): boolean {
  return (
    !isSending &&
    Array.from(operations.values()).some(({ byStart }) => {
      const { requests, succeeded } = sumBins(byStart, (byStart.timesUs.at(-1) ?? 0) - 1_000_000, Infinity);
      return succeeded < requests / 2;
    })
  );
}

/**
 * To check a verdict, a copy of the run continues past its end. The copy is analyzed at these multiples of the original
 * duration.
 */
const LOOKAHEAD_FACTORS = [2, 4, 10];
/**
 * Limits the cost of continuing a run past its end while the system stays degraded. The simulation stops at this
 * multiple of the original run's event count, but not before it has executed `CHEAP_EVENTS` additional events.
 */
const RUNAWAY_FACTOR = 20;
/**
 * The base budget of additional events for continuing a run past its end.
 *
 * This is the whole budget for an inconclusive verdict, where continuing serves mainly to advise the user whether to
 * run longer. Confirming "recovered" or "not recovered" can get a larger budget (see `RUNAWAY_FACTOR`).
 */
const CHEAP_EVENTS = 1_000_000;

/**
 * The slack for comparing two measurements of a recovery time: one from the original run, and one after continuing the
 * run past its end. They agree if the larger time is at most twice the smaller time plus this slack. For example, 3s
 * agrees with up to 7s.
 */
const RECOVERY_TIME_SLACK_US = 1_000_000;

interface Continuation {
  readonly cluster: Cluster;
  readonly latest: RecoveryEvidence;
  readonly later: Recovery;
  /**
   * Describes an automatic action, such as an ejection or a failover, whose timer or counter is still advancing toward
   * its threshold at the end of the continued run.
   */
  readonly countdown?: string | undefined;
  /**
   * Why the simulation past the run's original end was interrupted. Set only if that happened before it could confirm
   * or reverse the verdict.
   */
  readonly stop?: Stop;
}

/**
 * Simulates a copy of a finished run past its end, to see whether the recovery verdict holds. Stops at the first of
 * these:
 *
 * - The copy gives a new definite verdict, such as "not recovered" instead of "recovered".
 * - The copy reaches its event limit (see `RUNAWAY_FACTOR`) without having recovered.
 * - The copy reaches 10 times the original duration.
 */
function continueRun(run: Analysis, initial: RecoveryEvidence, recovery: Recovery): Continuation {
  const { events, spec } = run.cluster;
  const isRequired = recovery.kind !== "inconclusive";
  let maxEvents = Math.max(events + CHEAP_EVENTS, isRequired ? RUNAWAY_FACTOR * events : 0);
  let reached: Continuation = { cluster: run.cluster, latest: initial, later: recovery };
  for (const factor of LOOKAHEAD_FACTORS) {
    if (factor * events > maxEvents) break;
    const untilUs = factor * spec.untilUs;
    const key = `lookahead to ${untilUs}`;
    const noRoom = run.cachedRuns.has(key)
      ? undefined
      : checkRoomForCopy("lookahead", reached.cluster, run.options);
    if (noRoom !== undefined) return isRequired ? { ...reached, stop: noRoom } : reached;
    const cluster = run.cachedRuns.get(key) ?? copyOf({ ...run.view, cluster: reached.cluster }, untilUs);
    run.cachedRuns.set(key, cluster);
    let stop = runExtra("lookahead", cluster, run.options, untilUs, maxEvents);
    if (stop !== undefined && !isRequired) break;
    for (;;) {
      // The simulation was interrupted and has produced no new data since the previous analysis, so return the result
      // of that analysis.
      if (stop !== undefined && cluster.nowUs <= reached.latest.endUs && !stop.isAtMaxEvents)
        return { ...reached, stop };
      const endUs = stop === undefined ? untilUs : Math.max(cluster.nowUs, reached.latest.endUs);
      const isStalled = !hasChangedPhase(cluster, initial.names, initial.endUs);
      const latest = withLaterLatencies(
        { ...run, cluster },
        recoveryEvidence(cluster, initial.names, run.fromUs, endUs, undefined, isStalled)!,
        initial,
      );
      // Continuing the run can trigger a fault that was scheduled after the original end. What follows says nothing
      // about recovery from the original faults, so return the previous iteration's verdict (`reached`).
      if (latest.startsUs.some((us) => us >= initial.endUs && !initial.startsUs.includes(us))) return reached;
      const later = analyzeRecovery(latest);
      const isReversed = later.kind !== recovery.kind && later.kind !== "inconclusive";
      const countdown = runningCountdown(reached.cluster, cluster, initial.names);
      if (isReversed || (stop?.isAtMaxEvents === true && later.kind === "not-recovered"))
        return { cluster, latest, later, countdown };
      if (stop === undefined) {
        reached = { cluster, latest, later, countdown };
        break;
      }
      if (!stop.isAtMaxEvents) return { ...reached, stop };
      maxEvents *= 2;
      stop = runExtra("lookahead", cluster, run.options, untilUs, maxEvents);
    }
  }
  return reached;
}

/**
 * Returns the verdict of a run that was continued past its end, corrected for random spikes.
 *
 * A longer run has more random spikes in latency and backlog. They can make a system that has recovered look slower to
 * recover, or make the verdict inconclusive. In those two cases, this function repeats the analysis and ignores the
 * spikes that also occur in a rerun without the faults.
 */
function withoutRandomPeaks(
  run: Analysis,
  { cluster, latest, later, stop }: Continuation,
  recovery: Recovery,
): Recovery {
  if (recovery.kind !== "recovered" || later.kind === "not-recovered" || stop !== undefined) return later;
  if (later.kind === "recovered" && later.recoveryTimeUs <= recovery.recoveryTimeUs + RECOVERY_TIME_SLACK_US)
    return later;
  const compared = withRandomPeaks({ ...run, cluster }, latest);
  return "advice" in compared || compared === latest ? later : analyzeRecovery(compared);
}

/**
 * Checks a verdict by continuing the run past its end. Slow processes, such as a leak, a pending wave of retries or a
 * draining retry budget, may not show in the signals until later.
 *
 * - If the continuation reverses the verdict, the result is inconclusive.
 * - An inconclusive verdict stays inconclusive, but now states whether a longer run helps.
 */
function lookAhead(run: Analysis, initial: RecoveryEvidence, recovery: Recovery): Recovery {
  const continuation = continueRun(run, initial, recovery);
  const { cluster, latest, countdown, stop } = continuation;
  const later = withoutRandomPeaks(run, continuation, recovery);
  if (recovery.kind === "recovered" && initial.isLasting && run.fromUs === undefined) {
    // A fault that looked permanent may be undone in the continued run. Being healthy after the fault is undone does
    // not show that the system tolerates the fault. So analyze the original run again with the fault's real end time.
    const faultEndUs = faultEndIn(cluster, initial);
    if (faultEndUs > initial.endUs) return analyzeRecovery({ ...initial, faultEndUs });
    const undo = scheduledUndo(cluster, initial);
    if (undo !== undefined) return inconclusive(initial, `all signals are normal, but ${undo}`);
  }
  if (stop !== undefined && later.kind === recovery.kind) return withdrawUnchecked(initial, recovery, stop);
  const horizon = formatHorizon(cluster, latest.endUs);
  // Whether the simulation past the original end stopped short of its target, which is 10 times the original duration.
  const stoppedEarly = latest.endUs < LOOKAHEAD_FACTORS.at(-1)! * initial.endUs;
  if (recovery.kind === "recovered" && later.kind === "recovered") {
    // To count as recovered, each operation type that succeeded before the faults must succeed again afterward. Skip
    // this check after a permanent load change, because the clients may simply have stopped sending that type.
    const unconfirmed = latest.isLoadChanged ? undefined : unconfirmedRequests(latest);
    if (unconfirmed !== undefined && (stoppedEarly || latest.hasUnusedFault || latest.hasLastingFault))
      return inconclusive(initial, `${unconfirmed}, even if the run continues to ${horizon}`);
    // The fault may have left a timer behind, such as a long retry backoff or a timeout that a lost message failed to
    // reset. If such a timer has still not fired, its effect is unknown, so make the verdict inconclusive. Ignore
    // timers that were set at the very start of the run, because the fault cannot have caused them. The controller of
    // a replica set reports those of its `lifecycle` timers that matter as a pending change.
    const timer = pendingTimer(
      cluster,
      initial.names,
      (sinceUs, name) =>
        name !== "lifecycle" &&
        sinceUs >= Math.min(1, initial.faultStartUs) &&
        sinceUs <= (initial.faultEndUs + initial.endUs) / 2,
    );
    if (timer !== undefined)
      return inconclusive(initial, `all signals are normal, but ${timer} ${MAY_BE_UNRELATED}`);
    // Calls that never get a response keep their concurrency slots, which reduces capacity. The resulting overload may
    // be too slight to detect, even after simulating past the end of the run. So if there are such calls and also a
    // backlog that never drains, change "recovered" to inconclusive to be safe.
    const stuck = stuckCalls(cluster, latest);
    const standing = stuck && findStandingBacklog(latest);
    if (standing !== undefined)
      return inconclusive(
        initial,
        `if the run continues to ${horizon}, ${stuck!}, and the remaining capacity may be too low for the load: ${standing}`,
        {
          text: `Give these calls a timeout${stoppedEarly ? ", or increase run.until" : ""}`,
          needsLongerRun: stoppedEarly,
        },
      );
    const isDamaged = latest.hasLastingFault || latest.hasUnusedFault || stuck !== undefined;
    const harm = isDamaged ? harmComparedWithControl({ ...run, cluster }, latest) : undefined;
    if (typeof harm === "object") return withdrawUnchecked(initial, recovery, harm);
    if (harm !== undefined)
      return inconclusive(
        initial,
        `in a run of ${horizon}, ${harm}, but the baseline ${latest.isLoadChanged ? "has a different load" : "does not confirm this"}`,
        latest.isLoadChanged
          ? CONSTANT_LOAD
          : { text: "Start the first fault later to get a better baseline", needsLongerRun: false },
      );
    const span = { fromUs: latest.isLasting ? latest.faultEndUs : 0, toUs: latest.endUs };
    const unsettled = countdown ?? findLateScaleDown(cluster, initial.names, span);
    if (unsettled !== undefined) return withdrawForCountdown(initial, recovery, horizon, unsettled);
    const [nowUs, laterUs] = [recovery.recoveryTimeUs, later.recoveryTimeUs];
    // Check whether retries caused by the fault were still going near the end of the original run. The analysis may
    // have mistaken them for a random latency spike, so the verdict becomes inconclusive.
    //
    // The verdict stands if the continued run confirms it: the retries end well before that run does, and it gives
    // about the same recovery time.
    const retriesUs = endOfRetries(latest, latest.endUs);
    const isSameTime = Math.abs(laterUs - nowUs) <= RECOVERY_TIME_SLACK_US && !isLate(retriesUs, latest);
    if (isLate(retriesUs, initial) && !isSameTime)
      return inconclusive(
        initial,
        `if the run continues to ${horizon}, requests from before ${formatInstant(latest.faultEndUs)} still complete at ${formatInstant(retriesUs)}`,
        { text: "Increase run.until", needsLongerRun: true },
      );
    const isComparable = later.faultEndUs === recovery.faultEndUs;
    if (isComparable && hasUnclassifiedSlowRequests(initial) && normalUsOf(later) > initial.endUs)
      return inconclusive(
        initial,
        `if the run continues to ${horizon}, a signal is outside its limits until ${formatInstant(normalUsOf(later))}`,
      );
    // Check whether continuing the run changed the recovery time. The allowed difference between the two times is:
    //
    // - Normally, the shorter time plus 1s (`RECOVERY_TIME_SLACK_US`).
    // - Just 0.5s if the original run had too few requests before the fault to establish normal latency. Its recovery
    //   time is then less reliable, so even a small difference is reported.
    const shorterUs = Math.min(nowUs, laterUs);
    const toleratedUs = hasUnclassifiedSlowRequests(initial)
      ? RECOVERY_TIME_SLACK_US / 2
      : shorterUs + RECOVERY_TIME_SLACK_US;
    if (isComparable && Math.abs(laterUs - nowUs) > toleratedUs)
      return {
        ...recovery,
        lookahead: {
          endUs: latest.endUs,
          recoveryTimeUs: laterUs,
          ...(omitsRepetitions(cluster) && { omitsRepetitions: true }),
        },
      };
  }
  const blocked = new Set(recovery.kind === "not-recovered" ? blockedByOutage(initial) : []);
  // If clients keep failing until they stop sending, the extended run shows no more failures only because it has no
  // more requests. That is not a recovery.
  const hasEndedInFailure = latest.groups.some((group) => blocked.has(group.name) && endsInFailure(group));
  if (
    blocked.size > 0 &&
    (later.kind === "not-recovered" || (later.kind === "inconclusive" && hasEndedInFailure))
  ) {
    const repair = runningCountdown(run.cluster, cluster, initial.names, true);
    return repair === undefined ? recovery : withdrawForCountdown(initial, recovery, horizon, repair);
  }
  // A later change in the clients' request rate could end the overload. The simulation may have stopped at its event
  // limit before reaching that change. If a change is still ahead, make "not recovered" inconclusive.
  const unreached = laterRateChange(cluster, latest);
  if (recovery.kind === "not-recovered" && later.kind === "not-recovered" && unreached !== undefined)
    return inconclusive(initial, withCaveat(recovery.reason, unreached));
  if (countdown !== undefined && recovery.kind === "not-recovered" && later.kind === "not-recovered")
    return withdrawForCountdown(initial, recovery, horizon, countdown);
  const isConfirmed = later.kind === recovery.kind && later.kind !== "inconclusive";
  if (
    later === recovery ||
    (isConfirmed && !(later.kind === "not-recovered" && mayHaveDrained(initial, latest)))
  )
    return inconclusiveIfIntermittent(initial, recovery, continuation);
  const now =
    recovery.kind === "inconclusive"
      ? recovery.plateau!
      : recovery.kind === "not-recovered"
        ? recovery.reason
        : initial.isLasting
          ? `all signals ${initial.isLoadRaised && !initial.hasLastingFault ? "except latency, which has no baseline at this load, " : ""}are normal or show no clear trend yet`
          : "all signals are normal";
  if (later.kind === "not-recovered") {
    const control = compareWithControl({ ...run, cluster }, latest);
    if ("isAsDegraded" in control && control.isAsDegraded)
      return notCausedByFault(
        initial,
        later.reason,
        control,
        `${recovery.kind === "inconclusive" ? "" : `${now}; `}if the run continues to ${horizon}, `,
      );
    if (isConfirmed)
      return "advice" in control
        ? withdrawUnchecked(initial, recovery, control)
        : inconclusiveIfIntermittent(initial, recovery, continuation);
  }
  const isReversal = recovery.kind !== "inconclusive" || later.kind === "recovered";
  const hasContrast = [now, later.kind === "recovered" ? "" : later.reason].some((text) =>
    text.includes(", but "),
  );
  const continued = `${now}${isReversal && !hasContrast ? ", but" : ";"} if the run continues to ${horizon}`;
  // The continued run gave a definite verdict, but has not been through all the checks that a full run gets. So report
  // what it showed and advise the user to increase `run.until`. Give this advice even if the clients have stopped
  // sending, because the continued run has just shown that more time decides the verdict.
  const runLonger = { text: "Increase run.until", needsLongerRun: true };
  if (later.kind === "not-recovered")
    return inconclusive(initial, `${continued}, ${later.reason}`, runLonger);
  if (later.kind === "recovered") {
    // The original run looked degraded, but the continued run counts as recovered. There are two explanations:
    // - The degradation ended after the original run did. Report when it ended.
    // - Only the analysis changed. With more data, the same latency or backlog no longer counts as abnormal, or a rare
    //   problem carries less weight.
    const outcome =
      normalUsOf(later) >= initial.endUs
        ? `the signals are within their limits from ${formatInstant(normalUsOf(later))} until then`
        : "the evidence of a degradation is no longer significant";
    return inconclusive(initial, `${continued}, ${outcome}`, runLonger);
  }
  // Do not append a suggestion such as "Increase run.until" here, because `later.reason` already ends with one.
  if (later.plateau === undefined)
    return {
      kind: "inconclusive",
      faultEndUs: recovery.faultEndUs,
      reason: `${continued}, ${later.reason}`,
      needsLongerRun: later.needsLongerRun || stoppedEarly,
    };
  const outlook = later.plateau === now ? "that is still the case" : later.plateau;
  return inconclusive(initial, `${now}; if the run continues to ${horizon}, ${outlook}`, {
    text: `A run of that length does not decide it either. ${
      later.isAsyncPlateau === true
        ? "Try a much longer run: a claim about latency or availability may not detect this backlog"
        : "State the acceptable latency and availability in a claim instead"
    }`,
    needsLongerRun: stoppedEarly,
  });
}
