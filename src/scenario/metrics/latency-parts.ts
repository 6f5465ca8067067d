import type { TIME_PART } from "../../calls/index.ts";
import type { Metric } from "./metric.ts";
import { latencyCoverage } from "./operation-metrics.ts";
import { growth } from "./service-metrics.ts";

const SAYS: Readonly<Record<keyof typeof TIME_PART, string>> = {
  queue: "waiting for slots of services, or for a paused service, cache or balancer to resume",
  work: "in slots of services, without the calls that they make",
  network:
    "on the way between clients, balancers and services, there and back, including the time until a CPU-bound node accepts a message or a paused caller accepts a response",
  backoff: "in pauses before an attempt was repeated",
  pool: "waiting at a caller for room, or at a balancer for a connection",
  store: "asking stores, the way there and back included",
  "earlier attempts":
    "before the attempt that was answered was made: on others that failed, timed out, were redirected or were overtaken",
};

/** Why answers take as long as they do. */
export const latencyParts: readonly Metric[] = Object.entries(SAYS).map(([part, says]) => ({
  name: `latency ${part}`,
  unit: "ms",
  says: `The mean time that answered operations spent ${says}. Seven such parts add up to the mean latency; of calls made side by side, the last one answered counts.`,
  hasWindow: true,
  scope: "clients",
  isSampled: true,
  coverage: latencyCoverage,
  compute(view) {
    const us = growth(view, `latency ${part}`, view.clients);
    const answered = growth(view, "ok", view.clients);
    return us === null || answered === null || answered === 0 ? null : us / answered / 1000;
  },
}));
