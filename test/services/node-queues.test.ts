import { describe, expect, it } from "vitest";
import { createRun, isCensored, parseScenario } from "../../src/scenario/index.ts";
import { PROGRAM_NAMES } from "../scenario/program-names.ts";
import { evaluate } from "../scenario/open.ts";

const OPEN_LOOP = "rate: 20/s, arrivals: constant";

function run(services: string, faults: string, metrics: string, load = OPEN_LOOP) {
  const scenario = parseScenario(
    `lightcone: 2
title: Queues
services: { ${services} }
clients: { api: { calls: front, ${load}, mix: { write: 100 }, policy: {} } }
faults: [${faults}]
run: { until: 10s }
metrics: [${metrics}]`,
    "test.yaml",
  );
  if (!scenario.ok) throw new Error(JSON.stringify(scenario.error));
  const started = createRun(scenario.value);
  started.advance();
  return evaluate(started);
}

/** Settings for the programs that need something other than `nodes: 1`. */
const SETTINGS: Readonly<Record<string, string>> = {
  service: "serviceTime: 1ms",
  "push-server": "replicas: 1",
  cache: "calls: back",
  pooler: "calls: back",
  "load-balancer": "calls: back",
  queue: "consumer: back",
  stream: "consumerGroups: { g: { consumer: back } }",
  quorum: "nodes: 1, options: { n: 1, r: 1, w: 1 }",
  chain: "nodes: 2",
};
const WITHOUT_CLIENTS = new Set([
  "backup",
  "clocks",
  "failover-manager",
  "ping",
  "registry",
  "sentinel",
  "subscribers",
  "two-phase-commit",
]);
const SERVERS = PROGRAM_NAMES.filter((program) => !WITHOUT_CLIENTS.has(program));

describe.each(SERVERS)("requests that wait at a node of %s", (program) => {
  const settings = SETTINGS[program] ?? "nodes: 1";
  const back = settings.includes("back") ? ", back: { serviceTime: 1ms }" : "";
  const front = (extra = ""): string => `front: { program: ${program}, ${settings}${extra} }${back}`;
  const metrics =
    "queue-length max of front, requests-queued of front to 8s, time-until queue-length >= 10 of front";

  it("are counted during a pause", () => {
    // 20 requests per second for 5 s. The tolerance of 2 is one sampling interval.
    const result = run(front(), "{ at: 3s, pause: front, for: 5s }", metrics).metrics;
    expect(Math.abs(result["queue-length max of front"]! - 100)).toBeLessThanOrEqual(2);
    expect(Math.abs(result["requests-queued of front to 8s"]! - 100)).toBeLessThanOrEqual(2);
    expect(Math.abs(result["time-until queue-length >= 10 of front"]! - 3500)).toBeLessThanOrEqual(100);
  });

  it("are counted while the CPU is busy", () => {
    // A CPU can handle at most 10 of the 200 requests. Clients spread them over both nodes of a chain until one
    // redirects them.
    const longest = run(front(", cpuPerEvent: 1s"), "", metrics).metrics["queue-length max of front"];
    expect(longest).toBeGreaterThanOrEqual(200 / (program === "chain" ? 2 : 1) - 12);
    expect(longest).toBeLessThanOrEqual(200);
  });
});

it("counts each request once when a node with a CPU backlog is paused", () => {
  const { metrics } = run(
    "front: { program: single-node, nodes: 1, cpuPerEvent: 1s }",
    "{ at: 2500ms, pause: front, for: 3s }, { at: 9s, crash: front }",
    "queue-length max to 5s, queue-length max from 9500ms, requests-queued to 8s",
  );
  // By 5 s, 100 requests have arrived, and 2 were handled before the pause.
  expect(Math.abs(metrics["queue-length max to 5s"]! - 98)).toBeLessThanOrEqual(1);
  expect(metrics["queue-length max from 9500ms"]).toBe(0);
  expect(Math.abs(metrics["requests-queued to 8s"]! - 159)).toBeLessThanOrEqual(1);
});

it("reports censoring if a lost request blocks a closed-loop client", () => {
  const coverageWith = (faults: string) =>
    run("front: { serviceTime: 10ms }", faults, "availability", "count: 1, thinkTime: 10ms").coverage[
      "availability"
    ];
  const blocked = coverageWith("{ at: 3s, crash: front, for: 100ms }");
  expect(blocked).toMatchObject({ inFlight: 1, overdue: 1 });
  expect([isCensored(blocked), isCensored(coverageWith(""))]).toEqual([true, false]);
});
