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
  /** The client groups and systems of the subgraph. */
  readonly names: ReadonlySet<string>;
  /**
   * Whether this subgraph counts as disturbed. It is false for a subgraph that no fault affects (`isBystander`), unless
   * a metric's time span (`from`) selects it. When false, the fault times in this object belong to other subgraphs.
   */
  readonly isDisturbed: boolean;
  /**
   * True if the run has faults or load changes, but none of them has affected this subgraph or is still in force in it.
   */
  readonly isBystander: boolean;
  /** Start of the baseline, which lasts until `faultStartUs`. It is the end of the load's warm-up, if there is one. */
  readonly baselineStartUs: number;
  /** Start of the first fault after the baseline. */
  readonly faultStartUs: number;
  /** End of the last fault, or its start if it never ends. */
  readonly faultEndUs: number;
  /**
   * Earlier prefixes of this evidence, called stages, in time order. Each fault, reconfiguration or load change after
   * the first has a stage that covers the run up to that event. Undefined if there are too many events.
   */
  readonly earlierStages: readonly RecoveryEvidence[] | undefined;
  /**
   * The faults, reconfigurations and load changes, in order of start time. Empty if the metric selects a time span with
   * `from`.
   */
  readonly intervals: readonly FaultInterval[];
  /** The number of faults, reconfigurations and load changes in all subgraphs. */
  readonly faults: number;
  /** The start times of this subgraph's faults and changes, in time order, excluding the `rate` curves of clients. */
  readonly startsUs: readonly number[];
  /**
   * The periods during which this subgraph's faults and changes are in force, including changes in the clients' `rate`
   * curves. Unlike `intervals`, this is also set if the metric selects a time span with `from`.
   */
  readonly periods: readonly Pick<FaultInterval, "fromUs" | "toUs">[];
  /**
   * True if no fault or change had any effect. If at least one did, those that had no effect are omitted from this
   * evidence.
   */
  readonly isWithoutEffect: boolean;
  /** Whether a fault that has had no effect so far is still in force at the end. */
  readonly hasUnusedFault: boolean;
  /**
   * A fault that has had an effect and would keep repeating (`every`) after the end of the run. `isEndless` means that
   * it has no `until`. `isCumulative` means that a repetition is still in force.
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
  /** The number of events in the kernel's queue at each sample. It reflects the backlogs of CPUs, disks and links. */
  readonly pendingEvents: readonly number[];
  /** Describes a timer, cooldown or scheduled fault that can still change the outcome after the end of the run. */
  readonly pendingAction: string | undefined;
  /**
   * The longest rate limit window whose limit is exceeded at the end of the run, in microseconds. A healthy period
   * shorter than this may be just one phase of the limiter's cycle.
   */
  readonly cycleUs?: number;
  /** How long the configured message delivery delays can postpone the effect of a fault, µs. */
  readonly delayUs?: number;
  /**
   * A time span in which the signals match those of the control run (the same run without the faults), µs. A peak in
   * this span was not caused by the faults.
   */
  readonly matchesControlUs?: readonly [fromUs: number, toUs: number] | undefined;
  /**
   * The start of a time span in which the signals match the control run (the same run without the faults) although
   * requests fail, µs. In this case `matchesControlUs` is not set, and the recovery time is reported as a range that
   * starts here.
   */
  readonly failsLikeControlFromUs?: number;
  /** When the signals first returned to normal, µs. Set only if they peak again later and the control run also has peaks. */
  readonly firstNormalFromUs?: number;
  /**
   * Returns the fraction of requests that fail at random. An outage ends where this rate can explain its remaining
   * failures.
   */
  readonly randomFailureRate?: (group: string, operation: string) => number;
  /** The systems in the run without the faults, if the recovery takes long enough to need that comparison. */
  readonly controlSystems?: readonly SystemEvidence[];
  /**
   * The requests of the control run (the same run without the faults), for each client group whose latency has a long
   * tail.
   */
  readonly longTails?: ReadonlyMap<string, LongTail> | undefined;
  /** The latencies in the run without the faults (see `findNormalLatencies`), if a series of slow requests may follow a fault. */
  readonly normalLatencies?: ReadonlyMap<string, NormalLatency> | undefined;
  /**
   * Describes something that may still be hiding the fault's effect at the end of the run, such as a retry budget that
   * has not run out yet, a cache in front of a system that is down, or a message delivery delay.
   */
  readonly mask:
    | { readonly description: string; readonly advice?: Advice; readonly isStoppedClient?: true }
    | undefined;
  /**
   * Maps each client group or system to the nearest system that is down: itself, or one that its calls can reach. A
   * system that it requires is preferred.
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
  /** Identifies the fault and its parameters, so repetitions share it; undefined for a `rate` curve. */
  readonly key: string | undefined;
  /** Names the event at `toUs`, such as `the end of "pause s1"`. */
  readonly endEvent: string;
  readonly isReconfiguration: boolean;
  readonly isLoad: boolean;
  /** Whether it pauses only clients, which then send no requests. */
  readonly isClientPause: boolean;
  /**
   * Set for a reconfiguration or load reduction that is later reverted. It is the interval that the change would have
   * if it were permanent.
   */
  readonly withoutUndo?: FaultInterval | undefined;
}

/** The faults and changes that are still in effect at the end of the run. */
export interface LastingEffects {
  /** Whether a fault, a reconfiguration or a load change is still in effect. */
  readonly isLasting: boolean;
  /** Whether a fault or a reconfiguration is still in effect. */
  readonly hasLastingFault: boolean;
  /** Whether a load change is still in effect. */
  readonly isLoadChanged: boolean;
  /** Whether the load changes add up to an increase for some client, which can explain a higher latency. */
  readonly isLoadRaised: boolean;
  /** When the first lasting fault or reconfiguration began; Infinity if there is none. */
  readonly lastingFromUs: number;
}

/** A system whose replicas are all down or paused at the end, with no fault scheduled to change that. */
export interface Outage {
  readonly system: string;
  /** Whether every call path to the down system leads through a cache, so that requests may not need it. */
  readonly isBehindCache: boolean;
  /**
   * Whether every request of some operation needs the down system. That is the case if some call path to it has no
   * cache and no optional call.
   */
  readonly isRequired: boolean;
  /**
   * Whether every call path to the down system includes an optional call (one with a `probability`). If so, no
   * operation requires that system for all of its requests.
   */
  readonly isOptional: boolean;
}

/** The evidence for a client group, or for a pool: several similar groups that are analyzed as one. */
export interface ClientGroupEvidence {
  /** For a pool, the name of its first group. */
  readonly name: string;
  /** Set for a pool. `size` is its number of groups, and `members` are those that have sent a request. */
  readonly pool?: { readonly size: number; readonly members: readonly ClientGroupEvidence[] };
  /** The number of clients if each waits for its response before it sends the next request; otherwise 0. */
  readonly closedLoopClients: number;
  /** The number of its clients that are paused at the end. */
  readonly stoppedClients: number;
  /** The name of a client that a fault slows down. */
  readonly slowedClient: string | undefined;
  /** Whether any client would send more requests after the end of the run. */
  readonly isSending: boolean;
  /** Whether a client has a timeout or a deadline at the start or at the end. */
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
 * The time series of one system, with one value per sample. Each array sums the measures with one `Measure.role` over
 * the system's replicas.
 */
export interface SystemEvidence {
  readonly name: string;
  /** Whether it responds before it processes a request, so that its clients do not notice a backlog or a loss. */
  readonly isAsync: boolean;
  /** Whether it responds early for writes only, as a write-behind cache does. */
  readonly defersWrites: boolean;
  /** Whether its backlog consists of work that it has already acknowledged, such as the unpublished messages of an outbox. */
  readonly holdsAcknowledged: boolean;
  /** Set if its backlog consists of the updates that the replica furthest behind has not applied. */
  readonly isReplicated?: true;
  /** Set if `backlog` was sampled between the regular sampling times to avoid aliasing (see `isAliased`). */
  readonly isOffGrid?: true;
  /** The replicas that are missing more than half of the replication backlog in the last sample. */
  readonly laggingReplicas?: readonly string[];
  /** The number of consumer groups. A message counts once for each. Default: 1. */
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
   * For an asynchronous system: `dropped` broken down by what happened to the messages, such as `lost` or
   * `dead-lettered`. Unlike the other series, `truncate` does not shorten these.
   */
  readonly droppedByOutcome?: ReadonlyMap<string, readonly number[]>;
  /**
   * For an asynchronous system: the number of deliveries that got no response and whose message the system no longer
   * holds. Unlike the other series, `truncate` does not shorten this one.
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
     * Whether the resource is still busy at the end of the run, with more items waiting than ordinary queueing
     * explains.
     */
    readonly mayGrow: boolean;
  }[];
}

/** The assessment of one signal, such as the failure rate of a client group or the length of a queue. */
export interface Finding {
  /**
   * - `normal`: back at its baseline since `normalFromUs`.
   * - `degraded`: worse than its baseline throughout the second half of the observation, and not improving.
   * - `growing`: a degraded backlog that grows steadily.
   * - `wandering`: a backlog above its baseline that has neither a trend nor a bound, so it may drain by chance.
   * - `improving`: worse than its baseline, but it may return to it. This rules out "not recovered".
   * - `draining`: an improving backlog with a clear downward trend.
   * - `unclear`: neither normal nor degraded with confidence.
   */
  readonly state: "normal" | "degraded" | "growing" | "wandering" | "improving" | "draining" | "unclear";
  readonly normalFromUs?: number;
  /** Names a signal that has `normalFromUs`, such as `the backlog of "api"`. */
  readonly signal?: string;
  /** The client group or system that has the signal. */
  readonly owner?: string;
  /** True for a weak signal. It can prevent the verdict "not recovered", but never the verdict "recovered". */
  readonly isHint?: true;
  /** True for a backlog of work that clients do not wait for. */
  readonly isAsync?: true;
  /** A clause that describes the signal; required unless the state is `normal`. */
  readonly description?: string;
  /**
   * Set for a degraded signal. Returns whether the signal is significantly better in a given time span. This extra test
   * is needed because a short span can look normal just by having too few requests.
   */
  readonly isBetterIn?: (fromUs: number, toUs: number) => boolean;
  /** Advice on how to make an inconclusive signal conclusive, if there is any. */
  readonly advice?: Advice;
}

type Operations = ClientGroupEvidence["operations"];

/**
 * Caches the result of `allRequestsOf`. An analysis checks many prefixes of a run, and truncating the merged series of
 * the whole run is much faster than merging each prefix.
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
