import type { Context, DisconnectReason, NodeId } from "../../runtime/index.ts";
import { NEVER_US } from "./leader-contact.ts";
import type { RaftState } from "./state.ts";
import { setTimer } from "./timers.ts";

/**
 * Handles a closed or refused connection to the leader. With `disconnectTimeout`, a follower replaces its election
 * timeout with that one and may vote immediately. ZooKeeper also reacts to a lost connection in this way.
 *
 * With leases, the follower waits as usual. It has promised not to vote for any node, including itself, and a leader
 * that closed the connection may still be serving reads (thesis §6.4.1).
 */
export function onDisconnect(state: RaftState, peer: NodeId, reason: DisconnectReason, ctx: Context): void {
  const { disconnectTimeoutUs, reads } = state.options;
  if (disconnectTimeoutUs === undefined || reason === "silent" || reads === "lease") return;
  if (state.role !== "follower" || state.leaderId !== peer) return;
  const [shortest, longest] = disconnectTimeoutUs;
  state.heardLeaderUs = NEVER_US;
  setTimer(state, "election", shortest + ctx.random() * (longest - shortest), ctx);
}
