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
   * Returns the values of the program's counters and gauges while the node is down. A program that has `saveAccounting`
   * must implement this method. For other programs, the values are 0 while the node is down.
   *
   * - Gauges report what is on the node's disk, such as the stored messages of a queue.
   * - Counters report what the crash lost or what has expired since. After the restart, the program's counters must
   *   start from these counts, or the totals would decrease.
   *
   * @param accounting - The data that `saveAccounting` returned at the crash.
   */
  measureDown?(accounting: unknown, nowUs: number): readonly number[];
  /**
   * Called at a crash. Returns plain data that keeps the program's metrics exact across the crash, such as which
   * messages were already delivered. The data is passed to `measureDown` and `onRestart`.
   *
   * A real process would have lost this data, so it must not influence behavior. The only exception is a write that the
   * model treats as durable without a sync. List such a simplification in `display.assumptions`.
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
  /**
   * Returns the temporary states in which the node restricts traffic at `nowUs`, such as an open circuit breaker. The
   * system might recover once such a state ends, so the recovery analysis withholds the verdict "not recovered" if the
   * run is too short compared with the state's duration.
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
   * Returns how close the node is to each threshold at which it changes its behavior, such as the number of failures
   * left until a circuit breaker opens. The recovery analysis needs this because no pending timer announces such a
   * change.
   *
   * @param localUs - The node's wall clock.
   * @param nowUs - The virtual time.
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
   * Reports whether the node's concurrency limits, such as bulkheads, hold back its outgoing requests. Returns one
   * entry for each system that the node calls, in the order of `ProgramEntry.calls`. The counts cover the time since
   * the node started.
   */
  saturation?(state: S): readonly (Saturation | undefined)[];
  /**
   * Returns the start times, in microseconds, of the node's outgoing calls that are still waiting for a response.
   * Includes only calls that tie up a limited resource of the node, such as a worker, while they wait.
   */
  outstanding?(state: S): readonly number[];
  /**
   * Lists the enabled mechanisms that can make an overload worse, such as ejecting backends. Omit retries and hedging,
   * which the caller of this method finds in the call policies.
   *
   * A report appends the system's name to each entry. For example, the entry `ejection by` becomes `ejection by "lb"`.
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
   * - `lag`: how long the oldest unfinished item has been ready for processing, in microseconds. It reveals a stuck
   *   queue even if the queue holds only a few items.
   * - `in-flight`: a gauge of accepted work. Only its trend matters, because lost requests can stay in it forever.
   * - `warmth`: how warm the node is, such as the number of entries in a cache. As it grows, the load on other systems
   *   falls.
   * - `burst`: how much of a burst allowance is used up, such as the tokens taken from a token bucket. While it grows,
   *   the system may be healthy only until the allowance runs out.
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
   * How long the node's temporary state lasts from start to end, such as the time for which a circuit breaker stays
   * open, in microseconds. Infinity if waiting alone does not end the state.
   */
  readonly durationUs: number;
  /**
   * True if this temporary state of the node hides a fault's harm until the state ends. For example, a queue's delivery
   * delay postpones the moment at which messages reach the consumers.
   *
   * The harm may be yet to come, so such a state rules out the verdict "recovered". It still allows "not recovered".
   */
  readonly isLatent?: true;
  /**
   * True if the node's traffic restriction recurs, as when a rate limit is exhausted in every window. Under a steady
   * overload, periods of successes then alternate with periods of failures.
   */
  readonly isPeriodic?: true;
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
} & (
  | {
      /**
       * How much is left until the node changes its behavior. For example, 3 if a circuit breaker opens after three
       * more failures. The value can also count tokens. It is 0 if nothing is being counted.
       *
       * An entry must keep its index in the result of `countdowns`, because results from different times are compared
       * by index.
       */
      readonly remaining: number;
      /**
       * How long an event, such as a failed call, keeps counting toward the threshold, in microseconds. An example is
       * the sliding window of a circuit breaker. Default: forever.
       */
      readonly windowUs?: number;
    }
  | {
      /**
       * How much of a timeout has elapsed, in microseconds, such as the time for which a peer has been silent. It is 0
       * if the timeout is not running or has already expired.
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
  /** A noun phrase for reports that names what the node did on its own, such as "a cold start". */
  readonly name: string;
  readonly count: number;
  /**
   * If the change of behavior makes the node reject requests, as an open circuit breaker does, how long the rejections
   * last each time, in microseconds.
   */
  readonly outageUs?: number;
  /**
   * True if the node has seen nothing that could trigger this reaction. For the opening of a circuit breaker, this
   * means that no call has failed.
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
}
