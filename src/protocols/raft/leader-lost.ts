import type { Context, DisconnectReason, NodeId } from "../../runtime/index.ts";
import { NEVER_US } from "./leader-contact.ts";
import type { RaftState } from "./state.ts";
import { setTimer } from "./timers.ts";

/**
 * A follower hears that the leader's process is gone. With the option `disconnectTimeout` it does not wait for its election
 * timeout, as ZooKeeper's peers do not, and no longer counts as hearing the leader: it votes at once.
 *
 * Under leases it waits as ever: it has promised to vote for nobody, itself included, and a leader that closed this connection
 * may still answer reads (thesis §6.4.1).
 */
export function onDisconnect(state: RaftState, peer: NodeId, reason: DisconnectReason, ctx: Context): void {
  const { disconnectTimeoutUs, reads } = state.options;
  if (disconnectTimeoutUs === undefined || reason === "silent" || reads === "lease") return;
  if (state.role !== "follower" || state.leaderId !== peer) return;
  const [shortest, longest] = disconnectTimeoutUs;
  state.heardLeaderUs = NEVER_US;
  setTimer(state, "election", shortest + ctx.random() * (longest - shortest), ctx);
}
