// A store with roles counts as one consumer. The queue finds the node that accepts writes from redirects and from heartbeats.
import type { Context, HeartbeatReply, NodeId } from "../../cluster/index.ts";
import { orphan } from "./consumers.ts";
import type { Delivery, QueueState } from "./state.ts";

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
  consumer.pendingHeartbeats = 0;
  const misses = consumer.misses++;
  if (hint !== undefined && misses === 0) return;
  consumer.isLost = true;
  ctx.setTimer("backoff", Math.min(INITIAL_BACKOFF_US << Math.min(misses, 8), MAX_BACKOFF_US), index);
}

/** Handles a heartbeat response from any node of the store, which may reveal a restart or a failover. */
export function onStoreHeartbeat(
  state: QueueState,
  from: NodeId,
  { value, leaderTerm: term }: HeartbeatReply,
): void {
  const consumer = state.consumers[0]!;
  const { leader } = consumer;
  // Without a leader, every node accepts writes and may forward them to any other.
  const isLeaderless = leader === undefined && !consumer.hasRedirected;
  orphanWhere(state, ({ node, sentUs }) => (isLeaderless || node === from) && sentUs < (value as number));
  if (from === consumer.node) consumer.pendingHeartbeats = 0;
  if (term === undefined) {
    // With a leader, a follower would only redirect the next message to the silent node.
    if (isLeaderless && consumer.pendingHeartbeats > 1) switchTo(state, from);
  } else if (leader === undefined || term > leader.term || from === leader.node) {
    // A new term can lose responses even if the leader stays, as when a chain loses its tail.
    if (from !== consumer.node || term !== (leader?.term ?? term)) switchTo(state, from);
    consumer.leader = { node: from, term };
  }
}

function switchTo(state: QueueState, node: NodeId): void {
  const consumer = state.consumers[0]!;
  consumer.node = node;
  consumer.pendingHeartbeats = 0;
  orphanWhere(state, () => true);
}

/** The store may still apply these messages, so they do not count as lost. */
function orphanWhere(state: QueueState, matches: (delivery: Delivery) => boolean): void {
  state.deliveries.at.forEach((delivery, place) => {
    if (delivery?.isOrphaned === false && matches(delivery)) orphan(state, delivery, place);
  });
}
