import { expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { metrics } from "../../src/scenario/metrics/registry.ts";
import { metricsOf, runOf, script } from "../services/answers-of.ts";

/** Metrics and measures of resources and of backend health, which probes do affect. */
const PHYSICAL =
  /utilization|busy|^time (of|in) (slots|cores|checks)$|^(slots|room|checked|alive|ejections|burst in use|members|rebalances)$/;

const NAMES = metrics
  .filter(({ name, isSampled }) => isSampled && !PHYSICAL.test(name))
  .map(({ name }) => name);

const CHECKS = "checks: { every: 20ms, timeout: 15ms }";
const PROXY =
  "program: balancer, calls: back, timeout: 100ms, connections: { most: 2, wait: 50ms }, retries: { most: 1, on: [timeout, refused, unreachable] }";

/** Senders of health checks and heartbeats, directly and through a balancer. */
const FRONTS = [
  `front: { program: balancer, calls: back, ${CHECKS} }`,
  `front: { program: balancer, calls: lb, ${CHECKS} }\nlb: { ${PROXY}, limit: { rate: 40/s } }`,
  `front: { program: queue, calls: lb }\nlb: { ${PROXY} }`,
];

const BACKS = [
  "replicas: 2, work: 5ms",
  "replicas: 2, work: 50ms, room: 4, patience: 120ms, limit: { rate: 30/s }",
  "work: 30ms, slots: 8, cores: 1, cpu: 10ms",
  "work: 30ms, shed: { by: codel }",
  "program: cache, calls: db, work: 30ms",
  "program: queue, calls: db",
  "program: stream, groups: { g: { calls: db } }",
];

const FAULTS = `faults:
  - { at: 0s, pause: back1, for: 700ms }
  - { at: 1s, slow-node: back, add: 40ms, for: 500ms }
  - { at: 2s, crash: back1, for: 300ms }`;

it.each(FRONTS.flatMap((front) => BACKS.map((back) => [front, back])))(
  "counts no request in a run with probes only: %s → %s",
  (front, back) => {
    const run = runOf(
      `${front}\nback: { ${back} }${back.includes("db") ? "\ndb: { work: 1ms }" : ""}`,
      "p: { calls: front, rate: 1/s, from: 1h }",
      `${FAULTS}\nmetrics: [${NAMES.join(", ")}]`,
      "3s",
    );
    const { columns, taken } = run.cluster.samples;
    const samples = valuesOf(taken);
    const nonzero = [
      ...Object.entries(run.result().metrics).filter(([, value]) => value !== null && value !== 0),
      ...columns.filter(
        ({ name }, column) => !PHYSICAL.test(name) && samples.some(({ values }) => values[column] !== 0),
      ),
    ];
    expect(nonzero).toEqual([]);
  },
);

it("does not dilute wasted work with the responses to health checks", () => {
  // Both writes outlast the balancer's timeout, and no check does.
  const services = `s: { program: balancer, calls: back, timeout: 100ms, retries: 0, ${CHECKS} }
back: { slots: 4, work: 1ms, calls: db }
db: { work: 200ms }`;
  const writes = script(["write: [x, 1]", "write: [x, 2]"]);
  expect(metricsOf(["late-responses", "wasted-work"], services, writes, "", "3s")).toEqual([2, 1]);
});
