import { pluralize } from "../../base/index.ts";
import type { RequestSeries } from "../request-log.ts";
import { mergeSeries, truncateSeries } from "../request-queries.ts";
import type { Advice, EarlierOutage } from "./recovery.ts";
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
   * Whether the client groups and systems in `names` have anything to recover from. True if a fault or load change
   * affects them. Also true if the user chose a time to measure from, with the `from` option of a metric such as
   * `recovery-time`.
   *
   * If false, fields such as `faultStartUs` are still set, but describe faults elsewhere in the topology.
   */
  readonly isDisturbed: boolean;
  /**
   * True if the run has faults or load changes, but all of them concern other parts of the topology than the client
   * groups and systems in `names`.
   */
  readonly isBystander: boolean;
  /** Start of the baseline, which lasts until `faultStartUs`. It is the end of the load's warm-up, if there is one. */
  readonly baselineStartUs: number;
  /** Start of the first fault that is analyzed. The time just before it serves as the reference for normal behavior. */
  readonly faultStartUs: number;
  /** An outage that began before the first fault. If there is a baseline before it, `faultStartUs` is its start. */
  readonly earlierOutage?: EarlierOutage | undefined;
  /** End of the last fault, or its start if it never ends. */
  readonly faultEndUs: number;
  /**
   * Shortened copies of this object, used to analyze the recovery from earlier faults. For example, with faults at 10
   * s, 30 s and 50 s, one copy ends just before 30 s and another just before 50 s. Reconfigurations and load changes
   * count as faults here. Undefined if the run has too many faults.
   */
  readonly earlierStages: readonly RecoveryEvidence[] | undefined;
  /**
   * The faults, reconfigurations and load changes, in order of start time. Empty if the recovery is measured from a
   * time that the user chose (the `from` option of a metric such as `recovery-time`) and not from a fault.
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
   * `names`. Changes in a client's configured `rate` curve are included. Unlike `intervals`, this list is filled even
   * if the user chose the time from which the recovery is measured.
   */
  readonly periods: readonly Pick<FaultInterval, "fromUs" | "toUs">[];
  /**
   * The times at which a fault ends or a change other than of the load takes effect, any of which can end an outage.
   * Includes the harmless changes that `periods` omits.
   */
  readonly fixesUs?: readonly number[];
  /**
   * True if every fault, reconfiguration and load change was ineffective, like a partition that no message tried to
   * cross. If false, the other fields describe only the effective ones.
   */
  readonly isWithoutEffect: boolean;
  /**
   * Whether a fault is still in force at the end of the run but has not affected anything yet, such as a partition that
   * no message has tried to cross.
   */
  readonly hasUnusedFault: boolean;
  /**
   * A periodic fault (`every`) that has affected the system and has more repetitions scheduled after the end of the
   * run.
   * - `isEndless`: the fault has no `until`, so it repeats forever.
   * - `isCumulative`: an earlier repetition is still in force at the end of the run, so further ones add to its effect.
   */
  readonly repeatingFault?:
    | { readonly description: string; readonly isEndless: boolean; readonly isCumulative: boolean }
    | undefined;
  readonly endUs: number;
  /** Whether the clients would send more requests if the run continued past `endUs`. */
  readonly hasLoadLeft: boolean;
  readonly groups: readonly ClientGroupEvidence[];
  readonly sampleTimesUs: readonly number[];
  readonly systems: readonly SystemEvidence[];
  /** The times at which a controller deleted or killed a replica. */
  readonly replicaStopsUs?: readonly number[];
  /** Whether a replica was OOM-killed after the last fault. This changes only the wording of a verdict. */
  readonly hasOomKills?: boolean;
  /** The periods in which a replica set had no ready replica, except those that last until the end of the run. */
  readonly readinessGaps?: readonly Pick<FaultInterval, "fromUs" | "toUs">[];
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
  /** What to do about `pendingAction`, if a longer run does not help. */
  readonly pendingAdvice?: Advice | undefined;
  /**
   * The longest window, in microseconds, of any rate limiter whose limit is exceeded at the end of the run. Such a
   * limiter admits and then rejects requests in each window. So failures must stop for at least a full window to show a
   * recovery.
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
   * The time, in microseconds, at which the run starts to look the same as a rerun without the faults, although some
   * requests continue to fail. Those failures may be unrelated to the faults, so the recovery is reported as a range
   * that starts here. If no requests fail, `matchesControlUs` is set instead.
   */
  readonly failsLikeControlFromUs?: number;
  /** Set if a control run shows that no request fails without the faults. */
  readonly failsOnlyWithFaults?: true;
  /**
   * The time, in microseconds, of a first recovery that was followed by a relapse. Set only if the system also degrades
   * in a rerun without the faults, which suggests that the faults did not cause the relapse.
   */
  readonly firstNormalFromUs?: number;
  /**
   * Returns the fraction of an operation's requests that fail at random, even in a healthy system. For example, if it
   * is 1%, an outage counts as over once the failure rate is back at about 1%.
   */
  readonly randomFailureRate?: (group: string, operation: string) => number;
  /**
   * The systems' measurements from a rerun of the scenario without its faults, which show the backlogs that occur
   * anyway. Undefined if the recovery was quick, because the rerun is then skipped.
   */
  readonly controlSystems?: readonly SystemEvidence[];
  /**
   * The normal latency tail of each client group that has a long one, by group name. It is measured in the control run
   * (the same run without the faults), so that requests that are slow anyway are not blamed on a fault.
   */
  readonly longTails?: ReadonlyMap<string, LongTail> | undefined;
  /**
   * The normal latencies, measured by rerunning the scenario without its faults (see `findNormalLatencies`). The rerun
   * is made only if goodput, mean latency and backlogs have recovered but individual requests or messages still look
   * slow.
   */
  readonly normalLatencies?: ReadonlyMap<string, NormalLatency> | undefined;
  /**
   * Describes something that may still be hiding (masking) the fault's effect at the end of the run. For example:
   * - A retry budget has yet to run out.
   * - A cache is still answering for a system that is down.
   * - A queue delivers messages with a delay, so the affected ones have yet to reach their consumers.
   */
  readonly mask:
    | {
        readonly description: string;
        readonly advice?: Advice;
        readonly isStoppedClient?: true;
        /** Whether it is a change that keeps failing, so that only a lookahead shows if a longer run helps. */
        readonly mayBeBlocked?: boolean;
      }
    | undefined;
  /**
   * Maps the name of each client group or system to a dependency that is down, so that the verdict can name a cause. A
   * system that is down maps to itself.
   *
   * If several dependencies are down, the one that is the fewest calls away is chosen. Dependencies without which some
   * operation always fails take priority.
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
  /** Whether a controller ended the fault. The time until it did so is then part of the recovery time. */
  readonly isRepaired?: boolean;
  readonly isLoad: boolean;
  /** Whether this fault pauses only clients, which then send no requests. */
  readonly isClientPause: boolean;
  /**
   * A temporary reconfiguration or load reduction disturbs the system twice: when it is made and when it is reverted.
   * `toUs` is the time of the revert. This field is a shorter interval that covers only making the change, so that the
   * recovery from that first disturbance can be measured too.
   */
  readonly withoutUndo?: FaultInterval | undefined;
}

/** The faults and changes that are still in effect at the end of the run. */
export interface LastingEffects {
  /** Whether a fault, a reconfiguration or a load change is still in effect at the end of the run. */
  readonly isLasting: boolean;
  /** Whether a fault or a reconfiguration is still in effect. */
  readonly hasLastingFault: boolean;
  /** Set if each lasting fault is a `scale` whose size has changed since, for example by an autoscaler. */
  readonly isOverridden?: true;
  /** A clause that describes the latest action of a rule on these systems, if it follows the start of the last fault. */
  readonly ruleAction?: string | undefined;
  /** Whether a load change is still in effect at the end of the run. */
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
  /** Set if the system is a replica set without any replica. */
  readonly isEmpty?: true;
  /**
   * Whether every call path to `system`, the system that is down, leads through a cache, so that requests may succeed
   * without it.
   */
  readonly isBehindCache: boolean;
  /**
   * Whether this outage makes at least one operation type, such as reads, always fail. That is the case if the
   * operation always calls the system that is down, with no cache in between.
   */
  readonly isRequired: boolean;
  /**
   * Whether this outage affects only a fraction of each operation type's requests, because every path to the down
   * system includes a call that is made only with some `probability`.
   */
  readonly isOptional: boolean;
}

/** The evidence for a client group, or for a pool: several similar groups that are analyzed as one. */
export interface ClientGroupEvidence {
  /** The name of the client group. If several similar groups are analyzed as one, this is the name of the first. */
  readonly name: string;
  /**
   * Set if this entry combines several similar client groups. `size` is the number of groups combined, and `members`
   * lists those that have sent a request.
   */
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
 * Returns the time, in microseconds, of the first of these events after the fault:
 * - A client group stops sending.
 * - Another fault starts.
 * - The run ends.
 */
export function unchangedUntilUs({ groups, startsUs, faultEndUs, endUs }: RecoveryEvidence): number {
  return [...groups.map(({ stoppedUs }) => stoppedUs), ...startsUs]
    .filter((us) => us > faultEndUs)
    .reduce((first, us) => Math.min(first, us), endUs);
}

/**
 * Returns the latest end time, in microseconds, of any fault that starts before `beforeUs`. Returns 0 if there is none.
 */
export function endOfFaults({ periods, endUs }: RecoveryEvidence, beforeUs = endUs): number {
  return periods.reduce((last, { fromUs, toUs }) => (fromUs < beforeUs ? Math.max(last, toUs) : last), 0);
}

/**
 * The time series of one system, with one value per sample. Programs tag their counters and gauges with a role, such as
 * `backlog` or `dropped` (see `Measure.role`). There is one array per role, summed over the system's replicas.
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
  /**
   * Set if `backlog` was sampled at irregular times instead of periodically. Periodic sampling can be misleading, for
   * example if every sample falls just after a periodic burst of requests (see `isAliased`).
   */
  readonly isOffGrid?: true;
  /**
   * The names of the replicas that are furthest behind in the last sample. For example, if the worst replica is 100
   * updates behind, this lists every replica that is more than 50 behind.
   */
  readonly laggingReplicas?: readonly string[];
  /** Set if the last sample has several leaders. Names them, and gives the time since which they all lead, µs. */
  readonly splitBrain?: { readonly description: string; readonly fromUs: number } | undefined;
  /**
   * The number of consumer groups. `backlog` and the other counts are summed over the groups, so they count a message
   * once per group. Default: 1.
   */
  readonly consumerGroups?: number;
  readonly backlog: readonly number[];
  /** The times from which `backlog` omits a replica that gets no more requests, in microseconds. */
  readonly retiredUs?: readonly number[];
  /** The age of the oldest pending work, as the maximum over the replicas, µs. */
  readonly lag: readonly number[];
  readonly inFlight: readonly number[];
  readonly warmth: readonly number[];
  readonly burst: readonly number[];
  /**
   * The total numbers of requests or messages that the system has finished (`completed`) and has rejected or discarded
   * (`dropped`), from the start of the run to each sample.
   */
  readonly completed: readonly number[];
  readonly dropped: readonly number[];
  /** The cumulative number of degraded responses at each sample. */
  readonly degraded: readonly number[];
  /** The cumulative number of errors from `errorRate` at each sample. */
  readonly injected: readonly number[];
  /**
   * For a system that responds before it processes a message, such as a queue: the cumulative number of discarded
   * messages at each sample, by outcome (such as `lost` or `dead-lettered`). Always covers the whole run, because
   * `truncate` does not shorten this field.
   */
  readonly droppedByOutcome?: ReadonlyMap<string, readonly number[]>;
  /**
   * For a system such as a queue, the number of unconfirmed deliveries at each sample. A delivery is unconfirmed if the
   * consumer has not responded and the queue no longer holds the message, so the message may be lost.
   *
   * This array covers the whole run, even in a copy of the measurements that is cut off at an earlier time.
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
   * - `wandering`: a backlog above its baseline that moves like a random walk, so it may drain by chance.
   * - `improving`: worse than its baseline, but with signs of recovery, so it is too early to say "not recovered".
   * - `draining`: an improving backlog with a clear downward trend.
   * - `unclear`: neither normal nor degraded with confidence.
   */
  readonly state: "normal" | "degraded" | "growing" | "wandering" | "improving" | "draining" | "unclear";
  readonly normalFromUs?: number;
  /** Set if a latency fell below its limit at `normalFromUs`, but stayed above it for most of the later requests. */
  readonly isDip?: boolean;
  /**
   * The name of the measurement, such as `the backlog of "api"`. It accompanies `normalFromUs`, so that the verdict can
   * say what returned to normal last.
   */
  readonly signal?: string;
  /** The name of the client group or system that this finding is about. */
  readonly owner?: string;
  /**
   * True if this measurement does not show a problem itself, but suggests that the system may still improve, such as a
   * cache that is still filling. A hint can turn the verdict "not recovered" into "inconclusive". It does not affect
   * the verdict "recovered".
   */
  readonly isHint?: true;
  /** True if the measurement is the fraction of requests that fail. */
  readonly countsFailures?: true;
  /**
   * Ranks the findings about requests, so that the verdict quotes the worst. It is below 1 for a latency, and 1 plus
   * the failure rate for failures.
   */
  readonly severity?: number;
  /** True for a backlog of work that clients do not wait for. */
  readonly isAsync?: true;
  /**
   * Text for the verdict's explanation that says what is abnormal, such as `the backlog of "api" is still 80 at 30 s`.
   * Required unless the state is `normal`.
   */
  readonly description?: string;
  /**
   * Returns whether this degraded signal is significantly better in a time span than at the end of the run. A span can
   * look healthy merely because it has few requests, so it counts as healthy only if it passes this test.
   */
  readonly isBetterIn?: (fromUs: number, toUs: number) => boolean;
  /** What the user can change to get a definite verdict, if this finding is inconclusive and such a change is known. */
  readonly advice?: Advice;
}

type Operations = ClientGroupEvidence["operations"];

/**
 * The results of `allRequestsOf`. For a truncated group, the entry starts as a function that truncates the series of
 * the original group, which is much faster than merging again.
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
