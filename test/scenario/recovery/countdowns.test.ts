import { expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const clients = (target: string, rate: number, policy = ""): string =>
  `p: { calls: ${target}, rate: ${rate}/s, mix: { write: 100 }, keys: 30, policy: { timeout: 1s, ${policy} } }`;
const balanced = (options: string): string =>
  `b: { program: load-balancer, calls: w, ${options} }, w: { replicas: 2, serviceTime: 10ms }`;
const store = (program: string, nodes: number, options: string): string =>
  `d: { program: ${program}, nodes: ${nodes}, options: { ${options} } }`;

const STORM = "w: { serviceTime: 50ms, maxInFlight: 40 }";
const RETRY = "retry: { maxAttempts: 4, initialBackoff: 1ms }";
const PAUSE = "{ at: 5s, pause: w, for: 4s }";
const SLOWER = "{ at: 5s, reconfigure: w, to: { serviceTime: 20ms } }";

// In each case, the node reacts after the lookahead ends at 200 s, and its reaction reverses the signals.
it.each([
  [
    "circuit breaker threshold",
    "w: { serviceTime: 1ms, rateLimit: { rate: 20/s, burst: 2 } }",
    clients(
      "w",
      3,
      "retry: { maxAttempts: 8, initialBackoff: 60ms }, circuitBreaker: { consecutiveFailures: 3000, window: 1h, openDuration: 1h }",
    ),
    "{ at: 5s, load: p, to: 15/s }",
  ],
  [
    "circuit breaker threshold",
    STORM,
    clients(
      "w",
      12,
      `${RETRY}, circuitBreaker: { consecutiveFailures: 15000, window: 1h, openDuration: 10s }`,
    ),
    PAUSE,
  ],
  ["retry budget limit", STORM, clients("w", 12, `${RETRY}, retryBudget: { maxTokens: 60000 }`), PAUSE],
  [
    "ejection threshold",
    balanced(
      "policy: { timeout: 500ms }, passiveHealthCheck: { maxFailures: 1000, window: 1h, ejectionDuration: 1h }",
    ),
    clients("b", 5),
    "{ at: 5s, crash: w1 }",
  ],
  [
    "health check threshold",
    balanced("healthCheck: { timeout: 15ms, unhealthyThreshold: 200 }"),
    clients("b", 5),
    SLOWER,
  ],
  [
    "health check threshold",
    balanced("healthCheck: { unhealthyThreshold: 200 }"),
    clients("b", 5),
    "{ at: 5s, crash: w1 }",
  ],
  [
    "health check threshold",
    balanced("healthCheck: { interval: 1s, unhealthyThreshold: 1, healthyThreshold: 400 }"),
    clients("b", 5),
    "{ at: 5s, crash: w, for: 4s }",
  ],
  [
    "end of the slow start",
    balanced("slowStart: 24h, healthCheck: { interval: 1s, unhealthyThreshold: 1, healthyThreshold: 1 }"),
    clients("b", 5),
    "{ at: 5s, crash: w1, for: 3s }, { at: 9s, slow-node: w1, factor: 8 }",
  ],
  [
    "`maxLag` limit",
    store("redis", 2, "minReplicas: 1, maxLag: 10min"),
    clients("d", 3),
    "{ at: 5s, crash: d2 }",
  ],
  [
    "`downAfter` timeout",
    `${store("redis", 2, "")}, s: { program: sentinel, nodes: 1, options: { monitor: d, downAfter: 10min } }`,
    clients("d", 3),
    "{ at: 5s, crash: d1 }",
  ],
  [
    "timeout for a silent backup",
    store(
      "primary-backup",
      2,
      "mode: sync, unreachable: skip, heartbeatInterval: 1s, failoverTimeout: 10min",
    ),
    clients("d", 3),
    "{ at: 5s, crash: d2 }",
  ],
])("is inconclusive while a node approaches the %s (%#)", (name, services, load, faults) => {
  expect(verdictOf(services, load, faults, 20)).toMatch(
    new RegExp(`^Recovery inconclusive: .* is still approaching the ${name}`),
  );
});

it("decides if a count is steady, or if a threshold has been reached or is out of reach", () => {
  const crash = "{ at: 5s, crash: w1 }";
  expect(
    verdictOf(balanced("passiveHealthCheck: { maxFailures: 1000, window: 10s }"), clients("b", 5), crash, 20),
  ).toMatch(/^No recovery/);
  expect(verdictOf(balanced("healthCheck: { interval: 1s }"), clients("b", 5), crash, 20)).toMatch(
    /^Recovered/,
  );
  const spareReplica = store("redis", 3, "minReplicas: 1, maxLag: 10min");
  expect(verdictOf(spareReplica, clients("d", 3), "{ at: 5s, crash: d2 }", 20)).toMatch(/^Keeping up/);
});

it.each([
  [
    "s: { program: stream, consumerGroups: { g: { consumer: w, sessionTimeout: 10min, rebalanceDuration: 1h } } }, w: { replicas: 2, serviceTime: 1ms }",
    clients("s", 5),
    "{ at: 5s, pause: w2 }",
  ],
  [
    store("raft", 3, "heartbeatInterval: 1s, electionTimeout: 10min..11min, initialLeader: d1"),
    clients("d", 3),
    "{ at: 5s, cut: [d1, d2] }",
  ],
])("is inconclusive while the fault keeps a timeout from being reset (%#)", (services, load, faults) => {
  expect(verdictOf(services, load, faults, 20)).toMatch(
    /^Recovery inconclusive: all signals are normal, but the (session|election) timer/,
  );
});
