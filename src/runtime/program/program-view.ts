import type { Message, NodeId } from "./program.ts";

/** A program for people: the page, exports and verdicts describe its nodes with it. No run depends on it. */
export interface ProgramView<S = unknown, M extends Message = Message> {
  /** A description of the state for people, at a glance and in the inspector. `nowUs` is `Context.monotonicTime`. */
  describe(state: S, names: NodeNames, nowUs: number): NodeDescription;
  /** A description of one message, in a few words. `replicas` is the group of the node that runs this program. */
  describeMessage?(message: M, names: NodeNames, replicas: readonly NodeId[]): string;
  /** A description of one cell of the disk; its fields when left out. */
  describeCell?(cell: string, value: unknown, names: NodeNames): string;
  /** Its numbers over time, by name, for charts and metrics; none when left out. */
  readonly measures?: Readonly<Record<string, Measure>>;
  /** What they are now, in the same order. `nowUs` is `Context.monotonicTime`. The timers of a paused node may be overdue. */
  measure?(state: S, nowUs: number): readonly number[];
  /**
   * The measures while the node is down, given the result of `Program.saveAccounting`. Levels describe the work on its disk, and
   * totals what was lost in the crash or has expired since, which the next process must count too. Required with
   * `saveAccounting`; without it, all are 0.
   */
  measureDown?(accounting: unknown, nowUs: number): readonly number[];
  /**
   * For a store in which every replica applies every update: what this one has applied, as one log for each origin that orders
   * updates. Undefined if the node keeps no such log. It is called at every sample.
   */
  appliedLogs?(state: S): readonly AppliedLog[] | undefined;
  /** The cooldowns in effect at `nowUs`, which is `workUs` on the work clock. A run that is short compared with one of them cannot show that a system stays down. */
  cooldowns?(state: S, nowUs: number, workUs: number): readonly Cooldown[];
  /** How often the process has begun each reaction that writes no note, such as a cold start. */
  reactions?(state: S): readonly Reaction[];
  /** The node's progress toward reactions that no timer announces, at `localUs` on its wall clock and `nowUs` of virtual time. */
  countdowns?(state: S, localUs: number, nowUs: number): readonly Countdown[];
  /**
   * For a node that responds from a copy of another system's data: when it last fetched any, and for how long it serves a copy, µs.
   * Until the copies expire, they can hide a failure of that system.
   */
  storedData?(state: S): { readonly refreshedUs: number; readonly lifetimeUs: number } | undefined;
  /** Whether the node can end a long overload by itself, for example with a circuit breaker, a retry budget or an ejection. */
  isAdaptive?(state: S): boolean;
  /** Names a finite reserve that the node has partly spent, such as a retry budget. Until it runs out, it can hide a fault. */
  spentReserve?(state: S): string | undefined;
  /**
   * By the dotted path of an option: what it has not caused since the node started, such as "no eviction"; false if it may have acted.
   * A protocol keeps the evidence in the field `observed` of its state, which an exploration ignores.
   *
   * @param neverFired - Returns that result for an option that only sets the duration of the given timers.
   */
  untriggeredOptions?(
    state: S,
    neverFired: (...timers: string[]) => string | false,
    nowUs: number,
    hasClockSteppedBack: boolean,
  ): Readonly<Record<string, string | false>>;
  /** The keys of `untriggeredOptions` that do not depend on a timer expiring. Only these are reported once a timer has waited for the CPU. */
  readonly timerlessOptions?: readonly string[];
  /** The saturation of the concurrency limit of each of its calls since the node started, in the order of `ProgramEntry.calls`. */
  saturation?(state: S): readonly (Saturation | undefined)[];
  /**
   * Counts the acknowledged messages or writes that the node has yet to deliver, and returns since when the oldest has been due, µs
   * (Infinity if none is). It is called at the end of a run. `missing` has the ids of the `atMostOnceDeliveries` that no consumer has.
   */
  undelivered?(
    state: S,
    nowUs: number,
    missing?: ReadonlySet<number>,
  ): { readonly count: number; readonly sinceUs: number };
  /** The deliveries whose message the node no longer holds, and for whose response it still waits. It is called at the end of a run. */
  atMostOnceDeliveries?(state: S): readonly { readonly node: number; readonly id: number }[];
  /** The start times of the calls that hold some of the node's capacity while it waits for their responses, µs. */
  outstanding?(state: S): readonly number[];
  /** The word for a role's number where a person reads it: `ballot`, `epoch`; `term` unless given. */
  readonly termWord?: string;
  /** Kinds of its notes that a reader would stop at, besides roles and commits; none when left out. */
  readonly moments?: readonly string[];
  /** Simplifications of this model, one sentence each; the page shows it under Assumptions. */
  readonly assumptions?: readonly string[];
}

/**
 * `total`: a counter that starts at 0 with each process and never decreases; `measureNode` adds what earlier processes counted.
 * `level`: the current value.
 */
export interface Measure {
  readonly kind: "counter" | "gauge";
  readonly says: string;
  /**
   * How the recovery analysis reads the measure, if at all.
   * - `backlog`: a level of waiting work. It must return to its baseline.
   * - `lag`: the time for which the oldest unfinished work has been due, µs. It shows whether a backlog turns over, however short it is.
   * - `in-flight`: a level of accepted work. Only its trend matters, because requests that were lost can stay in it forever.
   * - `warmth`: a level whose growth takes load off other systems, such as the entries of a cache.
   * - `burst`: a level of a finite allowance in use. While it grows, a healthy state will not last.
   * - `completed`: a total of finished work.
   * - `dropped`: a total of work that was turned away or discarded.
   */
  readonly role?: "backlog" | "lag" | "in-flight" | "warmth" | "burst" | "completed" | "dropped";
  /**
   * How a run's summary counts the measure of a queue, a stream or a cache, if at all.
   * - `dropped`, `lost`, `dead-lettered`: accepted messages that will not be processed. Each message counts in at most one of them.
   * - `refused`: sends that were rejected. The sender knows, and may try again.
   * - `unflushed`: acknowledged writes that a crash removed before they were sent on.
   * - `unconfirmed`: deliveries that got no response and whose message is no longer held. They may or may not have been processed.
   */
  readonly fate?: "dropped" | "lost" | "dead-lettered" | "refused" | "unflushed" | "unconfirmed";
  /**
   * What `measureNode` adds for requests that wait for the paused node, which its program has not seen yet.
   * - `requests`: their number, to a level.
   * - `time`: the time that they have waited in µs, to a total.
   * - `arrivals`, `retries`: each request, or each retry, to a total when it arrives. It does not count again after the pause.
   */
  readonly whilePaused?: "requests" | "time" | "arrivals" | "retries";
  /** True for a total of time that does not grow while the node is paused, such as CPU time. */
  readonly stopsWhilePaused?: true;
  /** Its entry in `Program.measure`, computed alone. It makes a level cheaper to track at every event. */
  of?(state: unknown, nowUs: number): number;
  /** False if it is always 0 with these options of the node, so that the recovery analysis need not sample it. */
  readonly canChange?: (options: unknown) => boolean;
}

/** The updates of one origin that a replica has applied, in order. */
export interface AppliedLog {
  readonly length: number;
  /** Required if logs can diverge. Two logs that give the same value for an index, from 0, are equal up to that index. */
  readonly versionAt?: (index: number) => unknown;
}

/** A state in which a node restricts traffic and that ends without a timer, such as an open circuit breaker. */
export interface Cooldown {
  /** A noun phrase, such as "open circuit breaker". */
  readonly name: string;
  /** Total duration, µs; Infinity if it does not end with time. */
  readonly durationUs: number;
  /** True if it delays the effect of a fault instead of the recovery, as a delivery delay does. It rules out "recovered" only. */
  readonly isLatent?: true;
  /** True if it starts over when it ends, so that a steady overload alternates between successes and failures. */
  readonly isPeriodic?: true;
}

/** Progress toward a reaction, such as an ejection or a failover. While it advances, the node's behavior is not final. */
export type Countdown = {
  /** A noun phrase, such as "circuit breaker threshold". */
  readonly name: string;
} & (
  | {
      /** Events or tokens that are left; 0 if none are being counted. Countdowns of two times are matched by their index. */
      readonly remaining: number;
      /** For how long an event counts, µs; forever if omitted. */
      readonly windowUs?: number;
    }
  | {
      /** For how long a condition has held, such as the silence of a peer, µs; 0 if it does not hold or has had its effect. */
      readonly elapsedUs: number;
    }
);

export type NodeNames = (id: NodeId) => string;

export interface Role {
  readonly role: string;
  readonly term: number;
}

export interface NodeDescription extends Partial<Role> {
  /** Name and value, in the order to show. */
  readonly rows: readonly (readonly [label: string, value: string])[];
  /** A few words that stand beside a node without a role: `→ store2`, a document's text. */
  readonly brief?: string;
  /** A replicated log's newest entries; `from` is the first one's index. */
  readonly log?: readonly LogCell[];
  /** The partitions of a stream. */
  readonly partitions?: readonly PartitionView[];
}

/** A partition of a stream: the offset of its next message, and how far each group of consumers has come. */
export interface PartitionView {
  readonly end: number;
  /** Of each group: done ≤ end. `consumer` has the partition; nobody where it is left out. */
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

/** A change of behavior that the state of a node triggers. */
export interface Reaction {
  /** A noun phrase, such as "a cold start". */
  readonly name: string;
  readonly count: number;
  /** For a reaction that rejects requests: for how long it does so each time, µs. */
  readonly outageUs?: number;
  /** True if nothing has counted toward it, such as a failed call toward opening a circuit breaker. */
  readonly hasNoCause?: boolean;
}

/** How often a caller's concurrency limit was the bottleneck. */
export interface Saturation {
  requests: number;
  /** The requests that the limit rejected, or that joined a long queue for it. */
  heldBack: number;
}
