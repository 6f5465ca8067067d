import type { Context } from "../../cluster/index.ts";
import { changeOccupancy } from "../occupancy.ts";
import type { ServiceOptions } from "./options.ts";
import { startWaiting } from "./requests.ts";
import type { ServiceState } from "./state.ts";
import { waitingPlaces } from "./waiting-queue.ts";

/** Settings that a service can be given while it runs. */
export const SERVICE_CHANGES: readonly (keyof ServiceOptions)[] = [
  "slots",
  "work",
  "queue",
  "room",
  "patience",
];

/** The new settings hold for those who wait, too; what is in work goes on as it began. */
export function onServiceChange(state: ServiceState, to: Partial<ServiceOptions>, ctx: Context): void {
  const { slots } = state.options;
  state.options = { ...state.options, ...to };
  changeOccupancy(state.capacity, state.options.slots - slots, ctx.monotonicTime());
  const { patience } = to;
  if (patience !== undefined) {
    const nowUs = ctx.monotonicTime();
    for (const place of waitingPlaces(state.queue, state.jobs)) {
      const leftUs = state.jobs.at[place]!.arrivedUs + ctx.drawUs(patience) - nowUs;
      ctx.setTimer("patience", Math.max(0, leftUs), place);
    }
  }
  startWaiting(state, ctx);
}
