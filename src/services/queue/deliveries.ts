import { slabInsert, slabSize } from "../../base/index.ts";
import { isFinalResponse, onDisconnect, onResponse, takeResult, type CallResult } from "../../rpc/index.ts";
import type {
  ClientReply,
  ClientResponse,
  Context,
  Cooldown,
  DisconnectReason,
  NodeId,
} from "../../runtime/index.ts";
import { beginDelivery, REFUSAL_PAUSE_US } from "../broker.ts";
import { findLeader, HEARTBEAT_INTERVAL_US, suspect, suspectStore } from "./consumers.ts";
import { callOf, endDelivery, expire, requeueOrDeadLetter } from "./failures.ts";
import { nextConsumer, takeSlot } from "./free-slots.ts";
import { putBack, requeueMessage, remove, removeWaiting, takeReady } from "./messages.ts";
import type { Delivery, QueueState } from "./state.ts";

/**
 * How long the queue keeps waiting for a response after a delivery's visibility timeout has expired, in multiples of
 * that timeout. The delivery holds its prefetch slot during this wait. If a live consumer has still not responded by
 * then, the queue assumes that the response was lost and frees the slot.
 */
const OVERDUE_TIMEOUTS = 3;

/**
 * Handles finished calls, and then delivers ready messages to consumers with free prefetch slots. Must be called after
 * every event.
 */
export function deliver(state: QueueState, ctx: Context): void {
  for (let result = takeResult(state.rpc); result !== undefined; result = takeResult(state.rpc))
    onCallEnded(state, result, ctx);
  while (state.ready.length > 0 && !state.isHeldBack) {
    if (slabSize(state.deliveries) > 0) state.triggered.prefetch = true;
    const consumer = nextConsumer(state);
    if (consumer === undefined) return;
    const handle = takeReady(state, ctx);
    if (handle === undefined) return;
    takeSlot(state);
    send(state, handle, consumer, ctx);
  }
}

function send(state: QueueState, messageHandle: number, consumer: number, ctx: Context): void {
  const { rpc, options } = state;
  const message = state.messages.items[messageHandle]!;
  const { node } = state.consumers[consumer]!;
  const id = ++state.lastId;
  const isAtMostOnce = options.delivery === "at-most-once";
  const isRedelivery = message.deliveries > 0 || message.isRedriven;
  const delivery: Delivery = {
    handle: 0,
    call: 0,
    message: messageHandle,
    consumer,
    node,
    id,
    isDetached: isAtMostOnce,
    isOverdue: false,
    sentUs: ctx.monotonicTime(),
    isOrphaned: false,
  };
  const handle = (delivery.handle = slabInsert(state.deliveries, delivery));
  const call = beginDelivery({ rpc, ctx }, 0, message.published, {
    handle,
    id,
    node,
    endpoint: options.endpoint,
    isRedelivery,
  });
  delivery.call = call.slot;
  if (call.hasEnded) {
    endDelivery(state, handle, ctx);
    holdBack(state, messageHandle, ctx);
    return;
  }
  message.deliveries++;
  message.sentUs = delivery.sentUs;
  message.delivery = handle;
  ctx.setTimer("lease", options.visibilityTimeout, handle);
  ctx.setTimer("probe", HEARTBEAT_INTERVAL_US, handle);
  if (!isAtMostOnce) return;
  state.awaitingResponse.set(id, message.sentUs);
  acknowledge(state, messageHandle, ctx);
}

/**
 * Keeps a message that the policy has refused to send, for example at an open circuit breaker. Deliveries pause briefly,
 * because the policy would refuse the next message too.
 */
function holdBack(state: QueueState, message: number, ctx: Context): void {
  putBack(state, message, ctx);
  state.isHeldBack = true;
  ctx.setTimer("hold", REFUSAL_PAUSE_US);
}

function acknowledge(state: QueueState, handle: number, ctx: Context): void {
  state.counts.acknowledged++;
  remove(state, handle, ctx);
}

/**
 * Passes a response to the RPC client. If the call has already ended, the response can still acknowledge an expired
 * delivery.
 */
export function onDeliveryResponse(state: QueueState, from: NodeId, reply: ClientReply, ctx: Context): void {
  const { rpc, expiredDeliveries, deliveries } = state;
  if (onResponse({ rpc, ctx }, from, reply)) return;
  const expired = expiredDeliveries.get(reply.id);
  if (expired === undefined) return;
  const delivery = deliveries.items[expired.handle];
  if (delivery?.id !== reply.id) onAnswered(state, undefined, reply, ctx);
  else if (callOf(state, delivery) === undefined) onAnswered(state, delivery, reply, ctx);
}

function onCallEnded(state: QueueState, { call, error, response }: CallResult, ctx: Context): void {
  const delivery = state.deliveries.items[call.handle];
  if (delivery?.id !== call.id) return;
  if (response !== undefined) {
    onAnswered(state, delivery, response, ctx);
    return;
  }
  // After a lost connection, the delivery has expired but keeps its slot (see `onConsumerDisconnect`).
  if (error === "canceled" || error === "disconnected" || error === "unreachable") return;
  if (call.isUncertain) expire(state, delivery, ctx);
  endDelivery(state, call.handle, ctx);
  if (call.isUncertain) return;
  if (state.options.delivery === "at-most-once") {
    state.expiredDeliveries.delete(call.id);
    state.counts.lost++;
  }
  if (delivery.isDetached) return;
  if (call.attempts > 0) {
    reject(state, delivery.message, ctx);
  } else {
    state.messages.items[delivery.message]!.deliveries--;
    holdBack(state, delivery.message, ctx);
  }
}

/**
 * Handles the final response to a delivery. `delivery` is undefined if the queue has already abandoned the delivery.
 */
function onAnswered(
  state: QueueState,
  delivery: Delivery | undefined,
  response: ClientResponse,
  ctx: Context,
): void {
  const { id, outcome, leader } = response;
  const expired = state.expiredDeliveries.get(id);
  state.expiredDeliveries.delete(id);
  if (outcome === "ok") state.counts.processed++;
  if (state.options.delivery === "at-most-once") {
    if (!isFinalResponse(state.failedCopies, response))
      state.expiredDeliveries.set(id, expired ?? { handle: delivery!.handle, message: delivery!.message });
    else if (outcome !== "ok") state.counts.lost++;
  }
  if (outcome === "ok" && expired !== undefined) onLateAck(state, expired.message, id, ctx);
  if (delivery === undefined) return;
  endDelivery(state, delivery.handle, ctx);
  const consumer = state.consumers[delivery.consumer]!;
  consumer.hasRedirected ||= outcome === "redirect";
  if (outcome !== "redirect") consumer.consecutiveRedirects = 0;
  else if (!delivery.isOrphaned) findLeader(state, delivery.consumer, leader, ctx);
  if (delivery.isDetached) return;
  if (outcome === "ok") {
    acknowledge(state, delivery.message, ctx);
  } else if (outcome === "redirect") {
    // The store did not accept the message, so this does not count as a delivery.
    state.messages.items[delivery.message]!.deliveries--;
    requeueMessage(state, delivery.message, "original", ctx);
  } else {
    reject(state, delivery.message, ctx);
  }
}

function reject(state: QueueState, message: number, ctx: Context): void {
  state.counts.rejected++;
  state.messages.items[message]!.rejections++;
  requeueOrDeadLetter(state, message, "rejected", ctx);
}

/**
 * Handles a delivery that succeeded after its visibility timeout. With `lateAck: accepted`, this acknowledges the
 * message even if it has been redelivered.
 */
function onLateAck(state: QueueState, handle: number, deliveryId: number, ctx: Context): void {
  const message = state.messages.items[handle];
  // `handle` is an index into `messages`, and is reused after a message is removed. Messages and deliveries take their
  // ids from one increasing counter. A message with a greater id than the delivery was therefore created later, and is
  // not the message that was delivered.
  if (message === undefined || message.id > deliveryId || message.where === "done") return;
  state.triggered.late = true;
  if (state.options.lateAck === "rejected") return;
  if (message.where === "out") {
    state.deliveries.items[message.delivery]!.isDetached = true;
    acknowledge(state, handle, ctx);
  } else {
    state.counts.acknowledged++;
    removeWaiting(state, handle, ctx);
  }
}

/**
 * Handles an expired visibility timeout by releasing the message for redelivery. The consumer may still be processing
 * it.
 */
export function onVisibilityTimeout(state: QueueState, handle: number, ctx: Context): void {
  const delivery = state.deliveries.items[handle]!;
  const { consumer } = delivery;
  if (delivery.isOrphaned) expire(state, delivery, ctx);
  if (delivery.isOrphaned || (delivery.isOverdue && !state.consumers[consumer]!.isSuspended)) {
    endDelivery(state, handle, ctx);
    return;
  }
  if (!delivery.isOverdue) state.overdue++;
  delivery.isOverdue = true;
  state.awaitingResponse.delete(delivery.id);
  state.consumers[consumer]!.slowDeliveries.delete(handle);
  ctx.setTimer("lease", OVERDUE_TIMEOUTS * state.options.visibilityTimeout, handle);
  expire(state, delivery, ctx);
  if (ctx.hasRoles(state.options.consumer)) {
    suspectStore(state, ctx);
    endDelivery(state, handle, ctx);
  } else suspect(state, consumer, ctx);
}

/**
 * Returns the at-most-once deliveries that are still waiting for a response. Excludes those that the queue has given up
 * on, for example after a visibility timeout, because the metrics already count them.
 */
export function atMostOnceDeliveries({ options, deliveries, expiredDeliveries }: QueueState): Delivery[] {
  if (options.delivery !== "at-most-once") return [];
  return deliveries.items.filter((one) => one !== undefined).filter(({ id }) => !expiredDeliveries.has(id));
}

/**
 * Tells the recovery analysis how long to wait for a stalled queue before it decides whether the system has recovered
 * from a fault.
 *
 * The queue counts as stalled if more than half of its deliveries are past their visibility timeout, because those
 * deliveries still occupy prefetch slots. Returns an empty list if the queue is not stalled.
 */
export function overdueCooldowns({ deliveries, overdue, options }: QueueState): Cooldown[] {
  const isStalled = 2 * overdue > deliveries.items.length - deliveries.free.length;
  return isStalled
    ? [{ name: "wait for overdue deliveries", durationUs: OVERDUE_TIMEOUTS * options.visibilityTimeout }]
    : [];
}

/** Handles a lost connection to a consumer. A delivery expires immediately unless its policy makes another attempt. */
export function onConsumerDisconnect(
  state: QueueState,
  node: NodeId,
  reason: DisconnectReason,
  ctx: Context,
): void {
  const isReplicated = ctx.hasRoles(state.options.consumer);
  onDisconnect({ rpc: state.rpc, ctx }, node, reason);
  for (const delivery of state.deliveries.items) {
    if (delivery?.node !== node || callOf(state, delivery) !== undefined) continue;
    expire(state, delivery, ctx);
    if (isReplicated) endDelivery(state, delivery.handle, ctx);
  }
  const index = state.consumers.findIndex((consumer) => consumer.node === node);
  if (index < 0) return;
  if (isReplicated) suspectStore(state, ctx);
  else suspect(state, index, ctx);
}
