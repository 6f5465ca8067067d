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
  /** How many of them are still in flight at the end of the run. */
  readonly inFlight: number;
  /** When the last of these requests completed, or the end of the run if some are still in flight, µs. */
  readonly untilUs: number;
  /** Set if none of the requests still in flight has a client timeout. */
  readonly hasNoTimeout?: true;
}

/**
 * Whether a system returns to normal after the last fault, reconfiguration or load change. Plain data.
 *
 * `faultEndUs` is the virtual time in microseconds at which the last such event ended, or began if it never ends. If
 * the system recovered, `faultEndUs` instead refers to the event with the longest recovery time.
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
       * The number of faults or changes that start between `origin` and the recovery, if any. The recovery time
       * includes them.
       */
      readonly laterFaults?: number;
      /**
       * The last signal to return to normal, such as `the backlog of "api"`. Omitted if the recovery time is 0 or no
       * signal became normal at exactly that time.
       */
      readonly lastSignal?: string;
      /**
       * A clause with the numbers of requests that failed or were unusually slow between the start of the first fault
       * and the last recovery, if any.
       */
      readonly impact?: string;
      /** Set if no client request was in flight from the start of the first fault to the end of the last. */
      readonly idleSpan?: { readonly fromUs: number; readonly toUs: number };
      /**
       * The virtual time of the run's last recovery, µs. Set only if that is not the recovery reported here, because a
       * later fault had a shorter recovery time.
       */
      readonly lastRecoveryUs?: number;
      /** Set if the run has too many faults to examine each. An earlier fault may then have a longer recovery time. */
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
      /** The lower bound on the recovery time, in microseconds. Set together with `resolutionUs`. */
      readonly minRecoveryTimeUs?: number;
      /**
       * Set if an unusually long time without requests follows the recovery. A request during that time might still
       * have failed.
       */
      readonly silence?: Silence;
      /** Set if requests from before the recovery remain in flight long after it, for example in a backoff. */
      readonly stragglers?: Stragglers;
      /** A clause that describes a fault that keeps repeating after the end of the run, if any. */
      readonly repeatingFault?: string;
      /** Set if a fault or reconfiguration is still in force at the end. */
      readonly hasLastingFault?: true;
      /**
       * A clause that compares a message loss rate or a mean latency with its baseline. Set if the value stays clearly
       * above the baseline under a permanent fault or load change.
       */
      readonly slowdown?: string;
      /**
       * A clause that states the mean backlog of a saturated system. Set if there are closed-loop clients and a
       * standing backlog.
       */
      readonly saturation?: string;
      /**
       * The names of the asynchronous systems, such as queues. Set only under a permanent fault or reconfiguration,
       * where these systems keep up but may deliver more slowly than before.
       */
      readonly asyncSystems?: readonly string[];
      /** One clause for each store in which the replication to some replicas is not measured, if any. */
      readonly unmeasuredReplication?: readonly string[];
      /**
       * The virtual times in microseconds between which the system recovered. Set if random busy periods or failures
       * make the time uncertain.
       */
      readonly busyPeriod?: { readonly signal: string; readonly fromUs: number; readonly toUs: number };
      /**
       * Set if continuing the run to `endUs` gives a clearly different recovery time. The continuation omits the later
       * repetitions of any fault with `every`.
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
      /** Time from `faultEndUs` to the end of the run, µs. */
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
       * Describes a symptom that has leveled off. Set if the signal has no trend and nothing is pending (such as a
       * timer) that could change it, so a longer run may look the same.
       */
      readonly plateau?: string;
      /** True if the plateau is a backlog of work that clients do not wait for. */
      readonly isAsyncPlateau?: true;
      /**
       * The length of the observation in microseconds, which is a lower bound on the recovery time. Set if a backlog
       * grows throughout the observation, both with and without the faults.
       */
      readonly overloadedForUs?: number;
    };

/** Why a verdict with `coversLastFaultOnly` has no recovery time. */
export const TOO_MANY_FAULTS =
  'the run has too many faults or changes to measure the longest recovery time. Use "recovery-time" with "from" at the end of a fault and "to" before the next one';

/** Suffix for statements about a continuation of the run that omits the later repetitions of a fault with `every`. */
export const WITHOUT_REPETITIONS = " with no further fault repetitions";

/** Formats a recovery as a short title, such as "No recovery within 20 s", and a reason, which can be empty if the system recovered immediately. */
export function formatRecovery(recovery: Recovery): { readonly title: string; readonly reason: string } {
  if (recovery.kind === "inconclusive") return { title: "Recovery inconclusive", reason: recovery.reason };
  const { faultEndUs, faults } = recovery;
  const event = "origin" in recovery ? ` (${recovery.origin})` : "";
  const origin = `${recovery.kind === "recovered" ? "counted" : "observed"} from ${formatInstant(faultEndUs)}${event}${faults > 1 ? " in a run with several faults or changes" : ""}`;
  if (recovery.kind === "not-recovered")
    return {
      title: `No recovery within ${formatTime(recovery.withinUs)}`,
      reason: [recovery.reason, ...(faults > 1 ? [origin] : [])].join("; "),
    };
  if (recovery.isWithoutEffect)
    return { title: "No fault had an effect", reason: "the run does not test recovery" };
  const {
    recoveryTimeUs,
    laterFaults,
    lastSignal,
    resolutionUs,
    hasLastingFault,
    slowdown,
    saturation,
    asyncSystems,
    lookahead,
    busyPeriod,
    coversLastFaultOnly,
    silence,
    stragglers,
    repeatingFault,
    unmeasuredReplication = [],
  } = recovery;
  const unmeasured = unmeasuredReplication.length === 0 ? [] : [formatList(unmeasuredReplication, "; ")];
  const notes = repeatingFault === undefined ? [] : [repeatingFault];
  const persistence = hasLastingFault
    ? [
        `${faults > 1 ? "a" : "the"} fault or change persists${slowdown === undefined ? "" : `, and ${slowdown}`}`,
      ]
    : slowdown === undefined
      ? []
      : [`the load change persists, and ${slowdown}`];
  if (saturation !== undefined) persistence.push(saturation);
  if (coversLastFaultOnly)
    return {
      title:
        asyncSystems === undefined ? "Recovered after the last fault" : "Keeping up after the last fault",
      reason: [...notes, ...persistence, ...unmeasured, TOO_MANY_FAULTS].join("; "),
    };
  notes.push(
    // If the longest recovery time is 0, all faults tie, so do not name one as the origin.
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
      ? []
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
      : [`the recovery time is uncertain because ${busyPeriod.signal} also has random peaks`]),
    ...(resolutionUs === undefined ? [] : [`backlogs are sampled every ${formatTime(resolutionUs)}`]),
  );
  const timesUs = [
    ...(busyPeriod === undefined
      ? [recoveryTimeUs]
      : [busyPeriod.fromUs - faultEndUs, busyPeriod.toUs - faultEndUs]),
    ...(lookahead === undefined ? [] : [lookahead.recoveryTimeUs]),
  ];
  const time =
    timesUs.length === 1
      ? `${resolutionUs === undefined ? "after" : "within"} ${formatTime(recoveryTimeUs)}`
      : `after ${formatTime(Math.min(...timesUs))} to ${formatTime(Math.max(...timesUs))}`;
  const reason = notes.join("; ");
  const steady = saturation === undefined ? "Keeping up" : "Stable but saturated";
  if (recoveryTimeUs === 0 && lookahead === undefined)
    return { title: hasLastingFault ? steady : "Recovered immediately", reason };
  return { title: `${asyncSystems === undefined ? "Recovered" : "Caught up"} ${time}`, reason };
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
