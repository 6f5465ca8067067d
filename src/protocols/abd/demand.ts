import {
  inSequence,
  scaleDemand,
  type Demand,
  type DemandContext,
  type RequestClass,
} from "../../runtime/index.ts";
import type { AbdOptions } from "./state.ts";

/** Both phases send a message to every peer, which replies. In the second phase, every replica syncs its disk. */
export function abdDemand({ bug }: AbdOptions, { f }: RequestClass, context: DemandContext): Demand {
  context.omit({ bug: bug !== "none" });
  const { replicas, roundTripUs } = context;
  const phase = {
    ...scaleDemand(context.event(), 2 * (replicas - 1)),
    latencyUs: replicas === 1 ? 0 : roundTripUs + 2 * context.event().latencyUs,
  };
  const sync = context.unbatchedSync();
  // A write is durable at its coordinator before the peers get it.
  const syncsInSequence = f === "write" && replicas > 1 ? 2 : 1;
  return inSequence([
    phase,
    phase,
    { ...scaleDemand(sync, replicas), latencyUs: syncsInSequence * sync.latencyUs },
  ]);
}
