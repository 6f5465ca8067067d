import { afterEach, describe, expect, it } from "vitest";
import { createRun, setHeapLimit, type Run } from "../../src/scenario/index.ts";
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
});

describe("the heap limit", () => {
  afterEach(() => setHeapLimit(4.29e9));

  it("stops a run with its partial results if the memory limit is higher", () => {
    setHeapLimit(100e6);
    const busy = "services: { api: { serviceTime: 10us } }\nclients: { users: { calls: api, rate: 5000/s } }";
    const run = runOf(busy, "until: 100s, limits: { memory: 10GB }");
    run.advance();
    const { verdict, exceededLimit, operations } = run.result();
    expect([verdict, exceededLimit]).toEqual(["unknown", "100 MB of JavaScript heap"]);
    expect(operations.ok).toBeGreaterThan(0);
  });
});
