import { createSlab, DenseMap, type Slab } from "../../base/index.ts";
import type { DeferredRequest } from "../../rpc/index.ts";
import type { Context, Durable, NodeId, Saturation } from "../../runtime/index.ts";
import { listingOf, type ConsumerOptions } from "../broker.ts";
import type { GroupOptions } from "./options.ts";
import type { PartitionLog } from "./partition-log.ts";

/**
 * A consumer group and its offsets. Plain data. Partitions, members and deliveries are identified by index, and the
 * offset arrays are indexed by partition.
 *
 * Invariant for each partition: `committed` ≤ `next`, and `processedUpTo` ≤ `next` ≤ the log's length.
 */
export interface ConsumerGroup {
  readonly name: string;
  /** The group's index in the stream. The group's RPC edge has the same index. */
  readonly index: number;
  readonly options: GroupOptions & ConsumerOptions;
  readonly members: readonly Member[];
  /** The committed offset, from which a new owner resumes if the partition's owner dies. */
  readonly committed: Float64Array;
  /**
   * For each partition, the offset before which the group is done with every message. Each of those messages was either
   * processed or lost, for example because retention deleted it first.
   */
  readonly processedUpTo: Float64Array;
  /** The next offset to deliver. */
  readonly next: Float64Array;
  /** The sums of `processedUpTo` and `next` over all partitions. */
  readonly offsetSums: Record<Position, number>;
  /** The partitions whose `processedUpTo` is before the end of the log. The measures need not examine any others. */
  readonly behind: Set<number>;
  /**
   * For each partition, the offset below which the metrics have already counted every message as processed or lost.
   * This offset stays in place when the group rewinds after a member dies, so redelivered messages are not counted
   * twice.
   */
  readonly settled: Float64Array;
  /**
   * For each partition, the offsets of the messages that got their outcome (processed or lost) out of order, while a
   * message with a lower offset was still in flight. Holds only offsets at or above the partition's entry in `settled`.
   */
  readonly settledAhead: Map<number, Set<number>>;
  /** The offset before which every message was delivered at least once. */
  readonly deliveredUpTo: Float64Array;
  /** The member that owns each partition, or -1. */
  readonly owner: Int32Array;
  /** 1 for each partition that is paused for a rebalance. */
  readonly isPaused: Uint8Array;
  readonly deliveries: Slab<Delivery>;
  /** Deliveries in flight by partition, in offset order. Partitions without any have no entry. */
  readonly inFlight: DenseMap<number[]>;
  /** Partitions whose position is ahead of their committed offset. */
  readonly uncommitted: Set<number>;
  /** Whether the commit timer is set. */
  isCommitScheduled: boolean;
  /** Successful deliveries, including redeliveries. This is the work that consumers did. */
  processed: number;
  /**
   * The number of distinct messages that were processed successfully. Unlike `processed`, it does not increase when a
   * message is processed again after a redelivery. It excludes the messages that count as `lost` or `unconfirmed`.
   */
  finished: number;
  /**
   * The number of messages that the group will never process. Either they were deleted before the group received them,
   * or their offset was committed before processing and the processing did not complete.
   */
  lost: number;
  /**
   * The deliveries with an unknown outcome, by request id. The stream has stopped waiting for their responses, so their
   * messages count as neither finished nor lost. An entry is resolved when the consumer responds, the consumer
   * restarts, or a later delivery succeeds.
   *
   * These messages are already marked as counted (see `settle`), so only resolving the entry can add them to `finished`
   * or `lost`.
   *
   * A crash of the stream can set two fields to -1:
   *
   * - `member` is -1 if the crash may have lost the consumer's response. A later restart of the consumer then does not
   *   count the message as lost.
   * - `offset` is -1 if the crash removed the message from the log.
   */
  readonly unconfirmed: Map<number, Pick<Delivery, "partition" | "offset" | "member">>;
  /**
   * An index for finding a message in `unconfirmed`: it maps `partition:offset` to the request id. Entries are not
   * removed when a delivery leaves `unconfirmed`, so check that the id is still there.
   */
  readonly unconfirmedIds: Map<string, number>;
  /**
   * Tracks deliveries that the network duplicated, so that a message is not counted as lost while its second copy can
   * still succeed. Maps the request id to the copy that has failed so far, 1 or 2. See `isFinalResponse`.
   */
  readonly failedCopies: Map<number, number>;
  rebalances: number;
  /**
   * `overdue` counts the deliveries that exceeded `maxPollInterval`, and `retried` those that failed and were retried.
   */
  overdue: number;
  retried: number;
  /** Whether two messages of one partition have ever been in flight concurrently. */
  hadOverlap: boolean;
  /**
   * Two counters that show whether the `maxPollRecords` limit was a bottleneck for this group:
   *
   * - `requests` counts all messages appended to the stream.
   * - `heldBack` counts those that found their partition at the limit, with at least 10 more messages waiting.
   */
  readonly saturation: Saturation;
}

type Logs = readonly PartitionLog[];

export type Position = "processedUpTo" | "next";

export interface Member {
  readonly node: NodeId;
  /** False for a node of a replica set that is not in its member list. It gets no new messages and cannot join. */
  isListed: boolean;
  isInGroup: boolean;
  /**
   * Whether the member has exceeded `maxPollInterval`. It leaves the group on its next heartbeat response or, if it is
   * dead, when its session times out.
   */
  isOverdue: boolean;
  /** Whether the member has been sent a commit request and has not responded. */
  isCommitPending: boolean;
  /** The start time of the member's process in virtual microseconds, or undefined until it reports one. */
  startedUs: number | undefined;
  /** The number of messages that the member is still processing after being removed from the group for being slow. */
  lateDeliveries: number;
}

export interface Delivery {
  readonly message: DeferredRequest;
  /** The ID of the call that carries the message. Each redelivery is a new call. */
  id: number;
  /** The call's slot in the RPC client. */
  call: number;
  /** Whether the group has been sent the message before. */
  isRedelivery: boolean;
  /**
   * The time at which this delivery was first sent to the consumer, in microseconds. Retransmissions and retries do not
   * change it.
   */
  readonly sentUs: number;
  /**
   * How long after it is sent the delivery is next checked by its `poll` timer, in microseconds: 1s, then 3s, 7s and so
   * on, up to `maxPollInterval`. Each check retransmits the message, or finds that the consumer has exceeded
   * `maxPollInterval`.
   */
  waitUs: number;
  readonly partition: number;
  readonly offset: number;
  readonly member: number;
  /**
   * Whether the member has left the group since the delivery was sent. The response to such a delivery does not advance
   * or commit the partition's offset. It only tells the stream that the member is done with the message.
   */
  isLate: boolean;
}

export function createGroup(
  name: string,
  index: number,
  options: ConsumerGroup["options"],
  { committed, processedUpTo, startOf }: PersistedGroup,
  ctx: Context,
): ConsumerGroup {
  const isListed = listingOf(options.consumer, ctx);
  return {
    name,
    index,
    options,
    members: ctx
      .resolve(options.consumer)
      .map((node) => createMember(node, isListed(node), startOf(node), ctx)),
    committed,
    processedUpTo,
    next: processedUpTo.slice(),
    offsetSums: { processedUpTo: 0, next: 0 },
    behind: new Set(),
    settled: processedUpTo.slice(),
    settledAhead: new Map(),
    deliveredUpTo: processedUpTo.slice(),
    owner: new Int32Array(committed.length).fill(-1),
    isPaused: new Uint8Array(committed.length),
    deliveries: createSlab(),
    inFlight: new DenseMap(),
    uncommitted: new Set(
      Array.from(processedUpTo.keys()).filter(
        (partition) => processedUpTo[partition]! > committed[partition]!,
      ),
    ),
    isCommitScheduled: false,
    processed: 0,
    finished: 0,
    lost: 0,
    unconfirmed: new Map(),
    unconfirmedIds: new Map(),
    failedCopies: new Map(),
    rebalances: 0,
    overdue: 0,
    retried: 0,
    hadOverlap: false,
    saturation: { requests: 0, heldBack: 0 },
  };
}

/**
 * Creates a member from the state on the stream's disk.
 *
 * @param startedUs - The start time of the member's process as last persisted. Null if the member was out of the group
 *   when the stream crashed, and undefined if no start time is known, as at the start of a run.
 */
function createMember(
  node: NodeId,
  isListed: boolean,
  startedUs: number | null | undefined,
  ctx: Context,
): Member {
  return {
    node,
    isListed,
    isInGroup: isListed && (startedUs === undefined ? !ctx.isStoppedSpare(node) : startedUs !== null),
    isOverdue: false,
    isCommitPending: false,
    startedUs: startedUs ?? undefined,
    lateDeliveries: 0,
  };
}

/** Returns text such as `2 of 3 consumers`: those in the group, and those that are in it or may join it. */
export function formatMembers({ members }: ConsumerGroup): string {
  const known = members.filter(({ isInGroup, isListed }) => isInGroup || isListed);
  return `${known.filter(({ isInGroup }) => isInGroup).length} of ${known.length} consumers`;
}

/** Returns the number of deliveries in flight to current members. */
export function deliveriesInFlight({ deliveries, members }: ConsumerGroup): number {
  return (
    deliveries.items.length -
    deliveries.free.length -
    members.reduce((sum, { lateDeliveries }) => sum + lateDeliveries, 0)
  );
}

export function setNext(group: ConsumerGroup, partition: number, offset: number): void {
  group.offsetSums.next += offset - group.next[partition]!;
  group.next[partition] = offset;
}

export function setDone(logs: Logs, group: ConsumerGroup, partition: number, offset: number): void {
  group.offsetSums.processedUpTo += offset - group.processedUpTo[partition]!;
  group.processedUpTo[partition] = offset;
  if (offset < logs[partition]!.messages.length) group.behind.add(partition);
  else group.behind.delete(partition);
  const ahead = group.settledAhead.get(partition);
  for (let passed = group.settled[partition]!; passed < offset; passed++) ahead?.delete(passed);
  group.settled[partition] = Math.max(group.settled[partition]!, offset);
}

/**
 * Records that a message was processed, lost or left unconfirmed. Returns false if it already has an outcome, so that
 * it is counted only once.
 */
export function settle(
  { settled, settledAhead }: Pick<ConsumerGroup, "settled" | "settledAhead">,
  { partition, offset }: Delivery,
): boolean {
  const ahead = settledAhead.get(partition) ?? new Set();
  if (offset < settled[partition]! || ahead.has(offset)) return false;
  settledAhead.set(partition, ahead.add(offset));
  return true;
}

/**
 * Records that the stream has stopped waiting for a response to the delivery with request id `id`, so that the outcome
 * of the delivery is unknown.
 */
export function addUnconfirmed(
  group: ConsumerGroup,
  id: number,
  { partition, offset, member }: Pick<Delivery, "partition" | "offset" | "member">,
): void {
  group.unconfirmed.set(id, { partition, offset, member });
  group.unconfirmedIds.set(`${partition}:${offset}`, id);
}

/** Removes a message from `unconfirmed` because a later delivery has processed it. Returns false if it was not there. */
export function confirm(group: ConsumerGroup, { partition, offset }: Delivery): boolean {
  const id = group.unconfirmedIds.get(`${partition}:${offset}`);
  return id !== undefined && group.unconfirmed.delete(id);
}

/** Counts the messages of a partition with offsets in [from, to) that have no outcome yet. */
export function countUnsettled(group: ConsumerGroup, partition: number, from: number, to: number): number {
  const start = Math.max(from, group.settled[partition]!);
  if (to <= start) return 0;
  let count = to - start;
  for (const offset of group.settledAhead.get(partition) ?? []) if (offset >= start && offset < to) count--;
  return count;
}

/** Sets a partition's position to `offset`. The partition must have no deliveries in flight. */
export function seek(logs: Logs, group: ConsumerGroup, partition: number, offset: number): void {
  setNext(group, partition, offset);
  setDone(logs, group, partition, offset);
}

/**
 * Functions that build the disk keys under which the stream persists the state of a consumer group: committed offsets,
 * consumer positions and membership.
 *
 * In Kafka, each consumer keeps its own position in memory. In this model the stream holds the positions, and persists
 * them so that its restart does not rewind a live consumer.
 */
export const cells = {
  committed: (group: string, partition: number): string => `${group} ${partition}`,
  /**
   * Returns the disk key for the offset up to which the group has processed a partition. If the group commits every
   * offset immediately, the position equals the committed offset, so this key is not written.
   */
  position: (group: string, partition: number): string => `${group} ${partition} position`,
  /**
   * Returns the disk key for a consumer's membership in the group. The stored value is the start time of the consumer's
   * process if it is in the group, and null if it has left.
   */
  member: (group: string, node: NodeId): string => `${group} ${node} member`,
};

interface PersistedGroup {
  readonly committed: Float64Array;
  readonly processedUpTo: Float64Array;
  startOf(node: NodeId): number | null | undefined;
}

export function loadPersistedGroup(
  group: string,
  partitions: readonly number[],
  disk: Durable["cells"],
): PersistedGroup {
  const committed = Float64Array.from(partitions, (partition) =>
    Number(disk[cells.committed(group, partition)] ?? 0),
  );
  return {
    committed,
    processedUpTo: committed.map((offset, partition) =>
      Number(disk[cells.position(group, partition)] ?? offset),
    ),
    startOf: (node) => disk[cells.member(group, node)] as number | null | undefined,
  };
}
