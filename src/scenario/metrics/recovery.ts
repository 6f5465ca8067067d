import { formatDuration, formatTime } from "../../base/index.ts";
import type { Cluster } from "../../cluster/index.ts";
import {
  analyzeRecovery,
  blockedByOutage,
  countInFlight,
  findGrowingBacklog,
  findStandingBacklog,
  hasHangingRequest,
  inconclusive,
  splitEvidence,
  sumBins,
  type ClientGroupEvidence,
  type Recovery,
  type RecoveryEvidence,
} from "../../metrics/index.ts";
import { compareWithControl, harmComparedWithControl } from "./control-run.ts";
import { runExtra, type Stop } from "./extra-run.ts";
import { copyOf } from "./follow-up.ts";
import { rightCensored, type Metric, type RunView } from "./metric.ts";
import { hangingCalls, laterRateChange, recoveryEvidence, unconfirmedRequests } from "./recovery-evidence.ts";

const CRITERIA =
  "A system has recovered when, for every client group and operation, goodput is at least 95% of the rate of new requests and mean " +
  "and tail latency are within 3 times their baselines, and every backlog is back near its baseline (see recovery.md). `from` replaces the end of the last fault";

const common = {
  hasWindow: true,
  readsRecovery: true,
  whyUnknown(view: RunView): string | undefined {
    const recovery = recoveryOfView(view);
    return recovery?.kind === "inconclusive" ? recovery.reason : undefined;
  },
} as const;

export const recoveryMetrics: readonly Metric[] = [
  {
    ...common,
    name: "recovery-time",
    unit: "ms",
    says: `Time from the end of the last fault until the system has recovered. A reconfiguration or load change counts as a fault, unless it follows one as a mitigation. ${CRITERIA}. None if it does not recover or the run is inconclusive.`,
    compute(view) {
      const recovery = recoveryOfView(view);
      return recovery?.kind === "recovered" ? recovery.recoveryTimeUs / 1000 : null;
    },
    bounds: rightCensored((view) => {
      const recovery = recoveryOfView(view);
      return recovery?.kind === "not-recovered" ? recovery.withinUs : undefined;
    }),
  },
  {
    ...common,
    name: "comes-back",
    unit: "1 or 0",
    says: `1 if the system recovers after the last fault, reconfiguration or load change; 0 if it stays degraded and is not improving. ${CRITERIA}. None if the run has no fault or is inconclusive, for example while a backlog is still draining.`,
    compute(view) {
      const kind = recoveryOfView(view)?.kind;
      return kind === "recovered" ? 1 : kind === "not-recovered" ? 0 : null;
    },
  },
];

/** Verdicts by the whole view of a run and the time span: the metrics, the claims and the result all need the same one. */
const verdicts = new WeakMap<RunView, Map<string, Recovery | undefined>>();

/** Returns the recovery verdict of a run or of a time span of it; undefined if it has no fault, no load, or no samples. */
export function recoveryOfView(view: RunView): Recovery | undefined {
  const { untilUs, whole = view } = view;
  // Unlike `view.fromUs`, this distinguishes `from 0s` from no `from`.
  const fromUs = view.part?.fromUs;
  const known = verdicts.get(whole) ?? new Map<string, Recovery | undefined>();
  verdicts.set(whole, known);
  const span = `${fromUs ?? ""} ${untilUs}`;
  if (!known.has(span)) known.set(span, analyze(whole, fromUs, untilUs));
  return known.get(span);
}

function analyze(run: RunView, fromUs: number | undefined, toUs: number): Recovery | undefined {
  const { cluster } = run;
  const evidence = cluster.samples.nextUs === Infinity ? undefined : recoveryEvidence(cluster, fromUs, toUs);
  if (evidence === undefined) return undefined;
  const recovery = analyzeRecovery(evidence);
  let controlSymptom: string | undefined;
  if (recovery.kind === "not-recovered") {
    const control = compareWithControl(cluster, evidence, run.extraRuns);
    if ("advice" in control) return unchecked(recovery, control);
    if (control.isAsDegraded) return notCausedByFault(recovery, recovery.reason);
    controlSymptom = control.symptom;
  }
  // For a plateau, the lookahead only improves the advice. That is not worth its cost in the many runs of an experiment.
  const isPlateau =
    recovery.kind === "inconclusive" &&
    recovery.plateau !== undefined &&
    cluster.spec.sampling !== "recovery";
  const checked =
    toUs === cluster.spec.untilUs && (isPlateau || mayChange(recovery, evidence, cluster))
      ? lookAhead(run, fromUs, evidence, recovery)
      : recovery;
  return checked.kind === "not-recovered" && controlSymptom !== undefined
    ? { ...checked, reason: `${checked.reason}; even without the fault, ${controlSymptom}` }
    : checked;
}

/** Withdraws a verdict because a check that it requires did not finish. */
function unchecked(recovery: Recovery, { reason, advice }: Stop): Recovery {
  const now = recovery.kind === "not-recovered" ? recovery.reason : "all signals are normal";
  return inconclusive(recovery, `${now}, but this is unconfirmed because ${reason}`, {
    text: advice,
    needsLongerRun: false,
  });
}

function notCausedByFault(recovery: Recovery, symptom: string): Recovery {
  return inconclusive(recovery, `${symptom}, but the same happens without the fault`, {
    text: "Remove that cause to get a healthy baseline",
    needsLongerRun: false,
  });
}

/** A backlog of this length at the end of a run may be the start of a slow overload. */
const SUSPICIOUS_BACKLOG = 20;
/** A system that failed more than this fraction of its requests before the fault may do so again. */
const MAX_HEALTHY_FAILURES = 0.02;

/**
 * Whether a longer run can plausibly reverse a verdict. It cannot if the system is idle, or in a storm that new requests sustain, with no defense.
 * While a node is down or the network is impaired, a failover can end even such a storm.
 */
function mayChange({ kind }: Recovery, evidence: RecoveryEvidence, cluster: Cluster): boolean {
  const { systems, isLasting, pendingAction } = evidence;
  if (kind === "recovered")
    return (
      isLasting ||
      evidence.hasUnusedFault ||
      unconfirmedRequests(evidence) !== undefined ||
      pendingAction !== undefined ||
      laterRateChange(cluster) !== undefined ||
      stuckCalls(cluster, evidence) !== undefined ||
      hasHangingRequest(evidence) ||
      splitEvidence(evidence).some((part) =>
        failsMore(part, 0, evidence.faultStartUs, MAX_HEALTHY_FAILURES),
      ) ||
      systems.some(({ backlog }) => backlog.at(-1)! >= SUSPICIOUS_BACKLOG)
    );
  if (kind === "inconclusive") return false;
  return (
    cluster.nodes.some(({ status }) => status !== "up") ||
    cluster.network.conditions.length > 0 ||
    !isCollapsing(evidence) ||
    hasLongCalls(cluster, evidence) ||
    laterRateChange(cluster) !== undefined ||
    cluster.nodes.some(({ program, state }) => state !== undefined && program.isAdaptive?.(state) === true)
  );
}

/** Describes calls that have held capacity for the whole second half of the observation, such as those that a crash lost. */
function stuckCalls(cluster: Cluster, { faultEndUs, endUs }: RecoveryEvidence): string | undefined {
  return hangingCalls(cluster, -Infinity, (faultEndUs + endUs) / 2);
}

/**
 * Whether a call has lasted for a quarter of the observation. Its retries may still carry the load of the fault, even after its
 * client has timed out, and that load ends when they do.
 */
function hasLongCalls(cluster: Cluster, { groups, faultEndUs, endUs }: RecoveryEvidence): boolean {
  const beforeUs = endUs - (endUs - faultEndUs) / 4;
  return (
    hangingCalls(cluster, -Infinity, beforeUs) !== undefined ||
    groups.some(({ operations }) =>
      Array.from(operations.values()).some(({ byStart }) => countInFlight(byStart, 0, beforeUs) > 0),
    )
  );
}

/** A backlog that grows by less than this multiple of the square root of its throughput can be a random walk with a downward drift. */
const MIN_GROWTH_DEVIATIONS = 10;

/** Whether most recent requests have failed while a backlog keeps growing, by far more than chance explains. */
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
    failsMore(evidence, fromUs, endUs, 0.5) &&
    findGrowingBacklog(backlogs, sampleTimesUs, endUs) !== undefined
  );
}

/** Whether more than a fraction of the requests that completed in a time span have failed. */
function failsMore({ groups }: RecoveryEvidence, fromUs: number, toUs: number, fraction: number): boolean {
  const excess = groups
    .flatMap(({ operations }) => Array.from(operations.values()))
    .map(({ byEnd }) => sumBins(byEnd, fromUs, toUs))
    .reduce((sum, { failed, requests }) => sum + failed - fraction * requests, 0);
  return excess > 0;
}

/** Whether a client group has finished its load, and most of its requests in the last second of that load did not succeed. */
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
/** A continuation with this multiple of the run's events, and at least `CHEAP_EVENTS` more, has a runaway rate of events. */
const RUNAWAY_FACTOR = 20;
/** The events that a continuation may always take, even if it only improves the advice of an inconclusive verdict. */
const CHEAP_EVENTS = 1_000_000;

/** Two recovery times agree if the longer one is at most twice the shorter one plus this, µs. */
const RECOVERY_TIME_SLACK_US = 1_000_000;

interface Continuation {
  readonly cluster: Cluster;
  readonly latest: RecoveryEvidence;
  readonly later: Recovery;
  /** Given if it ended before it could confirm or reverse the verdict. */
  readonly stop?: Stop;
}

/** Continues a copy of a run until its verdict is reversed, it runs away in a collapse, or it has the last of `LOOKAHEAD_FACTORS`. */
function continueRun(
  run: RunView,
  fromUs: number | undefined,
  initial: RecoveryEvidence,
  recovery: Recovery,
): Continuation {
  const { events, spec } = run.cluster;
  const isRequired = recovery.kind !== "inconclusive";
  let maxEvents = Math.max(events + CHEAP_EVENTS, isRequired ? RUNAWAY_FACTOR * events : 0);
  let reached: Continuation = { cluster: run.cluster, latest: initial, later: recovery };
  for (const factor of LOOKAHEAD_FACTORS) {
    if (factor * events > maxEvents) break;
    const untilUs = factor * spec.untilUs;
    const cluster = copyOf({ ...run, cluster: reached.cluster }, untilUs);
    let stop = runExtra("lookahead", cluster, run.extraRuns, untilUs, maxEvents);
    if (stop !== undefined && !isRequired) break;
    for (;;) {
      // An interruption before the first event leaves nothing new to analyze.
      if (stop !== undefined && cluster.nowUs <= reached.latest.endUs && !stop.isAtMaxEvents)
        return { ...reached, stop };
      const latest = recoveryEvidence(
        cluster,
        fromUs,
        stop === undefined ? untilUs : Math.max(cluster.nowUs, reached.latest.endUs),
      )!;
      // A fault after the end of the run is a new incident.
      if (latest.lastStartUs > initial.endUs) return reached;
      const later = analyzeRecovery(latest);
      const isReversed = later.kind !== recovery.kind && later.kind !== "inconclusive";
      if (isReversed || (stop?.isAtMaxEvents === true && later.kind === "not-recovered"))
        return { cluster, latest, later };
      if (stop === undefined) {
        reached = { cluster, latest, later };
        break;
      }
      if (!stop.isAtMaxEvents) return { ...reached, stop };
      maxEvents *= 2;
      stop = runExtra("lookahead", cluster, run.extraRuns, untilUs, maxEvents);
    }
  }
  return reached;
}

/**
 * Checks a verdict against a continuation of the run. Slow processes, such as a leak, a pending wave of retries or a retry budget
 * that is running out, can reverse it without a trace in the signals so far. The verdict becomes inconclusive if they do.
 * An inconclusive verdict stays so, and says whether a longer run helps.
 */
function lookAhead(
  run: RunView,
  fromUs: number | undefined,
  initial: RecoveryEvidence,
  recovery: Recovery,
): Recovery {
  const { cluster, latest, later, stop } = continueRun(run, fromUs, initial, recovery);
  if (stop !== undefined && later.kind === recovery.kind) return unchecked(recovery, stop);
  // A lookahead that was cut short leaves longer runs untried.
  const isCutShort = latest.endUs < LOOKAHEAD_FACTORS.at(-1)! * initial.endUs;
  if (recovery.kind === "recovered" && later.kind === "recovered") {
    // Silence is no evidence of health, unless a load change explains it.
    const [unconfirmed] = splitEvidence(latest).flatMap((part) =>
      part.isLoadChanged ? [] : (unconfirmedRequests(part) ?? []),
    );
    if (unconfirmed !== undefined && (isCutShort || latest.hasUnusedFault || latest.hasLastingFault))
      return inconclusive(recovery, unconfirmed);
    // An overload of a few percent can outlast any lookahead, so the capacity that is left must have room to spare.
    const stuck = stuckCalls(cluster, latest);
    const standing = stuck && findStandingBacklog(latest);
    if (standing !== undefined)
      return inconclusive(recovery, `${stuck!}, and the rest may not cover the load: ${standing}`, {
        text: `Give these calls a timeout${isCutShort ? ", or increase run.until" : ""}`,
        needsLongerRun: isCutShort,
      });
    const isDamaged = latest.hasLastingFault || latest.hasUnusedFault || stuck !== undefined;
    const harm = isDamaged ? harmComparedWithControl(cluster, latest, run.extraRuns) : undefined;
    if (typeof harm === "object") return unchecked(recovery, harm);
    if (harm !== undefined)
      return inconclusive(
        recovery,
        `all signals are near their baseline, but in a run of ${formatDuration(latest.endUs)}, ${harm}`,
        {
          text: "Start the first fault later to get a better baseline",
          needsLongerRun: false,
        },
      );
    const [nowUs, laterUs] = [recovery.recoveryTimeUs, later.recoveryTimeUs];
    const isComparable =
      later.faultEndUs === recovery.faultEndUs && later.resolutionUs === recovery.resolutionUs;
    if (isComparable && Math.max(nowUs, laterUs) > 2 * Math.min(nowUs, laterUs) + RECOVERY_TIME_SLACK_US)
      return { ...recovery, lookahead: { endUs: latest.endUs, recoveryTimeUs: laterUs } };
  }
  const blocked = new Set(recovery.kind === "not-recovered" ? blockedByOutage(initial) : []);
  // Clients that fail until their load ends leave nothing to observe, which is no sign of recovery.
  const haveGivenUp = latest.groups.some((group) => blocked.has(group.name) && endsInFailure(group));
  if (blocked.size > 0 && (later.kind === "not-recovered" || (later.kind === "inconclusive" && haveGivenUp)))
    return recovery;
  // A continuation that ran away did not reach the end of its spec.
  const unreached = laterRateChange(cluster, latest.endUs);
  if (recovery.kind === "not-recovered" && later.kind === "not-recovered" && unreached !== undefined)
    return inconclusive(recovery, `${recovery.reason}, but ${unreached}`);
  if (later === recovery || (later.kind === recovery.kind && later.kind !== "inconclusive")) return recovery;
  const now =
    recovery.kind === "inconclusive"
      ? recovery.plateau!
      : recovery.kind === "not-recovered"
        ? recovery.reason
        : "all signals are normal";
  const horizon = formatDuration(latest.endUs);
  if (later.kind === "not-recovered") {
    const control = compareWithControl(cluster, latest, run.extraRuns);
    if ("isAsDegraded" in control && control.isAsDegraded)
      return notCausedByFault(recovery, `if the run continues to ${horizon}, ${later.reason}`);
  }
  const isReversal = recovery.kind !== "inconclusive" || later.kind === "recovered";
  const continued = `${now}${isReversal && !now.includes(", but ") ? ", but" : ";"} if the run continues to ${horizon}`;
  // The continuation has had no lookahead of its own, so a run of that length may get another verdict. Only its signals are known.
  if (later.kind === "not-recovered") return inconclusive(recovery, `${continued}, ${later.reason}`);
  if (later.kind === "recovered")
    return inconclusive(
      recovery,
      `${continued}, the signals are within their limits from ${formatTime(later.faultEndUs + later.recoveryTimeUs)} until then`,
    );
  // The reason of the continuation ends in its own advice.
  if (later.plateau === undefined)
    return {
      kind: "inconclusive",
      faultEndUs: recovery.faultEndUs,
      reason: `${continued}, ${later.reason}`,
      needsLongerRun: later.needsLongerRun || isCutShort,
    };
  return inconclusive(recovery, `${now}; if the run continues to ${horizon}, ${later.plateau}`, {
    text: "A run of that length does not decide it either. State the acceptable latency and availability in a claim instead",
    needsLongerRun: isCutShort,
  });
}
