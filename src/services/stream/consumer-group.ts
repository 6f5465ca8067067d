import { DenseMap } from "../../base/index.ts";
import type { ClientRequest, Context, NodeId, Saturation } from "../../runtime/index.ts";
import { createPlaces, type Places } from "../slab.ts";
import type { Kept } from "./kept.ts";
import type { GroupOptions } from "./options.ts";

/**
 * A group of consumers and how far it has come. Plain data; partitions, members and deliveries are named by their places.
 *
 * For each partition: committed ≤ next, and done ≤ next ≤ the length of its log.
 */
export interface ConsumerGroup {
  readonly name: string;
  /** Its place among the groups. */
  readonly index: number;
  readonly options: GroupOptions;
  readonly members: readonly Member[];
  /** The offset from which another member goes on when the partition's own one dies. */
  readonly committed: Float64Array;
  /** Every message before this offset was processed, or is lost to the group. */
  readonly done: Float64Array;
  /** The offset that is delivered next. */
  readonly next: Float64Array;
  /** The offset before which every message was processed once, or is lost: `done` goes back when a member dies. */
  readonly settled: Float64Array;
  /** By partition: the offsets from `settled` on that were processed or lost while an earlier message was still in flight. */
  readonly settledAhead: Map<number, Set<number>>;
  /** The offset before which every message was delivered once. */
  readonly reached: Float64Array;
  /** The member that has the partition; −1 for none. */
  readonly owner: Int32Array;
  /** 1 for a partition that stands still in a rebalance. */
  readonly isStill: Uint8Array;
  readonly deliveries: Places<Delivery>;
  /** Deliveries under way by partition, in the order of their offsets; only of partitions that have some. */
  readonly underWay: DenseMap<number[]>;
  /** Partitions that have come further than their committed offset. */
  readonly uncommitted: Set<number>;
  /** The timer of the next commit runs. */
  isCommitDue: boolean;
  delivered: number;
  redelivered: number;
  /** Successful deliveries, including redeliveries: the work that consumers did. */
  processed: number;
  /** Processed messages, each counted once. A message is at most one of finished, lost and unconfirmed. */
  finished: number;
  /** Messages that the group has given up: dropped before it got them, or committed and then not processed. */
  lost: number;
  /**
   * The deliveries that were given up without a response, by request id. Their messages are settled, but count
   * as neither finished nor lost until the consumer responds or restarts, or a later delivery succeeds.
   * The member is −1 if a crash of the stream may have lost the response, so that a later restart of the consumer proves nothing.
   * The offset is −1 if a crash removed the message from the log.
   */
  readonly unconfirmed: Map<number, Pick<Delivery, "partition" | "offset" | "member">>;
  /** Request id under which a message was added to `unconfirmed`, by `partition:offset`. The entry may have been removed since. */
  readonly unconfirmedIds: Map<string, number>;
  /** See `isFinalAnswer`. */
  readonly failedCopies: Map<number, number>;
  rebalances: number;
  /** Deliveries that exceeded `maxPoll`, and those that failed and are retried. */
  overdue: number;
  retried: number;
  /** True once two messages of one partition were in flight at the same time. */
  hadOverlap: boolean;
  /** Of `inFlight`, over all partitions. */
  readonly saturation: Saturation;
}

export interface Member {
  readonly node: NodeId;
  isIn: boolean;
  /** It has taken too long for a message, and leaves as soon as it says that it is alive: a dead one has until its session ends. */
  isOverdue: boolean;
  /** It was asked to commit, and has not answered. */
  mustCommit: boolean;
  /** The start of its process, in virtual time, µs; undefined until it has said so. */
  startedUs: number | undefined;
  /** Messages that it still works on, though it is out of the group for its slowness. */
  late: number;
}

export interface Delivery {
  /** Another one each time that it is delivered; undefined until then. */
  request: ClientRequest | undefined;
  /** When it was first sent, µs. */
  readonly sentUs: number;
  /** From its being delivered to its next `poll`, µs. */
  waitUs: number;
  readonly partition: number;
  readonly offset: number;
  readonly member: number;
  /** Its member has left the group meanwhile: the answer will only say that it is done. */
  isLate: boolean;
}

export function createGroup(
  name: string,
  index: number,
  options: GroupOptions,
  { committed, done, startOf }: Kept,
  ctx: Context,
): ConsumerGroup {
  return {
    name,
    index,
    options,
    members: ctx.resolve(options.consumer).map((node) => createMember(node, startOf(node), ctx)),
    committed,
    done,
    next: done.slice(),
    settled: done.slice(),
    settledAhead: new Map(),
    reached: done.slice(),
    owner: new Int32Array(committed.length).fill(-1),
    isStill: new Uint8Array(committed.length),
    deliveries: createPlaces(),
    underWay: new DenseMap(),
    uncommitted: new Set(
      Array.from(done.keys()).filter((partition) => done[partition]! > committed[partition]!),
    ),
    isCommitDue: false,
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

/** With the start of its process, where that is known; null for one that was out of the group. */
function createMember(node: NodeId, startedUs: number | null | undefined, ctx: Context): Member {
  return {
    node,
    isIn: startedUs === undefined ? !ctx.isStoppedSpare(node) : startedUs !== null,
    isOverdue: false,
    mustCommit: false,
    startedUs: startedUs ?? undefined,
    late: 0,
  };
}

/** Messages under way to members of the group. */
export function busyIn({ deliveries, members }: ConsumerGroup): number {
  return deliveries.at.length - deliveries.free.length - members.reduce((sum, { late }) => sum + late, 0);
}

export function setDone(group: ConsumerGroup, partition: number, offset: number): void {
  group.done[partition] = offset;
  const ahead = group.settledAhead.get(partition);
  for (let passed = group.settled[partition]!; passed < offset; passed++) ahead?.delete(passed);
  group.settled[partition] = Math.max(group.settled[partition]!, offset);
}

/** Records that a message was processed, lost or left unconfirmed. Returns false if it already has an outcome, so that it is counted only once. */
export function settle(
  { settled, settledAhead }: Pick<ConsumerGroup, "settled" | "settledAhead">,
  { partition, offset }: Delivery,
): boolean {
  const ahead = settledAhead.get(partition) ?? new Set();
  if (offset < settled[partition]! || ahead.has(offset)) return false;
  settledAhead.set(partition, ahead.add(offset));
  return true;
}

/** Records that the request `id` was given up without a response. */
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

/** The partition goes on from `offset`. Nothing of it is under way. */
export function goTo(group: ConsumerGroup, partition: number, offset: number): void {
  group.next[partition] = offset;
  setDone(group, partition, offset);
}
