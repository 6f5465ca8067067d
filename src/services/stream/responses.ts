import { isFinalResponse, onResponse, takeResult, type CallResult } from "../../rpc/index.ts";
import type { ClientReply, ClientResponse, Context, NodeId } from "../../runtime/index.ts";
import { heartbeatKeyOf, REFUSAL_PAUSE_US } from "../broker.ts";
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
import { MAX_CONSUMER_GROUPS } from "./options.ts";
import type { StreamState } from "./state.ts";

/** Handles a consumer's response to a delivery or to a heartbeat. */
export function onReply(state: StreamState, from: NodeId, reply: ClientReply, ctx: Context): void {
  const { groups, rpc } = state;
  const key = heartbeatKeyOf(reply);
  if (key !== undefined) {
    const member = Math.floor(key / MAX_CONSUMER_GROUPS);
    onHeartbeat(state, groups[key % MAX_CONSUMER_GROUPS]!, member, reply.value as number, ctx);
    return;
  }
  const group = groups.find(({ unconfirmed }) => unconfirmed.has(reply.id));
  if (group !== undefined) onLateReply(group, reply);
  onResponse({ rpc, ctx }, from, reply);
}

/** Handles the calls that have ended. Must be called after every event. */
export function takeResults(state: StreamState, ctx: Context): void {
  for (let result = takeResult(state.rpc); result !== undefined; result = takeResult(state.rpc)) {
    const { edge, handle, id } = result.call;
    const group = state.groups[edge];
    const delivery = group?.deliveries.items[handle];
    // Skip heartbeats, and the calls of deliveries that have been withdrawn.
    if (group === undefined || delivery?.id !== id) continue;
    if (delivery.isLate) rejoin(state, group, endDelivery(state, group, handle, ctx).member, ctx);
    else if (result.type === "ok") onProcessed(state, group, handle, ctx);
    else onError(state, group, result, ctx);
  }
}

/**
 * Handles a response that arrives after the stream has stopped waiting for it, and counts the message as finished or
 * lost. If the group commits offsets after processing (`commit: after`), a failure is ignored, because the message may
 * be redelivered.
 */
function onLateReply(group: ConsumerGroup, reply: ClientResponse): void {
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
  const { partition } = endDelivery(state, group, handle, ctx);
  if (group.options.commit === "after") scheduleCommit(state, group, partition, ctx);
  deliver(state, group, partition, ctx);
}

function onError(
  state: StreamState,
  group: ConsumerGroup,
  { call, error, response }: CallResult,
  ctx: Context,
): void {
  const { handle, id, attempts } = call;
  const delivery = group.deliveries.items[handle]!;
  // A message that the policy has refused to send, for example at an open circuit breaker, has not been delivered yet.
  const wasSent = attempts > 0;
  // A refused connection also means that nothing was delivered, so the message can be resent even with `commit:
  // before`.
  const wasRefused = error === "unreachable" && response === undefined;
  if (group.options.commit === "after" || !wasSent || wasRefused) {
    ctx.cancelTimer("poll", timerKey(group, handle));
    if (wasSent) group.retried++;
    delivery.isRedelivery ||= wasSent;
    ctx.setTimer("retry", wasSent ? group.options.retryBackoff : REFUSAL_PAUSE_US, timerKey(group, handle));
    return;
  }
  if (settle(group, delivery)) {
    if (response !== undefined && isFinalResponse(group.failedCopies, response)) group.lost++;
    else addUnconfirmed(group, id, delivery);
  }
  const { partition } = endDelivery(state, group, handle, ctx);
  deliver(state, group, partition, ctx);
}

/** Redelivers a failed message to the partition's current owner. */
export function onRetry(state: StreamState, group: ConsumerGroup, handle: number, ctx: Context): void {
  const { partition, offset, member } = group.deliveries.items[handle]!;
  const isRetained = offset >= state.logs[partition]!.first;
  const isOwned = group.owner[partition] === member && group.isPaused[partition] === 0;
  // With `commit: before`, the message never arrived. Its offset is committed, so the partition must not rewind.
  if ((isRetained && isOwned) || group.options.commit === "before") {
    send(state, group, handle, ctx);
    return;
  }
  withdraw(state, group, partition, false, ctx);
  seek(state.logs, group, partition, group.processedUpTo[partition]!);
  deliver(state, group, partition, ctx);
}

/**
 * Handles a delivery that has no response yet. Retransmits it until `maxPollInterval` has elapsed, after which its
 * consumer must leave the group.
 */
export function onPoll(state: StreamState, group: ConsumerGroup, handle: number, ctx: Context): void {
  if (retransmit(state, group, handle, ctx)) return;
  const { member } = group.deliveries.items[handle]!;
  if (group.members[member]!.isOverdue) return;
  group.members[member]!.isOverdue = true;
  sendHeartbeat(state, group, member, ctx);
}

/** Rewinds a group to the oldest retained message, on an operator's command. */
export function replay(state: StreamState, group: ConsumerGroup, ctx: Context): void {
  state.logs.forEach(({ first }, partition) => {
    for (const handle of group.inFlight.get(partition) ?? []) abandon(group, group.deliveries.items[handle]!);
    withdraw(state, group, partition, false, ctx);
    group.lost += countUnsettled(group, partition, 0, first);
    seek(state.logs, group, partition, first);
    group.uncommitted.delete(partition);
    commit(state, group, partition, first, ctx);
    persistPosition(state, group, partition, ctx);
    deliver(state, group, partition, ctx);
  });
}
