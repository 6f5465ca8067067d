import {
  inBackground,
  inSequence,
  NO_DEMAND,
  type Demand,
  type DemandContext,
  type RequestClass,
} from "../../runtime/index.ts";
import { confirmedReadDemand, roundDemand } from "../replicated-log/demand.ts";
import type { PrimaryBackupOptions } from "./options.ts";

export function primaryBackupDemand(
  { mode, fencing, reads }: PrimaryBackupOptions,
  { f }: RequestClass,
  context: DemandContext,
): Demand {
  context.omit({ reads: reads === "any" });
  context.omitEvents("heartbeats");
  const round = roundDemand(context);
  const write = inSequence([context.sync(), mode === "async" ? inBackground(round) : round]);
  const read = fencing && mode !== "async" ? confirmedReadDemand(context) : NO_DEMAND;
  return { ...(f === "write" ? write : read), isOnLeader: true };
}
