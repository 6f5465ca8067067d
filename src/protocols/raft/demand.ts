import {
  inSequence,
  NO_DEMAND,
  type Demand,
  type DemandContext,
  type RequestClass,
} from "../../runtime/index.ts";
import { confirmedReadDemand, roundDemand } from "../replicated-log/demand.ts";
import type { RaftOptions } from "./options.ts";

export function raftDemand({ reads }: RaftOptions, { f }: RequestClass, context: DemandContext): Demand {
  context.omit({ reads: reads === "local" });
  context.omitEvents("heartbeats");
  const demand =
    f === "write" || reads === "log"
      ? inSequence([context.sync(), roundDemand(context)])
      : reads === "read-index"
        ? confirmedReadDemand(context)
        : NO_DEMAND;
  return { ...demand, isOnLeader: true };
}
