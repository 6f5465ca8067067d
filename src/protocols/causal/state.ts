import * as z from "zod";
import type { AppendList, PersistentMap } from "../../base/index.ts";
import {
  duration,
  positiveDuration,
  wholeNumber,
  type ClientRequest,
  type NodeId,
  type WrittenValue,
} from "../../runtime/index.ts";
import type { LamportStamp } from "../timestamps.ts";
import type { Write } from "./messages.ts";

/** Schema of the `causal` options in a scenario. */
export const causalOptions = z.strictObject({
  dependencies: z
    .boolean()
    .default(true)
    .describe(
      "Whether a write becomes visible only after the writes that it depends on. If false, it becomes visible as soon as it arrives.",
    ),
  conflicts: z
    .enum(["lww", "arrival"])
    .default("lww")
    .describe(
      "Conflict resolution for concurrent writes. With `lww`, a replica keeps the write with the highest Lamport timestamp. With `arrival`, it keeps the write that arrived last.",
    ),
  antiEntropyInterval: positiveDuration
    .prefault("100ms")
    .describe("Time between the digests that replicas exchange to find missing writes."),
  dependencyTimeout: duration
    .prefault("100ms")
    .describe(
      "Maximum time that a request waits for the writes that its session has seen. The client is then redirected.",
    ),
  maxBatch: wholeNumber(1).prefault(64).describe("Maximum number of writes in one repair message."),
});

export type CausalOptions = z.output<typeof causalOptions>;

/** The state of a replica, as plain data. Per-replica arrays and write origins use the replica's index in the group. */
export interface CausalState {
  readonly options: CausalOptions;
  /** Flags that record what happened during the run. They are used only to report options that had no effect. */
  readonly observed: {
    /**
     * True if the `dependencies` option could have changed what clients read. That option keeps a received write hidden
     * from reads until the write and its dependencies are ready. The flag becomes true in two cases:
     * - A write arrived before one of its dependencies.
     * - A read was served while a received write was still hidden, for example because it was not yet durable.
     */
    hasEarlyWrite?: true;
    hasConflict?: true;
    /**
     * Whether this replica has ever applied a write from a client that carries its causal context between replicas
     * (`session: token`).
     */
    hasSessionWrite?: true;
    hasFullBatch?: true;
  };
  /** Index of this replica in `replicas`. */
  readonly index: number;
  readonly replicas: readonly NodeId[];
  /** The writes of each origin, without gaps. Write number k is at index k − 1. */
  readonly logs: readonly AppendList<Write>[];
  /** Writes that arrived out of order, by origin and number. Lost in a crash. */
  readonly outOfOrder: readonly Map<number, Write>[];
  /**
   * For each replica, the number of its writes that are durable on this replica. `durable[i]` never exceeds the length
   * of `logs[i]`, the log of the writes that replica i accepted from clients.
   */
  readonly durable: number[];
  /** The number of readable writes, by origin (`val_ts` in lazy replication). Never exceeds `durable`. */
  readonly visible: number[];
  /**
   * The length of each log in `logs` (there is one per replica) when the pending fsync was issued, or null if no fsync
   * is pending.
   */
  syncing: readonly number[] | null;
  /** Lamport clock. It is at least as great as every timestamp that this replica has received. */
  clock: number;
  readonly store: PersistentMap<string, Version>;
  /**
   * The request ID of each session's latest applied write. It is used to skip the second copy of a write that a client
   * retried on another replica.
   *
   * The map is filled only if conflicts are resolved by arrival order (`conflicts: arrival`), and only for clients that
   * send session tokens.
   */
  readonly applied: PersistentMap<number, number>;
  /** The latest write that this replica accepted from each session, used to deduplicate requests. */
  readonly lastAccepted: PersistentMap<number, AcceptedWrite>;
  /** Client writes that are not yet durable, oldest first. */
  pendingWrites: PendingWrite[];
  /** Requests whose sessions have seen writes that are not yet visible here. */
  waiting: WaitingRequest[];
  /** The number of requests that have had to wait so far. It also serves as a unique key for each one's timer. */
  waitCount: number;
}

export interface Version extends WrittenValue {
  readonly stamp: LamportStamp;
}

export interface AcceptedWrite {
  readonly id: number;
  readonly number: number;
}

export interface PendingWrite {
  readonly client: NodeId;
  readonly request: ClientRequest;
  /** Sequence number of the write created for the request. */
  readonly number: number;
}

export interface WaitingRequest {
  readonly client: NodeId;
  readonly request: ClientRequest;
  readonly timer: number;
}
