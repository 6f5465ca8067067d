import type { ClientReply, Context } from "../../runtime/index.ts";
import { isFinalResponse, MAX_DOWNSTREAM_SYSTEMS, sessionSlot } from "../../rpc/index.ts";
import { commit, scheduleCommit, persistPosition } from "./commits.ts";
import {
  addUnconfirmed,
  confirm,
  countUnsettled,
  seek,
  settle,
  type ConsumerGroup,
} from "./consumer-group.ts";
import { deliver, endDelivery, send, retransmit, timerKey, withdraw } from "./deliveries.ts";
import { abandon, rejoin, onHeartbeat, sendHeartbeat } from "./members.ts";
import type { StreamState } from "./state.ts";

/**
 * Handles a consumer's response to a delivery or to a heartbeat. Heartbeats and their responses have the request id 0.
 */
export function onReply(state: StreamState, reply: ClientReply, ctx: Context): void {
  const group = state.groups[(-1 - reply.session) % MAX_DOWNSTREAM_SYSTEMS]!;
  const handle = sessionSlot(reply.session, ctx.self, group.index);
  if (reply.id === 0) {
    onHeartbeat(state, group, handle, reply.value as number, ctx);
    return;
  }
  if (group.unconfirmed.has(reply.id)) onLateReply(group, reply);
  const delivery = group.deliveries.items[handle];
  // Ignore a response if its delivery has been removed or resent with a new id.
  if (delivery?.request?.id !== reply.id) return;
  if (delivery.isLate) rejoin(state, group, endDelivery(group, handle, ctx).member, ctx);
  else if (reply.outcome === "ok") onProcessed(state, group, handle, ctx);
  else onError(state, group, handle, reply, ctx);
}

/**
 * Handles a response that arrives after the stream has stopped waiting for it, and counts the message as finished or
 * lost. If the group commits offsets after processing (`commit: after`), a failure is ignored, because the message may
 * be redelivered.
 */
function onLateReply(group: ConsumerGroup, reply: ClientReply): void {
  const isAtMostOnce = group.options.commit === "before";
  if (!(isAtMostOnce ? isFinalResponse(group.failedCopies, reply) : reply.outcome === "ok")) return;
  const { member } = group.unconfirmed.get(reply.id)!;
  group.unconfirmed.delete(reply.id);
  if (reply.outcome !== "ok") group.lost++;
  else {
    group.finished++;
    if (isAtMostOnce || group.members[member]?.isInGroup) group.processed++;
  }
}

function onProcessed(state: StreamState, group: ConsumerGroup, handle: number, ctx: Context): void {
  group.processed++;
  const delivery = group.deliveries.items[handle]!;
  if (settle(group, delivery) || confirm(group, delivery)) group.finished++;
  const { partition } = endDelivery(group, handle, ctx);
  if (group.options.commit === "after") scheduleCommit(state, group, partition, ctx);
  deliver(state, group, partition, ctx);
}

function onError(
  state: StreamState,
  group: ConsumerGroup,
  handle: number,
  reply: ClientReply,
  ctx: Context,
): void {
  if (group.options.commit === "after") {
    ctx.cancelTimer("poll", timerKey(group, handle));
    group.retried++;
    ctx.setTimer("retry", group.options.retryBackoff, timerKey(group, handle));
    return;
  }
  const delivery = group.deliveries.items[handle]!;
  if (settle(group, delivery)) {
    if (isFinalResponse(group.failedCopies, reply)) group.lost++;
    else addUnconfirmed(group, reply.id, delivery);
  }
  const { partition } = endDelivery(group, handle, ctx);
  deliver(state, group, partition, ctx);
}

/** Redelivers a failed message to the partition's current owner. */
export function onRetry(state: StreamState, group: ConsumerGroup, handle: number, ctx: Context): void {
  const { partition, offset, member } = group.deliveries.items[handle]!;
  const isRetained = offset >= state.logs[partition]!.first;
  if (isRetained && group.owner[partition] === member && group.isPaused[partition] === 0) {
    send(state, group, handle, ctx);
    return;
  }
  withdraw(group, partition, false, ctx);
  seek(group, partition, group.processedUpTo[partition]!);
  deliver(state, group, partition, ctx);
}

/**
 * Handles a delivery that has no response yet. Retransmits it until `maxPollInterval` has elapsed, after which its
 * consumer must leave the group.
 */
export function onPoll(group: ConsumerGroup, handle: number, ctx: Context): void {
  if (retransmit(group, handle, ctx)) return;
  const { member } = group.deliveries.items[handle]!;
  if (group.members[member]!.isOverdue) return;
  group.members[member]!.isOverdue = true;
  sendHeartbeat(group, member, ctx);
}

/** Rewinds a group to the oldest retained message, on an operator's command. */
export function replay(state: StreamState, group: ConsumerGroup, ctx: Context): void {
  state.logs.forEach(({ first }, partition) => {
    for (const handle of group.inFlight.get(partition) ?? []) abandon(group, group.deliveries.items[handle]!);
    withdraw(group, partition, false, ctx);
    group.lost += countUnsettled(group, partition, 0, first);
    seek(group, partition, first);
    group.uncommitted.delete(partition);
    commit(state, group, partition, first, ctx);
    persistPosition(state, group, partition, ctx);
    deliver(state, group, partition, ctx);
  });
}
