/** Describes a service as a FIFO queue in front of a fixed number of slots, if it is no more than that. */
import { queueModelOf } from "../../rpc/index.ts";
import { isLightTailed, type QueueModel } from "../../runtime/index.ts";
import { areaUntil } from "../occupancy.ts";
import type { ServiceState } from "./state.ts";

/** The options that make the capacity of a service change, or its requests differ widely in cost. */
const UNMODELED_OPTIONS = [
  "endpoints",
  "loadShedding",
  "rateLimit",
  "queueTimeout",
  "pauses",
  "coldStart",
  "warmUp",
] as const;

/** See `RecoveryCapability.queueModel`. */
export function serviceQueueModel(state: ServiceState, nowUs: number): QueueModel | undefined {
  const { options, plan, rpc } = state;
  const { concurrency, maxInFlight = Infinity, queueSize = Infinity, errorRate = 0 } = options;
  const isPlain =
    UNMODELED_OPTIONS.every((name) => options[name] === undefined) &&
    options.queueDiscipline === "fifo" &&
    options.blocking &&
    isLightTailed(options.serviceTime) &&
    plan.steps.every((step) =>
      step.kind === "work" ? step.isCommon : ["call", "sequence", "parallel"].includes(step.kind),
    );
  const caller = isPlain ? queueModelOf(rpc.edges) : undefined;
  if (caller === undefined || typeof maxInFlight !== "number") return undefined;
  return {
    ...caller,
    queue: {
      slots: concurrency,
      maxWaiting: Math.min(queueSize, maxInFlight - concurrency),
      waiting: state.queue.length,
      arrived: state.arrived,
      rejected: state.refused,
      departed: state.sojourn.count,
      busyUs: areaUntil(state.inUse, nowUs),
      isOnlyValidWhenFull: errorRate > 0 || (options.cores ?? options.contention) !== undefined,
    },
  };
}
