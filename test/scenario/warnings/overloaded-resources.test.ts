import { describe, expect, it } from "vitest";
import { steadyLatencies } from "../../../src/experiments/index.ts";
import { createRun, type Run } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

interface Model {
  readonly services: string;
  readonly client?: string;
  readonly network?: string;
}

function run({ services, client, network = "" }: Model, rate: string, faults = ""): Run {
  const simulation = createRun(
    open(`lightcone: 2
title: Test
services: { ${services} }
clients: { users: { calls: s, rate: ${rate}, arrivals: constant, ${client ?? `${WRITES}, policy: {}`} } }
network: { latency: 1ms, ${network} }
faults: [${faults}]
checks: []
run: { until: 20s }`),
  );
  simulation.advance();
  return simulation;
}

const WRITES = "mix: { read: 0, write: 100 }";
const API = "api: { concurrency: 1000, serviceTime: 1ms }";
const LINK: Model = { services: "s: { concurrency: 1000, serviceTime: 1ms }", network: "bandwidth: 10kB/s" };
const ASYNC = "program: primary-backup, nodes: 2, options: { mode: async }";

/** None of these can handle more than 100 requests per second. */
const MODELS: readonly (readonly [name: string, model: Model, backlog: string])[] = [
  [
    "the CPU of a store",
    { services: "s: { program: single-node, nodes: 1, cpuPerEvent: 10ms }" },
    "the CPU backlog of s1",
  ],
  [
    "the CPU of a cache",
    {
      services: `s: { program: cache, cpuPerEvent: 10ms, calls: api }, ${API}`,
      client: "mix: { read: 100 }, policy: {}",
    },
    "the CPU backlog of s1",
  ],
  [
    "the CPU of a balancer",
    { services: `s: { program: load-balancer, cpuPerEvent: 5ms, calls: api }, ${API}` },
    // The backlog of a load balancer includes the requests that wait for its CPU.
    'the backlog of "s"',
  ],
  [
    "the CPU of a backup",
    { services: `s: { ${ASYNC}, cpuPerEvent: { s2: 10ms } }` },
    "the CPU backlog of s2",
  ],
  ["the link of a client", LINK, "the network backlog of users1"],
  [
    "a replication link",
    { services: `s: { ${ASYNC} }`, network: "links: [{ between: [s1, s2], bandwidth: 12kB/s }]" },
    "the network backlog of s1",
  ],
  [
    "a disk without group commit",
    { services: "s: { program: abd, nodes: 1, disk: { fsyncLatency: 10ms } }" },
    "the disk backlog of s1",
  ],
  [
    "the bulkhead of a client",
    {
      services: "s: { concurrency: 100, serviceTime: 8ms }",
      client: `${WRITES}, policy: { bulkhead: { maxConcurrent: 1, queueSize: 100000 } }`,
    },
    'the number of write requests of "users" in flight',
  ],
];

describe.each(MODELS)("%s", (_, model, backlog) => {
  it("is the summary's headline and prevents a steady state when overloaded", async () => {
    const simulation = run(model, "110/s");
    const { title, detail } = simulation.result().summary;
    expect(title).toBe("Backlog is still growing at the end");
    expect(detail).toContain(`${backlog} grew`);
    expect(JSON.stringify(await steadyLatencies(simulation, 0.95, (pilot) => pilot.advance()))).toContain(
      "the system is overloaded",
    );
  });

  it("does not recover from a lasting overload", () => {
    const { recovery } = run(model, "30/s", "{ at: 4s, load: users, to: 110/s }").result();
    expect(recovery?.kind).toBe("not-recovered");
  });

  it("is not reported below its capacity", () => {
    expect(run(model, "30/s").result().summary.status).toBe("ok");
  });
});

it("reports the work that exceeds the capacity", () => {
  // Each second, 110 messages that each take 10 ms to send add 100 ms to the backlog.
  const { detail } = run(LINK, "110/s").result().summary;
  expect(Number(/to ([\d.]+) s of work at 20 s/.exec(detail)![1])).toBeCloseTo(2, 1);
});

it("does not mistake a service time that is longer than the run for a backlog", () => {
  const { summary } = run(
    { services: "s: { concurrency: 100000, serviceTime: exponential(60s) }" },
    "110/s",
  ).result();
  expect(JSON.stringify(summary)).not.toContain("Backlog");
});
