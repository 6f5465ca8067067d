import { dequeue, fifoLength } from "../../base/index.ts";
import { createRequest, placeOf, sessionAt } from "../../calls/index.ts";
import type { ClientReply, ClientRequest, Context, NodeId } from "../../cluster/index.ts";
import { putIn } from "../places.ts";
import { doubt } from "./consumers.ts";
import { endDelivery, expire, putBackOrBury } from "./failures.ts";
import { putBack, remove, removeWaiting, takeReady } from "./messages.ts";
import type { Delivery, QueueState } from "./state.ts";

/**
 * Leases after the first one for which a consumer that is there may go on with a message, and gets no other in its place. Then the answer
 * was lost on its way.
 */
const FURTHER_LEASES = 3;

/** Sends messages as long as there are any and somebody is free. To be called after whatever may have changed that. */
export function deliver(state: QueueState, ctx: Context): void {
  while (state.ready.length > 0 && isAnyFree(state)) {
    const place = takeReady(state, ctx);
    if (place === undefined) return;
    send(state, place, dequeue(state.free)!, ctx);
  }
}

/** Takes lost consumers from the front of those that are free. */
function isAnyFree({ free, consumers }: QueueState): boolean {
  while (fifoLength(free) > 0) {
    const consumer = consumers[free.items[free.head]!]!;
    if (!consumer.isLost) return true;
    dequeue(free);
    consumer.withheld++;
  }
  return false;
}

function send(state: QueueState, place: number, consumer: number, ctx: Context): void {
  const message = state.messages.at[place]!;
  const { tenant, priority } = message;
  const id = ++state.sent;
  const isForgotten = state.options.acknowledges === "before";
  state.waiting--;
  message.where = "out";
  message.deliveries++;
  message.lastId = id;
  message.sentUs = ctx.monotonicTime();
  const delivery = putIn<Delivery>(state.deliveries, {
    message: place,
    consumer,
    id,
    hasEnded: isForgotten,
    isOverdue: false,
  });
  const attempt = message.deliveries > 1 ? message.deliveries : undefined;
  const request = createRequest(sessionAt(ctx.self, 0, delivery), id, attempt, message);
  if (tenant !== undefined) request.tenant = tenant;
  if (priority !== 5) request.priority = priority;
  ctx.send<ClientRequest>(state.consumers[consumer]!.node, request);
  ctx.setTimer("lease", state.options.lease, delivery);
  if (isForgotten) acknowledge(state, place, ctx);
}

function acknowledge(state: QueueState, place: number, ctx: Context): void {
  state.counts.acknowledged++;
  remove(state, place, ctx);
}

/** A consumer has answered. */
export function onAnswer(state: QueueState, reply: ClientReply, ctx: Context): void {
  const { session, id, outcome, leader } = reply;
  const place = placeOf(session, ctx.self, 0);
  const delivery = state.deliveries.at[place];
  if (delivery?.id !== id) return;
  endDelivery(state, place, ctx);
  if (delivery.hasEnded) {
    if (outcome === "ok") onLateAnswer(state, delivery, ctx);
  } else if (outcome === "ok") {
    acknowledge(state, delivery.message, ctx);
  } else if (outcome === "redirect") {
    askAnother(state, delivery.consumer, leader, ctx);
    putBack(state, delivery.message, "place", ctx);
  } else {
    state.counts.rejected++;
    state.messages.at[delivery.message]!.rejections++;
    putBackOrBury(state, delivery.message, "rejected", ctx);
  }
}

/** A store with a leader is one consumer: its messages go to the node that it names, or to the next one. */
function askAnother(
  { consumers, options }: QueueState,
  index: number,
  leader: NodeId | undefined,
  ctx: Context,
): void {
  const consumer = consumers[index]!;
  const nodes = ctx.resolve(options.calls);
  consumer.node = leader ?? nodes[(nodes.indexOf(consumer.node) + 1) % nodes.length]!;
}

/** Its lease was over. What another consumer has by now is left to that one. */
function onLateAnswer(state: QueueState, { message: place, id }: Delivery, ctx: Context): void {
  const message = state.messages.at[place];
  const { acknowledges, late } = state.options;
  if (acknowledges === "before" || late === "refused" || message?.lastId !== id) return;
  if (message.where === "done") return;
  state.counts.acknowledged++;
  removeWaiting(state, place, ctx);
}

/** No answer came in time: the message is delivered again. Its consumer may still be at work on it. */
export function onLeaseOver(state: QueueState, place: number, ctx: Context): void {
  const delivery = state.deliveries.at[place]!;
  const { consumer } = delivery;
  if (delivery.isOverdue && !state.consumers[consumer]!.isLost) {
    endDelivery(state, place, ctx);
    return;
  }
  delivery.isOverdue = true;
  ctx.setTimer("lease", FURTHER_LEASES * state.options.lease, place);
  expire(state, delivery, ctx);
  if (ctx.hasRoles(state.options.calls)) {
    askAnother(state, consumer, undefined, ctx);
    endDelivery(state, place, ctx);
  } else doubt(state, consumer, ctx);
}

/** The connection to a consumer has ended: what it had goes back at once. */
export function onLost(state: QueueState, node: NodeId, ctx: Context): void {
  const index = state.consumers.findIndex((consumer) => consumer.node === node);
  if (index < 0) return;
  for (const delivery of state.deliveries.at) if (delivery?.consumer === index) expire(state, delivery, ctx);
  if (ctx.hasRoles(state.options.calls)) askAnother(state, index, undefined, ctx);
  else doubt(state, index, ctx);
}
