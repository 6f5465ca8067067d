/** The state of a broker, and the log of each of its replicas. */
import {
  createAppendList,
  PersistentMap,
  pushTo,
  truncate,
  valuesOf,
  type AppendList,
} from "../../../base/index.ts";
import {
  queueUntilSynced,
  type CallId,
  type Context,
  type NodeId,
  type SyncedSteps,
} from "../../../runtime/index.ts";
import { fileOf, type LogRecord } from "../partition-log.ts";
import type { Fetch, IsrChange, Produce } from "./messages.ts";
import type { Metadata } from "./metadata.ts";
import type { TopicOptions } from "./options.ts";

export interface BrokerState extends SyncedSteps<PendingSync> {
  readonly options: TopicOptions;
  /** This broker's index. */
  readonly self: number;
  readonly incarnation: number;
  readonly controller: NodeId;
  /** Undefined after a restart, until the controller has registered the new process. */
  metadata: Metadata | undefined;
  readonly replicas: readonly Replica[];
  /** The partitions that the latest event may have changed. Used by the invariants. */
  touched: readonly number[];
}

export interface Replica {
  readonly partition: number;
  readonly records: AppendList<LogRecord>;
  /** The offset of each message by its producer's call, so that a retry is not appended again (KIP-98). */
  readonly offsets: PersistentMap<string, number>;
  /** The offset before which this replica knows that all messages are committed. It is 0 after a restart. */
  highWatermark: number;
  /** The length of the log as far as it counts toward acknowledgments. With `durable`, this is the synced part. */
  storedEnd: number;
  truncations: number;
  leadership: Leadership | undefined;
}

export interface Leadership {
  readonly epoch: number;
  readonly epochStart: number;
  /** By broker. The leader's own entry is unused. */
  readonly followers: Follower[];
  /** The change that the controller has yet to answer. */
  proposal: IsrChange | undefined;
  /** The writes that wait for their acknowledgment. */
  waiting: { readonly produce: Produce; readonly offset: number }[];
  /** The fetches that wait for new messages, by sender. */
  readonly parked: Map<NodeId, Fetch>;
}

/** A leader's view of a follower. Times are in microseconds on the monotonic clock. */
export interface Follower {
  readonly incarnation: number;
  /** The length of its log. */
  end: number;
  /** The latest time at which the leader's log had nothing that the follower lacks now. */
  caughtUpUs: number;
  /** The time of its previous fetch, and the length of the leader's log then. */
  fetchedUs: number;
  leaderEnd: number;
}

interface PendingSync {
  readonly partition: number;
  readonly end: number;
  readonly truncations: number;
}

export function openReplica(partition: number, records = createAppendList<LogRecord>()): Replica {
  return {
    partition,
    records,
    offsets: new PersistentMap(valuesOf(records).map((record, offset) => [callKey(record), offset] as const)),
    highWatermark: 0,
    storedEnd: records.length,
    truncations: 0,
    leadership: undefined,
  };
}

export function callKey({ session, id }: CallId): string {
  return `${session} ${id}`;
}

export function appendRecords(
  state: BrokerState,
  replica: Replica,
  records: readonly LogRecord[],
  ctx: Context,
): void {
  for (const record of records) {
    replica.offsets.set(callKey(record), replica.records.length);
    pushTo(replica.records, record);
    ctx.disk.append(fileOf(replica.partition), record);
    ctx.disk.put(record.key);
  }
  flush(state, replica, ctx);
}

export function truncateReplica(state: BrokerState, replica: Replica, length: number, ctx: Context): void {
  for (const record of valuesOf(replica.records, length)) replica.offsets.delete(callKey(record));
  truncate(replica.records, length);
  ctx.disk.truncate(fileOf(replica.partition), length);
  replica.highWatermark = Math.min(replica.highWatermark, length);
  replica.storedEnd = Math.min(replica.storedEnd, length);
  replica.truncations++;
  flush(state, replica, ctx);
}

/** Starts a sync. Without `durable`, nothing waits for it, as Kafka leaves its log to the page cache. */
function flush(state: BrokerState, replica: Replica, ctx: Context): void {
  const { partition, records, truncations } = replica;
  if (!state.options.durable) replica.storedEnd = records.length;
  queueUntilSynced(state, { partition, end: records.length, truncations }, ctx, () => 0);
}
