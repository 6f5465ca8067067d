import { callerBurst, LATENCY_COMPONENT } from "../rpc/index.ts";
import type { Measure } from "../runtime/index.ts";
import type { ClientOptions } from "./workload.ts";
import type { ClientState } from "./client.ts";

/** The counters and gauges of a client. Hedges and timeouts are counted only if it has a policy. */
export const clientMeasures: Readonly<Record<string, Measure>> = {
  begun: { says: "operations begun", kind: "counter" },
  ok: { says: "operations that were answered", kind: "counter" },
  failed: { says: "operations that were not answered and certainly did not happen", kind: "counter" },
  unknown: { says: "operations whose outcome is unknown", kind: "counter" },
  attempts: { says: "requests sent", kind: "counter" },
  resent: { says: "attempts after the first, counted when they are sent", kind: "counter" },
  "completed attempts": { says: "attempts of the requests that have completed", kind: "counter" },
  retries: { says: "requests that repeat a failed one", kind: "counter" },
  hedges: { says: "requests sent beside a slow one", kind: "counter" },
  timeouts: { says: "requests that were not answered in time", kind: "counter" },
  timely: { says: "successful responses that it was waiting for", kind: "counter" },
  late: { says: "successful responses that it no longer waited for", kind: "counter" },
  kept: {
    says: "requests that the policy did not let out: breaker, limit, room, throttling, budget",
    kind: "counter",
  },
  load: {
    says: "operations to begin in a second; 0 for a client that waits for its answers first",
    kind: "gauge",
  },
  "burst in use": {
    says: "requests sent in excess of the sustained rate limit",
    kind: "gauge",
    role: "burst",
    canChange: (options) => (options as ClientOptions).policy?.rateLimit !== undefined,
  },
  ...Object.fromEntries(
    Object.keys(LATENCY_COMPONENT).map((part) => [
      `${part}-time`,
      { says: `the part of answered operations' time that is ${part}, µs`, kind: "counter" },
    ]),
  ),
};

export function measureClient(state: ClientState, load: number, nowUs: number): readonly number[] {
  const { begun, resent, requests, time, layers } = state;
  const counts = layers?.counts;
  // Every client is sampled 10 times per second, and spreading `time` dominated the cost, so its elements are listed
  // explicitly.
  return [
    requests.started,
    requests.succeeded,
    requests.failed,
    requests.unknown,
    counts?.attempts ?? begun + resent,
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
