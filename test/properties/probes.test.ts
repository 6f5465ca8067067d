import { expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { allMetrics } from "../../src/scenario/metrics/registry.ts";
import { metricsOf, runOf, script } from "../services/harness.ts";
import { evaluate } from "../scenario/open.ts";

/** Metrics and measures of resources and of backend health, which probes do affect. */
const PHYSICAL =
  /utilization|\bactive$|^(available|busy)-(slot|core)-time$|^(health-check-time|concurrency|limit|checked|healthy|ejected|ejections|burst-usage|members|rebalances)$/;

const NAMES = allMetrics()
  .filter(({ name, isSampled }) => isSampled && !PHYSICAL.test(name))
  .map(({ name }) => name);

const CHECKS = "healthCheck: { interval: 20ms, timeout: 15ms }";
const PROXY =
  "program: load-balancer, calls: back, connections: { max: 2, queueTimeout: 50ms }, policy: { preset: proxy, timeout: 100ms, retry: { maxAttempts: 2, retryOn: [timeout, rejected, unreachable] } }";

/** Systems that send health checks or heartbeats, directly or through a load balancer. */
const FRONTS = [
  `front: { program: load-balancer, calls: back, ${CHECKS} }`,
  `front: { program: load-balancer, calls: lb, ${CHECKS} }\nlb: { ${PROXY}, rateLimit: { rate: 40/s } }`,
  `front: { program: queue, consumer: lb }\nlb: { ${PROXY} }`,
];

const BACKS = [
  "replicas: 2, serviceTime: 5ms",
  "replicas: 2, serviceTime: 50ms, maxInFlight: 4, queueTimeout: 120ms, rateLimit: { rate: 30/s }",
  "serviceTime: 30ms, concurrency: 8, cores: 1, cpuPerEvent: 10ms",
  "serviceTime: 30ms, loadShedding: { algorithm: codel }",
  "program: cache, calls: db, serviceTime: 30ms",
  "program: queue, consumer: db",
  "program: stream, consumerGroups: { g: { consumer: db } }",
];

const FAULTS = `faults:
  - { at: 0s, pause: back1, for: 700ms }
  - { at: 1s, slow-node: back, add: 40ms, for: 500ms }
  - { at: 2s, crash: back1, for: 300ms }`;

it.each(FRONTS.flatMap((front) => BACKS.map((back) => [front, back])))(
  "counts no requests in a run with only probes: %s → %s",
  (front, back) => {
    const run = runOf(
      `${front}\nback: { ${back} }${back.includes("db") ? "\ndb: { serviceTime: 1ms }" : ""}`,
      "p: { calls: front, rate: 1/s, from: 1h }",
      `${FAULTS}\nmetrics: [${NAMES.join(", ")}]`,
      "3s",
    );
    const { columns, taken } = run.cluster.samples;
    const samples = valuesOf(taken);
    const nonzero = [
      ...Object.entries(evaluate(run).metrics).filter(([, value]) => value !== null && value !== 0),
      ...columns.filter(
        ({ name }, column) => !PHYSICAL.test(name) && samples.some(({ values }) => values[column] !== 0),
      ),
    ];
    expect(nonzero).toEqual([]);
  },
);

it("does not dilute wasted work with responses to health checks", () => {
  // Both writes exceed the load balancer's timeout, but no health check does.
  const services = `s: { program: load-balancer, calls: back, policy: { preset: proxy, timeout: 100ms, retry: { maxAttempts: 1 } }, ${CHECKS} }
back: { concurrency: 4, serviceTime: 1ms, calls: db }
db: { serviceTime: 200ms }`;
  const writes = script(["write: [x, 1]", "write: [x, 2]"]);
  expect(metricsOf(["late-responses", "wasted-work"], services, writes, "", "3s")).toEqual([2, 1]);
});
