import { createRequest, isSessionOf, sessionSlot, sessionAt } from "../../rpc/index.ts";
import { HEARTBEAT, type ClientReply, type ClientRequest, type Context } from "../../runtime/index.ts";
import { endDelivery, expire } from "./failures.ts";
import { releaseSlots } from "./free-slots.ts";
import type { Delivery, QueueState } from "./state.ts";

/** The heartbeat interval for an unresponsive consumer, in microseconds. */
export const HEARTBEAT_INTERVAL_US = 1_000_000;
/** The request id of heartbeats. Delivery ids start at 1. */
const HEARTBEAT_ID = 0;

/** Whether a response is for a heartbeat. */
export function isHeartbeatReply({ id }: ClientReply): boolean {
  return id === HEARTBEAT_ID;
}

/**
 * Sends each consumer an initial heartbeat, so that a restart can later be distinguished from slowness. An
 * `initiallyDown` consumer gets no messages until it responds to a heartbeat.
 */
export function sendInitialHeartbeats(state: QueueState, ctx: Context): void {
  state.consumers.forEach((consumer, index) => {
    consumer.isUnresponsive = !ctx.hasRoles(state.options.consumer) && ctx.isStoppedSpare(consumer.node);
    if (consumer.isUnresponsive) suspect(state, index, ctx);
    else sendHeartbeat(state, index, ctx);
  });
}

/**
 * Sends a heartbeat to a consumer. If the consumer is a store with roles, such as leader and follower, sends it to
 * every node of the store.
 */
function sendHeartbeat({ consumers, options }: QueueState, index: number, ctx: Context): void {
  const request = createRequest(sessionAt(ctx.self, 1, index), HEARTBEAT_ID, undefined, HEARTBEAT);
  for (const node of ctx.hasRoles(options.consumer)
    ? ctx.resolve(options.consumer)
    : [consumers[index]!.node])
    ctx.send<ClientRequest>(node, request);
}

/** Suspends deliveries to a consumer until it responds to a heartbeat, canceling any backoff. */
export function suspect(state: QueueState, index: number, ctx: Context): void {
  const consumer = state.consumers[index]!;
  if (consumer.isSuspected) return;
  ctx.cancelTimer("backoff", index);
  consumer.isSuspected = true;
  consumer.isSuspended = true;
  sendHeartbeat(state, index, ctx);
  ctx.setTimer("check", HEARTBEAT_INTERVAL_US, index);
}

/** Marks a consumer that missed a heartbeat as unresponsive, and sends another. */
export function onHeartbeatTimeout(state: QueueState, index: number, ctx: Context): void {
  const consumer = state.consumers[index]!;
  if (!consumer.isUnresponsive && ctx.traced)
    ctx.annotate("consumer", `gets no response from ${ctx.nameOf(consumer.node)}`);
  consumer.isUnresponsive = true;
  sendHeartbeat(state, index, ctx);
  ctx.setTimer("check", HEARTBEAT_INTERVAL_US, index);
}

/** Handles a delivery that has had no response for `HEARTBEAT_INTERVAL_US`. One timer per consumer serves all its slow deliveries. */
export function onSlowDelivery(state: QueueState, handle: number, ctx: Context): void {
  const delivery = state.deliveries.items[handle]!;
  if (delivery.isOrphaned || delivery.isOverdue) return;
  const consumer = state.consumers[delivery.consumer]!;
  consumer.slowDeliveries.add(handle);
  if (!consumer.isProbing) probe(state, delivery.consumer, ctx);
}

/**
 * Sends a heartbeat every `HEARTBEAT_INTERVAL_US` while a consumer has slow deliveries. This detects a consumer restart
 * or failover before the visibility timeouts of those deliveries expire.
 */
export function probe(state: QueueState, index: number, ctx: Context): void {
  const consumer = state.consumers[index]!;
  consumer.isProbing = consumer.slowDeliveries.size > 0;
  if (!consumer.isProbing) return;
  ctx.setTimer("heartbeat", HEARTBEAT_INTERVAL_US, index);
  if (consumer.isSuspended) return;
  consumer.pendingHeartbeats++;
  sendHeartbeat(state, index, ctx);
}

/**
 * Marks a delivery as orphaned, because its consumer has probably lost it. This frees its prefetch slot, but the
 * message still waits for a response or the visibility timeout.
 */
export function orphan(state: QueueState, delivery: Delivery, handle: number): void {
  delivery.isOrphaned = true;
  state.consumers[delivery.consumer]!.slowDeliveries.delete(handle);
  releaseSlots(state, delivery.consumer, 1);
}

/**
 * Orphans (see `orphan`) the deliveries sent to a consumer before `beforeUs`, because the consumer lost them in a
 * restart.
 */
function orphanDeliveries(state: QueueState, index: number, beforeUs: number, ctx: Context): void {
  let inDoubt: ReadonlySet<number> | undefined;
  state.deliveries.items.forEach((delivery, handle) => {
    if (delivery?.consumer !== index || delivery.isOrphaned || delivery.sentUs >= beforeUs) return;
    orphan(state, delivery, handle);
    if (!delivery.isDetached) return;
    expire(state, delivery, ctx);
    if (
      state.options.delivery === "at-most-once" &&
      !(inDoubt ??= ctx.callsInDoubt(delivery.node, (session) => isSessionOf(ctx.self, session))).has(
        delivery.id,
      )
    ) {
      state.expiredDeliveries.delete(delivery.id);
      state.counts.lost++;
    }
    endDelivery(state, handle, ctx);
  });
}

/**
 * Handles a heartbeat response, which carries the start time of the consumer's process. Deliveries sent before that
 * time were lost in a restart and are orphaned.
 */
export function onHeartbeatReply(state: QueueState, { session, value }: ClientReply, ctx: Context): void {
  const index = sessionSlot(session, ctx.self, 1);
  const consumer = state.consumers[index]!;
  const startedUs = value as number;
  const hasRestarted = consumer.startedUs !== undefined && consumer.startedUs !== startedUs;
  if (startedUs !== consumer.startedUs)
    orphanDeliveries(state, index, hasRestarted && consumer.isSuspended ? Infinity : startedUs, ctx);
  consumer.startedUs = startedUs;
  consumer.pendingHeartbeats = 0;
  if (consumer.isSuspended) clearSuspicion(state, index, ctx);
}

/** Resumes deliveries to a consumer that has responded to a heartbeat. */
export function clearSuspicion(state: QueueState, index: number, ctx: Context): void {
  const consumer = state.consumers[index]!;
  ctx.cancelTimer("check", index);
  if (consumer.isUnresponsive && ctx.traced)
    ctx.annotate("consumer", `gets a response from ${ctx.nameOf(consumer.node)} again`);
  consumer.isSuspected = false;
  consumer.isUnresponsive = false;
  resume(state, index);
}

/** Resumes deliveries to a consumer and releases the prefetch slots that were withheld while it was suspended. */
export function resume(state: QueueState, index: number): void {
  const consumer = state.consumers[index]!;
  consumer.isSuspended = false;
  releaseSlots(state, index, consumer.withheld);
  consumer.withheld = 0;
}

/** Expires all deliveries to a consumer and frees their slots. */
export function expireAllDeliveries(state: QueueState, index: number, ctx: Context): void {
  state.deliveries.items.forEach((delivery, handle) => {
    if (delivery?.consumer !== index) return;
    expire(state, delivery, ctx);
    endDelivery(state, handle, ctx);
  });
}
