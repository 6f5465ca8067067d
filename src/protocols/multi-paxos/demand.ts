import type { Demand, DemandContext, RequestClass } from "../../runtime/index.ts";
import type { PaxosOptions } from "./options.ts";

/** Reads and writes each take a slot, and every vote has its own fsync. */
export function paxosDemand({ proposers }: PaxosOptions, _: RequestClass, context: DemandContext): Demand {
  context.omit({ proposers: proposers === "any" });
  context.omitEvents("heartbeats");
  return context.onLeader(context.unbatchedSync(), context.round());
}
