import {
  inBackground,
  inSequence,
  NO_DEMAND,
  scaleDemand,
  type Demand,
  type DemandContext,
  type RequestClass,
} from "../../runtime/index.ts";
import type { RaftOptions } from "./options.ts";

/** Returns the mean cost of a request to the leader, which handles more events than any follower. */
export function raftDemand({ reads }: RaftOptions, { f }: RequestClass, context: DemandContext): Demand {
  context.omit({ reads: reads === "local" });
  context.omitEvents("heartbeats");
  const followers = context.replicas - 1;
  const replies = inBackground(scaleDemand(context.event(), followers));
  // A follower handles the message, and the leader handles the reply.
  const roundUs =
    followers === 0 ? 0 : context.event(context.roundTripUs).latencyUs + context.event().latencyUs;
  const round = { ...replies, latencyUs: roundUs };
  if (f === "write" || reads === "log") return { ...inSequence([context.sync(), round]), isOnLeader: true };
  if (reads !== "read-index") return { ...NO_DEMAND, isOnLeader: true };
  // A read that arrives during a heartbeat round waits for the next one, which it shares with other reads.
  const read = context.isBestCase
    ? { ...NO_DEMAND, latencyUs: roundUs }
    : { ...round, latencyUs: 2 * roundUs };
  return { ...read, isOnLeader: true };
}
