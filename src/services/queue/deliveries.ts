import { slabInsert, slabSize } from "../../base/index.ts";
import { createRequest, isFinalResponse, sessionAt, sessionSlot } from "../../rpc/index.ts";
import type { ClientReply, ClientRequest, Context, Cooldown, NodeId } from "../../runtime/index.ts";
import {
  expireAllDeliveries,
  findLeader,
  HEARTBEAT_INTERVAL_US,
  suspect,
  suspectStore,
} from "./consumers.ts";
import { endDelivery, expire, requeueOrDeadLetter } from "./failures.ts";
import { nextConsumer, takeSlot } from "./free-slots.ts";
import { requeueMessage, remove, removeWaiting, takeReady } from "./messages.ts";
import type { Delivery, QueueState } from "./state.ts";

/**
 * How long the queue keeps waiting for a response after a delivery's visibility timeout has expired, in multiples of
 * that timeout. The delivery holds its prefetch slot during this wait. If a live consumer has still not responded by
 * then, the queue assumes that the response was lost and frees the slot.
 */
const OVERDUE_TIMEOUTS = 3;

/**
 * Delivers messages while some are ready and a consumer has a free prefetch slot. Must be called after any event that
 * may make a message ready or free a slot.
 */
export function deliver(state: QueueState, ctx: Context): void {
  while (state.ready.length > 0) {
    if (slabSize(state.deliveries) > 0) state.triggered.prefetch = true;
    const consumer = nextConsumer(state);
    if (consumer === undefined) return;
    const handle = takeReady(state, ctx);
    if (handle === undefined) return;
    takeSlot(state);
    send(state, handle, consumer, ctx);
  }
}

function send(state: QueueState, handle: number, consumer: number, ctx: Context): void {
  const message = state.messages.items[handle]!;
  const { tenant, priority } = message;
  const { node } = state.consumers[consumer]!;
  const id = ++state.lastId;
  const isAtMostOnce = state.options.delivery === "at-most-once";
  message.deliveries++;
  if (message.deliveries > 1 || message.isRedriven) state.counts.redelivered++;
  message.sentUs = ctx.monotonicTime();
  const delivery = slabInsert<Delivery>(state.deliveries, {
    message: handle,
    consumer,
    node,
    id,
    isDetached: isAtMostOnce,
    isOverdue: false,
    sentUs: message.sentUs,
    isOrphaned: false,
  });
  message.delivery = delivery;
  const request = createRequest(sessionAt(ctx.self, 0, delivery), id, undefined, message);
  // A redelivery has a new id, so it must be flagged as a retry explicitly.
  if (message.deliveries > 1 || message.isRedriven) request.isResent = true;
  if (tenant !== undefined) request.tenant = tenant;
  if (priority !== 5) request.priority = priority;
  ctx.send<ClientRequest>(node, request);
  ctx.setTimer("lease", state.options.visibilityTimeout, delivery);
  ctx.setTimer("probe", HEARTBEAT_INTERVAL_US, delivery);
  if (!isAtMostOnce) return;
  state.awaitingResponse.set(id, message.sentUs);
  acknowledge(state, handle, ctx);
}

function acknowledge(state: QueueState, handle: number, ctx: Context): void {
  state.counts.acknowledged++;
  remove(state, handle, ctx);
}

/** Handles a consumer's response to a delivery. */
export function onDeliveryResponse(state: QueueState, reply: ClientReply, ctx: Context): void {
  const { session, id, outcome, leader } = reply;
  const handle = sessionSlot(session, ctx.self, 0);
  const delivery = state.deliveries.items[handle]?.id === id ? state.deliveries.items[handle] : undefined;
  const expiredMessage = state.expiredDeliveries.get(id);
  if (delivery === undefined && expiredMessage === undefined) return;
  state.expiredDeliveries.delete(id);
  if (outcome === "ok") state.counts.processed++;
  if (state.options.delivery === "at-most-once") {
    if (!isFinalResponse(state.failedCopies, reply))
      state.expiredDeliveries.set(id, expiredMessage ?? delivery!.message);
    else if (outcome !== "ok") state.counts.lost++;
  }
  if (outcome === "ok" && expiredMessage !== undefined) onLateAck(state, expiredMessage, id, ctx);
  if (delivery === undefined) return;
  endDelivery(state, handle, ctx);
  const consumer = state.consumers[delivery.consumer]!;
  consumer.hasRedirected ||= outcome === "redirect";
  if (outcome !== "redirect") consumer.consecutiveRedirects = 0;
  else if (!delivery.isOrphaned) findLeader(state, delivery.consumer, leader, ctx);
  if (delivery.isDetached) return;
  const message = state.messages.items[delivery.message]!;
  if (outcome === "ok") {
    acknowledge(state, delivery.message, ctx);
  } else if (outcome === "redirect") {
    // The store did not accept the message, so this does not count as a delivery.
    message.deliveries--;
    requeueMessage(state, delivery.message, "original", ctx);
  } else {
    state.counts.rejected++;
    message.rejections++;
    requeueOrDeadLetter(state, delivery.message, "rejected", ctx);
  }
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

/** Handles a lost connection to a consumer by expiring its deliveries immediately. */
export function onConsumerDisconnect(state: QueueState, node: NodeId, ctx: Context): void {
  const index = state.consumers.findIndex((consumer) => consumer.node === node);
  if (index < 0) return;
  if (ctx.hasRoles(state.options.consumer)) {
    expireAllDeliveries(state, index, ctx);
    suspectStore(state, ctx);
    return;
  }
  for (const delivery of state.deliveries.items)
    if (delivery?.consumer === index) expire(state, delivery, ctx);
  suspect(state, index, ctx);
}
