import { inSequence, type Demand, type DemandContext, type RequestClass } from "../../runtime/index.ts";
import { roundDemand } from "../replicated-log/demand.ts";
import type { PaxosOptions } from "./options.ts";

/** Reads and writes each take a slot, and every vote has its own fsync. */
export function paxosDemand({ proposers }: PaxosOptions, _: RequestClass, context: DemandContext): Demand {
  context.omit({ proposers: proposers === "any" });
  context.omitEvents("heartbeats");
  return { ...inSequence([context.unbatchedSync(), roundDemand(context)]), isOnLeader: true };
}
