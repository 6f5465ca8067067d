import { DenseMap } from "../../base/index.ts";
import type { ClientRequest, Context, Durable, NodeId, Saturation } from "../../runtime/index.ts";
import { createSlab, type Slab } from "../slab.ts";
import type { GroupOptions } from "./options.ts";

/**
 * A consumer group and its offsets. Plain data. Partitions, members and deliveries are identified by index, and the
 * offset arrays are indexed by partition.
 *
 * Invariant for each partition: `committed` ≤ `next`, and `processedUpTo` ≤ `next` ≤ the log's length.
 */
export interface ConsumerGroup {
  readonly name: string;
  /** The index among the stream's groups. */
  readonly index: number;
  readonly options: GroupOptions;
  readonly members: readonly Member[];
  /** The committed offset, from which a new owner resumes if the partition's owner dies. */
  readonly committed: Float64Array;
  /** The offset before which every message was processed or lost. */
  readonly processedUpTo: Float64Array;
  /** The next offset to deliver. */
  readonly next: Float64Array;
  /**
   * The high-water mark of `processedUpTo`, which itself moves back when a member dies. Every message before this
   * offset was processed at least once or lost.
   */
  readonly settled: Float64Array;
  /**
   * By partition: the offsets at or above `settled` that were processed or lost while an earlier message was still in
   * flight.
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
  delivered: number;
  redelivered: number;
  /** Successful deliveries, including redeliveries. This is the work that consumers did. */
  processed: number;
  /** Processed messages, each counted once. The finished, lost and unconfirmed messages are disjoint. */
  finished: number;
  /** Messages that were deleted before the group received them, or committed but not processed. */
  lost: number;
  /**
   * Deliveries that were abandoned without a response, by request id. Their messages count as neither finished nor lost
   * until the consumer responds or restarts, or a later delivery succeeds. `settle` has already been called for them,
   * so that they are not counted twice.
   *
   * - `member` is -1 if a crash of the stream may have lost the response. A later restart of the consumer then does not
   *   prove that the message was lost.
   * - `offset` is -1 if a crash removed the message from the log.
   */
  readonly unconfirmed: Map<number, Pick<Delivery, "partition" | "offset" | "member">>;
  /**
   * An index into `unconfirmed`: the request id of each message, by `partition:offset`. It may refer to an entry that
   * has since been removed.
   */
  readonly unconfirmedIds: Map<string, number>;
  /** For each delivery that the network duplicated, by id, the copy that has failed so far. See `isFinalResponse`. */
  readonly failedCopies: Map<number, number>;
  rebalances: number;
  /**
   * `overdue` counts the deliveries that exceeded `maxPollInterval`, and `retried` those that failed and were retried.
   */
  overdue: number;
  retried: number;
  /** Whether two messages of one partition have ever been in flight concurrently. */
  hadOverlap: boolean;
  /** The saturation of `maxPollRecords`, over all partitions. */
  readonly saturation: Saturation;
}

export interface Member {
  readonly node: NodeId;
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
  /** The current request, which is new for each redelivery. Undefined before the first send. */
  request: ClientRequest | undefined;
  /** The time of the first send, in microseconds. */
  readonly sentUs: number;
  /**
   * The time from the first send until the pending `poll` timer fires, in microseconds. That timer retransmits the
   * message or enforces `maxPollInterval`.
   */
  waitUs: number;
  readonly partition: number;
  readonly offset: number;
  readonly member: number;
  /**
   * Whether the member has left the group since the delivery was sent. Its response then only signals that it has
   * finished processing.
   */
  isLate: boolean;
}

export function createGroup(
  name: string,
  index: number,
  options: GroupOptions,
  { committed, processedUpTo, startOf }: PersistedGroup,
  ctx: Context,
): ConsumerGroup {
  return {
    name,
    index,
    options,
    members: ctx.resolve(options.consumer).map((node) => createMember(node, startOf(node), ctx)),
    committed,
    processedUpTo,
    next: processedUpTo.slice(),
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
    delivered: 0,
    redelivered: 0,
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
 * Creates a member. `startedUs` is the persisted start time of its process. It is undefined if the start time is
 * unknown, and null if the member was not in the group.
 */
function createMember(node: NodeId, startedUs: number | null | undefined, ctx: Context): Member {
  return {
    node,
    isInGroup: startedUs === undefined ? !ctx.isStoppedSpare(node) : startedUs !== null,
    isOverdue: false,
    isCommitPending: false,
    startedUs: startedUs ?? undefined,
    lateDeliveries: 0,
  };
}

/** Returns the number of deliveries in flight to current members. */
export function deliveriesInFlight({ deliveries, members }: ConsumerGroup): number {
  return (
    deliveries.items.length -
    deliveries.free.length -
    members.reduce((sum, { lateDeliveries }) => sum + lateDeliveries, 0)
  );
}

export function setDone(group: ConsumerGroup, partition: number, offset: number): void {
  group.processedUpTo[partition] = offset;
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

/** Records that request `id` was abandoned without a response. */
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
export function seek(group: ConsumerGroup, partition: number, offset: number): void {
  group.next[partition] = offset;
  setDone(group, partition, offset);
}

/**
 * The names of the disk cells that hold a group's state. Kafka consumers track their own positions. Here the stream
 * persists them, so that a stream restart does not rewind a live consumer.
 */
export const cells = {
  committed: (group: string, partition: number): string => `${group} ${partition}`,
  /** The processed offset of a partition. Absent if every offset is committed immediately. */
  position: (group: string, partition: number): string => `${group} ${partition} position`,
  /** The start time of a member's process, or null while it is not in the group. */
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
