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
   * Every kind of note (annotation on an event) that the program writes with `Context.annotate`. A scenario is rejected
   * if one of its assertions (`claims`) counts notes of an undeclared kind.
   */
  readonly notes?: readonly string[];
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
   * Returns the values of the program's counters and gauges while the node is down. `accounting` is the data that
   * `saveAccounting` returned at the crash.
   * - Gauges describe the work that is stored on the node's disk.
   * - Counters describe the work that was lost in the crash or has expired since. After the restart, the program's own
   *   counters must include that work, or the totals would decrease.
   *
   * Required if the program has `saveAccounting`. By default, all values are 0.
   */
  measureDown?(accounting: unknown, nowUs: number): readonly number[];
  /**
   * Called at a crash. Returns plain data that keeps the program's counters and gauges exact across the crash, such as
   * which messages were already delivered. `measureDown` and the restarted process receive the data. `durable` is the
   * disk content after the crash, and `ctx` is read-only.
   *
   * A real process would have lost this data, so it must not influence behavior. There is one exception: if the model
   * assumes that some write is durable immediately, without a sync, this data may carry that write across the crash.
   * The program must list such an assumption in `display.assumptions`.
   */
  saveAccounting?(state: S, durable: Durable, ctx: Context): unknown;
}

/**
 * Exposes the state that the recovery analysis needs in order to decide whether its verdict ("recovered" or "not
 * recovered") could still change in a longer run.
 */
export interface RecoveryCapability<S, O> {
  /**
   * Returns the temporary states in which the node restricts traffic at `nowUs`, such as an open circuit breaker. A run
   * that is short compared with the duration of such a state cannot prove that the system never recovers.
   *
   * @param workUs - The current reading of the node's work clock (`Context.workTime`), which falls behind `nowUs` while
   *   the node is slowed down or paused.
   */
  cooldowns?(state: S, nowUs: number, workUs: number): readonly Cooldown[];
  /**
   * Returns how many times the current process has changed its behavior on its own rather than because of a fault, as
   * in a cold start or the opening of a circuit breaker. Omits changes that the program already records with
   * `Context.annotate`.
   */
  reactions?(state: S): readonly Reaction[];
  /**
   * Returns the node's progress toward changes of behavior that have no pending timer, such as a circuit breaker
   * opening. `localUs` is the node's wall clock, and `nowUs` is virtual time.
   */
  countdowns?(state: S, localUs: number, nowUs: number): readonly Countdown[];
  /**
   * For a node that serves copies of another system's data, such as a cache. Until the copies expire, they can hide a
   * failure of that system.
   *
   * @returns The time at which the node last fetched data (`refreshedUs`) and the time to live of a copy
   *   (`lifetimeUs`), in microseconds.
   */
  storedData?(state: S): { readonly refreshedUs: number; readonly lifetimeUs: number } | undefined;
  /**
   * Whether the node has a mechanism that can end a long overload, such as a circuit breaker, a retry budget or outlier
   * ejection. If so, a system that has not recovered by the end of the run might still recover later.
   */
  isAdaptive?(state: S): boolean;
  /**
   * Returns the name of a finite resource that the node has partly used up, such as a retry budget. Until the resource
   * runs out, it can mask a fault.
   */
  spentReserve?(state: S): string | undefined;
  /**
   * For each system that the node calls, returns two counts since the node started: all requests to that system, and
   * the requests that the node's concurrency limit rejected or put in a long queue. The entries are in the order of
   * `ProgramEntry.calls`.
   */
  saturation?(state: S): readonly (Saturation | undefined)[];
  /**
   * Returns the start times, in microseconds, of the node's outgoing calls that are still waiting for a response.
   * Includes only calls that tie up a limited resource of the node, such as a worker, while they wait.
   */
  outstanding?(state: S): readonly number[];
  /**
   * Lists the enabled mechanisms that can make an overload worse, because under load they reduce capacity or add work.
   * Retries and hedging of a call policy are not included.
   *
   * Each entry is the start of a phrase, to which a report appends the system's name. For example, `ejection by`
   * becomes `ejection by "lb"`.
   */
  feedback?(options: O): readonly string[];
}

export type DisplayKind = "service" | "load-balancer" | "cache" | "queue" | "stream" | "store";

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
   * - `lag`: the time for which the oldest unfinished work has been due, in microseconds. It reveals a stuck backlog,
   *   even a short one.
   * - `in-flight`: a gauge of accepted work. Only its trend matters, because lost requests can stay in it forever.
   * - `warmth`: a gauge whose growth reduces the load on other systems, such as the number of cache entries.
   * - `burst`: a gauge of how much of a finite allowance, such as a token bucket, is in use. While it grows, the system
   *   may be healthy only temporarily.
   * - `completed`: a counter of finished work.
   * - `dropped`: a counter of work that was rejected or discarded.
   */
  readonly role?: "backlog" | "lag" | "in-flight" | "warmth" | "burst" | "completed" | "dropped";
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
 * A temporary state in which a node restricts traffic, such as an open circuit breaker. No timer is set for its end.
 * Instead, the node notices that the state has ended when it handles a later request.
 */
export interface Cooldown {
  /** A noun phrase, such as "open circuit breaker". */
  readonly name: string;
  /**
   * The total duration of the cooldown, in microseconds. Infinity if the passage of time alone does not end the
   * cooldown.
   */
  readonly durationUs: number;
  /**
   * True if this cooldown postpones the harm that a fault causes, as a queue's delivery delay does. An ordinary
   * cooldown postpones the recovery instead.
   *
   * The harm may be yet to come, so such a cooldown rules out the verdict "recovered". It still allows "not recovered".
   */
  readonly isLatent?: true;
  /**
   * True if this cooldown repeats, like a rate limit window. Under a steady overload, periods of successes then
   * alternate with periods of failures.
   */
  readonly isPeriodic?: true;
}

/**
 * A node's progress toward a threshold at which its behavior changes. Examples are the failures left until a load
 * balancer ejects a backend, and the time that a peer has been silent before a failover. While a countdown advances,
 * the node has not reached a steady state.
 */
export type Countdown = {
  /**
   * The name of the threshold that the node is approaching, as a noun phrase for reports, such as "circuit breaker
   * threshold".
   */
  readonly name: string;
} & (
  | {
      /**
       * The number of events (such as failures) or tokens left until the threshold is reached, or 0 if none are being
       * counted.
       *
       * To detect progress, the lists that `countdowns` returns at two different times are compared index by index, so
       * a countdown must keep its index.
       */
      readonly remaining: number;
      /** The length of the sliding window in which events are counted, in microseconds. Default: unlimited. */
      readonly windowUs?: number;
    }
  | {
      /**
       * For a threshold that is a duration, such as a timeout for a silent peer: the time that has counted toward it so
       * far, in microseconds. It is 0 if no time is being counted, or if the threshold has already been reached.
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
  /**
   * A short label shown next to a node without a role, such as `→ store2` or the text of a collaboratively edited
   * document.
   */
  readonly brief?: string;
  /** The newest entries of a replicated log. */
  readonly log?: readonly LogCell[];
  /** The partitions of a stream. */
  readonly partitions?: readonly PartitionView[];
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
  /** The name of the change of behavior, as a noun phrase for reports, such as "a cold start". */
  readonly name: string;
  readonly count: number;
  /**
   * If the change of behavior makes the node reject requests, as an open circuit breaker does, how long the rejections
   * last each time, in microseconds.
   */
  readonly outageUs?: number;
  /**
   * True if nothing has happened that could trigger this change of behavior. For a circuit breaker, this means that no
   * call has failed.
   */
  readonly hasNoCause?: boolean;
}

/** Request counts that show whether a caller's concurrency limit, such as a bulkhead, restricts its throughput. */
export interface Saturation {
  requests: number;
  /**
   * The number of requests that the concurrency limit rejected, or that found at least 10 requests (`LONG_QUEUE`)
   * already waiting for it.
   */
  heldBack: number;
}
