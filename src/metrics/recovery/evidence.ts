import { pluralize } from "../../base/index.ts";
import { mergeSeries, truncateSeries, type RequestSeries } from "../request-log.ts";
import type { Advice } from "./recovery.ts";
import type { LongTail } from "./long-tail.ts";
import type { NormalLatency } from "./slow-series.ts";

/**
 * The input to the recovery analysis for one subgraph of a finished run. A subgraph is a set of client groups and
 * systems that are connected by calls. Each is analyzed separately, so that one cannot hide the state of another. This
 * is plain data, and times are virtual microseconds.
 */
export interface RecoveryEvidence extends LastingEffects {
  /** The names of the client groups and systems that are analyzed together, because calls connect them. */
  readonly names: ReadonlySet<string>;
  /**
   * Whether to measure a recovery for these client groups and systems. It is true if a fault or load change affects
   * them, or if the user set the start of the analysis with a metric's `from` option. When it is false, the fault times
   * in this object refer to faults in other parts of the topology.
   */
  readonly isDisturbed: boolean;
  /**
   * True if the run has faults or load changes, but only in other parts of the topology. None of them has affected the
   * client groups and systems in `names` or is still in force there.
   */
  readonly isBystander: boolean;
  /** Start of the baseline, which lasts until `faultStartUs`. It is the end of the load's warm-up, if there is one. */
  readonly baselineStartUs: number;
  /** Start of the first fault that is analyzed. The time just before it serves as the reference for normal behavior. */
  readonly faultStartUs: number;
  /** End of the last fault, or its start if it never ends. */
  readonly faultEndUs: number;
  /**
   * Copies of this object that are cut off at earlier times, in time order. There is one copy, called a stage, for each
   * fault, reconfiguration or load change after the first. It covers the run up to that event. Undefined if there are
   * too many events.
   */
  readonly earlierStages: readonly RecoveryEvidence[] | undefined;
  /**
   * The faults, reconfigurations and load changes, in order of start time. Empty if the user gave a recovery metric
   * such as `recovery-time` the option `from`, because the recovery is then measured from that time and not from a
   * fault.
   */
  readonly intervals: readonly FaultInterval[];
  /**
   * The number of faults, reconfigurations and load changes in the whole run, including those that affect only client
   * groups and systems outside `names`.
   */
  readonly faults: number;
  /**
   * The start times of the faults, reconfigurations and load changes that affect the client groups and systems in
   * `names`, in time order. Changes that are part of a client's configured `rate` curve are excluded.
   */
  readonly startsUs: readonly number[];
  /**
   * The periods during which a fault, reconfiguration or load change is in force for the client groups and systems in
   * `names`. Changes in a client's configured `rate` curve are included.
   *
   * Unlike `intervals`, this list is also filled if the user set the start of the analysis with a metric's `from`
   * option.
   */
  readonly periods: readonly Pick<FaultInterval, "fromUs" | "toUs">[];
  /**
   * True if no fault, reconfiguration or load change had any effect. If at least one did, the other fields of this
   * object leave out those that had none.
   */
  readonly isWithoutEffect: boolean;
  /**
   * Whether a fault is still in force at the end of the run but has not affected anything yet, such as a partition that
   * no message has tried to cross.
   */
  readonly hasUnusedFault: boolean;
  /**
   * A fault that has had an effect and would keep repeating (`every`) after the end of the run.
   * - `isEndless`: the fault has no `until`, so it repeats forever.
   * - `isCumulative`: an earlier repetition has not been undone at the end of the run, so further repetitions add to
   *   its effect.
   */
  readonly repeatingFault?:
    | { readonly description: string; readonly isEndless: boolean; readonly isCumulative: boolean }
    | undefined;
  readonly endUs: number;
  /** Whether a longer run would have new requests. */
  readonly hasLoadLeft: boolean;
  readonly groups: readonly ClientGroupEvidence[];
  readonly sampleTimesUs: readonly number[];
  readonly systems: readonly SystemEvidence[];
  /**
   * The number of timers, messages and other events in the simulator's event queue at each sample time. It rises when
   * work queues up at a CPU, disk or link.
   */
  readonly pendingEvents: readonly number[];
  /**
   * Describes something that is still pending at the end of the run and could change whether the system recovers. This
   * is a timer, a scheduled fault, or a waiting period such as that of an open circuit breaker.
   */
  readonly pendingAction: string | undefined;
  /**
   * The window length of a rate limiter whose limit is exceeded at the end of the run, µs. If there are several, this
   * is the longest window. Such a limiter alternates between admitting and rejecting requests, so a shorter time
   * without failures does not show a recovery.
   */
  readonly cycleUs?: number;
  /**
   * The total delay that asynchronous systems, such as queues, are configured to add before they deliver a message, µs.
   * A fault's effect can reach the consumers this much later.
   */
  readonly delayUs?: number;
  /**
   * A time span in which goodput, latency and backlogs match those of the control run (the same run without the
   * faults), µs. A peak in this span was not caused by the faults.
   */
  readonly matchesControlUs?: readonly [fromUs: number, toUs: number] | undefined;
  /**
   * The time from which this run behaves like the control run (the same run without the faults), if requests still fail
   * after that time, µs. The failures make the match less conclusive, so the recovery time is reported as a range that
   * starts here. This field is set instead of `matchesControlUs`.
   */
  readonly failsLikeControlFromUs?: number;
  /**
   * When goodput, latency and backlogs first returned to normal, µs. Set only if they get worse again later and the
   * same run without the faults has such peaks too.
   */
  readonly firstNormalFromUs?: number;
  /**
   * Returns the fraction of an operation's requests that fail at random, even in a healthy system. An outage counts as
   * over once the failures that follow are no more frequent than this fraction explains.
   */
  readonly randomFailureRate?: (group: string, operation: string) => number;
  /**
   * The measurements of the systems in the same run without the faults. That extra run shows which backlogs occur
   * anyway. It is not made if the recovery is quick, and this field is then unset.
   */
  readonly controlSystems?: readonly SystemEvidence[];
  /**
   * The normal latency tail of each client group that has a long one, by group name. It is measured in the control run
   * (the same run without the faults), so that requests that are slow anyway are not blamed on a fault.
   */
  readonly longTails?: ReadonlyMap<string, LongTail> | undefined;
  /**
   * The latencies in the same run without the faults (see `findNormalLatencies`). Set only if the requests or messages
   * after a fault may be slow for a while, as during a warm-up, and this comparison is needed to tell.
   */
  readonly normalLatencies?: ReadonlyMap<string, NormalLatency> | undefined;
  /**
   * Describes something that may still be hiding the fault's effect at the end of the run, such as a retry budget that
   * has not run out yet, a cache in front of a system that is down, or a message delivery delay.
   */
  readonly mask:
    | { readonly description: string; readonly advice?: Advice; readonly isStoppedClient?: true }
    | undefined;
  /**
   * Maps the name of each client group or system to a down system that affects it: either the system itself, or the
   * down system that is the fewest calls away. If there are several, a down system that every request of some operation
   * needs takes precedence.
   */
  readonly outages: ReadonlyMap<string, Outage>;
}

/** The time for which a fault, a reconfiguration or a load change is in force. */
export interface FaultInterval {
  readonly fromUs: number;
  /**
   * When the fault ends, which may be after the end of the run. For a permanent fault, when it has taken full effect.
   */
  readonly toUs: number;
  /**
   * Identifies the fault by its type and parameters, so all repetitions of a fault have the same key. Undefined if the
   * interval is a load change that comes from a client's configured `rate` curve and not from a fault.
   */
  readonly key: string | undefined;
  /** The phrase that verdicts use for what happens at `toUs`, such as `the end of "pause s1"`. */
  readonly endEvent: string;
  readonly isReconfiguration: boolean;
  readonly isLoad: boolean;
  /** Whether this fault pauses only clients, which then send no requests. */
  readonly isClientPause: boolean;
  /**
   * Set for a reconfiguration or load reduction that is later reverted. It describes the same change as if it were
   * never reverted, so its `toUs` is when the change took full effect, not when it was undone.
   */
  readonly withoutUndo?: FaultInterval | undefined;
}

/** The faults and changes that are still in effect at the end of the run. */
export interface LastingEffects {
  /** Whether a fault, a reconfiguration or a load change is still in effect at the end of the run. */
  readonly isLasting: boolean;
  /** Whether a fault or a reconfiguration is still in effect. */
  readonly hasLastingFault: boolean;
  /** Whether a load change is still in effect. */
  readonly isLoadChanged: boolean;
  /**
   * Whether the load changes leave some client with a higher load at the end of the run than before those changes. A
   * higher load can explain a higher latency.
   */
  readonly isLoadRaised: boolean;
  /**
   * The start time of the earliest fault or reconfiguration that is still in effect at the end of the run; Infinity if
   * there is none.
   */
  readonly lastingFromUs: number;
}

/** A system whose replicas are all down or paused at the end, with no fault scheduled to change that. */
export interface Outage {
  readonly system: string;
  /**
   * Whether every call path to `system`, the system that is down, leads through a cache, so that requests may succeed
   * without it.
   */
  readonly isBehindCache: boolean;
  /**
   * Whether at least one operation type, such as reads, can never succeed while `system` is down. That is the case if
   * some call path to `system` has neither a cache nor an optional call.
   */
  readonly isRequired: boolean;
  /**
   * Whether every call path to `system`, the system that is down, includes an optional call (one with a `probability`).
   * If so, only a fraction of the requests of each operation type reaches that system.
   */
  readonly isOptional: boolean;
}

/** The evidence for a client group, or for a pool: several similar groups that are analyzed as one. */
export interface ClientGroupEvidence {
  /** The name of the client group. If several similar groups are analyzed as one, this is the name of the first. */
  readonly name: string;
  /** Set for a pool. `size` is its number of groups, and `members` are those that have sent a request. */
  readonly pool?: { readonly size: number; readonly members: readonly ClientGroupEvidence[] };
  /** The number of clients if each waits for its response before it sends the next request; otherwise 0. */
  readonly closedLoopClients: number;
  /** The number of clients in this group that are paused at the end of the run. */
  readonly stoppedClients: number;
  /** The name of a client that a fault slows down. */
  readonly slowedClient: string | undefined;
  /** Whether any client would send more requests after the end of the run. */
  readonly isSending: boolean;
  /**
   * Whether any client in this group has a timeout or a deadline configured, either at the start or at the end of the
   * run.
   */
  readonly hasTimeout: boolean;
  /** When the group stopped sending, µs. Infinity if it has more to send or never had any load. */
  readonly stoppedUs: number;
  readonly operations: ReadonlyMap<string, RequestSeries>;
}

/** Returns the suffix that attributes requests or clients to their group, such as ` of "users"`. */
export function formatOwner({ name, pool }: ClientGroupEvidence): string {
  if (name === "") return "";
  return ` of "${name}"${pool === undefined ? "" : ` and ${pluralize(pool.size - 1, "similar group")}`}`;
}

/**
 * Returns a label for some of a client group's operations, such as `read requests of "users"`. If they are all of its
 * operations, the label is just `requests of "users"`.
 */
export function formatRequests(group: ClientGroupEvidence, operations: readonly string[]): string {
  const prefix = operations.length < group.operations.size ? `${operations.toSorted().join(" and ")} ` : "";
  return `${prefix}requests${formatOwner(group)}`;
}

/**
 * Returns the first time after the fault at which conditions change, because a client group stops or another fault
 * starts, µs. Returns the end of the run if neither happens.
 */
export function unchangedUntilUs({ groups, startsUs, faultEndUs, endUs }: RecoveryEvidence): number {
  return [...groups.map(({ stoppedUs }) => stoppedUs), ...startsUs]
    .filter((us) => us > faultEndUs)
    .reduce((first, us) => Math.min(first, us), endUs);
}

/** Returns when the faults that start before a time have all ended, µs; 0 if there are none. */
export function endOfFaults({ periods, endUs }: RecoveryEvidence, beforeUs = endUs): number {
  return periods.reduce((last, { fromUs, toUs }) => (fromUs < beforeUs ? Math.max(last, toUs) : last), 0);
}

/**
 * The time series of one system, with one value per sample. Programs tag their counters and gauges with a role, such as
 * `backlog` or `dropped` (see `Measure.role`). Each array sums the values with one role over the system's replicas.
 */
export interface SystemEvidence {
  readonly name: string;
  /**
   * Whether the system responds to a request before processing it, as a queue does. Its clients then do not notice a
   * backlog or a loss.
   */
  readonly isAsync: boolean;
  /**
   * Whether the system acknowledges writes before it has stored them but serves reads synchronously, as a write-behind
   * cache does.
   */
  readonly defersWrites: boolean;
  /**
   * Whether the system's backlog consists of work that the system has already acknowledged, such as the unpublished
   * messages of an outbox.
   */
  readonly holdsAcknowledged: boolean;
  /**
   * Set if the system is a replicated store. `backlog` then counts the updates that its most out-of-date replica has
   * yet to apply.
   */
  readonly isReplicated?: true;
  /** Set if `backlog` was sampled between the regular sampling times to avoid aliasing (see `isAliased`). */
  readonly isOffGrid?: true;
  /**
   * The names of the replicas that are furthest behind in the last sample. Each lacks more than half as many updates as
   * the most out-of-date replica.
   */
  readonly laggingReplicas?: readonly string[];
  /**
   * The number of consumer groups. `backlog` and the other counts are summed over the groups, so they count a message
   * once per group. Default: 1.
   */
  readonly consumerGroups?: number;
  readonly backlog: readonly number[];
  /** The age of the oldest pending work, as the maximum over the replicas, µs. */
  readonly lag: readonly number[];
  readonly inFlight: readonly number[];
  readonly warmth: readonly number[];
  readonly burst: readonly number[];
  /** `completed` and `dropped` are cumulative. */
  readonly completed: readonly number[];
  readonly dropped: readonly number[];
  /**
   * For a system that responds before it processes a message, such as a queue: the cumulative number of discarded
   * messages at each sample, by outcome (such as `lost` or `dead-lettered`). These series always cover the whole run,
   * even if the others have been cut off at an earlier time.
   */
  readonly droppedByOutcome?: ReadonlyMap<string, readonly number[]>;
  /**
   * For a system that responds before it processes a message, such as a queue: the number of unconfirmed deliveries at
   * each sample. A delivery is unconfirmed if it got no response and the system no longer holds the message. This
   * series always covers the whole run, even if the others have been cut off at an earlier time.
   */
  readonly unconfirmed?: readonly number[];
  /**
   * The work queued at each CPU, disk or link that may be overloaded, in microseconds. The label names the node and the
   * resource.
   */
  readonly waits: readonly {
    readonly label: string;
    readonly waitsUs: readonly number[];
    /**
     * Whether the queue at this CPU, disk or link may be growing. That requires the resource to be still busy at the
     * end of the run, with more items waiting than ordinary queueing explains.
     */
    readonly mayGrow: boolean;
  }[];
}

/** The assessment of one signal, such as the failure rate of a client group or the length of a queue. */
export interface Finding {
  /**
   * How the measurement compares with its baseline, which is its level before the fault:
   * - `normal`: back at its baseline since `normalFromUs`.
   * - `degraded`: worse than its baseline throughout the second half of the time after the fault, and not improving.
   * - `growing`: a degraded backlog that grows steadily.
   * - `wandering`: a backlog above its baseline that has neither a trend nor a bound, so it may drain by chance.
   * - `improving`: worse than its baseline, but it may return to it. This rules out "not recovered".
   * - `draining`: an improving backlog with a clear downward trend.
   * - `unclear`: neither normal nor degraded with confidence.
   */
  readonly state: "normal" | "degraded" | "growing" | "wandering" | "improving" | "draining" | "unclear";
  readonly normalFromUs?: number;
  /**
   * The name of the measurement, such as `the backlog of "api"`. It accompanies `normalFromUs`, so that the verdict can
   * say what returned to normal last.
   */
  readonly signal?: string;
  /** The name of the client group or system that this finding is about. */
  readonly owner?: string;
  /**
   * True if this finding is only a hint that the system may still improve. A hint can turn the verdict "not recovered"
   * into "inconclusive". It does not affect the verdict "recovered".
   */
  readonly isHint?: true;
  /** True for a backlog of work that clients do not wait for. */
  readonly isAsync?: true;
  /**
   * Text for the verdict's explanation that says what is abnormal, such as `the backlog of "api" is still 80 at 30 s`.
   * Required unless the state is `normal`.
   */
  readonly description?: string;
  /**
   * Set for a degraded signal. Returns whether the signal is significantly better in a given time span. This extra test
   * is needed because a short span can look normal just by having too few requests.
   */
  readonly isBetterIn?: (fromUs: number, toUs: number) => boolean;
  /** What the user can change to get a definite verdict, if this finding is inconclusive and a remedy is known. */
  readonly advice?: Advice;
}

type Operations = ClientGroupEvidence["operations"];

/**
 * Caches the result of `allRequestsOf`, which combines the request counts of all operation types of a client group into
 * one time series. An analysis cuts the run off at many different times. Cutting the combined series of the whole run
 * is much faster than combining the counts again each time.
 */
const mergedSeries = new WeakMap<Operations, RequestSeries | (() => RequestSeries)>();

/** Returns the requests of all operations of a client group as one series. */
export function allRequestsOf({ operations }: Pick<ClientGroupEvidence, "operations">): RequestSeries {
  const known = mergedSeries.get(operations) ?? mergeSeries(Array.from(operations.values()));
  const series = typeof known === "function" ? known() : known;
  mergedSeries.set(operations, series);
  return series;
}

/** Returns a client group without the requests from `endUs` on. */
export function truncateGroup(group: ClientGroupEvidence, endUs: number): ClientGroupEvidence {
  const { pool } = group;
  const operations = new Map(
    Array.from(group.operations, ([f, series]) => [f, truncateSeries(series, endUs)]),
  );
  mergedSeries.set(operations, () => truncateSeries(allRequestsOf(group), endUs));
  return {
    ...group,
    operations,
    ...(pool && { pool: { ...pool, members: pool.members.map((one) => truncateGroup(one, endUs)) } }),
  };
}
