import { TIME_PART } from "../../calls/index.ts";
import type { Metric } from "./metric.ts";
import { latencyCoverage, latencyPartBounds } from "./operation-metrics.ts";
import { requestsOf } from "./requests.ts";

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
export const latencyParts: readonly Metric[] = (Object.keys(SAYS) as (keyof typeof SAYS)[]).map((part) => ({
  name: `latency ${part}`,
  unit: "ms",
  says: `The mean time that successful requests spent ${SAYS[part]}. The seven parts cover the same requests as \`latency mean\` and add up to it; of calls made side by side, the last one answered counts.`,
  hasWindow: true,
  scope: "clients",
  coverage: latencyCoverage,
  bounds: latencyPartBounds,
  compute(view) {
    const succeeded = requestsOf(view).filter(({ isSuccess }) => isSuccess);
    const sumUs = succeeded.reduce(
      (sum, { startUs, endUs, spent }) =>
        sum + (spent?.[TIME_PART[part]] ?? (part === "store" ? endUs! - startUs : 0)),
      0,
    );
    return meanMs(sumUs, succeeded.length);
  },
  fromCounts: ({ requests: { spentUs, storeOnlyUs, latency } }) =>
    meanMs((spentUs[TIME_PART[part]] ?? 0) + (part === "store" ? storeOnlyUs : 0), latency.count),
}));

function meanMs(sumUs: number, requests: number): number | null {
  return requests === 0 ? null : sumUs / requests / 1000;
}
