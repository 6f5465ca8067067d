import { inBackground, type Demand, type DemandContext, type RequestClass } from "../../runtime/index.ts";
import type { PrimaryBackupOptions } from "./options.ts";

/** Returns the mean cost of a request to the primary, which handles more events than any backup. */
export function primaryBackupDemand(
  { mode, fencing, reads }: PrimaryBackupOptions,
  { f }: RequestClass,
  context: DemandContext,
): Demand {
  context.omit({ reads: reads === "any" });
  context.omitEvents("heartbeats");
  const isAsync = mode === "async";
  if (f === "write")
    return context.onLeader(context.sync(), isAsync ? inBackground(context.round()) : context.round());
  return fencing && !isAsync ? context.onLeader(context.sharedRound()) : context.onLeader();
}
