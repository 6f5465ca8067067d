/** The mean cost of replication for a leader, which handles more events than any follower. */
import { NO_DEMAND, scaleDemand, type Demand, type DemandContext } from "../../runtime/index.ts";

/** Returns the cost of sending a message to every follower and handling the replies. */
export function roundDemand(context: DemandContext): Demand {
  const followers = context.replicas - 1;
  // A follower handles the message, and the leader handles the reply.
  const latencyUs =
    followers === 0 ? 0 : context.event(context.roundTripUs).latencyUs + context.event().latencyUs;
  return { ...scaleDemand(context.event(), followers), latencyUs };
}

/** A read that arrives during a round waits for the next one, which it shares with other reads. */
export function confirmedReadDemand(context: DemandContext): Demand {
  const round = roundDemand(context);
  return context.isBestCase
    ? { ...NO_DEMAND, latencyUs: round.latencyUs }
    : { ...round, latencyUs: 2 * round.latencyUs };
}
