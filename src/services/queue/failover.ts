// A queue can deliver to a replicated store whose nodes have roles, such as leader and follower. The whole store then
// counts as one consumer, and the queue uses redirects and heartbeats to find the node that accepts writes.
import type { Context, HeartbeatReply, NodeId } from "../../runtime/index.ts";
import { suspect, orphan, clearSuspicion } from "./consumers.ts";
import type { Consumer, Delivery, QueueState } from "./state.ts";

/** The backoff while a store has no leader. It matches a client's defaults. */
const INITIAL_BACKOFF_US = 20_000;
const MAX_BACKOFF_US = 16 * INITIAL_BACKOFF_US;

/**
 * Switches to another node of a store after a redirect. If this is the first redirect in a row and it names a leader,
 * deliveries continue immediately. Otherwise, they pause with exponential backoff.
 */
export function findLeader(state: QueueState, index: number, hint: NodeId | undefined, ctx: Context): void {
  const consumer = state.consumers[index]!;
  // Several deliveries in flight can be redirected together. Act only on the first of those redirects.
  if (consumer.isSuspended || hint === consumer.node) return;
  consumer.node = hint ?? nodeAfter(state, consumer.node, ctx);
  if (hint !== undefined && hint !== consumer.leader?.node) consumer.isLeaderReplaced = true;
  consumer.pendingHeartbeats = 0;
  const priorRedirects = consumer.consecutiveRedirects++;
  if (hint !== undefined && priorRedirects === 0) return;
  consumer.isSuspended = true;
  ctx.setTimer("backoff", Math.min(INITIAL_BACKOFF_US << Math.min(priorRedirects, 8), MAX_BACKOFF_US), index);
}

/** Suspends deliveries until a node that accepts writes responds to a heartbeat. */
export function suspectStore(state: QueueState, ctx: Context): void {
  const consumer = state.consumers[0]!;
  // Try the next node, because the current one may respond to heartbeats even though it is partitioned from its peers.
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
    // A response without a term is not from a leader. Switch to its sender only if the store is leaderless, because a
    // follower would just redirect the next message to the unresponsive leader.
    if (!anyNodeWrites) return;
    if (isUnresponsive || consumer.pendingHeartbeats > 1) switchTo(state, from);
  } else if (leader === undefined || term > leader.term || from === leader.node || isUnresponsive) {
    // Responses can be lost in a new term even if the leader is unchanged, as when a chain loses its tail.
    if (from !== consumer.node || term !== (leader?.term ?? term)) {
      // If the previous leader is back in the same term and no redirect has named another leader, there was no
      // failover, so the deliveries keep their prefetch slots. An unchanged term alone does not prove that, because a
      // replaced Redis primary restarts with its old term.
      if (from === leader?.node && term === leader.term && !consumer.isLeaderReplaced) consumer.node = from;
      else switchTo(state, from);
    }
    consumer.leader = { node: from, term };
    consumer.isLeaderReplaced = false;
  }
  if (consumer.isSuspected && from === consumer.node) clearSuspicion(state, 0, ctx);
}

/** Whether the store appears to be leaderless, so that every node accepts writes and may forward them to any other. */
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
 * Orphans the matching deliveries, which frees their prefetch slots (see `orphan`). The store may still apply their
 * messages, so they do not count as lost.
 */
function orphanWhere(state: QueueState, matches: (delivery: Delivery) => boolean): void {
  state.deliveries.items.forEach((delivery, handle) => {
    if (delivery?.isOrphaned === false && matches(delivery)) orphan(state, delivery, handle);
  });
}
