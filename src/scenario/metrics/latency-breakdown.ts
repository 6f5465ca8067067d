import { LATENCY_COMPONENT } from "../../rpc/index.ts";
import type { Metric } from "./metric.ts";
import { latencyCoverage, latencyPartBounds } from "./operation-metrics.ts";
import { requestsOf } from "./requests.ts";

const DESCRIPTIONS: Readonly<Record<keyof typeof LATENCY_COMPONENT, string>> = {
  queue:
    "waiting for a slot of a service, for a cache's fetch on behalf of another request, or for a busy (`cpuPerEvent`) or paused service, cache, balancer or client to take the request or its response. Waits at stores are in `store-time`",
  service:
    "in service at services, caches and balancers, without the calls that they make: `serviceTime`, and the `cpuPerEvent` time of the request and its response. Delays after `serviceTime` has begun are included: shared `cores`, pauses, cold starts, and the wait for a busy `cpuPerEvent` to handle its completion",
  network:
    "in the network between clients, balancers, caches and services, in both directions, including waits for bandwidth and retransmissions",
  backoff: "in backoff before a retry",
  "pool-wait": "waiting in a caller's bulkhead (`policy.bulkhead`), or at a balancer for a connection",
  store:
    "in calls to stores, queues and streams: the network in both directions, and every wait there, such as for the CPU, a pause, a disk, a lock or replication",
  retry:
    "before the successful attempt started, on earlier attempts that failed, timed out, were redirected or were overtaken",
};

/** The metrics that break mean latency down into its components. */
export const latencyBreakdownMetrics: readonly Metric[] = (
  Object.keys(DESCRIPTIONS) as (keyof typeof DESCRIPTIONS)[]
).map((part) => ({
  name: `${part}-time`,
  unit: "ms",
  description: `The mean time that successful requests spent ${DESCRIPTIONS[part]}. The seven parts cover the same requests as \`latency mean\` and add up to it; of parallel calls, the slowest one counts.`,
  hasWindow: true,
  scope: "clients",
  coverage: latencyCoverage,
  bounds: latencyPartBounds,
  compute(view) {
    const succeeded = requestsOf(view).filter(({ isSuccess }) => isSuccess);
    const sumUs = succeeded.reduce(
      (sum, { startUs, endUs, spent }) =>
        sum + (spent?.[LATENCY_COMPONENT[part]] ?? (part === "store" ? endUs! - startUs : 0)),
      0,
    );
    return meanMs(sumUs, succeeded.length);
  },
  fromCounts: ({ requests: { spentUs, storeOnlyUs, latency } }) =>
    meanMs((spentUs[LATENCY_COMPONENT[part]] ?? 0) + (part === "store" ? storeOnlyUs : 0), latency.count),
}));

function meanMs(sumUs: number, requests: number): number | null {
  return requests === 0 ? null : sumUs / requests / 1000;
}
