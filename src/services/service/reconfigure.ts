import type { Context } from "../../runtime/index.ts";
import { changeOccupancy } from "../occupancy.ts";
import { remainingWaitUs } from "./jobs.ts";
import type { ServiceOptions } from "./options.ts";
import { needsProcessorSharing } from "./processor-sharing.ts";
import { fillFreeSlots } from "./requests.ts";
import type { ServiceState } from "./state.ts";
import { reorderQueue, waitingHandles } from "./waiting-queue.ts";
import { enableProcessorSharing } from "./work.ts";

/** The options that a `reconfigure` fault can change while the service runs. */
export const RECONFIGURABLE_OPTIONS: readonly (keyof ServiceOptions)[] = [
  "concurrency",
  "serviceTime",
  "queueDiscipline",
  "maxInFlight",
  "queueTimeout",
  "rateLimit",
];

/** Applies new options. They also affect queued requests, but requests in service keep their service times. */
export function reconfigureService(state: ServiceState, to: Partial<ServiceOptions>, ctx: Context): void {
  const { capacity, inUse, jobs, options: before } = state;
  const nowUs = ctx.monotonicTime();
  const options = { ...before, ...to };
  state.options = options;
  changeOccupancy(capacity, Math.max(options.concurrency, inUse.present) - capacity.present, nowUs);
  if (needsProcessorSharing(options)) enableProcessorSharing(state, ctx);
  if (options.queueDiscipline !== before.queueDiscipline)
    state.queue = reorderQueue(state.queue, options.queueDiscipline, jobs);
  if (to.maxInFlight !== undefined) state.adaptiveLimit = undefined;
  if (to.rateLimit !== undefined) state.limiter.clear();
  if (to.queueTimeout !== undefined) {
    for (const handle of waitingHandles(state.queue, jobs)) {
      const job = jobs.at[handle]!;
      job.queueTimeoutUs = ctx.sampleUs(to.queueTimeout);
      ctx.setTimer("patience", remainingWaitUs(job, nowUs), handle);
    }
  }
  fillFreeSlots(state, ctx);
}
