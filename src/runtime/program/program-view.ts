/** The capabilities of a `Program` that describe and measure its nodes. They never affect a run. */
import type { Context, Durable, NodeId } from "./program.ts";

/** Describes the program's nodes and messages for the web app, exports and verdicts. */
export interface DisplayCapability<S, M> {
  /** How the web app draws a system that runs this program. Default: `store`. */
  readonly kind?: DisplayKind;
  /** Describes the state for display, in summary and in the inspector. `nowUs` is `Context.monotonicTime`. */
  describe(state: S, names: NodeNames, nowUs: number): NodeDescription;
  /** Describes a message in a few words. `replicas` is the group of the node that runs this program. */
  describeMessage?(message: M, names: NodeNames, replicas: readonly NodeId[]): string;
  /** Describes one disk cell. By default, its fields are shown. */
  describeCell?(cell: string, value: unknown, names: NodeNames): string;
  /**
   * The kinds of notes (annotations written with `Context.annotate`) that the web app lists among the important events
   * of a run. Role changes and commits are always listed. Default: none.
   */
  readonly keyEvents?: readonly string[];
  /**
   * Every kind of annotation that the program records with `Context.annotate`, such as `rebalance`. A scenario's
   * assertions (`claims`) can count these annotations. Validation rejects an assertion that counts a program-specific
   * kind that is missing from this list.
   */
  readonly notes?: readonly string[];
  /** For a client, the keys that its script uses. The replicas show these in preference to those of generated load. */
  readonly scriptedKeys?: readonly string[];
  /** The simplifications of this model, one sentence each. The web app lists them under Assumptions. */
  readonly assumptions?: readonly string[];
}

/** Reports counters and gauges, from which charts and metrics are computed. */
export interface MetricsCapability<S> {
  /** The measures that are sampled over time for charts and metrics, by name. */
  readonly measures: Readonly<Record<string, Measure>>;
  /**
   * Returns the current value of each counter and gauge declared in `measures`, in the same order. `nowUs` is
   * `Context.monotonicTime`. This is also called while the node is paused, so it must not assume that every timer due
   * by `nowUs` has fired.
   */
  measure(state: S, nowUs: number): readonly number[];
  /**
   * Returns true if, from `nowUs` until the node's next event, each measure stays constant or follows its
   * `Measure.slope`. The node is then not polled, which makes idle nodes free. Default: false.
   */
  isSteady?(state: S, nowUs: number): boolean;
  /**
   * Returns the values of the program's counters and gauges while the node is down. Required if the program has
   * `saveAccounting`. Otherwise, the values are 0.
   *
   * - A gauge reports what is on the node's disk, such as the stored messages of a queue.
   * - A counter starts from 0 at the crash, and counts things such as the messages that the crash lost or that have
   *   expired since. The simulator adds the total from before the crash. After the restart, the counter must continue
   *   from the value returned here.
   *
   * @param accounting - The data that `saveAccounting` returned at the crash.
   */
  measureDown?(accounting: unknown, nowUs: number): readonly number[];
  /**
   * Called at a crash. Returns plain data that keeps the program's metrics exact across the crash, such as which
   * messages were already delivered. The data is passed to `measureDown` and `onRestart`.
   *
   * A real process would have lost this data, so the program must use it only for metrics. As an exception, a program
   * may use it to restore state that the model treats as durable without simulating a disk sync. List such a
   * simplification in `display.assumptions`.
   *
   * @param durable - The disk content after the crash.
   * @param ctx - The node's context, for reading only.
   */
  saveAccounting?(state: S, durable: Durable, ctx: Context): unknown;
}

/**
 * Exposes the state that the recovery analysis needs in order to decide whether its verdict ("recovered" or "not
 * recovered") could still change in a longer run.
 */
export interface RecoveryCapability<S, O> {
  /** For a client, the time of the first scripted operation of its workload, in microseconds, or Infinity. */
  readonly scriptStartUs?: number;
  /**
   * Returns the temporary states in which the node restricts traffic at `nowUs`, such as an open circuit breaker. The
   * recovery analysis uses them to avoid reporting "not recovered" too early: a breaker that stays open for 60 s proves
   * nothing about recovery in a 30 s run.
   *
   * @param workUs - The current value of `Context.workTime`, for states that end after an amount of work, such as
   *   replaying a log. This clock falls behind `nowUs` while the node is slowed down or paused.
   */
  cooldowns?(state: S, nowUs: number, workUs: number): readonly Cooldown[];
  /**
   * Returns the disruptive events that the node can cause by itself without a fault, such as a cold start or the
   * opening of a circuit breaker. Each entry counts the occurrences of one kind since the node last started. Omits
   * events that the program already records with `Context.annotate`.
   */
  reactions?(state: S): readonly Reaction[];
  /**
   * Returns how close the node is to each threshold at which it changes its behavior, such as the number of failures
   * left until a circuit breaker opens. The recovery analysis needs this because no pending timer announces such a
   * change.
   *
   * @param localUs - The node's wall clock.
   * @param nowUs - The virtual time.
   */
  countdowns?(state: S, localUs: number, nowUs: number): readonly Countdown[];
  /**
   * Returns how fresh a cache's data is. The recovery analysis needs this because a cache keeps serving clients while
   * the system behind it is down, so the failure may not show until the entries expire.
   *
   * @returns The time at which the node last fetched data (`refreshedUs`) and the time to live of an entry
   *   (`lifetimeUs`), in microseconds.
   */
  storedData?(state: S): { readonly refreshedUs: number; readonly lifetimeUs: number } | undefined;
  /**
   * Whether the node has a mechanism that can end a long overload, such as a circuit breaker, a retry budget or outlier
   * ejection. If so, a system that has not recovered by the end of the run might still recover later.
   */
  isAdaptive?(state: S): boolean;
  /**
   * Describes, as a clause, a change that a controller has begun and not finished, such as a rollout. Until it ends, a
   * healthy system can still degrade, and a degraded one can still recover.
   */
  pendingChange?(state: S): PendingChange | undefined;
  /** Says why a system that this node scales still has its initial size, if the load has not confirmed that size. */
  unsettledSize?(state: S): string | undefined;
  /**
   * Describes the node as part of a plain queueing network, which lets a search end a run as soon as the outcome is
   * established. Returns undefined if the node has anything besides a FIFO queue, light-tailed delays, timeouts and
   * retries, such as a circuit breaker, a cache or periodic pauses. Without this member, runs never end early.
   */
  queueModel?(state: S, nowUs: number): QueueModel | undefined;
  /**
   * Returns the name of a finite resource that the node has partly used up, such as a retry budget. Until the resource
   * runs out, it can mask a fault.
   */
  spentReserve?(state: S): string | undefined;
  /**
   * Reports whether the node's concurrency limits, such as bulkheads, hold back its outgoing requests. Returns one
   * entry for each system that the node calls, in the order of `ProgramEntry.calls`. The counts cover the time since
   * the node started.
   */
  saturation?(state: S): readonly (Saturation | undefined)[];
  /**
   * For a node that delivers the messages of each key one at a time, returns the waiting messages in order of arrival
   * per key. Times are in microseconds.
   */
  orderedBacklog?(state: S): readonly { readonly key: string; readonly atUs: number }[];
  /** Returns whether the node sends or receives a restore that has not finished. */
  isRestoring?(state: S): boolean;
  /** For a backup repository, returns the node whose data it could restore. */
  restorable?(state: S): NodeId | undefined;
  /** Returns the problems of a whole system that the outcomes of requests do not show, for the run's summary. */
  shortfalls?(system: FinalSystem<S, O>): { readonly title: string; readonly detail: string }[];
  /** Returns the pool or lock that holds up most of the node's waiting requests, if there is one. */
  contendedResource?(
    state: S,
  ): { readonly kind: string; readonly name: string; readonly waiters: number } | undefined;
  /**
   * Returns the start times, in microseconds, of the node's outgoing calls that are still waiting for a response.
   * Includes only calls that tie up a limited resource of the node, such as a worker, while they wait.
   */
  outstanding?(state: S): readonly number[];
  /**
   * Returns the names of the enabled mechanisms that can make an overload worse, such as ejecting backends. Retries and
   * hedging are not included, because they are detected separately from the resilience policies.
   *
   * A report appends the system's name to each entry. For example, the entry `ejection by` becomes `ejection by "lb"`.
   */
  feedback?(options: O): readonly string[];
}

/** See `RecoveryCapability.queueModel`. */
export interface QueueModel {
  /** The shortest delay that the node can treat as a failure, in microseconds. Infinity if there is none. */
  readonly minTimeoutUs: number;
  /** The longest delay after which the node can still accept a response, in microseconds. */
  readonly maxTimeoutUs: number;
  /** Absent if requests never wait for the node. The counters start at 0 with each process. */
  readonly queue?: {
    /** The number of requests that run concurrently. */
    readonly slots: number;
    /** The number of requests that can wait. Infinity if it is unbounded. */
    readonly maxWaiting: number;
    readonly waiting: number;
    readonly arrived: number;
    readonly rejected: number;
    /** The number of admitted requests that have left. */
    readonly departed: number;
    /** The total time for which slots have been in use, in microseconds. */
    readonly busyUs: number;
    /**
     * Whether the counters predict the future only while all slots are busy, because the speed of a slot depends on the
     * others, or requests fail at random. The model can then establish divergence, but not recovery.
     */
    readonly isOnlyValidWhenFull?: boolean;
  };
}

export type DisplayKind =
  | "service"
  | "load-balancer"
  | "cache"
  | "queue"
  | "stream"
  | "store"
  | "controller"
  | "pooler"
  | "push-server"
  | "subscribers"
  | "registry"
  | "router";

/**
 * A value that is sampled over time. Its `kind` is one of:
 *
 * - `counter`: starts at 0 with each process and never decreases. `measureNode` adds the counts of earlier processes.
 * - `gauge`: a current level, such as a queue length.
 */
export interface Measure {
  readonly kind: "counter" | "gauge";
  readonly description: string;
  /**
   * How the recovery analysis interprets the measure, if at all.
   *
   * - `backlog`: a gauge of queued work. It must return to its baseline.
   * - `lag`: how long the oldest unfinished item has been ready for processing, in microseconds. It reveals a stuck
   *   queue even if the queue holds only a few items.
   * - `position`: how far a replica has copied a log that all replicas share, or 0 while it is down. The largest
   *   difference between two replicas counts as a backlog.
   * - `in-flight`: a gauge of accepted work. Only its trend matters, because lost requests can stay in it forever.
   * - `warmth`: how warm the node is, such as the number of entries in a cache. As it grows, the load on other systems
   *   falls.
   * - `burst`: how much of a burst allowance is used up, such as the tokens taken from a token bucket. While it grows,
   *   the system may be healthy only until the allowance runs out.
   * - `completed`: a counter of finished work.
   * - `dropped`: a counter of work that was rejected or discarded.
   * - `degraded`: a counter of the `completed` work for which a fallback replaced a failed step.
   * - `injected`: a counter of the errors that are configured to occur at random, whatever the load.
   */
  readonly role?:
    | "backlog"
    | "lag"
    | "position"
    | "in-flight"
    | "warmth"
    | "burst"
    | "completed"
    | "dropped"
    | "degraded"
    | "injected";
  /** For a backlog that can have only one cause, a clause that states it, such as "the CPU is saturated". */
  readonly cause?: string;
  /**
   * For a backlog that arrives in batches, the gauge with the busy fraction of those who process it. The diagnosis
   * ignores the backlog unless they are saturated.
   */
  readonly utilization?: string;
  /**
   * If this counter belongs to a queue, a stream or a cache, the category under which the run's summary reports its
   * value. If omitted, the summary does not report the counter.
   *
   * - `dropped`, `lost`, `dead-lettered`: accepted messages that will not be processed. Each message counts in at most
   *   one of these categories.
   * - `rejected`: sends that were rejected. The sender is notified and may retry.
   * - `unflushed`: acknowledged writes that were lost in a crash before they were forwarded.
   * - `unconfirmed`: deliveries that got no response and whose message is no longer held. They may or may not have been
   *   processed.
   */
  readonly outcome?: "dropped" | "lost" | "dead-lettered" | "rejected" | "unflushed" | "unconfirmed";
  /**
   * A program does not see the requests that arrive while its node is paused, so it cannot count them. This field
   * specifies how the simulator adds them to this measure:
   *
   * - `requests`: adds their number to a gauge.
   * - `time`: adds their waiting time, in microseconds, to a counter.
   * - `arrivals`, `retries`: adds each request, or each retry, to a counter on arrival. The request is not counted
   *   again after the pause.
   */
  readonly whilePaused?: "requests" | "time" | "arrivals" | "retries";
  /** Set for a time counter that does not grow while the node is paused, such as CPU time. */
  readonly stopsWhilePaused?: true;
  /**
   * Returns the current value of this measure alone. For a gauge that is read after every event, this is cheaper than
   * `Program.metrics.measure`, which computes all of the program's measures.
   */
  of?(state: unknown, nowUs: number): number;
  /** For a counter that grows between events, such as busy time, returns its increase per microsecond: an integer. */
  slope?(state: unknown): number;
  /**
   * Returns false if the measure is always 0 with these node options, so that the recovery analysis need not sample it.
   */
  readonly canChange?: (options: unknown) => boolean;
}

/** The updates that a replica has applied from one source, such as the leader or one writing replica, in order. */
export interface AppliedLog {
  readonly length: number;
  /**
   * Returns the version of the entry at a zero-based index. Two logs with the same version at an index are equal up to
   * that index. Required if logs can diverge.
   */
  readonly versionAt?: (index: number) => unknown;
}

/**
 * A period during which a node restricts traffic, such as while its circuit breaker is open. The period ends lazily:
 * the node checks the time when it handles a request, so no pending timer shows when the period will end.
 */
export interface Cooldown {
  /** The name of the cooldown in reports, as a noun phrase such as "open circuit breaker". */
  readonly name: string;
  /**
   * The total length of the cooldown, in microseconds, such as how long a circuit breaker stays open. Infinity if
   * waiting alone does not end the cooldown.
   */
  readonly durationUs: number;
  /**
   * True if the system can look healthy during this cooldown and fail after it. For example, while a queue's delivery
   * delay holds messages back, they cannot yet overload the consumers.
   *
   * While such a cooldown is active, the recovery analysis can report "not recovered" but never "recovered".
   */
  readonly isLatent?: true;
  /**
   * True if the cooldown repeats under a steady overload, so that periods of successes alternate with periods of
   * failures. An example is a rate limit whose quota runs out in every window.
   */
  readonly isPeriodic?: true;
  /** True if the node fails its calls to a system without sending them, and no measure counts that. */
  readonly rejectsCalls?: true;
}

/**
 * How close a node is to a threshold at which its behavior changes. Examples:
 * - The number of failures left until a load balancer ejects a backend.
 * - The time for which a peer has been silent, which eventually triggers a failover.
 *
 * If a countdown is still advancing at the end of a run, a longer run could get a different recovery verdict.
 */
export type Countdown = {
  /**
   * A noun phrase for reports that names the limit at which the node will change its behavior, such as "circuit breaker
   * threshold".
   */
  readonly name: string;
  /** Whether the node may then end a fault, as a rule can. */
  readonly canEndFaults?: true;
} & (
  | {
      /**
       * The number of events or tokens left before the node reaches the threshold. For example, 3 if a circuit breaker
       * will open after three more failures. 0 if the countdown is not running.
       *
       * Even a countdown that is not running must keep its position in the list that `countdowns` returns, because
       * lists from different times are compared by index.
       */
      readonly remaining: number;
      /**
       * How long the node remembers each event that reduces `remaining`, in microseconds. For example, a circuit
       * breaker with a 10 s sliding window forgets a failed call after 10 s. Default: forever.
       */
      readonly windowUs?: number;
    }
  | {
      /**
       * For a countdown that measures time instead of events: the time elapsed so far, in microseconds. An example is
       * how long a peer has been silent before a failover. 0 if the countdown is not running or has already expired.
       */
      readonly elapsedUs: number;
    }
);

export type NodeNames = (id: NodeId) => string;

export interface Role {
  readonly role: string;
  readonly term: number;
}

export interface NodeDescription extends Partial<Role> {
  /** Label and value pairs, in display order. */
  readonly rows: readonly (readonly [label: string, value: string])[];
  /** A short label shown next to a node without a role, such as `→ store2` or `holds back x`. */
  readonly brief?: string;
  /** The newest entries of a replicated log. */
  readonly log?: readonly LogCell[];
  /** The partitions of a stream. */
  readonly partitions?: readonly PartitionView[];
  /** The shards behind a router. */
  readonly shards?: readonly ShardView[];
  /** The pools and locks of a service. */
  readonly resources?: readonly ResourceView[];
  /** Short phrases for the states that stop the node's requests although it is up, such as `Circuit breaker open`. */
  readonly obstacles?: readonly string[];
}

/** The current usage of a connection pool, lock or lease. The counts of a per-key lock are summed over all keys. */
export interface ResourceView {
  /** The kind and name, such as `pool db`. */
  readonly name: string;
  readonly held: number;
  /** The total number of connections. Set only for a pool. */
  readonly size?: number;
  readonly waiting: number;
}

/** A shard, with the number of requests that it has been sent and its part of a sample of the keys. */
export interface ShardView {
  readonly name: string;
  readonly requests: number;
  readonly keys: readonly {
    readonly key: string;
    /** Orders the sample by key or by hash. */
    readonly rank: number;
    /** The index of the shard to which the key has yet to move. */
    readonly target?: number;
    /** The index of the key's shard at the start of the run, if that is another one. */
    readonly origin?: number;
    /** Whether data of the key was copied to another shard, which is what the metric `keys-moved` counts. */
    readonly isCopied: boolean;
  }[];
}

/** A partition of a stream: its end offset and the progress of each consumer group. */
export interface PartitionView {
  readonly end: number;
  /**
   * The progress of each consumer group in this partition:
   * - `committed`: the group's committed offset.
   * - `done`: the offset before which every message was processed or lost. It is at most the partition's end offset.
   * - `consumer`: the consumer that the partition is assigned to, if any.
   */
  readonly readers: readonly {
    readonly name: string;
    readonly committed: number;
    readonly done: number;
    readonly consumer?: string;
  }[];
}

export interface LogCell {
  readonly index: number;
  readonly term: number;
  /**
   * The entry's command in short form, such as `x 7` for a write of 7 to the key x, or `–` for an entry without a
   * command.
   */
  readonly label: string;
  readonly committed: boolean;
}

/**
 * A change of behavior that a node's own state triggers, such as the opening of a circuit breaker, and how often it has
 * occurred.
 */
export interface Reaction {
  /** The name of the event in reports, as a noun phrase such as "a cold start". */
  readonly name: string;
  readonly count: number;
  /**
   * How long the node rejects requests after each occurrence, in microseconds, such as how long a circuit breaker stays
   * open. Omitted if the event causes no rejections.
   */
  readonly outageUs?: number;
  /**
   * True if nothing has happened so far that could lead to this event. For example, a circuit breaker has no cause to
   * open if no call has failed.
   */
  readonly hasNoCause?: boolean;
}

/** Request counts that show whether a caller's concurrency limit, such as a bulkhead, restricts its throughput. */
export interface Saturation {
  requests: number;
  /**
   * The number of requests that the concurrency limit rejected, plus the number that had to queue behind at least 10
   * other requests (`LONG_QUEUE`).
   */
  heldBack: number;
  /** The number of requests that were held back by the caller's policy and not by this limit, by policy key. */
  heldBackByLayer?: Record<string, number>;
  /** The numbers of attempts that were sent, and that the rate limit of the caller's policy rejected. */
  sent?: number;
  rateLimited?: number;
}

export type PendingChange =
  | string
  | {
      readonly description: string;
      /** An imperative sentence that says what ends the change, if more time does not. */
      readonly advice: string;
      /**
       * Whether a simulated fault keeps the change from making progress, so that it cannot bring a recovery. `unknown`
       * means that it repeats a failing call or probe. It then counts as blocked if the lookahead shows no progress.
       */
      readonly isBlocked: boolean | "unknown";
    };

/** A system at the end of a run. */
export interface FinalSystem<S, O> {
  readonly name: string;
  readonly options: O;
  /** The states of the nodes that are neither down nor paused. */
  readonly running: readonly S[];
  /** Returns the sum of a measure over all nodes. */
  total(measure: string): number;
}
