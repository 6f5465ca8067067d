import { callerBurst, LATENCY_COMPONENT } from "../rpc/index.ts";
import type { Measure } from "../runtime/index.ts";
import type { ClientOptions } from "./workload.ts";
import type { ClientState } from "./client.ts";

/** The counters and gauges of a client. Hedges and timeouts are counted only if it has a policy. */
export const clientMeasures: Readonly<Record<string, Measure>> = {
  started: { description: "operations started", kind: "counter" },
  ok: { description: "operations that succeeded", kind: "counter" },
  failed: { description: "operations that failed and definitely did not take effect", kind: "counter" },
  unknown: { description: "operations whose outcome is unknown", kind: "counter" },
  attempts: { description: "requests sent", kind: "counter" },
  resent: { description: "attempts after the first, counted when they are sent", kind: "counter" },
  "completed-attempts": { description: "attempts of the requests that have completed", kind: "counter" },
  retries: { description: "retries of failed requests", kind: "counter" },
  hedges: { description: "hedged requests", kind: "counter" },
  timeouts: { description: "requests that timed out", kind: "counter" },
  timely: { description: "successful responses received in time", kind: "counter" },
  late: { description: "successful responses received after the request was abandoned", kind: "counter" },
  "rejected-locally": {
    description:
      "requests rejected locally by the circuit breaker, rate limit, bulkhead, adaptive throttling or retry budget",
    kind: "counter",
  },
  load: {
    description: "target rate in operations per second; 0 for a closed-loop client",
    kind: "gauge",
  },
  "burst-usage": {
    description: "requests sent in excess of the sustained rate limit",
    kind: "gauge",
    role: "burst",
    canChange: (options) => (options as ClientOptions).policy?.rateLimit !== undefined,
  },
  ...Object.fromEntries(
    Object.keys(LATENCY_COMPONENT).map((part) => [
      `${part}-time`,
      { description: `${part} time of successful operations, µs`, kind: "counter" },
    ]),
  ),
};

export function measureClient(state: ClientState, load: number, nowUs: number): readonly number[] {
  const { started, resent, requests, time, layers } = state;
  const counts = layers?.counts;
  // The elements of `time` are listed one by one instead of as `...time`. This function runs 10 times per simulated
  // second for every client, and the spread syntax dominated its cost.
  return [
    requests.started,
    requests.succeeded,
    requests.failed,
    requests.unknown,
    counts?.attempts ?? started + resent,
    resent,
    requests.attempts,
    counts?.retries ?? resent,
    counts?.hedges ?? 0,
    counts?.timeouts ?? 0,
    state.timely,
    state.late,
    counts === undefined ? 0 : countLocalRejections(counts),
    load,
    callerBurst(state, nowUs),
    time[0]!,
    time[1]!,
    time[2]!,
    time[3]!,
    time[4]!,
    time[5]!,
    time[6]!,
  ];
}

function countLocalRejections({
  circuitBreaker,
  rateLimit,
  bulkhead,
  adaptiveThrottling,
  retryBudget,
}: NonNullable<ClientState["layers"]>["counts"]): number {
  return circuitBreaker + rateLimit + bulkhead + adaptiveThrottling + retryBudget;
}
