import { createRequest, placeOf, sessionAt } from "../../calls/index.ts";
import type { ClientReply, ClientRequest, Context, NodeId } from "../../cluster/index.ts";
import { HEARTBEAT } from "../heartbeat.ts";
import { endDelivery, expire } from "./failures.ts";
import { releaseSlots } from "./free-slots.ts";
import type { QueueState } from "./state.ts";

/** A consumer that was not heard of is asked at this interval whether it is there, µs. */
export const CHECK_US = 1_000_000;
/** The id of these questions; deliveries count from 1. */
const CHECK_ID = 0;

/** Whether an answer is one to `check`. */
export function isAboutConsumer({ id }: ClientReply): boolean {
  return id === CHECK_ID;
}

/** Sends each consumer a heartbeat, to distinguish a restart from slowness later. A spare gets no messages until it responds. */
export function checkAll(state: QueueState, ctx: Context): void {
  state.consumers.forEach((consumer, index) => {
    consumer.isSilent = ctx.isStoppedSpare(consumer.node);
    if (consumer.isSilent) doubt(state, index, ctx);
    else ask(state.consumers, index, ctx);
  });
}

function ask(consumers: QueueState["consumers"], index: number, ctx: Context): void {
  const request = createRequest(sessionAt(ctx.self, 1, index), CHECK_ID, undefined, HEARTBEAT);
  ctx.send<ClientRequest>(consumers[index]!.node, request);
}

/** A consumer gets nothing until it has answered. */
export function doubt({ consumers }: QueueState, index: number, ctx: Context): void {
  const consumer = consumers[index]!;
  if (consumer.isLost) return;
  consumer.isLost = true;
  ask(consumers, index, ctx);
  ctx.setTimer("check", CHECK_US, index);
}

/** It has not answered the last question. */
export function check({ consumers }: QueueState, index: number, ctx: Context): void {
  const consumer = consumers[index]!;
  if (!consumer.isSilent && ctx.traced)
    ctx.note("consumer", `hears nothing from ${ctx.nameOf(consumer.node)}`);
  consumer.isSilent = true;
  ask(consumers, index, ctx);
  ctx.setTimer("check", CHECK_US, index);
}

/** Handles a delivery that has had no response for `CHECK_US`. One timer per consumer serves all its slow deliveries. */
export function onSlowDelivery(state: QueueState, place: number, ctx: Context): void {
  const delivery = state.deliveries.at[place]!;
  if (delivery.isOrphaned || delivery.isOverdue) return;
  const consumer = state.consumers[delivery.consumer]!;
  consumer.slowDeliveries.add(place);
  if (!consumer.isProbing) probe(state, delivery.consumer, ctx);
}

/** Sends a heartbeat every `CHECK_US` while a consumer has slow deliveries, to detect a restart before their leases expire. */
export function probe({ consumers }: QueueState, index: number, ctx: Context): void {
  const consumer = consumers[index]!;
  consumer.isProbing = consumer.slowDeliveries.size > 0;
  if (!consumer.isProbing) return;
  ctx.setTimer("heartbeat", CHECK_US, index);
  if (!consumer.isLost) ask(consumers, index, ctx);
}

/** Frees the prefetch slots of a consumer's deliveries from before `beforeUs`. Their messages still wait for the lease. */
function orphanDeliveries(state: QueueState, index: number, beforeUs: number, ctx: Context): void {
  state.deliveries.at.forEach((delivery, place) => {
    if (delivery?.consumer !== index || delivery.isOrphaned || delivery.sentUs >= beforeUs) return;
    if (state.options.acknowledges === "before") state.counts.lost++;
    delivery.isOrphaned = true;
    state.consumers[index]!.slowDeliveries.delete(place);
    releaseSlots(state, index, 1);
    if (!delivery.hasEnded) return;
    expire(state, delivery, ctx);
    // Its loss is certain and has been counted.
    if (state.options.acknowledges === "before") state.unanswered.delete(delivery.id);
    endDelivery(state, place, ctx);
  });
}

/** Handles a heartbeat response. A new process holds none of the messages that were sent before it started. */
export function onThere(state: QueueState, { session, value }: ClientReply, ctx: Context): void {
  const index = placeOf(session, ctx.self, 1);
  const consumer = state.consumers[index]!;
  const startedUs = typeof value === "number" ? value : undefined;
  const isAnother = consumer.startedUs !== undefined && consumer.startedUs !== startedUs;
  if (startedUs !== undefined && startedUs !== consumer.startedUs)
    orphanDeliveries(state, index, isAnother && consumer.isLost ? Infinity : startedUs, ctx);
  consumer.startedUs = startedUs;
  if (!consumer.isLost) return;
  ctx.cancelTimer("check", index);
  if (consumer.isSilent && ctx.traced) ctx.note("consumer", `hears from ${ctx.nameOf(consumer.node)} again`);
  consumer.isSilent = false;
  resume(state, index);
}

/** Lets a consumer receive messages again. */
export function resume(state: QueueState, index: number): void {
  const consumer = state.consumers[index]!;
  consumer.isLost = false;
  releaseSlots(state, index, consumer.withheld);
  consumer.withheld = 0;
}

/** Backoff while a store has no leader, with the defaults of a client. */
const INITIAL_BACKOFF_US = 20_000;
const MAX_BACKOFF_US = 16 * INITIAL_BACKOFF_US;

/**
 * Switches to another node of a store with a leader, which counts as one consumer. The first leader hint is followed
 * immediately. Otherwise, deliveries pause with exponential backoff.
 */
export function findLeader(state: QueueState, index: number, hint: NodeId | undefined, ctx: Context): void {
  const consumer = state.consumers[index]!;
  // Prefetched deliveries fail together and count as one failure.
  if (consumer.isLost || hint === consumer.node) return;
  const nodes = ctx.resolve(state.options.calls);
  consumer.node = hint ?? nodes[(nodes.indexOf(consumer.node) + 1) % nodes.length]!;
  const misses = consumer.misses++;
  if (hint !== undefined && misses === 0) return;
  consumer.isLost = true;
  ctx.setTimer("backoff", Math.min(INITIAL_BACKOFF_US << Math.min(misses, 8), MAX_BACKOFF_US), index);
}

/** Expires all deliveries to a consumer and frees their slots. */
export function endAll(state: QueueState, index: number, ctx: Context): void {
  state.deliveries.at.forEach((delivery, place) => {
    if (delivery?.consumer !== index) return;
    expire(state, delivery, ctx);
    endDelivery(state, place, ctx);
  });
}
