import { expect, it } from "vitest";
import { formatInputError } from "../../../src/base/index.ts";
import { parseScenario } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../../scenario/open.ts";

/** Ten reads, 10 ms apart, through a load balancer to three backends that take 1 s each. */
function scenario(balancer: string): string {
  const script = Array.from({ length: 10 }, (_, index) => `{ at: ${10 * index + 10}ms, client: c, read: x }`);
  return `lightcone: 2
title: T
services:
  lb: { program: load-balancer, calls: s, ${balancer} }
  s: { replicas: 3, concurrency: 99, serviceTime: 1s }
clients: { p: { calls: lb, count: [c], policy: {}, script: [${script.join(", ")}] } }
network: { latency: 0 }
run: { until: 30s }
metrics: [requests of s, operations-ok, operations-fail]
`;
}

it.each([
  ["policy: {}", 10, 10],
  ["policy: { timeout: 1ms }", 10, 0],
  ["policy: { deadline: 1ms }", 10, 0],
  ["policy: { timeout: 1ms, retry: {} }", 30, 0],
  ["policy: { timeout: 100ms, timeoutMultipliers: [1, 20], retry: {} }", 20, 10],
  ["policy: { timeout: 900ms, acceptLateResponses: true, retry: {} }", 20, 10],
  ["policy: { timeout: 1ms, retry: {}, retryBudget: { maxTokens: 4, retryCost: 1 } }", 14, 0],
  ["policy: { timeout: 1ms, circuitBreaker: { consecutiveFailures: 3 } }", 3, 0],
  ["policy: { hedging: { delay: 100ms, maxAttempts: 3 } }", 30, 10],
  ["policy: { bulkhead: 4 }", 4, 4],
  ["policy: { bulkhead: { maxConcurrent: 4, queueSize: 2 } }, connections: 1", 6, 6],
  ["policy: { rateLimit: 2/s }", 2, 2],
  ["policy: { preset: p-retry, timeout: 1ms, retry: { maxAttempts: 2 } }", 20, 0],
  // nginx tries each backend once.
  ["preset: nginx, passiveHealthCheck: { maxFailures: 99 }, policy: { timeout: 1ms }", 30, 0],
])("with %s, the backends get %i requests and %i reads succeed", (balancer, requests, successes) => {
  expect(resultOf(open(scenario(balancer))).metrics).toEqual({
    "requests of s": requests,
    "operations-ok": successes,
    "operations-fail": 10 - successes,
  });
});

it.each([
  ["policy: { retry: { target: failover } }", /4:\d+: a load balancer chooses nodes with its `algorithm`/],
  ["policy: { preset: failover }", /4:\d+: a load balancer chooses nodes with its `algorithm`/],
  ["policy: { retryBudget: {} }", /`retryBudget` requires `retry`/],
  ["preset: haproxy, policy: { retryBudget: {} }", /^$/],
  ["retries: 2", /"retries" was renamed.*includes the first attempt\n.*"policy.retry.maxAttempts"/],
])("validates %s", (balancer, message) => {
  const parsed = parseScenario(scenario(balancer), "test.yaml");
  expect(parsed.ok ? "" : parsed.error.map(formatInputError).join("\n")).toMatch(message);
});
