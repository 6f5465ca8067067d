import * as z from "zod";
import {
  duration,
  positiveDuration,
  type ClientRequest,
  type MicroOperation,
  type NodeId,
  type Value,
} from "../../runtime/index.ts";
import type { LockMode, LockTable } from "../lock-table.ts";
import type { FinishedRequests } from "../multi-version/requests.ts";
import type { Versions } from "../multi-version/versions.ts";
import type { BugEvidence } from "../bug.ts";
import type { LogState } from "./log.ts";
import type { SpannerMessage, Write } from "./messages.ts";

/** Ways to assign keys to shards. */
const PLACEMENT = ["letter", "hash"] as const;

/** Injectable bugs. Each is implemented as a one-line `triggersBug` check next to the rule that it breaks. */
const BUGS = ["none", "read-past-prepared", "forget-prepared"] as const;

export interface SpannerOptions {
  /** The assumed bound on clock error, in microseconds. */
  readonly clockUncertaintyUs: number;
  readonly commitWait: boolean;
  readonly placement: (typeof PLACEMENT)[number];
  /** Time after which an undecided transaction is aborted, in microseconds. */
  readonly timeoutUs: number;
  /** Time between a prepared shard's queries for the outcome, in microseconds. */
  readonly retransmitIntervalUs: number;
  readonly bug: (typeof BUGS)[number];
}

export const spannerOptions = z
  .strictObject({
    clockUncertainty: duration
      .prefault("4ms")
      .describe("Assumed maximum difference between a clock and true time (TrueTime's ε)."),
    commitWait: z
      .boolean()
      .default(true)
      .describe(
        "Whether a commit is acknowledged only after its timestamp has definitely passed (Spanner paper, §4.1.2).",
      ),
    placement: z
      .enum(PLACEMENT)
      .default("letter")
      .describe(
        "How a key is assigned to a node. `letter` uses the key's last character, so with three nodes, x, y and z map to n1, n2 and n3. `hash` uses the key's hash.",
      ),
    timeout: duration
      .prefault("1s")
      .describe(
        "Time after which an undecided read-write transaction is aborted, and an unfinished read-only transaction is dropped without a response.",
      ),
    retransmitInterval: positiveDuration
      .prefault("100ms")
      .describe(
        "Time after which a prepared shard queries the outcome again, and a coordinator resends an unacknowledged commit.",
      ),
    bug: z.enum(BUGS).default("none").describe("Deliberate bug to inject, for the checkers to find."),
  })
  .transform(({ clockUncertainty, timeout, retransmitInterval, ...rest }): SpannerOptions => ({
    clockUncertaintyUs: clockUncertainty,
    timeoutUs: timeout,
    retransmitIntervalUs: retransmitInterval,
    ...rest,
  }));

/** The state of a node, as plain data. A node leads one shard and also coordinates transactions. */
export interface SpannerState {
  readonly options: SpannerOptions;
  readonly observed: BugEvidence;
  readonly self: NodeId;
  /** Index of this node in `replicas`. */
  readonly index: number;
  readonly replicas: readonly NodeId[];
  readonly shard: Shard;
  /** Read-write transactions that this node coordinates, by ID, oldest first. */
  readonly coordinated: Map<number, CoordinatedTransaction>;
  /** Read-only transactions, by number. */
  readonly readers: Map<number, ReadOnlyTransaction>;
  readonly ended: FinishedRequests;
  /**
   * `lastIdTime` is the clock component of the last transaction ID. `lastNumber` is the last local number (1, 2, 3 and
   * so on) that this node gave to a transaction. Timers identify their transaction by this number.
   */
  lastIdTime: number;
  lastNumber: number;
  readonly log: LogState;
  /** Messages from this node to itself. Empty between events. */
  inbox: SpannerMessage[];
  commits: number;
  aborts: number;
}

/** The data and locks of one node. */
export interface Shard {
  readonly versions: Versions;
  readonly locks: LockTable;
  /** Transactions that hold or are waiting for locks on this shard, by ID. */
  readonly participations: Map<number, Participation>;
  /**
   * The highest prepare or commit timestamp on this shard so far. The next transaction that prepares here must get a
   * higher timestamp (Spanner paper, §4.2.1).
   */
  lastTimestamp: number;
  /**
   * The highest timestamp at which this shard has accepted a read. New transactions must prepare at a higher timestamp,
   * so that they cannot change what that read sees (§4.1.3, §4.2.4).
   */
  promised: number;
  blocked: BlockedRead[];
  /** The latest commit applied since the node started. Used by the invariants. */
  newest: Applied | undefined;
}

/** The state of a read-write transaction on one shard. */
export interface Participation {
  readonly id: number;
  readonly number: number;
  phase: "locking" | "preparing" | "logging" | "prepared";
  /** The lock that the transaction is waiting for in the `locking` phase. */
  pendingLock: { readonly key: string; readonly mode: LockMode; readonly step: number } | undefined;
  reads: readonly string[];
  writes: readonly Write[];
  /** The prepare timestamp. It is 0 until the transaction enters the `logging` phase. */
  timestamp: number;
}

export interface BlockedRead {
  readonly from: NodeId;
  readonly number: number;
  readonly timestamp: number;
  readonly keys: readonly string[];
}

export interface Applied {
  readonly id: number;
  readonly timestamp: number;
  readonly keys: readonly string[];
}

/**
 * The state of a read-write transaction on its coordinator. The ID is globally unique and orders transactions by age.
 * It combines the start time on the coordinator's clock with the coordinator's index.
 */
export interface CoordinatedTransaction {
  readonly id: number;
  readonly number: number;
  readonly client: NodeId;
  readonly request: ClientRequest;
  readonly steps: readonly MicroOperation[];
  readonly results: MicroOperation[];
  /** Values read under locks, and writes buffered until commit, by key. */
  readonly readValues: Map<string, Value>;
  readonly writes: Map<string, Value>;
  /** Shards that the transaction has contacted. */
  readonly touched: NodeId[];
  phase: "executing" | "preparing" | "deciding" | "waiting" | "finishing" | "aborting";
  /** Shards that have not replied in this phase. */
  missing: readonly NodeId[];
  /**
   * The commit timestamp (§4.2.1). It is greater than `TT.now().latest` at the start of the commit, and no less than
   * any prepare timestamp.
   */
  timestamp: number;
}

/** A read-only transaction on the node that received it. */
export interface ReadOnlyTransaction {
  readonly client: NodeId;
  readonly request: ClientRequest;
  readonly steps: readonly MicroOperation[];
  readonly timestamp: number;
  readonly values: Map<string, Value>;
  missing: readonly NodeId[];
}
