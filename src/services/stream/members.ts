import { isSessionOf } from "../../rpc/index.ts";
import { queueUntilSynced, type Context } from "../../runtime/index.ts";
import { beginHeartbeat, listingOf } from "../broker.ts";
import { commit, commitAll, commitMember, persistPosition } from "./commits.ts";
import {
  addUnconfirmed,
  cells,
  formatMembers,
  seek,
  setNext,
  settle,
  type ConsumerGroup,
  type Delivery,
  type Member,
} from "./consumer-group.ts";
import { deliverAll, endDelivery, timerKey, withdraw } from "./deliveries.ts";
import { syncToken, type StreamState } from "./state.ts";
import { assignors, type TopicPartition } from "./assignors.ts";

/**
 * Kafka's default heartbeat interval. It is shortened if needed to fit three heartbeats in a session timeout, as
 * Kafka's documentation advises.
 */
export const HEARTBEAT_US = 3_000_000;

/**
 * Sends a heartbeat to every consumer node configured for a group, and schedules the next round. This includes nodes
 * that have left the group or not yet joined it, because they join by responding. A node that a replica set does not
 * list gets heartbeats only while it is in the group or has deliveries.
 */
export function sendHeartbeats(state: StreamState, group: ConsumerGroup, ctx: Context): void {
  const busy = new Set(group.deliveries.items.map((delivery) => delivery?.member));
  group.members.forEach(({ isListed, isInGroup }, memberIndex) => {
    if (isListed || isInGroup || busy.has(memberIndex)) sendHeartbeat(state, group, memberIndex, ctx);
  });
  const intervalUs = Math.min(HEARTBEAT_US, Math.ceil(group.options.sessionTimeout / 3));
  ctx.setTimer("heartbeat", intervalUs, group.index);
}

export function sendHeartbeat(
  { rpc }: StreamState,
  group: ConsumerGroup,
  memberIndex: number,
  ctx: Context,
): void {
  beginHeartbeat({ rpc, ctx }, group.members[memberIndex]!.node, timerKey(group, memberIndex));
}

/**
 * Starts a periodic offset commit by sending a heartbeat to each consumer that has uncommitted offsets. The commit
 * happens when the consumer responds. This models Kafka, where consumers commit their own offsets, so a dead consumer
 * commits nothing.
 */
export function requestCommits(state: StreamState, group: ConsumerGroup, ctx: Context): void {
  const { uncommitted, owner, members } = group;
  group.isCommitScheduled = false;
  for (const memberIndex of new Set(Array.from(uncommitted, (partition) => owner[partition]!))) {
    if (memberIndex < 0) continue;
    members[memberIndex]!.isCommitPending = true;
    sendHeartbeat(state, group, memberIndex, ctx);
  }
}

/** Starts the session timers of all members, and the heartbeats. */
export function openSessions(group: ConsumerGroup, ctx: Context): void {
  group.members.forEach(({ isListed }, memberIndex) => {
    if (isListed) ctx.setTimer("session", group.options.sessionTimeout, timerKey(group, memberIndex));
  });
  ctx.setTimer("heartbeat", 0, group.index);
}

/**
 * Applies a change to the member list of a replica set. Deleted replicas leave the group immediately. A new replica
 * joins when it responds to a heartbeat. An unready replica may have crashed, so it leaves only when it responds to a
 * heartbeat or its session expires.
 */
export function onMembership(state: StreamState, group: ConsumerGroup, ctx: Context): void {
  const isListed = listingOf(group.options.consumer, ctx);
  const unready = new Set(ctx.membersOf(group.options.consumer)!.unready);
  const deleted: number[] = [];
  group.members.forEach((member, memberIndex) => {
    if (member.isListed === isListed(member.node)) return;
    member.isListed = !member.isListed;
    if (member.isListed || unready.has(member.node)) sendHeartbeat(state, group, memberIndex, ctx);
    else if (member.isInGroup) deleted.push(memberIndex);
  });
  if (deleted.length > 0) leaveGracefully(state, group, deleted, ctx);
  deliverAll(state, group, ctx);
}

/**
 * Commits the offsets of some members and removes them with one rebalance, like Kafka's LeaveGroup request. They finish
 * their deliveries before the new owners continue, so no partition rewinds.
 */
function leaveGracefully(
  state: StreamState,
  group: ConsumerGroup,
  leaving: readonly number[],
  ctx: Context,
): void {
  for (const memberIndex of leaving) {
    const member = group.members[memberIndex]!;
    commitMember(state, group, memberIndex, ctx);
    member.isInGroup = false;
    persistMember(state, group, member, ctx);
  }
  const name = ctx.nameOf(group.members[leaving[0]!]!.node);
  rebalance(state, group, leaving.length === 1 ? `${name} leaves` : `${leaving.length} consumers leave`, ctx);
}

/** Returns whether a consumer is in its group, or has left gracefully and has yet to finish its deliveries. */
function holdsPartitions({ members, deliveries }: ConsumerGroup, memberIndex: number): boolean {
  return (
    members[memberIndex]!.isInGroup ||
    deliveries.items.some((one) => one?.member === memberIndex && !one.isLate)
  );
}

/**
 * Handles a consumer's heartbeat response, which renews its session. The response may also show that the consumer has
 * restarted, or that it is back after leaving the group.
 */
export function onHeartbeat(
  state: StreamState,
  group: ConsumerGroup,
  memberIndex: number,
  startedUs: number,
  ctx: Context,
): void {
  const member = group.members[memberIndex]!;
  // Ignore a delayed response that the consumer sent before its last restart. Its different start time would otherwise
  // be mistaken for a new restart.
  if (startedUs < (member.startedUs ?? 0)) return;
  const isFirst = member.startedUs === undefined;
  const hasRestarted = !isFirst && member.startedUs !== startedUs;
  member.startedUs = startedUs;
  if (isFirst || hasRestarted) persistMember(state, group, member, ctx);
  ctx.setTimer("session", group.options.sessionTimeout, timerKey(group, memberIndex));
  if (hasRestarted) endLateDeliveries(state, group, memberIndex, ctx);
  if (hasRestarted && holdsPartitions(group, memberIndex)) {
    member.isOverdue = false;
    revokePartitions(state, group, memberIndex, false, ctx, startedUs);
    if (member.isInGroup && member.isListed)
      rebalance(state, group, `${ctx.nameOf(member.node)} has restarted`, ctx);
    else deliverAll(state, group, ctx);
  }
  if (hasRestarted && group.options.commit === "before") confirmLosses(group, memberIndex, ctx);
  if (member.isCommitPending) commitMember(state, group, memberIndex, ctx);
  if (member.isOverdue) leave(state, group, memberIndex, "slow", ctx);
  else if (member.isInGroup && !member.isListed) leaveGracefully(state, group, [memberIndex], ctx);
  else rejoin(state, group, memberIndex, ctx);
  if (isFirst) deliverAll(state, group, ctx);
}

/**
 * Adds a consumer to its group, unless it is already a member. A consumer that was removed for being slow must first
 * finish the messages that it still holds, so the call does nothing until then.
 */
export function rejoin(state: StreamState, group: ConsumerGroup, memberIndex: number, ctx: Context): void {
  const member = group.members[memberIndex]!;
  if (member.isInGroup || !member.isListed || member.lateDeliveries > 0) return;
  member.isInGroup = true;
  persistMember(state, group, member, ctx);
  rebalance(state, group, `${ctx.nameOf(member.node)} joins`, ctx);
}

/** Removes a dead or slow member from its group. A slow member continues to process its deliveries. */
export function leave(
  state: StreamState,
  group: ConsumerGroup,
  memberIndex: number,
  reason: "dead" | "slow",
  ctx: Context,
): void {
  const member = group.members[memberIndex]!;
  if (reason === "dead") endLateDeliveries(state, group, memberIndex, ctx);
  member.isOverdue = false;
  if (!holdsPartitions(group, memberIndex)) return;
  const wasInGroup = member.isInGroup;
  member.isInGroup = false;
  persistMember(state, group, member, ctx);
  revokePartitions(state, group, memberIndex, reason === "slow", ctx);
  const name = ctx.nameOf(member.node);
  if (wasInGroup)
    rebalance(state, group, reason === "dead" ? `${name} timed out` : `${name} is too slow`, ctx);
  else deliverAll(state, group, ctx);
}

function persistMember(state: StreamState, { name }: ConsumerGroup, member: Member, ctx: Context): void {
  const { node, isInGroup, startedUs } = member;
  ctx.disk.write(cells.member(name, node), isInGroup ? startedUs : null);
  queueUntilSynced(state, undefined, ctx, syncToken);
}

/**
 * Revokes a member's partitions and resets them to their committed offsets.
 *
 * @param restartedUs - If the member has restarted, the start time of its new process. The stream learns of a restart
 *   only at the next heartbeat. Until then, it addresses messages to the old process, and the new process ignores them.
 *   Those messages are delivered again, even if their offsets were committed when they were sent (`commit: before`).
 *
 * To find those messages, the model compares times from two different nodes. A real broker learns what a consumer has
 * received from its fetch requests instead.
 */
function revokePartitions(
  state: StreamState,
  group: ConsumerGroup,
  memberIndex: number,
  isStillProcessing: boolean,
  ctx: Context,
  restartedUs = Infinity,
): void {
  const { owner, deliveries, inFlight, committed, uncommitted, next, options } = group;
  for (let partition = 0; partition < owner.length; partition++) {
    const [first] = inFlight.get(partition) ?? [];
    const holder = first === undefined ? owner[partition] : deliveries.items[first]!.member;
    if (holder !== memberIndex) continue;
    const sent = (inFlight.get(partition) ?? []).map((handle) => deliveries.items[handle]!);
    // Record the outcome of the deliveries in flight as unknown, because the consumer may or may not have processed
    // them.
    //
    // Skip this if the consumer has restarted and the group commits after processing (`commit: after`). The outcome is
    // then known: the restart aborted the processing, and the messages will be redelivered unless retention deletes
    // them first.
    if (options.commit === "before" || restartedUs === Infinity)
      for (const delivery of sent) if (delivery.sentUs < restartedUs) abandon(group, delivery);
    const ignored = sent.find(({ sentUs }) => sentUs >= restartedUs);
    if (options.commit === "before" && ignored !== undefined) {
      setNext(group, partition, ignored.offset);
      commit(state, group, partition, ignored.offset, ctx);
    }
    withdraw(state, group, partition, isStillProcessing, ctx);
    seek(
      state.logs,
      group,
      partition,
      options.commit === "before" ? next[partition]! : committed[partition]!,
    );
    uncommitted.delete(partition);
    persistPosition(state, group, partition, ctx);
  }
}

/**
 * Records the outcome of an unanswered delivery as unknown. Called when its partition is revoked or rewound. The
 * message does not count as lost, because the consumer may only be paused and may still process the message.
 */
export function abandon(group: ConsumerGroup, delivery: Delivery): void {
  if (settle(group, delivery)) addUnconfirmed(group, delivery.id, delivery);
}

/**
 * Counts the messages that a consumer lost in a restart, by resolving its deliveries with an unknown outcome.
 *
 * A delivery stays unknown if work that the consumer started for it can outlive the crash, such as a downstream call
 * that is still in flight.
 */
function confirmLosses(group: ConsumerGroup, memberIndex: number, ctx: Context): void {
  let inDoubt: ReadonlySet<number> | undefined;
  for (const [id, { member }] of group.unconfirmed) {
    if (
      member !== memberIndex ||
      (inDoubt ??= ctx.callsInDoubt(group.members[memberIndex]!.node, (session) =>
        isSessionOf(ctx.self, session, ctx.nodeCount),
      )).has(id)
    )
      continue;
    group.unconfirmed.delete(id);
    group.lost++;
  }
}

/**
 * Stops waiting for the deliveries that a slow consumer was still processing when it was removed from the group. Called
 * when that consumer dies or restarts, because it will then never respond to them.
 */
function endLateDeliveries(
  state: StreamState,
  group: ConsumerGroup,
  memberIndex: number,
  ctx: Context,
): void {
  if (group.members[memberIndex]!.lateDeliveries === 0) return;
  group.deliveries.items.forEach((delivery, handle) => {
    if (delivery?.member === memberIndex && delivery.isLate) endDelivery(state, group, handle, ctx);
  });
}

/** A stream has a single topic. */
const TOPIC = "";

/** Reassigns partitions after a membership change and pauses the affected ones for `rebalanceDuration`. */
function rebalance(state: StreamState, group: ConsumerGroup, reason: string, ctx: Context): void {
  const { options, owner, isPaused } = group;
  commitAll(state, group, ctx);
  const before = owner.slice();
  assignPartitions(group);
  owner.forEach((member, partition) => {
    if (options.rebalance === "eager" || member !== before[partition]) isPaused[partition] = 1;
  });
  group.rebalances++;
  const memberCount = group.members.filter(({ isInGroup }) => isInGroup).length;
  ctx.annotate("rebalance", `${group.name}: ${reason}; ${formatMembers(group)}`, memberCount);
  ctx.setTimer("rebalance", options.rebalanceDuration, group.index);
}

/** Resumes deliveries after a rebalance. */
export function onRebalanced(state: StreamState, group: ConsumerGroup, ctx: Context): void {
  group.isPaused.fill(0);
  deliverAll(state, group, ctx);
}

/** Assigns partitions to members with the group's assignor. */
export function assignPartitions({ members, owner, options }: ConsumerGroup): void {
  const present = Array.from(members.keys()).filter((index) => members[index]!.isInGroup);
  const previous = new Map(present.map((id) => [id, [] as TopicPartition[]]));
  owner.forEach((id, partition) => previous.get(id)?.push({ topic: TOPIC, partition }));
  const assignment = assignors[options.assignor](
    new Map([[TOPIC, owner.length]]),
    present.map((id) => ({ id, topics: [TOPIC] })),
    previous,
  );
  owner.fill(-1);
  for (const [id, own] of assignment) for (const { partition } of own) owner[partition] = id;
}
