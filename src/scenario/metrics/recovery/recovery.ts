import { formatDuration, formatInstant, formatList, formatTime, valuesOf } from "../../../base/index.ts";
import type { Cluster } from "../../../runtime/index.ts";
import {
  analyzeRecovery,
  blockedByOutage,
  countInFlight,
  countRequests,
  describeImpact,
  describeOnset,
  describeHealthyPeriod,
  endOfRetries,
  findAbnormalSignals,
  findGrowingBacklog,
  findLowBaseline,
  findStandingBacklog,
  hasBusyQueue,
  hasHangingRequest,
  hasUnclassifiedSlowRequests,
  inconclusive,
  isIdleBetween,
  LATER_FAULT,
  sumBins,
  TOO_MANY_FAULTS,
  withBusyPeriod,
  withSamplingBound,
  WITHOUT_REPETITIONS,
  type ClientGroupEvidence,
  type Recovery,
  type RecoveryEvidence,
  type RunMetrics,
} from "../../../metrics/index.ts";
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
import { disturbancesOf, FAULT_END_NOTES } from "./disturbances.ts";
import { loadOf } from "./load-plan.ts";
import { runExtra, type Stop } from "./extra-run.ts";
import { copyOf, formatHorizon, omitsRepetitions } from "./follow-up.ts";
import { rightCensored, type Bounds, type Metric, type RunView } from "../metric.ts";
import { findSubgraphs, nodesIn } from "./outages.ts";
import {
  clientGroups,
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
      if (
        valuesOf(cluster.notes).some(
          ({ fault, timeUs }) => fault?.missed !== undefined && timeUs <= view.untilUs,
        )
      )
        return `no fault or load change took effect${before}`;
      return toUs < Infinity
        ? `no fault or load change starts${before}`
        : (cluster.spec.lateFaults ?? 0) > 0
          ? "no fault or load change starts before the end of the run"
          : "the run has no fault or load change";
    }
    if (recovery.kind !== "inconclusive") return undefined;
    if (toUs > cluster.spec.untilUs) return recovery.reason;
    // A longer run does not extend a time span with an explicit end, so advise increasing `to`.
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
    description: `Time from the end of a fault until the system has recovered; with several faults, the longest such time. A reconfiguration or load change counts as a fault. Of several faults in one incident, those that neither degrade the system on their own nor clearly prolong the outage are ignored, and the others count as one if they overlap. A later fault does not restart the time unless the system was normal before it. ${CRITERIA}. None if it does not recover, if the run is inconclusive, if a longer run gives a very different time, or if it has too many faults.`,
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
    unit: "1 or 0",
    description: `1 if the system recovers after the last fault, reconfiguration or load change; 0 if it stays degraded and is not improving. ${CRITERIA}. None if the run has no fault or is inconclusive, for example while a backlog is still draining.`,
    compute(view) {
      const kind = recoveryOfView(view)?.kind;
      return kind === "recovered" ? 1 : kind === "not-recovered" ? 0 : null;
    },
  },
];

/** Returns the length of the observation if the system is known not to have recovered within it. */
function degradedForUs(recovery: Recovery | undefined): number | undefined {
  if (recovery?.kind === "inconclusive") return recovery.overloadedForUs;
  return recovery?.kind === "not-recovered" ? recovery.withinUs : undefined;
}

/** Returns the recovery time and the endpoints of its uncertainty ranges. */
function possibleTimesUs({
  faultEndUs,
  busyPeriod,
  recoveryTimeUs,
  minRecoveryTimeUs,
  lookahead,
}: Recovered): number[] {
  const timesUs = [
    recoveryTimeUs,
    minRecoveryTimeUs ?? recoveryTimeUs,
    lookahead?.recoveryTimeUs ?? recoveryTimeUs,
  ];
  if (busyPeriod !== undefined) timesUs.push(busyPeriod.fromUs - faultEndUs, busyPeriod.toUs - faultEndUs);
  return timesUs;
}

/** Returns the range of a recovery time that the verdict reports as uncertain or as an upper bound. */
function boundsOfTime(recovery: Recovered): Bounds | undefined {
  const { busyPeriod, resolutionUs, lookahead } = recovery;
  if (resolutionUs === undefined && lookahead === undefined && busyPeriod === undefined) return undefined;
  const timesUs = possibleTimesUs(recovery);
  return {
    low: Math.min(...timesUs) / 1000,
    high: Math.max(...timesUs) / 1000,
    reason:
      busyPeriod !== undefined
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
  // Unlike `view.fromUs`, this distinguishes `from 0s` from no `from`.
  const fromUs = view.part?.fromUs;
  const known = verdicts.get(whole) ?? new Map<string, Recovery | undefined>();
  verdicts.set(whole, known);
  const span = `${fromUs ?? ""} ${untilUs}`;
  if (!known.has(span)) known.set(span, analyzeSpan(whole, fromUs, untilUs));
  return known.get(span);
}

/**
 * Returns the recovery verdict of a time span. Timers, outages and in-flight requests are known only at the end of a
 * run, so a span that ends earlier is simulated again up to its end.
 */
function analyzeSpan(whole: RunView, fromUs: number | undefined, endUs: number): Recovery | undefined {
  // A time span excludes its end time, so it also excludes a fault that starts at that time.
  const endsAtFault =
    endUs < whole.untilUs && disturbancesOf(whole.cluster, endUs).some((one) => one.fromUs === endUs);
  const toUs = endsAtFault ? endUs - 1 : endUs;
  let view = whole;
  if (toUs < whole.untilUs) {
    const cluster = createControl(whole.cluster, { ...whole.cluster.spec, untilUs: toUs }, FAULT_END_NOTES);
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
  return fromUs === undefined ? analyze(view, undefined, toUs) : analyzeFrom(view, fromUs, toUs);
}

/** Returns the verdict of a time span with `from`. The recovery time is measured from that time. */
function analyzeFrom(view: RunView, fromUs: number, toUs: number): Recovery | undefined {
  const all = disturbancesOf(view.cluster, toUs);
  const effective = all.filter((one) => one.hadEffect);
  const startsUs = (effective.length > 0 ? effective : all).map((one) => one.fromUs).sort((a, b) => a - b);
  // The time before the first fault is the baseline, not a recovery.
  const startUs = Math.max(fromUs, startsUs[0] ?? 0);
  const recovery = analyze(view, startUs, toUs);
  if (recovery?.kind !== "recovered") return recovery;
  const normalUs = startUs + recovery.recoveryTimeUs;
  // A recovery from an earlier fault does not cover a later one.
  if (startsUs.some((us) => us > normalUs)) {
    const last = analyze(view, undefined, toUs);
    if (last?.kind !== "recovered") return last;
  }
  // If the first fault did no harm, measure only the degradation before that fault, such as a cold start.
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

/** A run whose recovery verdict is being checked. `fromUs` is the metric's `from` clause, if it has one. */
interface Analysis extends CheckedRun {
  readonly view: RunView;
  readonly fromUs: number | undefined;
}

/**
 * Analyzes each subgraph (connected component of the call graph) separately. Returns the worst verdict or, if all have
 * recovered, the one with the longest recovery time.
 */
function analyze(view: RunView, fromUs: number | undefined, toUs: number): Recovery | undefined {
  const { cluster, extraRuns } = view;
  if (cluster.samples.nextUs === Infinity) return undefined;
  const run: Analysis = { view, cluster, fromUs, options: extraRuns, cachedRuns: new Map() };
  const isAffected = (one: RecoveryEvidence): boolean => one.isDisturbed && !one.isWithoutEffect;
  // Sort the longest observation first. Break ties by name, so that the order in the scenario does not matter.
  const firstName = ({ names }: RecoveryEvidence): string => Array.from(names).sort()[0] ?? "";
  const subgraphs = findSubgraphs(cluster.nodes)
    .flatMap((names) => recoveryEvidence(cluster, names, fromUs, toUs) ?? [])
    .sort(
      (a, b) =>
        Number(isAffected(b)) - Number(isAffected(a)) ||
        a.faultEndUs - b.faultEndUs ||
        (firstName(a) < firstName(b) ? -1 : 1),
    );
  /**
   * Returns whether to leave a subgraph out of the recovery time and the reported impact. This applies if it has
   * nothing to recover from while another subgraph does.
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
    // A metric with `from` also measures degradation that no fault causes. The control run has that degradation too, so
    // matching the control run from the start of the span does not count as a recovery.
    const isExplicit = fromUs !== undefined && compared.matchesControlUs?.[0] === fromUs;
    const evidence = isExplicit ? withLatencies(subgraph, compared) : compared;
    const signals = analyzeRecovery(evidence);
    // Skip a subgraph without a fault unless it is degraded. If it is, the run has not recovered.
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
  const longest = longestOf(recovered);
  const stragglers = worstStragglers([longest, ...recovered].map((one) => one.stragglers));
  const lastRecoveryUs = Math.max(...recovered.map((one) => one.lastRecoveryUs ?? normalUsOf(one)));
  const counted = subgraphs.filter((one) => !isExempt(one));
  const intervals = counted.flatMap((subgraph) => subgraph.intervals);
  // Find the faults to use for deciding whether clients were idle during the faults. Leave out load changes and client
  // pauses if possible, because they may be why the clients were idle.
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
  const impact = describeImpact(
    counted.flatMap(({ groups }) => groups),
    intervals.reduce((us, one) => Math.min(us, one.fromUs), lastRecoveryUs),
    lastRecoveryUs,
  );
  const omitsRequests = subgraphs.some(
    (one) => isExempt(one) && countRequests(one, 0, Infinity, "requests") > 0,
  );
  return {
    ...(impact !== undefined && {
      impact: omitsRequests ? `${impact} (not counting systems that no fault affected)` : impact,
    }),
    ...(isIdle && { idleSpan: span }),
    ...longest,
    ...Object.fromEntries(clauses),
    ...(stragglers && { stragglers }),
    ...(recovered.some((verdict) => verdict.hasLastingFault) && { hasLastingFault: true }),
    ...(lastRecoveryUs > normalUsOf(longest) && { lastRecoveryUs }),
    ...(recovered.some((verdict) => verdict.coversLastFaultOnly) && { coversLastFaultOnly: true }),
    ...(asyncSystems.length > 0 && { asyncSystems }),
    ...(unmeasured.length > 0 && { unmeasuredReplication: unmeasured }),
  };
}

/**
 * Returns the longest recovery among independent subgraphs, preferring the latest on a tie. Its uncertainty range is
 * adjusted to bound the maximum of all their recovery times.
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
  return {
    ...longest,
    ...(lookahead && { lookahead }),
    ...(busyPeriod && { busyPeriod: { ...busyPeriod, fromUs: faultEndUs + minUs } }),
    ...(longest.minRecoveryTimeUs !== undefined && { minRecoveryTimeUs: minUs }),
  };
}

/**
 * Returns whether a subgraph without a fault is clearly degraded, or still has an abnormal signal when the run is
 * continued past its end.
 */
function staysDegraded(run: Analysis, evidence: RecoveryEvidence, signals: Recovery): boolean {
  const abnormal = findAbnormalSignals(evidence);
  if (abnormal.some(({ state }) => state === "degraded" || state === "growing")) return true;
  if (abnormal.length === 0 && !mayChange(signals, evidence, run.cluster)) return false;
  const canContinue = evidence.endUs === run.cluster.spec.untilUs;
  return findAbnormalSignals(canContinue ? continueRun(run, evidence, signals).latest : evidence).length > 0;
}

/**
 * Adds bounds to a recovery time that is uncertain because of coarse samples, busy periods or random failures. If the
 * baseline is too low to measure the recovery against, returns an inconclusive verdict instead.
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
 * Adds the subgraph's names to an inconclusive reason, since a statement such as "all signals are normal" may not hold
 * for other subgraphs.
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
 * Replaces the recovery time since the last fault with the longest recovery time of any incident. Does so both for the
 * verdict and for its `lookahead`, the result of continuing the run past its end.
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
  // If the recovery time is 0, no particular fault caused it, so report the last fault.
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
 * Checks the verdict from a subgraph's signals against two more runs: the control run (without the faults) and the
 * lookahead (a continuation past the end).
 */
function checkVerdict(run: Analysis, evidence: RecoveryEvidence, signals: Recovery): Recovery {
  const { cluster } = run;
  const canContinue = evidence.endUs === cluster.spec.untilUs;
  // The lookahead omits further repetitions of a repeating fault, so it cannot confirm a verdict that those repetitions
  // can reverse.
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
      ? inconclusive(evidence, `${signals.reason}, but ${undo}`)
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
        `${signals.reason}, but ${respite}, and the system also degrades without the fault`,
        { text: "Remove that cause to get a healthy baseline", needsLongerRun: false },
      );
  }
  // A plateau is a symptom that neither improves nor worsens. For a plateau, the lookahead only improves the advice, so
  // experiments (`sampling: "recovery"`) skip it to save time. Exception: once the load has ended, only the lookahead
  // can show whether a longer run helps.
  const isPlateau =
    signals.kind === "inconclusive" &&
    signals.plateau !== undefined &&
    (cluster.spec.sampling !== "recovery" || !evidence.hasLoadLeft);
  const checked =
    canContinue && (isPlateau || mayChange(signals, evidence, cluster))
      ? lookAhead(run, evidence, signals)
      : signals;
  return withControlSymptom(checked, controlSymptom);
}

/**
 * Handles a verdict that would be "no recovery" if it were not for a pending action, such as an election timeout.
 * Continues the run, and decides the verdict if the action completes in that time.
 */
function awaitPendingAction(run: Analysis, evidence: RecoveryEvidence, signals: Recovery): Recovery {
  const settled = { ...evidence, pendingAction: undefined };
  const presumed = analyzeRecovery(settled);
  if (presumed.kind !== "not-recovered") return signals;
  const continuation = continueRun(run, evidence, presumed);
  const { cluster, latest, later, countdown, stop } = continuation;
  if (stop !== undefined || latest.endUs < LOOKAHEAD_FACTORS.at(-1)! * evidence.endUs) return signals;
  if (later.kind === "not-recovered" && laterRateChange(cluster, latest) === undefined) {
    const control = compareWithControl(run, settled);
    if ("advice" in control) return signals;
    if (control.isAsDegraded) return notCausedByFault(evidence, presumed.reason, control);
    if (countdown !== undefined)
      return withdrawForCountdown(evidence, presumed, formatHorizon(cluster, latest.endUs), countdown);
    return withControlSymptom(withoutLaterRespite(evidence, presumed, continuation), control.symptom);
  }
  if (later.kind !== "inconclusive") return signals;
  const isStillPending = analyzeRecovery({ ...latest, pendingAction: undefined }).kind === "not-recovered";
  if (isStillPending)
    return inconclusive(
      evidence,
      `${presumed.reason}; a signal is still outside its limits if the run continues to ${formatHorizon(cluster, latest.endUs)}, but ${latest.pendingAction!}`,
      {
        text: "Increase run.until",
        needsLongerRun: true,
      },
    );
  // If the pending action completed during the continuation, it no longer explains why the verdict is undecided. Report
  // the continuation's reason instead.
  return later.needsLongerRun && latest.pendingAction !== undefined
    ? signals
    : {
        ...later,
        faultEndUs: evidence.faultEndUs,
        reason: `${presumed.reason}; if the run continues to ${formatHorizon(cluster, latest.endUs)}, ${later.reason}`,
      };
}

/** Changes "no recovery" to inconclusive if the continued run has a healthy period before it ends in another outage. */
function withoutLaterRespite(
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

/** Makes a verdict inconclusive because a run that had to confirm it did not finish. */
function withdrawUnchecked(
  evidence: RecoveryEvidence,
  recovery: Recovery,
  { reason, advice }: Stop,
): Recovery {
  const now = recovery.kind === "not-recovered" ? recovery.reason : "all signals are normal";
  return inconclusive(evidence, `${now}, but this is unconfirmed because ${reason}`, {
    text: advice,
    needsLongerRun: false,
  });
}

/**
 * Makes a verdict inconclusive because a reaction that can reverse it, such as a failover, is still pending at the end
 * of the lookahead.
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
 * Returns an inconclusive verdict for a degradation that also occurs in the control run.
 *
 * @param context - A prefix for the finding if it comes from the lookahead.
 */
function notCausedByFault(
  evidence: RecoveryEvidence,
  reason: string,
  control: Comparison,
  context = "",
): Recovery {
  const { symptom, overload, isAlwaysOverloaded = false, isOverloadedFromStart = false } = control;
  // A growing backlog explains the client-visible symptoms, so report it instead.
  const finding =
    overload === undefined
      ? `${reason}, but much the same happens without the fault${symptom === undefined ? "" : `: ${symptom}`}`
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

/** A backlog of this length at the end of a run may be the start of a slow overload. */
const SUSPICIOUS_BACKLOG = 20;
/** A system that failed more than this fraction of its requests before the fault may do so again. */
const MAX_HEALTHY_FAILURES = 0.02;

/**
 * Returns whether a longer run could reverse a verdict.
 *
 * - "Recovered" is final if the system is idle.
 * - "Not recovered" is final if new requests sustain the overload and no adaptive mechanism, such as a circuit breaker,
 *   can reduce it.
 * - "Not recovered" is never final while a node is stopped or the network is impaired, because a failover can still end
 *   the overload.
 */
function mayChange({ kind }: Recovery, evidence: RecoveryEvidence, cluster: Cluster): boolean {
  const { systems, isLasting, pendingAction } = evidence;
  if (kind === "recovered")
    return (
      isLasting ||
      evidence.hasUnusedFault ||
      unconfirmedRequests(evidence) !== undefined ||
      pendingAction !== undefined ||
      laterRateChange(cluster, evidence) !== undefined ||
      stuckCalls(cluster, evidence) !== undefined ||
      hasHangingRequest(evidence) ||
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
 * Returns whether a time is in or after the last quarter of the observation. A peak that late can be mistaken for a
 * random peak.
 */
function isLate(timeUs: number, { faultEndUs, endUs }: RecoveryEvidence): boolean {
  return timeUs > endUs - (endUs - faultEndUs) / 4;
}

/**
 * Describes calls that have held capacity for the entire second half of the observation, such as those lost in a crash.
 */
function stuckCalls(cluster: Cluster, { names, faultEndUs, endUs }: RecoveryEvidence): string | undefined {
  return hangingCalls(cluster, -Infinity, (faultEndUs + endUs) / 2, names);
}

/**
 * Returns whether a call has been in flight for a quarter of the observation. The retries of such a call may still be
 * adding load left over from the fault, even after its client has timed out. That load disappears when the retries end.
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
 * `isCollapsing` requires a backlog to grow by more than this many standard deviations, estimated as the square root of
 * the number of requests. Smaller growth can be random fluctuation in a backlog that is really draining.
 */
const MIN_GROWTH_DEVIATIONS = 10;

/** Returns whether most recent requests have failed while a backlog keeps growing far faster than chance explains. */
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
 * Returns whether the backlog from the faults may have drained in the continued run (`latest`). All of these must hold:
 *
 * - No fault is permanent.
 * - The continued run ends with a busy but stable queue.
 * - It ends with few failures, or significantly fewer than the original run had.
 */
function mayHaveDrained(initial: RecoveryEvidence, latest: RecoveryEvidence): boolean {
  const lateFailures = (one: RecoveryEvidence): number =>
    failureRate(one, (one.faultEndUs + one.endUs) / 2, one.endUs);
  return (
    !latest.isLasting &&
    hasBusyQueue(latest) &&
    lateFailures(latest) <= Math.max(MAX_HEALTHY_FAILURES, lateFailures(initial) / MAX_FACTOR) &&
    findGrowingBacklog(latest.systems, latest.sampleTimesUs, latest.endUs) === undefined
  );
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
 * Returns whether a client group has finished its load and most of its requests in the last second of that load did not
 * succeed.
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

/** Multiples of a run's duration at which a continuation is analyzed. */
const LOOKAHEAD_FACTORS = [2, 4, 10];
/**
 * A continued run counts as a runaway once it has executed this multiple of the original run's events, and at least
 * `CHEAP_EVENTS` more than the original.
 */
const RUNAWAY_FACTOR = 20;
/**
 * The number of events that a continuation may always execute, even if it only improves the advice of an inconclusive
 * verdict.
 */
const CHEAP_EVENTS = 1_000_000;

/** Two recovery times agree if the longer is at most twice the shorter plus this slack. */
const RECOVERY_TIME_SLACK_US = 1_000_000;

interface Continuation {
  readonly cluster: Cluster;
  readonly latest: RecoveryEvidence;
  readonly later: Recovery;
  /**
   * A description of an action, such as an ejection or a failover, that a node is still counting down to at the end of
   * the continuation.
   */
  readonly countdown?: string | undefined;
  /** Set if the continuation stopped before it could confirm or reverse the verdict. */
  readonly stop?: Stop;
}

/**
 * Continues a copy of a run past its end, until one of these happens:
 *
 * - The verdict is reversed.
 * - The system has not recovered and reaches the event limit (see `RUNAWAY_FACTOR`).
 * - The run reaches the last of `LOOKAHEAD_FACTORS`.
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
    const cluster = run.cachedRuns.get(key) ?? copyOf({ ...run.view, cluster: reached.cluster }, untilUs);
    run.cachedRuns.set(key, cluster);
    let stop = runExtra("lookahead", cluster, run.options, untilUs, maxEvents);
    if (stop !== undefined && !isRequired) break;
    for (;;) {
      // An interruption before the first event leaves nothing new to analyze.
      if (stop !== undefined && cluster.nowUs <= reached.latest.endUs && !stop.isAtMaxEvents)
        return { ...reached, stop };
      const endUs = stop === undefined ? untilUs : Math.max(cluster.nowUs, reached.latest.endUs);
      const latest = withLaterLatencies(
        { ...run, cluster },
        recoveryEvidence(cluster, initial.names, run.fromUs, endUs)!,
        initial,
      );
      // A fault that takes effect after the end of the run is a new incident.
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
 * Returns the verdict of a continued run. If the original verdict is "recovered" but the continuation is inconclusive
 * or has a longer recovery time, recomputes it without the peaks that also occur in a control run.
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
    // A fault that is undone after the end of the run is not permanent. The signals after the undo say nothing about
    // the system while the fault was active.
    const faultEndUs = faultEndIn(cluster, initial);
    if (faultEndUs > initial.endUs) return analyzeRecovery({ ...initial, faultEndUs });
    const undo = scheduledUndo(cluster, initial);
    if (undo !== undefined) return inconclusive(initial, `all signals are normal, but ${undo}`);
  }
  if (stop !== undefined && later.kind === recovery.kind) return withdrawUnchecked(initial, recovery, stop);
  const horizon = formatHorizon(cluster, latest.endUs);
  // Whether the continued run ended before the longest duration in `LOOKAHEAD_FACTORS`.
  const stoppedEarly = latest.endUs < LOOKAHEAD_FACTORS.at(-1)! * initial.endUs;
  if (recovery.kind === "recovered" && later.kind === "recovered") {
    // The absence of successful requests is not evidence of health, unless a load change explains it.
    const unconfirmed = latest.isLoadChanged ? undefined : unconfirmedRequests(latest);
    if (unconfirmed !== undefined && (stoppedEarly || latest.hasUnusedFault || latest.hasLastingFault))
      return inconclusive(initial, `${unconfirmed}, even if the run continues to ${horizon}`);
    // A timer that the fault triggered may fire only after the lookahead, so its effect is untested. Examples are a
    // wave of retries in backoff, and a timeout that the fault prevents from being reset. Ignore timers set at the very
    // start of the run, which cannot be due to the fault.
    const timer = pendingTimer(
      cluster,
      initial.names,
      (sinceUs) =>
        sinceUs >= Math.min(1, initial.faultStartUs) && sinceUs <= (initial.faultEndUs + initial.endUs) / 2,
    );
    if (timer !== undefined)
      return inconclusive(initial, `all signals are normal, but ${timer} ${MAY_BE_UNRELATED}`);
    // Stuck calls reduce capacity, and an overload of a few percent can take longer to show than any lookahead. To be
    // safe, withdraw the verdict if there is also a standing backlog, which indicates a lack of headroom.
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
    if (countdown !== undefined) return withdrawForCountdown(initial, recovery, horizon, countdown);
    const [nowUs, laterUs] = [recovery.recoveryTimeUs, later.recoveryTimeUs];
    // Waves of retries look like random peaks until they have ended.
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
    // If the baseline has few requests, the continuation estimates normal latency better than the original run. In that
    // case, tolerate a smaller difference between their recovery times.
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
  // If clients keep failing until their load ends, the continuation has no more failures to observe. That is not a
  // recovery.
  const hasEndedInFailure = latest.groups.some((group) => blocked.has(group.name) && endsInFailure(group));
  if (
    blocked.size > 0 &&
    (later.kind === "not-recovered" || (later.kind === "inconclusive" && hasEndedInFailure))
  )
    return recovery;
  // A continuation that hit the event limit stopped early, so it may not have reached a planned rate change.
  const unreached = laterRateChange(cluster, latest);
  if (recovery.kind === "not-recovered" && later.kind === "not-recovered" && unreached !== undefined)
    return inconclusive(initial, `${recovery.reason}, but ${unreached}`);
  if (countdown !== undefined && recovery.kind === "not-recovered" && later.kind === "not-recovered")
    return withdrawForCountdown(initial, recovery, horizon, countdown);
  const isConfirmed = later.kind === recovery.kind && later.kind !== "inconclusive";
  if (
    later === recovery ||
    (isConfirmed && !(later.kind === "not-recovered" && mayHaveDrained(initial, latest)))
  )
    return withoutLaterRespite(initial, recovery, continuation);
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
        : withoutLaterRespite(initial, recovery, continuation);
  }
  const isReversal = recovery.kind !== "inconclusive" || later.kind === "recovered";
  const hasContrast = [now, later.kind === "recovered" ? "" : later.reason].some((text) =>
    text.includes(", but "),
  );
  const continued = `${now}${isReversal && !hasContrast ? ", but" : ";"} if the run continues to ${horizon}`;
  // Report only the continuation's signals, not a verdict: a real run of that length would get its own lookahead, which
  // may change the verdict. The signals are conclusive, so advise a longer run even if the clients have finished.
  const runLonger = { text: "Increase run.until", needsLongerRun: true };
  if (later.kind === "not-recovered")
    return inconclusive(initial, `${continued}, ${later.reason}`, runLonger);
  if (later.kind === "recovered") {
    // Do not claim that the symptom has ended. A longer observation may just tolerate a signal level that the shorter
    // one rejects, or contain a rare symptom less often.
    const outcome =
      normalUsOf(later) >= initial.endUs
        ? `the signals are within their limits from ${formatInstant(normalUsOf(later))} until then`
        : "the evidence of a degradation is no longer significant";
    return inconclusive(initial, `${continued}, ${outcome}`, runLonger);
  }
  // The continuation's reason already ends with its own advice.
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
