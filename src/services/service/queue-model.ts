/** Describes a service as a FIFO queue in front of a fixed number of slots, if it is no more than that. */
import { queueModelOf } from "../../rpc/index.ts";
import { isLightTailed, type QueueModel } from "../../runtime/index.ts";
import { areaUntil } from "../occupancy.ts";
import type { ServiceOptions } from "./options.ts";
import type { ServiceState } from "./state.ts";

/** Whether the model covers the value of each option. The compiler requires a decision for a new option. */
function modeledOptions(options: ServiceOptions): Record<Exclude<keyof ServiceOptions, "linked">, boolean> {
  return {
    concurrency: true,
    serviceTime: isLightTailed(options.serviceTime),
    errorRate: true,
    requestSize: true,
    responseSize: true,
    endpoints: options.endpoints === undefined,
    // Only endpoints use these.
    flags: true,
    flagStickiness: true,
    pools: true,
    locks: true,
    idempotencyTtl: true,
    forwardSession: true,
    // Whether a request fails depends on the stored records.
    readerSchema: options.readerSchema === undefined,
    writerSchema: true,
    lease: options.lease === undefined,
    periodic: options.periodic === undefined,
    queueDiscipline: options.queueDiscipline === "fifo",
    tenantWeights: true,
    maxInFlight: typeof options.maxInFlight !== "object",
    queueSize: true,
    loadShedding: options.loadShedding === undefined,
    rateLimit: options.rateLimit === undefined,
    queueTimeout: options.queueTimeout === undefined,
    // See `queueModelOf`.
    calls: true,
    policy: true,
    policies: true,
    discovery: true,
    blocking: options.blocking,
    cancellable: true,
    cores: true,
    contention: true,
    pauses: options.pauses === undefined,
    coldStart: options.coldStart === undefined,
    idleTimeout: true,
    memory: options.memory === undefined,
    warmUp: options.warmUp === undefined,
  };
}

/** See `RecoveryCapability.queueModel`. */
export function serviceQueueModel(state: ServiceState, nowUs: number): QueueModel | undefined {
  const { options, plan, rpc } = state;
  const { concurrency, maxInFlight = Infinity, queueSize = Infinity, errorRate = 0 } = options;
  const isPlain =
    Object.values(modeledOptions(options)).every(Boolean) &&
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
