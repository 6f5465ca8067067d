import { afterEach, describe, expect, it } from "vitest";
import { createRun, setHeapLimit, type Run } from "../../src/scenario/index.ts";
import { checkRoomForCopy, runExtra } from "../../src/scenario/metrics/recovery/extra-run.ts";
import { extendRun } from "../../src/scenario/run/run.ts";
import { open } from "./open.ts";

function runOf(body: string, run: string): Run {
  return createRun(open(`lightcone: 2\ntitle: Memory\n${body}\nrun: { ${run} }`));
}

describe("the memory limit", () => {
  it("does not stop an idle fleet", () => {
    const fleet = "services: { api: { replicas: 100 } }\nclients: { users: { calls: api, rate: 1/s } }";
    expect(runOf(fleet, "until: 600s, limits: { memory: 5MB }").advance()).toBe("done");
  });

  it("stops a run with few events at the same sample, whatever the size of its steps", () => {
    const ramp = `services: { api: {} }
clients: { users: { calls: api, count: 100, rate: 0.1/s } }
faults: [{ at: 1s, load: users, to: 0.2/s, ramp: 500s }]`;
    const [whole, stepped] = [Infinity, 700_000].map((stepUs) => {
      const run = runOf(ramp, "until: 600s, limits: { memory: 5MB }");
      for (let untilUs = stepUs; run.advance({ untilUs }) === "running";) untilUs += stepUs;
      expect(run.result()).toMatchObject({ verdict: "unknown", exceededLimit: "5 MB of memory" });
      return run.cluster.samples.taken.length;
    });
    // Each sample holds at least the changed rate of each client.
    expect(whole! * 100 * 8).toBeLessThan(5e6);
    expect(stepped).toBe(whole);
  });

  it.each([
    ["a service", "api: { serviceTime: 1s }", ""],
    ["a service beside a large fleet", "idle: { replicas: 500 }, api: { serviceTime: 1s, calls: idle }", ""],
    ["a paused node", "api: {}", "faults: [{ at: 1ms, pause: api }]"],
    ["a queue", "api: { program: queue, consumer: slow }, slow: { serviceTime: 1s }", ""],
    [
      "a stream",
      "api: { program: stream, consumerGroups: { all: { consumer: slow } } }, slow: { serviceTime: 1s }",
      "",
    ],
  ])("counts the requests that wait in %s", (_, services, faults) => {
    const run = runOf(
      `services: { ${services} }
clients: { users: { calls: api, rate: 10000/s, mix: { write: 100 }, policy: { timeout: 10ms } } }
${faults}`,
      "until: 10s, record: metrics, limits: { memory: 12MB }",
    );
    expect([run.advance(), run.exceededLimit]).toEqual(["budget", "12 MB of memory"]);
    // A waiting request takes more than 200 bytes.
    expect(run.cluster.recorder.started * 200).toBeLessThan(12e6);
  });

  it("stops a fan-out after a few events, whatever the size of its steps", () => {
    const fanOut = `services:
  api: { concurrency: 1000, endpoints: { get: [{ call: db, repeat: 100000, concurrency: 100000 }] } }
  db: {}
clients: { users: { calls: api, rate: 100/s } }`;
    const [whole, stepped] = [Infinity, 7].map((step) => {
      const run = runOf(fanOut, "until: 5s, record: metrics, limits: { memory: 5MB }");
      while (run.advance({ maxEvents: run.cluster.events + step }) === "running");
      expect(run.result()).toMatchObject({ verdict: "unknown", exceededLimit: "5 MB of memory" });
      expect(run.cluster.kernel.queue.count).toBeLessThan(20_000);
      return run.cluster.events;
    });
    expect(stepped).toBe(whole);
  });

  it.each([
    // Each node needs more than 200 kB.
    ["load balancers", "program: load-balancer, calls: db"],
    ["queues", "program: queue, consumer: db"],
    ["warm caches", "program: cache, calls: db, warm: true"],
  ])("stops while %s allocate their initial state", (_, options) => {
    const run = runOf(
      `services: { api: { replicas: 500, ${options} }, db: { replicas: 1000 } }
clients: { users: { calls: api, rate: 10/s, keys: 5000 } }`,
      "until: 1s, limits: { memory: 20MB }",
    );
    run.advance();
    expect(run.result()).toMatchObject({ verdict: "unknown", exceededLimit: "20 MB of memory" });
    expect(run.cluster.nodes.filter(({ state }) => state !== undefined).length * 200e3).toBeLessThan(20e6);
  });

  it.each([
    // The last column is a lower bound on the bytes per operation.
    [
      "reads that wait for the fetches of many keys",
      `services: { api: { program: cache, calls: db, singleFlight: true, policy: { timeout: 1h } }, db: { serviceTime: 1h } }
clients: { users: { calls: api, rate: 10000/s, keys: 50, mix: { read: 1 }, policy: { timeout: 10ms } } }`,
      "record: metrics",
      150,
    ],
    [
      "connections",
      `services: { api: { replicas: 200, serviceTime: 1us } }
clients: { users: { calls: api, count: 200, rate: 2000/s } }
network: { connections: {} }`,
      "record: metrics",
      300,
    ],
    [
      "long transactions in the history",
      `cluster: { nodes: 1, program: transactional }
workload: { kind: transactions, clients: 1, rate: 1000/s, keys: 1000, length: [200, 200] }`,
      "record: full",
      2 * 200 * 40,
    ],
  ])("counts %s", (_, body, record, bytes) => {
    const run = runOf(body, `until: 20s, ${record}, limits: { memory: 12MB }`);
    expect([run.advance(), run.exceededLimit]).toEqual(["budget", "12 MB of memory"]);
    expect(run.cluster.recorder.started * bytes).toBeLessThan(12e6);
  });

  it("notices growth that is spread over a large fleet", () => {
    const run = runOf(
      `services: { api: { replicas: 3000, serviceTime: 1h } }
clients: { users: { calls: api, rate: 10000/s, policy: { timeout: 10ms } } }`,
      "until: 100s, record: metrics, limits: { memory: 80MB }",
    );
    expect([run.advance(), run.exceededLimit]).toEqual(["budget", "80 MB of memory"]);
    // A node takes more than 10 kB, and a waiting request more than 250 bytes.
    expect(3000 * 10e3 + run.cluster.recorder.started * 250).toBeLessThan(80e6);
  });
});

describe("the heap limit", () => {
  afterEach(() => setHeapLimit(4.29e9));

  it("stops a run with its partial results if the memory limit is higher", () => {
    setHeapLimit(150e6);
    const busy = "services: { api: { serviceTime: 10us } }\nclients: { users: { calls: api, rate: 5000/s } }";
    const run = runOf(busy, "until: 100s, limits: { memory: 10GB }");
    run.advance();
    const { verdict, exceededLimit, operations } = run.result();
    expect([verdict, exceededLimit]).toEqual(["unknown", "available JavaScript heap"]);
    expect(operations.ok).toBeGreaterThan(0);
  });

  it("applies to the additional runs of an evaluation together", () => {
    const overloaded = `services: { api: { serviceTime: 1s } }
clients: { users: { calls: api, rate: 5000/s, policy: { timeout: 10ms } } }`;
    const run = runOf(overloaded, "until: 1s");
    run.advance();
    const { scenario, cluster } = run;
    const options = { limits: scenario.limits, main: cluster };
    const continueCopy = () => runExtra("follow-up", extendRun(run, 3e6).cluster, options, 3e6);
    // Each copy takes more than 4 MB, and 50 MB are available.
    setHeapLimit(190e6);
    const stops = Array.from({ length: 8 }, continueCopy);
    expect(stops[0]).toBeUndefined();
    expect(stops.at(-1)?.reason).toBe("the follow-up exceeded the limit of available JavaScript heap");
    expect(checkRoomForCopy("follow-up", cluster, options)).toEqual(stops.at(-1));
  });
});
