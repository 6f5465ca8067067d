import type { AppendList, PersistentMap } from "../../base/index.ts";
import type { Context, NodeId, Value } from "../../runtime/index.ts";
import type { HybridStamp } from "../timestamps.ts";
import type { BugEvidence } from "../bug.ts";
import type { AnyMessage, Update } from "./messages.ts";
import type { MultiLeaderOptions } from "./options.ts";

/** The state of a replica, as plain data. */
export interface MultiLeaderState {
  readonly options: MultiLeaderOptions;
  readonly self: NodeId;
  /** Flags that record what happened during the run. They are used only to report options that had no effect. */
  readonly observed: BugEvidence & { hasSeveralWriters?: true; hasRedirected?: true };
  /** The CRDT state of each key. Values are replaced, never mutated. */
  readonly contents: PersistentMap<string, unknown>;
  /** The latest executed request of each session and its result. */
  readonly sessions: PersistentMap<number, SessionResult>;
  /** The number of updates that originated on this replica. */
  count: number;
  /** The current value of the clock selected by the `clock` option. */
  clock: HybridStamp;
  /** The last measured clock offset to each peer. Present only with `maxSkew`. */
  readonly leads?: Map<NodeId, Lead>;
  /** The number of gossip rounds so far, used to pick peers in round-robin order. */
  rounds: number;
  readonly storage: Storage;
  readonly operationBased: OperationBasedState;
  readonly stateBased: StateBasedState;
}

/**
 * How far this replica's clock and a peer's clock are ahead of each other, in microseconds. A negative value means
 * behind.
 *
 * Each replica measures the other's lead by subtracting its own clock from the clock reading in an arriving message.
 * The result is too low by the message delay. For example, a lead of 50 ms is measured as 48 ms if the message takes 2
 * ms.
 */
export interface Lead {
  /** How far the peer's clock is ahead of this replica's clock, as measured by this replica. */
  readonly theirsUs: number;
  /** How far this replica's clock is ahead of the peer's clock, as measured by the peer. */
  readonly oursUs: number;
}

export interface SessionResult {
  readonly id: number;
  readonly value: Value;
}

/** State for operation-based replication. */
export interface OperationBasedState {
  /**
   * All updates that this replica has applied, with one list for each replica that accepted them from clients. Each
   * list is in order of sequence number (`Update.count`), so update number n is at index n − 1.
   */
  readonly logs: AppendList<Update>[];
  /** Updates that arrived before one of their dependencies. */
  readonly waiting: Update[];
}

/** State for state-based replication. */
export interface StateBasedState {
  /**
   * The number of changes made to this replica's keys, by local updates or by merges. It is sent to peers in `Contents`
   * messages. Those messages wait for an fsync, so a crash never resets the counter below a value that a peer has seen.
   */
  version: number;
  /** For each key, the value of this replica's change counter (`version`) when the key last changed. */
  readonly changed: PersistentMap<string, number>;
  /** The version that each peer has acknowledged, by node ID. Always in [0, `version`]. */
  readonly acknowledged: number[];
}

/** Pending fsyncs and the messages that are waiting for them. */
interface Storage {
  issued: number;
  completed: number;
  /** Whether there are writes that no issued fsync covers. */
  isDirty: boolean;
  outbox: {
    readonly sync: number;
    readonly to: NodeId;
    readonly message: AnyMessage;
    readonly key: string | undefined;
  }[];
}

/**
 * Creates the storage state.
 *
 * Outgoing messages wait for an fsync that covers all earlier writes. Otherwise a crash could lose an acknowledged
 * update, or cause a sequence number that peers have seen to be reused. At most one fsync is in flight.
 */
export function createStorage(): Storage {
  return { issued: 0, completed: 0, isDirty: false, outbox: [] };
}

/** Sends a message once all writes so far are durable, and the storage engine has read `key` if it is given. */
export function sendDurably(
  state: MultiLeaderState,
  to: NodeId,
  message: AnyMessage,
  ctx: Context,
  key?: string,
): void {
  const { storage } = state;
  const sync = storage.isDirty ? storage.issued + 1 : storage.issued;
  if (sync <= storage.completed) ctx.afterRead(key ?? []).send(to, message);
  else storage.outbox.push({ sync, to, message, key });
}

/** Starts an fsync if there are new writes. If one is already in flight, the next fsync covers them. */
export function syncWrites({ storage }: MultiLeaderState, ctx: Context): void {
  if (!storage.isDirty || storage.issued !== storage.completed) return;
  storage.isDirty = false;
  storage.issued++;
  ctx.disk.sync(storage.issued);
}

export function onSyncCompleted(state: MultiLeaderState, sync: number, ctx: Context): void {
  const { storage } = state;
  storage.completed = sync;
  const due = storage.outbox.filter((one) => one.sync <= sync);
  storage.outbox = storage.outbox.filter((one) => one.sync > sync);
  for (const { to, message, key } of due) ctx.afterRead(key ?? []).send(to, message);
  syncWrites(state, ctx);
}
