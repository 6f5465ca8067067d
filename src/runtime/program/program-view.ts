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
  /** The kinds of notes that count as key events, in addition to role changes and commits. Default: none. */
  readonly keyEvents?: readonly string[];
  /** Every kind of note that the program writes. A claim about any other kind is rejected. */
  readonly notes?: readonly string[];
  /** The simplifications of this model, one sentence each. The web app lists them under Assumptions. */
  readonly assumptions?: readonly string[];
}

/** Reports counters and gauges, from which charts and metrics are computed. */
export interface MetricsCapability<S> {
  /** The measures that are sampled over time for charts and metrics, by name. */
  readonly measures: Readonly<Record<string, Measure>>;
  /**
   * Returns the current values of `measures`, in the same order. `nowUs` is `Context.monotonicTime`. The timers of a
   * paused node may be overdue.
   */
  measure(state: S, nowUs: number): readonly number[];
  /**
   * Returns the measures while the node is down, given the result of `Program.metrics.saveAccounting`.
   * - Gauges describe the work on the node's disk.
   * - Counters describe the work that was lost in the crash or has expired since. The restarted process must count this
   *   work too.
   *
   * Required if the program has `saveAccounting`. By default, all measures are 0.
   */
  measureDown?(accounting: unknown, nowUs: number): readonly number[];
  /**
   * Returns plain data that keeps the measures exact after a crash, such as which messages were already delivered.
   * `measureDown` and the restarted process receive it. `durable` is the disk content after the crash, and `ctx` is
   * read-only.
   *
   * A real process would have lost this data, so it must not influence behavior. The only exception is a write that the
   * program's `assumptions` declare to be durable immediately.
   */
  saveAccounting?(state: S, durable: Durable, ctx: Context): unknown;
}

/**
 * Exposes the state that the recovery analysis needs in order to decide whether its verdict ("recovered" or "not
 * recovered") could still change in a longer run.
 */
export interface RecoveryCapability<S, O> {
  /**
   * Returns the temporary states in which the node restricts traffic at `nowUs`, such as an open circuit breaker.
   * `workUs` is the same instant in `Context.workTime`. If a run is short compared with the duration of such a state,
   * it cannot prove that the system never recovers.
   */
  cooldowns?(state: S, nowUs: number, workUs: number): readonly Cooldown[];
  /**
   * Returns counts of the process's self-triggered changes of behavior, such as cold starts. Covers only changes that
   * the program does not already record as notes.
   */
  reactions?(state: S): readonly Reaction[];
  /**
   * Returns the node's progress toward changes of behavior that have no pending timer, such as a circuit breaker
   * opening. `localUs` is the node's wall clock, and `nowUs` is virtual time.
   */
  countdowns?(state: S, localUs: number, nowUs: number): readonly Countdown[];
  /**
   * For a node that serves copies of another system's data, such as a cache: returns when it last fetched data and how
   * long it serves a copy, in microseconds. Until the copies expire, they can hide a failure of that system.
   */
  storedData?(state: S): { readonly refreshedUs: number; readonly lifetimeUs: number } | undefined;
  /** Whether the node can end a long overload by itself, for example with a circuit breaker, a retry budget or an ejection. */
  isAdaptive?(state: S): boolean;
  /**
   * Returns the name of a finite resource that the node has partly used up, such as a retry budget. Until the resource
   * runs out, it can mask a fault.
   */
  spentReserve?(state: S): string | undefined;
  /**
   * For each system that the node calls, how often the concurrency limit on those calls has been the bottleneck since
   * the node started. In the order of `ProgramEntry.calls`.
   */
  saturation?(state: S): readonly (Saturation | undefined)[];
  /**
   * Returns the start times, in microseconds, of the node's outgoing calls that occupy some of its capacity until they
   * get a response.
   */
  outstanding?(state: S): readonly number[];
  /**
   * Returns the enabled feedback mechanisms through which load reduces capacity or adds work. Each is a phrase to be
   * followed by the system's name, such as "ejection by". Retries and hedging of a call policy are not included.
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
   * How a run's summary counts the measure of a queue, a stream or a cache, if at all.
   *
   * - `dropped`, `lost`, `dead-lettered`: accepted messages that will not be processed. Each message counts in at most
   *   one of them.
   * - `rejected`: sends that were rejected. The sender is notified and may retry.
   * - `unflushed`: acknowledged writes that were lost in a crash before they were forwarded.
   * - `unconfirmed`: deliveries that got no response and whose message is no longer held. They may or may not have been
   *   processed.
   */
  readonly outcome?: "dropped" | "lost" | "dead-lettered" | "rejected" | "unflushed" | "unconfirmed";
  /**
   * How `measureNode` accounts for requests that wait for the paused node, which its program has not seen yet.
   *
   * - `requests`: adds their number to a gauge.
   * - `time`: adds their waiting time, in microseconds, to a counter.
   * - `arrivals`, `retries`: adds each request, or each retry, to a counter on arrival. It is not counted again after
   *   the pause.
   */
  readonly whilePaused?: "requests" | "time" | "arrivals" | "retries";
  /** Set for a time counter that does not grow while the node is paused, such as CPU time. */
  readonly stopsWhilePaused?: true;
  /** Computes only this measure's entry of `Program.metrics.measure`, which makes a gauge cheaper to track at every event. */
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

/** A state in which a node restricts traffic and that ends without a timer, such as an open circuit breaker. */
export interface Cooldown {
  /** A noun phrase, such as "open circuit breaker". */
  readonly name: string;
  /** Total duration, µs; Infinity if it does not end with time. */
  readonly durationUs: number;
  /**
   * True if this state delays the impact of a fault rather than the recovery from it, as a queue's delivery delay does.
   * Such a state rules out the verdict "recovered" but still allows "not recovered".
   */
  readonly isLatent?: true;
  /**
   * True if the state repeats, like a rate limit window, so that a steady overload alternates between successes and
   * failures.
   */
  readonly isPeriodic?: true;
}

/**
 * Progress toward a change of behavior, such as an ejection or a failover. While a countdown advances, the node has not
 * reached a steady state.
 */
export type Countdown = {
  /** A noun phrase, such as "circuit breaker threshold". */
  readonly name: string;
} & (
  | {
      /**
       * The number of events (such as failures) or tokens left until the change, or 0 if none are being counted. To
       * detect progress, the countdowns from two different times are compared by their position in the list.
       */
      readonly remaining: number;
      /** The length of the sliding window in which events are counted, in microseconds. Default: unlimited. */
      readonly windowUs?: number;
    }
  | {
      /**
       * How long a condition has held, such as the silence of a peer, in microseconds. It is 0 if the condition does
       * not hold or has already had its effect.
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
  /** One entry per consumer group, with `done` ≤ `end`. `consumer` is the partition's assigned consumer, if any. */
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
  /** The command: `x 7`, or `–` for an empty entry. */
  readonly label: string;
  readonly committed: boolean;
}

/**
 * A change of behavior that a node's own state triggers, such as the opening of a circuit breaker, and how often it has
 * occurred.
 */
export interface Reaction {
  /** A noun phrase, such as "a cold start". */
  readonly name: string;
  readonly count: number;
  /** For a reaction that rejects requests, the duration of each occurrence, in microseconds. */
  readonly outageUs?: number;
  /**
   * True if nothing has happened that could trigger this reaction. For a circuit breaker, this means that no call has
   * failed.
   */
  readonly hasNoCause?: boolean;
}

/** How often a caller's concurrency limit was the bottleneck. */
export interface Saturation {
  requests: number;
  /** The number of requests that the limit rejected or that had to join a long queue. */
  heldBack: number;
}
