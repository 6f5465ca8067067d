import { formatInstant, formatList, formatTime, pluralize, groupDigits } from "../../base/index.ts";

/** A span of virtual time in which no request started, µs. */
export interface Silence {
  readonly fromUs: number;
  readonly toUs: number;
}

/** The requests that were in flight when a system recovered. */
export interface Stragglers {
  readonly atUs: number;
  readonly requests: number;
  /**
   * The number of requests that were in flight at the recovery (`atUs`) and are still in flight at the end of the run.
   */
  readonly inFlight: number;
  /**
   * The time, in microseconds, by which all requests that were in flight at the recovery (`atUs`) had completed. It is
   * the end of the run if some never did.
   */
  readonly untilUs: number;
  /**
   * Set if some requests are in flight from the recovery until the end of the run, and none of their clients has a
   * timeout.
   */
  readonly hasNoTimeout?: true;
}

/** An outage that begins before the first fault. Its times are the start times of the failed requests, µs. */
export interface EarlierOutage {
  readonly fromUs: number;
  readonly toUs: number;
  /** The start of the first fault. */
  readonly faultUs: number;
  /** Whether the outage lasts until that fault. */
  readonly isOngoing: boolean;
}

/** The outage that a recovery reports, in microseconds. */
export interface MainOutage {
  readonly fromUs: number;
  readonly toUs: number;
  /** Set if the outage is not part of the incident that `recoveryTimeUs` describes. */
  readonly isSeparate?: true;
}

/**
 * The verdict on whether a system returns to normal after its last fault, as plain data. Reconfigurations and load
 * changes count as faults here.
 *
 * `faultEndUs` is the virtual time, in microseconds, from which the recovery is measured. It is the end of a fault, or
 * the start if the fault is permanent or, for `recovered`, if a controller ended it. Which fault is used depends on the verdict:
 * - `recovered`: the fault whose recovery took longest.
 * - Other verdicts: the last fault.
 */
export type Recovery =
  | {
      readonly kind: "recovered";
      readonly faultEndUs: number;
      readonly recoveryTimeUs: number;
      /**
       * Names the event at `faultEndUs`, such as `the end of "pause s1"`. Omitted if the recovery time is 0 or is
       * measured from a user-specified `from` time.
       */
      readonly origin?: string;
      /**
       * The number of further faults, reconfigurations or load changes that start between `faultEndUs` and the return
       * to normal, if any. Their durations are included in `recoveryTimeUs`.
       */
      readonly laterFaults?: number;
      /**
       * The measurement that was last to return to normal, such as `the backlog of "api"`. Omitted if the recovery time
       * is 0 or cannot be traced to one measurement, for example because it comes from simulating past the end of the
       * run.
       */
      readonly lastSignal?: string;
      /**
       * Text for the report that states how many requests failed or were unusually slow between the start of the first
       * fault and the last recovery, if any did.
       */
      readonly impact?: string;
      /** The main period in which many requests failed, between the start of the first fault and the last recovery. */
      readonly outage?: MainOutage;
      /** Set if no client request was in flight from the start of the first fault to the end of the last. */
      readonly idleSpan?: { readonly fromUs: number; readonly toUs: number };
      /**
       * The virtual time, in microseconds, at which the system recovered from the run's last fault. `recoveryTimeUs`
       * describes the longest recovery in the run, so this field is set only if that was not the last one.
       */
      readonly lastRecoveryUs?: number;
      /**
       * Set if only the last fault was examined, because the run has too many faults. The recovery from an earlier
       * fault may have taken longer than `recoveryTimeUs`.
       */
      readonly coversLastFaultOnly?: true;
      /** The number of faults in the run. */
      readonly faults: number;
      /** Set if no fault had an effect, so the run shows a healthy system but does not test its recovery. */
      readonly isWithoutEffect?: true;
      /**
       * The backlog sampling interval in microseconds, if it is longer than 100 ms. `recoveryTimeUs` is then an upper
       * bound.
       */
      readonly resolutionUs?: number;
      /**
       * The shortest that the true recovery time can be, µs. Set only if backlog samples are more than 100 ms apart
       * (see `resolutionUs`), so that the recovery may have happened between two samples.
       */
      readonly minRecoveryTimeUs?: number;
      /**
       * Set if no request starts for an unusually long time after the recovery. The system is untested during that
       * time: had a request been sent, it might have failed.
       */
      readonly silence?: Silence;
      /**
       * The longest that the true recovery time can be, µs. Set if a gap in the traffic follows the last failed request,
       * so that `recoveryTimeUs` is only a lower bound.
       */
      readonly maxRecoveryTimeUs?: number;
      /** Set if requests from before the recovery remain in flight long after it, for example in a backoff. */
      readonly stragglers?: Stragglers;
      /** A clause that describes a fault that keeps repeating after the end of the run, if any. */
      readonly repeatingFault?: string;
      /** Set if a fault or reconfiguration is still in force at the end. */
      readonly hasLastingFault?: true;
      /** Set if each of those faults is a `scale` whose size has changed since. */
      readonly isOverridden?: true;
      /** A clause that describes the latest action of a rule, unless it belongs to another incident. */
      readonly ruleAction?: string | undefined;
      /**
       * Text for the report that compares a message loss rate or a mean latency with its value before the fault. Set if
       * a permanent fault or load change leaves the value clearly higher.
       */
      readonly slowdown?: string;
      /**
       * Text for the report that states the mean backlog of a system that closed-loop clients have saturated. These
       * clients slow down with the system, so it looks stable even though one of its queues rarely or never empties.
       */
      readonly saturation?: string;
      /**
       * If set, the report says "Caught up" instead of "Recovered". It lists the systems that process work after
       * acknowledging it, such as queues, and is set only under a permanent fault or reconfiguration. These systems
       * keep up with their load, but each message may take longer than before.
       */
      readonly asyncSystems?: readonly string[];
      /**
       * Caveats, for the verdict's explanation, about replicas that may not have caught up. The analysis ignores
       * replicas that are down, paused or partitioned away, and stores that do not report their replication progress.
       */
      readonly unmeasuredReplication?: readonly string[];
      /** Describes the backlogs that remain at replicas that get no more requests. The verdict does not wait for them. */
      readonly bypassedBacklogs?: readonly string[];
      /** Names the rival leaders if a store ends the run with several, although its clients are served normally. */
      readonly splitBrain?: string;
      /** An outage that began before the first fault. `recoveryTimeUs` does not include it. */
      readonly earlierOutage?: EarlierOutage;
      /**
       * The earliest and the latest virtual time at which the system may have recovered, in microseconds. Set if the
       * end of the fault's effect is hard to tell apart from random peaks in a measurement, such as a queue length.
       * `signal` names that measurement.
       */
      readonly busyPeriod?: { readonly signal: string; readonly fromUs: number; readonly toUs: number };
      /**
       * The recovery time found by simulating past the end of the run, until `endUs`. Set only if it clearly differs
       * from the recovery time measured within the run. `omitsRepetitions` is set if the longer simulation left out
       * further repetitions of a periodic fault (`every`).
       */
      readonly lookahead?: {
        readonly endUs: number;
        readonly recoveryTimeUs: number;
        readonly omitsRepetitions?: true;
      };
    }
  | {
      readonly kind: "not-recovered";
      readonly faultEndUs: number;
      /** Names the event at `faultEndUs` if it is a controller's repair, whose time the scenario does not state. */
      readonly origin?: string;
      /**
       * The time within which the system did not recover, µs. It runs from the end of the last fault to the end of the
       * run.
       */
      readonly withinUs: number;
      /** The number of faults in the run, including load changes and reconfigurations. */
      readonly faults: number;
      /** The symptoms, as a clause without a final period. */
      readonly reason: string;
    }
  | {
      readonly kind: "inconclusive";
      readonly faultEndUs: number;
      /** Why the run is inconclusive and what to change, without a final period. */
      readonly reason: string;
      /** Whether a longer run of the same scenario can give a conclusive verdict. */
      readonly needsLongerRun: boolean;
      /**
       * Set if the verdict is inconclusive because a measurement, such as a backlog, is abnormal but gets neither
       * better nor worse. It describes that measurement. No timer or fault is pending that could change it, so a longer
       * run may not help.
       */
      readonly plateau?: string;
      /**
       * Set if `plateau` describes a backlog that clients do not wait for, such as a message queue's. The user is then
       * advised to try a much longer run, because claims about latency or availability may not detect that backlog.
       */
      readonly isAsyncPlateau?: true;
      /**
       * A lower bound on the recovery time, in microseconds: the time from the end of the fault to the end of the run.
       * Set if the system is overloaded for all of that time, with a backlog that grows even without the faults.
       */
      readonly overloadedForUs?: number;
    };

/** The explanation shown instead of a recovery time if the run has so many faults that only the last was examined. */
export const TOO_MANY_FAULTS =
  'the run has too many faults or changes to measure the longest recovery time. Use "recovery-time" with "from" at the end of a fault and "to" before the next one';

/**
 * The suffix for messages about a simulation past the end of the run, as in "if the run continues to 60 s with no
 * further fault repetitions". It is used if a periodic fault (`every`) was turned off for that extra time.
 */
export const WITHOUT_REPETITIONS = " with no further fault repetitions";

/** Formats a recovery as a short title, such as "No recovery within 20 s", and a reason, which can be empty if the system recovered immediately. */
export function formatRecovery(recovery: Recovery): { readonly title: string; readonly reason: string } {
  const { title, reason } = formatVerdict(recovery);
  if (recovery.kind !== "recovered") return { title, reason };
  const { splitBrain = [], earlierOutage } = recovery;
  const caveats = [splitBrain, earlierOutage ? describeEarlierOutage(earlierOutage) : []].flat();
  return { title: caveats.length === 0 ? title : `${title}, but ${caveats.join(", and ")}`, reason };
}

export function describeEarlierOutage({ fromUs, toUs, faultUs, isOngoing }: EarlierOutage): string {
  const span = isOngoing
    ? `were already failing from ${formatInstant(fromUs)}`
    : `failed from ${formatInstant(fromUs)} to ${formatInstant(toUs)}`;
  return `requests ${span}, before the first fault or change at ${formatInstant(faultUs)}`;
}

function formatVerdict(recovery: Recovery): ReturnType<typeof formatRecovery> {
  if (recovery.kind === "inconclusive") return { title: "Recovery inconclusive", reason: recovery.reason };
  const { faultEndUs, faults } = recovery;
  const event = "origin" in recovery ? ` (${recovery.origin})` : "";
  const origin = `${recovery.kind === "recovered" ? "counted" : "observed"} from ${formatInstant(faultEndUs)}${event}${faults > 1 ? " in a run with several faults or changes" : ""}`;
  if (recovery.kind === "not-recovered")
    return {
      title: `No recovery within ${formatTime(recovery.withinUs)}`,
      reason: [recovery.reason, ...(faults > 1 || event !== "" ? [origin] : [])].join("; "),
    };
  if (recovery.isWithoutEffect)
    return { title: "No fault had an effect", reason: "the run does not test recovery" };
  const {
    recoveryTimeUs,
    laterFaults,
    lastSignal,
    resolutionUs,
    hasLastingFault,
    isOverridden,
    ruleAction,
    slowdown,
    saturation,
    asyncSystems,
    lookahead,
    busyPeriod,
    coversLastFaultOnly,
    silence,
    maxRecoveryTimeUs,
    stragglers,
    repeatingFault,
    unmeasuredReplication = [],
    bypassedBacklogs = [],
  } = recovery;
  const unmeasured = [unmeasuredReplication, bypassedBacklogs].flatMap((notes) =>
    notes.length === 0 ? [] : formatList(notes, "; "),
  );
  const notes = repeatingFault === undefined ? [] : [repeatingFault];
  const persisting =
    hasLastingFault && !isOverridden
      ? `${faults > 1 ? "a" : "the"} fault or change persists`
      : slowdown !== undefined && !hasLastingFault && ruleAction === undefined
        ? "the load change persists"
        : undefined;
  const state = [persisting, slowdown].filter((one) => one !== undefined).join(", and ");
  const persistence = [...(state === "" ? [] : [state]), ...(ruleAction === undefined ? [] : [ruleAction])];
  if (saturation !== undefined) persistence.push(saturation);
  if (coversLastFaultOnly)
    return {
      title:
        asyncSystems === undefined ? "Recovered after the last fault" : "Keeping up after the last fault",
      reason: [...notes, ...persistence, ...unmeasured, TOO_MANY_FAULTS].join("; "),
    };
  notes.push(
    // `origin` names the fault whose recovery took longest. Omit it if the system recovered immediately from every
    // fault, because the choice of fault is then arbitrary.
    ...(recoveryTimeUs === 0 && lookahead === undefined ? [] : [origin]),
    ...(laterFaults === undefined
      ? []
      : [
          `the time includes ${pluralize(laterFaults, "later fault")} or change${laterFaults > 1 ? "s" : ""}`,
        ]),
    ...(lastSignal === undefined ? [] : [`${lastSignal} returned to normal last`]),
    ...persistence,
    ...unmeasured,
    ...(stragglers === undefined ? [] : [describeStragglers(stragglers)]),
    ...(silence === undefined
      ? maxRecoveryTimeUs === undefined
        ? []
        : ["the recovery time is uncertain because a gap in the traffic follows the last failure"]
      : [
          `no request started between ${formatInstant(silence.fromUs)} and ${formatInstant(silence.toUs)}, so that time is untested`,
        ]),
    ...(lookahead === undefined
      ? []
      : [
          `the recovery time is uncertain: it is ${formatTime(lookahead.recoveryTimeUs)} if the run continues to ${formatInstant(lookahead.endUs)}${lookahead.omitsRepetitions ? WITHOUT_REPETITIONS : ""}`,
        ]),
    ...(busyPeriod === undefined
      ? []
      : [`the recovery time is uncertain because chance could explain a change in ${busyPeriod.signal}`]),
    ...(resolutionUs === undefined ? [] : [`backlogs are sampled every ${formatTime(resolutionUs)}`]),
  );
  const timesUs = [
    ...(busyPeriod === undefined
      ? [recoveryTimeUs]
      : [busyPeriod.fromUs - faultEndUs, busyPeriod.toUs - faultEndUs]),
    ...(lookahead === undefined ? [] : [lookahead.recoveryTimeUs]),
    ...(maxRecoveryTimeUs === undefined ? [] : [maxRecoveryTimeUs]),
  ];
  const time =
    timesUs.length === 1
      ? `${resolutionUs === undefined ? "after" : "within"} ${formatTime(recoveryTimeUs)}`
      : `after ${formatTime(Math.min(...timesUs))} to ${formatTime(Math.max(...timesUs))}`;
  const reason = notes.join("; ");
  // The start of an outage that precedes the first fault is reported separately.
  const outage = recovery.earlierOutage?.isOngoing === true ? undefined : recovery.outage;
  const outageUs = outage === undefined ? 0 : outage.toUs - outage.fromUs;
  const anOutage = `an outage of ${(silence ?? maxRecoveryTimeUs) === undefined ? "" : "at least "}${formatTime(outageUs)}`;
  const isLong = isMuchLonger(outageUs, Math.max(...timesUs));
  if (recoveryTimeUs === 0 && lookahead === undefined) {
    const steady = saturation === undefined ? "Keeping up" : "Stable but saturated";
    const title = hasLastingFault ? steady : "Recovered immediately";
    return { title: isLong ? `${title} after ${anOutage}` : title, reason };
  }
  const verb = asyncSystems === undefined ? "Recovered" : "Caught up";
  if (outage?.isSeparate === true)
    return {
      title: `${verb} ${asyncSystems === undefined ? "from" : "after"} ${anOutage}`,
      reason: `a separate incident had the slowest recovery, ${time}, ${reason}`,
    };
  const relation = outage !== undefined && outage.toUs < faultEndUs - 1_000_000 ? "following" : "ending";
  return { title: `${verb} ${time}${isLong ? `, ${relation} ${anOutage}` : ""}`, reason };
}

/** Returns whether a duration is more than twice another plus 5 s, so that the other alone would be misleading. */
export function isMuchLonger(us: number, otherUs: number): boolean {
  return us > 2 * otherUs + 5_000_000;
}

function describeStragglers({ atUs, requests, inFlight, untilUs, hasNoTimeout }: Stragglers): string {
  const subject = `${pluralize(requests, "request")} in flight at ${formatInstant(atUs)}`;
  return inFlight === 0
    ? `the ${subject} took until ${formatInstant(untilUs)} to succeed or fail`
    : `new requests succeed, but ${inFlight === requests ? "" : `${groupDigits(inFlight)} of `}the ${subject} had not completed by ${formatInstant(untilUs)}${hasNoTimeout ? ` and ${inFlight === 1 ? "has" : "have"} no client timeout` : ""}`;
}

/** The change that an inconclusive verdict recommends to the user. */
export interface Advice {
  /** An imperative sentence without a final period. */
  readonly text: string;
  /** Whether a longer run of the same scenario can give a conclusive verdict. If so, sweeps extend the run. */
  readonly needsLongerRun: boolean;
}

export const RUN_LONGER: Advice = { text: "Increase run.until", needsLongerRun: true };
export const LATER_FAULT = changeScenario("Start the first fault later");
export const KEEP_SENDING = changeScenario("Keep the clients sending after the fault");
export const NO_LOAD_LEFT = changeScenario(
  "Keep the clients sending after the fault: a longer run alone adds no requests",
);
export const OWN_OBJECTIVE = changeScenario("Compare the metric `availability` with your own objective");
export const RUN_WITHOUT_FAULT = changeScenario(
  "Compare with a run without the fault to see whether the fault is the cause",
);

/** Returns advice that requires editing the scenario, because a longer run would not help. */
export function changeScenario(text: string): Advice {
  return { text, needsLongerRun: false };
}
