import type { Context } from "../../runtime/index.ts";
import { changeOccupancy } from "../occupancy.ts";
import { remainingWaitUs } from "./jobs.ts";
import type { ServiceOptions } from "./options.ts";
import { hasSharedWork } from "./processor-sharing.ts";
import { startWaiting } from "./requests.ts";
import type { ServiceState } from "./state.ts";
import { reorderQueue, waitingPlaces } from "./waiting-queue.ts";
import { shareCpus } from "./work.ts";

/** Settings that a service can be given while it runs. */
export const SERVICE_CHANGES: readonly (keyof ServiceOptions)[] = [
  "slots",
  "work",
  "queue",
  "room",
  "patience",
  "limit",
];

/** The new settings hold for those who wait, too; what is in work goes on as it began. */
export function onServiceChange(state: ServiceState, to: Partial<ServiceOptions>, ctx: Context): void {
  const { capacity, inUse, jobs, options: before } = state;
  const nowUs = ctx.monotonicTime();
  const options = { ...before, ...to };
  state.options = options;
  changeOccupancy(capacity, Math.max(options.slots, inUse.present) - capacity.present, nowUs);
  if (hasSharedWork(options)) shareCpus(state, ctx);
  if (options.queue !== before.queue) state.queue = reorderQueue(state.queue, options.queue, jobs);
  if (to.room !== undefined) state.room = undefined;
  if (to.limit !== undefined) state.limiter.clear();
  if (to.patience !== undefined) {
    for (const place of waitingPlaces(state.queue, jobs)) {
      const job = jobs.at[place]!;
      job.patienceUs = ctx.drawUs(to.patience);
      ctx.setTimer("patience", remainingWaitUs(job, nowUs), place);
    }
  }
  startWaiting(state, ctx);
}
