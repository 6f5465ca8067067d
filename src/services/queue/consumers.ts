import { isSessionOf } from "../../rpc/index.ts";
import type { Context, HeartbeatReply, NodeId } from "../../runtime/index.ts";
import { beginHeartbeat, listingOf } from "../broker.ts";
import { callOf, endDelivery, expire } from "./failures.ts";
import { isAvailable, releaseSlots } from "./free-slots.ts";
import type { Consumer, Delivery, QueueState } from "./state.ts";

/** The heartbeat interval for an unresponsive consumer, in microseconds. */
export const HEARTBEAT_INTERVAL_US = 1_000_000;

/**
 * Sends each consumer an initial heartbeat, so that a restart can later be distinguished from slowness. An
 * `initiallyDown` consumer gets no messages until it responds to a heartbeat.
 */
export function sendInitialHeartbeats(state: QueueState, ctx: Context): void {
  state.consumers.forEach((consumer, index) => {
    if (!consumer.isListed) return;
    consumer.isUnresponsive = !ctx.hasRoles(state.options.consumer) && ctx.isStoppedSpare(consumer.node);
    if (consumer.isUnresponsive) suspect(state, index, ctx);
    else sendHeartbeat(state, index, ctx);
  });
}

/**
 * Applies a change to the member list of a replica set. A replica that joins gets messages immediately. Its heartbeat
 * frees the prefetch slots of any deliveries that an earlier process on its node lost.
 */
export function onMembership(state: QueueState, ctx: Context): void {
  const isListed = listingOf(state.options.consumer, ctx);
  state.consumers.forEach((consumer, index) => {
    if (consumer.isListed === isListed(consumer.node)) return;
    consumer.isListed = !consumer.isListed;
    consumer.isUnresponsive = false;
    clearSuspicion(state, index, ctx);
    if (consumer.isListed) sendHeartbeat(state, index, ctx);
  });
}

/**
 * Sends a heartbeat to a consumer. If the consumer is a store with roles, such as leader and follower, sends it to
 * every node of the store.
 */
function sendHeartbeat({ consumers, options, rpc }: QueueState, index: number, ctx: Context): void {
  for (const node of ctx.hasRoles(options.consumer)
    ? ctx.resolve(options.consumer)
    : [consumers[index]!.node])
    beginHeartbeat({ rpc, ctx }, node, index);
}

/** Suspends deliveries to a consumer until it responds to a heartbeat, canceling any backoff. */
export function suspect(state: QueueState, index: number, ctx: Context): void {
  const consumer = state.consumers[index]!;
  if (consumer.isSuspected || !consumer.isListed) return;
  ctx.cancelTimer("resume", index);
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
 * Sends a heartbeat to a consumer once per `HEARTBEAT_INTERVAL_US`, as long as a delivery to it has gone unanswered for
 * at least that interval. This detects a consumer restart or failover before the delivery's visibility timeout expires.
 */
export function probe(state: QueueState, index: number, ctx: Context): void {
  const consumer = state.consumers[index]!;
  consumer.isProbing = consumer.slowDeliveries.size > 0;
  if (!consumer.isProbing) return;
  ctx.setTimer("heartbeat", HEARTBEAT_INTERVAL_US, index);
  if (!isAvailable(consumer)) return;
  consumer.pendingHeartbeats++;
  sendHeartbeat(state, index, ctx);
}

/**
 * Marks a delivery as orphaned, because its consumer has probably lost it. This frees its prefetch slot for another
 * message. The delivered message is not requeued yet: that happens only after an error response or the visibility
 * timeout.
 */
function orphan(state: QueueState, delivery: Delivery, handle: number): void {
  delivery.isOrphaned = true;
  state.consumers[delivery.consumer]!.slowDeliveries.delete(handle);
  releaseSlots(state, delivery.consumer, 1);
}

/**
 * Gives up on the deliveries that were sent to a consumer before `beforeUs`, because the consumer lost them in a
 * restart. This frees their prefetch slots for other messages.
 */
function orphanDeliveries(state: QueueState, index: number, beforeUs: number, ctx: Context): void {
  let inDoubt: ReadonlySet<number> | undefined;
  state.deliveries.items.forEach((delivery, handle) => {
    if (delivery?.consumer !== index || delivery.isOrphaned || delivery.sentUs >= beforeUs) return;
    if (!delivery.isDetached && isRetriedSince(state, delivery, state.consumers[index]!.startedUs!)) return;
    orphan(state, delivery, handle);
    if (!delivery.isDetached) return;
    expire(state, delivery, ctx);
    if (
      state.options.delivery === "at-most-once" &&
      !(inDoubt ??= ctx.callsInDoubt(delivery.node, (session) =>
        isSessionOf(ctx.self, session, ctx.nodeCount),
      )).has(delivery.id)
    ) {
      state.expiredDeliveries.delete(delivery.id);
      state.counts.lost++;
    }
    endDelivery(state, handle, ctx);
  });
}

/** Returns whether the policy has resent a delivery since `sinceUs` or is backing off before a retry. */
function isRetriedSince(state: QueueState, delivery: Delivery, sinceUs: number): boolean {
  const call = callOf(state, delivery);
  if (call === undefined) return false;
  return call.retries?.isBackingOff === true || (call.attempts > 1 && (call.open?.sentUs ?? 0) >= sinceUs);
}

/**
 * Handles a heartbeat response, which carries the start time of the consumer's process. Deliveries sent before that
 * time were lost in a restart, so they stop counting against the consumer's prefetch limit.
 */
export function onHeartbeatReply(
  state: QueueState,
  index: number,
  { value }: HeartbeatReply,
  ctx: Context,
): void {
  const consumer = state.consumers[index]!;
  const startedUs = value as number;
  const hasRestarted = consumer.startedUs !== undefined && consumer.startedUs !== startedUs;
  if (startedUs !== consumer.startedUs) {
    consumer.startedUs = startedUs;
    orphanDeliveries(state, index, hasRestarted && consumer.isSuspended ? Infinity : startedUs, ctx);
  }
  consumer.pendingHeartbeats = 0;
  if (consumer.isSuspended) clearSuspicion(state, index, ctx);
}

/** Resumes deliveries to a consumer that has responded to a heartbeat. */
function clearSuspicion(state: QueueState, index: number, ctx: Context): void {
  const consumer = state.consumers[index]!;
  ctx.cancelTimer("check", index);
  if (consumer.isUnresponsive && ctx.traced)
    ctx.annotate("consumer", `gets a response from ${ctx.nameOf(consumer.node)} again`);
  consumer.isSuspected = false;
  consumer.isUnresponsive = false;
  resume(state, index);
}

/**
 * Resumes deliveries to a consumer after a backoff or a suspected failure. The consumer's free prefetch slots, which
 * were set aside during the pause, become available again.
 */
export function resume(state: QueueState, index: number): void {
  const consumer = state.consumers[index]!;
  consumer.isSuspended = false;
  releaseSlots(state, index, consumer.withheld);
  consumer.withheld = 0;
}

// The rest of this file handles a consumer that is a replicated store, such as a Raft cluster to which the queue writes
// its messages. The whole store counts as one consumer. The queue uses redirects and heartbeats to find the node that
// accepts writes.

/**
 * The backoff for a queue whose consumer is a replicated store. If the store's nodes keep redirecting deliveries, for
 * example during a leader election, the queue pauses before it tries the next node. The pause doubles with each
 * consecutive redirect, up to the maximum. Both values match the default backoff of a simulated client.
 */
const INITIAL_BACKOFF_US = 20_000;
const MAX_BACKOFF_US = 16 * INITIAL_BACKOFF_US;

/**
 * Switches to another node of a store after a delivery was redirected. If the redirect names a leader and the previous
 * response was not a redirect, deliveries continue immediately. Otherwise, they pause with exponential backoff.
 */
export function findLeader(state: QueueState, index: number, hint: NodeId | undefined, ctx: Context): void {
  const consumer = state.consumers[index]!;
  // Several deliveries in flight can be redirected together. Ignore this redirect if the queue has already reacted,
  // either by pausing deliveries or by switching to the leader that the redirect names.
  if (consumer.isSuspended || hint === consumer.node) return;
  consumer.node = hint ?? nodeAfter(state, consumer.node, ctx);
  if (hint !== undefined && hint !== consumer.leader?.node) consumer.isLeaderReplaced = true;
  consumer.pendingHeartbeats = 0;
  const priorRedirects = consumer.consecutiveRedirects++;
  if (hint !== undefined && priorRedirects === 0) return;
  consumer.isSuspended = true;
  ctx.setTimer("resume", Math.min(INITIAL_BACKOFF_US << Math.min(priorRedirects, 8), MAX_BACKOFF_US), index);
}

/**
 * Suspends deliveries to a consumer that is a replicated store, after a timeout or a lost connection. They resume when
 * a node of the store that accepts writes responds to a heartbeat.
 */
export function suspectStore(state: QueueState, ctx: Context): void {
  const consumer = state.consumers[0]!;
  // The queue delivers to one node of the store at a time. If the store is leaderless, move to its next node right
  // away, because heartbeats may never reveal the problem. A node that is partitioned from its peers still responds to
  // heartbeats while its writes time out.
  if (!consumer.isSuspected && isLeaderless(consumer)) consumer.node = nodeAfter(state, consumer.node, ctx);
  suspect(state, 0, ctx);
}

/** Handles a heartbeat response from any node of the store, which may reveal a restart or a failover. */
export function onStoreHeartbeat(
  state: QueueState,
  from: NodeId,
  { value, leaderTerm: term }: HeartbeatReply,
  ctx: Context,
): void {
  const consumer = state.consumers[0]!;
  const { leader, isUnresponsive } = consumer;
  const anyNodeWrites = isLeaderless(consumer);
  orphanWhere(state, ({ node, sentUs }) => (anyNodeWrites || node === from) && sentUs < (value as number));
  if (from === consumer.node) consumer.pendingHeartbeats = 0;
  if (term === undefined) {
    // The response has no term, so its sender is not a leader. If the store has a leader, do not switch deliveries to
    // this node, because it would only redirect them. In a leaderless store, switch to it if the current node has
    // stopped responding.
    if (!anyNodeWrites) return;
    if (isUnresponsive || consumer.pendingHeartbeats > 1) switchTo(state, from);
  } else if (leader === undefined || term > leader.term || from === leader.node || isUnresponsive) {
    // Treat a new term as a failover even if the leader is the same node, because the deliveries in flight may never
    // get a response. In chain replication, for example, a failure of the tail starts a new term with the same head,
    // and the tail's pending responses are lost.
    if (from !== consumer.node || term !== (leader?.term ?? term)) {
      // Send deliveries to the leader that responded:
      //
      // - If it is the known leader and was never replaced, there was no failover, so only change the destination.
      // - Otherwise, call `switchTo`, which also frees the prefetch slots of the deliveries in flight.
      //
      // Comparing the node and term is not enough, because a replaced Redis primary restarts with its old term.
      // `isLeaderReplaced` covers that case: it is set when a redirect names another leader.
      if (from === leader?.node && term === leader.term && !consumer.isLeaderReplaced) consumer.node = from;
      else switchTo(state, from);
    }
    consumer.leader = { node: from, term };
    consumer.isLeaderReplaced = false;
  }
  if (consumer.isSuspected && from === consumer.node) clearSuspicion(state, 0, ctx);
}

/**
 * Returns whether the queue treats the store as leaderless, meaning that any node accepts writes. It does so as long as
 * no node has identified itself as the leader or redirected a delivery.
 */
function isLeaderless({ leader, hasRedirected }: Consumer): boolean {
  return leader === undefined && !hasRedirected;
}

function nodeAfter({ options }: QueueState, node: NodeId, ctx: Context): NodeId {
  const nodes = ctx.resolve(options.consumer);
  return nodes[(nodes.indexOf(node) + 1) % nodes.length]!;
}

function switchTo(state: QueueState, node: NodeId): void {
  const consumer = state.consumers[0]!;
  consumer.node = node;
  consumer.pendingHeartbeats = 0;
  orphanWhere(state, () => true);
}

/**
 * Marks the matching deliveries as unlikely to get a response, and frees their prefetch slots (see `orphan`). The store
 * may still apply their messages, so they do not count as lost.
 */
function orphanWhere(state: QueueState, matches: (delivery: Delivery) => boolean): void {
  state.deliveries.items.forEach((delivery, handle) => {
    if (delivery?.isOrphaned === false && matches(delivery)) orphan(state, delivery, handle);
  });
}
