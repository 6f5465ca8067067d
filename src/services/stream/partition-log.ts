import {
  countLeading,
  createAppendList,
  foldList,
  pushTo,
  valueAt,
  withFields,
  type AppendList,
} from "../../base/index.ts";
import { deferRequest, type DeferredRequest } from "../../rpc/index.ts";
import type { CallId, ClientRequest, Context } from "../../runtime/index.ts";
import type { Retention } from "./options.ts";

/** A message in a partition, with the identity of the request that produced it. */
export interface LogRecord extends DeferredRequest, CallId {
  /** The time at which the message was appended, in microseconds on the monotonic clock of the stream's node. */
  readonly atUs: number;
  /** In a replicated partition, the epoch of the leader that appended the message. */
  readonly leaderEpoch?: number;
}

export function toRecord(request: ClientRequest, ctx: Context): LogRecord {
  const { session, id } = request;
  return withFields(deferRequest(request), { session, id, atUs: ctx.monotonicTime() });
}

/** The messages of one partition. The offset of a message is its index. */
export interface PartitionLog {
  readonly messages: AppendList<LogRecord>;
  /** The oldest retained offset, in [0, length]. */
  first: number;
  /**
   * Set only if the messages are fetched from brokers. The log is then neither written to disk nor compacted. True while
   * the partition has no leader that responds.
   */
  isOffline?: boolean;
}

/** Deleted messages are released in batches of this size. */
const COMPACTION_BATCH = 1_024;

export function openLog(messages: AppendList<LogRecord> = createAppendList()): PartitionLog {
  return { messages, first: messages.fold?.count ?? 0 };
}

export function addMessage(
  log: PartitionLog,
  partition: number,
  message: LogRecord,
  retention: Retention | undefined,
  ctx: Context,
): void {
  pushTo(log.messages, message);
  if (log.isOffline === undefined) {
    ctx.disk.append(fileOf(partition), message);
    ctx.disk.put(message.key);
  }
  if (retention !== undefined) applyRetention(log, partition, retention, ctx);
}

/** Deletes messages beyond the retention limits, in amortized constant time per message. */
export function applyRetention(
  log: PartitionLog,
  partition: number,
  retention: Retention,
  ctx: Context,
): void {
  const { messages } = log;
  const { length } = messages;
  log.first = Math.max(log.first, length - retention.messages);
  const oldestUs = ctx.monotonicTime() - retention.duration;
  while (log.first < length && valueAt(messages, log.first)!.atUs < oldestUs) log.first++;
  if (log.isOffline !== undefined || log.first < (messages.fold?.count ?? 0) + COMPACTION_BATCH) return;
  foldList(messages, log.first, null);
  ctx.disk.compact(fileOf(partition), log.first, null);
}

/**
 * Returns the oldest retained offset at `nowUs`. `log.first` may lag, because it advances only when the partition is
 * accessed.
 */
export function firstRetained(
  { messages, first }: PartitionLog,
  retention: Retention | undefined,
  nowUs: number,
): number {
  if (retention === undefined) return first;
  const oldestUs = nowUs - retention.duration;
  const expired = countLeading(
    messages.length - first,
    (index) => valueAt(messages, first + index)!.atUs < oldestUs,
  );
  return Math.max(first + expired, messages.length - retention.messages);
}

/** Returns the name of a partition's file on disk. */
export function fileOf(partition: number): string {
  return `partition ${partition}`;
}
