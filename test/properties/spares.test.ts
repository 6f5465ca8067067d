import { describe, expect, it } from "vitest";
import { formatRecovery } from "../../src/metrics/index.ts";
import { createRun, untriggeredSettings, warningsOf } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";

const STREAM =
  "program: stream, partitions: 6, consumerGroups: { g: { consumer: w, sessionTimeout: 3s, rebalanceDuration: 100ms } }";
const QUEUE = "program: queue, consumer: w, prefetch: 3, visibilityTimeout: 2s";
const BALANCER = "program: load-balancer, calls: w, healthCheck: { interval: 500ms, timeout: 200ms }";
const RULES = [
  "round-robin",
  "random",
  "power-of-two-choices",
  "least-connections",
  "least-response-time",
  "hash",
  "consistent-hash",
  "rendezvous-hash",
];
const SPARES = "replicas: 4, initiallyDown: 2";
const METRICS = [
  "latency max",
  "availability",
  "utilization",
  "queue-length max",
  "recovery-time",
  "error-budget",
  "consumer-lag max",
  "rebalances",
  "messages-redelivered",
  "messages-processed",
];

function scenarioOf(front: string, workers: string, faults = "", calls = "front") {
  return open(`lightcone: 2
title: T
services: { ${front && `front: { ${front} },`} w: { ${workers}, serviceTime: 20ms } }
clients: { p: { calls: ${calls}, rate: 30/s, keys: 100, mix: { write: 1 }, policy: { timeout: 1s } } }
network: { latency: 1ms }
faults: [${faults}]
checks: []
metrics: [${METRICS.join(", ")}]
run: { until: 24s }`);
}

function observe(front: string, workers: string, faults: string) {
  const run = createRun(scenarioOf(front, workers, faults), { analyzesRecovery: true });
  run.advance();
  const { metrics, recovery } = run.result();
  return { metrics, verdict: recovery && formatRecovery(recovery) };
}

describe("a spare that never starts", () => {
  const fronts = [STREAM, QUEUE, ...RULES.map((rule) => `${BALANCER}, algorithm: ${rule}`)];
  const faults = ["", "{ at: 8s, crash: w1, for: 2s }", "{ at: 8s, crash: front, for: 1s }"];

  it.each(fronts)("changes no result behind %s", (front) => {
    for (const fault of faults)
      expect(observe(front, SPARES, fault), fault).toEqual(observe(front, "replicas: 2", fault));
    expect(warningsOf(scenarioOf(front, SPARES))).toEqual(warningsOf(scenarioOf(front, "replicas: 2")));
  });

  it.each([
    ["program: load-balancer, calls: w", "front", '"front" has a static member list'],
    [`${BALANCER}, shuffleShardSize: 2`, "front", '"front" has static shards'],
    ["calls: w", "front", '"front" has a static member list'],
    ["program: cache, calls: w", "front", '"front" has a static member list'],
    ["", "w", '"p" has a static member list'],
  ])("causes a warning with %s and clients of %s", (front, calls, warning) => {
    expect(warningsOf(scenarioOf(front, SPARES, "", calls)).join()).toContain(warning);
  });
});

describe("a spare that starts later", () => {
  it("joins its consumer group with one rebalance", () => {
    const { metrics } = observe(STREAM, SPARES, "{ at: 8s, restart: w3 }");
    expect(metrics).toMatchObject({ rebalances: 1, "messages-redelivered": 0 });
  });

  it.each([STREAM, QUEUE, BALANCER])("takes over the load behind %s", (front) => {
    const { metrics, verdict } = observe(
      front,
      SPARES,
      "{ at: 1s, restart: [w3, w4] }, { at: 8s, crash: [w1, w2] }",
    );
    expect(metrics["utilization"]).toBeGreaterThan(0.2);
    expect(verdict!.title).toMatch(/^(Recovered|Caught up)/);
  });

  it("counts as warm-up if it starts long before the first fault", () => {
    const fault = "{ at: 12s, pause: front, for: 2s }";
    expect(observe(BALANCER, SPARES, `{ at: 500ms, restart: [w3, w4] }, ${fault}`).verdict!.title).toBe(
      observe(BALANCER, "replicas: 4", fault).verdict!.title,
    );
  });
});

it.each([
  ["initiallyDown: [s2]", false],
  ["initiallyDown: []", true],
])(
  "lists health checks as untriggered only if they keep no spare out of rotation: %s",
  (spares, isListed) => {
    const scenario = open(`lightcone: 2
title: T
services: { lb: { program: load-balancer, calls: s, healthCheck: {} }, s: { replicas: 2, ${spares} } }
clients: { p: { calls: lb, rate: 20/s } }
run: { until: 5s }`);
    const run = createRun(scenario);
    run.advance();
    const listed = untriggeredSettings(scenario, run.cluster, []).map(({ setting }) => setting);
    expect(listed.includes("services.lb.healthCheck")).toBe(isListed);
  },
);
