import { expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { createRun, untriggeredSettings, warningsOf, withValueAt } from "../../src/scenario/index.ts";
import { parse } from "./components.ts";
import type { Data } from "./draw-value.ts";
import { evaluate } from "../scenario/open.ts";

const POLICY = "clients.p.policy";
const CACHE = { program: "cache", calls: "w", ttl: "100ms" };
const BALANCER = { program: "load-balancer", calls: "w", policy: { timeout: "30ms" } };
const QUEUE = { program: "queue", consumer: "w", visibilityTimeout: "30ms" };
const BACKEND = { concurrency: 2, serviceTime: "exponential(12ms)", replicas: 2 };
const BREAKER = { consecutiveFailures: 2, openDuration: "60ms" };

/**
 * Each case is an option path, its value, the system `s` and an optional client policy. In each, sibling options may
 * take effect while the option itself does not.
 */
const CASES: readonly (readonly [string, unknown, Data, Data?])[] = [
  ["services.s.refreshAhead", "80%", { ...CACHE, slidingTtl: true }],
  ["services.s.slidingTtl", true, { ...CACHE, refreshAhead: "80%" }],
  [
    "services.s.policy.retry.retryMethods",
    "idempotent",
    { ...BALANCER, policy: { preset: "proxy", timeout: "30ms", retry: { maxAttempts: 3 } } },
  ],
  [
    "services.s.slowStart",
    "100ms",
    { ...BALANCER, passiveHealthCheck: { maxFailures: 3, ejectionDuration: "10s" } },
  ],
  ["services.s.redeliveryDelay", "20ms", { ...QUEUE, ttl: "10ms" }],
  ["services.s.maxLength", 5, { ...QUEUE, ttl: "20ms" }],
  ["services.s.maxDeliveries", 3, QUEUE],
  ["services.s.lateAck", "rejected", { ...QUEUE, ttl: "10ms" }],
  ["services.w.queueSize", 2, BACKEND, { timeout: "30ms" }],
  [`${POLICY}.hedging.onFailure`, false, BACKEND, { timeout: "30ms", hedging: { delay: "10ms" } }],
  [`${POLICY}.hedging.maxAttempts`, 3, BACKEND, { hedging: { delay: "40ms" } }],
  [`${POLICY}.retry.retryMethods`, "safe", BACKEND, { timeout: "30ms", retry: {} }],
  [`${POLICY}.retry.multiplier`, 5, BACKEND, { timeout: "40ms", retry: {} }],
  [`${POLICY}.retry.capAfterJitter`, true, BACKEND, { timeout: "40ms", retry: { maxBackoff: "60ms" } }],
  [
    `${POLICY}.circuitBreaker.compat.evaluateOnSuccess`,
    true,
    BACKEND,
    { timeout: "30ms", circuitBreaker: BREAKER },
  ],
  [
    `${POLICY}.circuitBreaker.compat.closeOnLateSuccess`,
    true,
    BACKEND,
    { timeout: "30ms", circuitBreaker: BREAKER },
  ],
];

const FAULTS = [[], [{ at: "100ms", for: "200ms", crash: ["w1"] }]];
const WORKLOADS = [
  { keys: 1, mix: { read: 1 } },
  { keys: 8, mix: { write: 1 } },
  { keys: 8, mix: { read: 3, write: 1, cas: 1 } },
];

function run(data: Data) {
  const scenario = parse(data);
  const simulation = createRun(scenario);
  simulation.advance();
  const warnings = warningsOf(scenario);
  return {
    fingerprint: evaluate(simulation).fingerprint,
    history: JSON.stringify(valuesOf(simulation.cluster.history), (key, value: unknown) =>
      key === "event" ? undefined : value,
    ),
    reported: [
      ...warnings.flatMap((warning) => /^`([^`]+)`/.exec(warning)?.[1] ?? []),
      ...untriggeredSettings(scenario, simulation.cluster, warnings).map(({ setting }) => setting),
    ],
  };
}

it.for(CASES)("%s: %s either changes the run or is reported", ([name, value, s, policy]) => {
  for (const workload of s["program"] === "queue" ? WORKLOADS.slice(1) : WORKLOADS) {
    for (const faults of FAULTS) {
      const p = { calls: policy === undefined ? "s" : "w", rate: "100/s", ...workload, policy };
      const services = policy === undefined ? { s, w: BACKEND } : { w: s };
      const data = {
        lightcone: 2,
        title: "T",
        services,
        clients: { p },
        faults,
        checks: [],
        run: { until: "600ms" },
      };
      const { fingerprint, history, reported } = run(withValueAt(data, name.split("."), value) as Data);
      const without = run(data);
      const label = JSON.stringify([workload, faults]);
      const isSame = fingerprint === without.fingerprint && history === without.history;
      // A whole policy layer may be reported because one of its options prevented it from triggering.
      const isCovered = reported.some((setting) => `${name}.`.startsWith(`${setting}.`));
      expect(isSame && !isCovered, `silent with ${label}`).toBe(false);
      expect(reported.includes(name) && history !== without.history, `misreported with ${label}`).toBe(false);
    }
  }
});
