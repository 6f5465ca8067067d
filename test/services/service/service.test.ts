import { describe, expect, it } from "vitest";
import { collectResponses, runOf } from "../harness.ts";
import { type ServiceState } from "../../../src/services/index.ts";

/** Returns a client that reads the keys a, b, … at 1 s, 1.01 s, …, all before the first response. */
function burst(keys: string, settings = "policy: { preset: failover, timeout: 50s, deadline: 50s }"): string {
  const steps = Array.from(keys, (key, index) => `{ at: ${1000 + index * 10}ms, client: c, read: ${key} }`);
  return `people: { calls: s, count: [c], ${settings}, script: [${steps.join(", ")}] }`;
}

const order = (answers: readonly (readonly [string, number, string?])[]): string =>
  answers.map(([key]) => key).join("");

describe("a service with concurrency 1 and a constant service time", () => {
  it("serves requests in FIFO or LIFO order", () => {
    expect(collectResponses("s: { serviceTime: 1s }", burst("abcd"))).toEqual([
      ["a", 2000],
      ["b", 3000],
      ["c", 4000],
      ["d", 5000],
    ]);
    expect(order(collectResponses("s: { serviceTime: 1s, queueDiscipline: lifo }", burst("abcd")))).toBe(
      "adcb",
    );
  });

  it("rejects requests that exceed maxInFlight or queueTimeout", () => {
    expect(collectResponses("s: { serviceTime: 1s, maxInFlight: 2 }", burst("abcd"))).toEqual([
      ["c", 1020, "rejected"],
      ["d", 1030, "rejected"],
      ["a", 2000],
      ["b", 3000],
    ]);
    expect(collectResponses("s: { serviceTime: 1s, queueTimeout: 1500ms }", burst("abcd"))).toEqual([
      ["a", 2000],
      ["c", 2520, "rejected"],
      ["d", 2530, "rejected"],
      ["b", 3000],
    ]);
  });

  it("frees expired requests in a LIFO queue", () => {
    const run = runOf(
      "s: { serviceTime: 10ms, queueDiscipline: lifo, queueTimeout: 50ms }",
      "people: { calls: s, rate: 300/s, policy: { preset: failover, timeout: 10s, deadline: 20s } }",
    );
    const { jobs, queue } = run.cluster.nodes[0]!.state as ServiceState;
    expect(queue.length).toBeLessThan(60);
    expect(jobs.items.length).toBeLessThan(300);
  });

  it("serves tenants round-robin or by priority", () => {
    const clients = [
      "many: { calls: s, count: [m], CLASS, policy: { preset: failover, timeout: 50s, deadline: 50s }, script: [STEPS] }",
    ];
    const many = Array.from("abcd", (key) => `{ at: 1s, client: m, read: ${key} }`).join(", ");
    const few =
      "few: { calls: s, count: [f], policy: { preset: failover, timeout: 50s, deadline: 50s }, script: [{ at: 1500ms, client: f, read: x }] }";
    const text = `${clients[0]!.replace("STEPS", many)}\n${few}`;
    expect(
      order(
        collectResponses(
          "s: { serviceTime: 1s, queueDiscipline: fair }",
          text.replace("CLASS", "tenant: many"),
        ),
      ),
    ).toBe("abxcd");
    expect(
      order(
        collectResponses(
          "s: { serviceTime: 1s, queueDiscipline: priority }",
          text.replace("CLASS", "priority: 9"),
        ),
      ),
    ).toBe("axbcd");
  });
});

describe("a service's downstream calls", () => {
  it("are not deduplicated against calls from before a restart", () => {
    const steps =
      "[{ at: 1s, client: c, write: [a, 1] }, { at: 1500ms, client: c, write: [a, 2] }, { at: 3s, client: c, write: [b, 2] }]";
    const faults = "faults: [{ at: 2s, crash: s, for: 500ms }]";
    expect(
      collectResponses(
        "s: { serviceTime: 10ms, calls: bank }\nbank: { nodes: 1, program: single-node }",
        `people: { calls: s, count: [c], script: ${steps} }`,
        faults,
      ),
    ).toEqual([
      ["a", 1010],
      ["a", 1510],
      ["b", 3010],
    ]);
  });

  const called = "fast: { serviceTime: 1s, concurrency: 9 }\nslow: { serviceTime: 3s, concurrency: 9 }";
  const patient = "policy: { timeout: 50s }";

  it("run sequentially or in parallel, after the service time", () => {
    const inLine = `s: { serviceTime: 1s, calls: [fast, slow], ${patient} }\n${called}`;
    expect(collectResponses(inLine, burst("a"))).toEqual([["a", 6000]]);
    const parallel = `s: { serviceTime: 1s, calls: [[fast, slow]], ${patient} }\n${called}`;
    expect(collectResponses(parallel, burst("a"))).toEqual([["a", 5000]]);
  });

  it("hold the request's slot unless the service is nonblocking", () => {
    const holding = `s: { serviceTime: 1s, calls: slow, ${patient} }\nslow: { serviceTime: 3s, concurrency: 9 }`;
    expect(collectResponses(holding, burst("ab"))).toEqual([
      ["a", 5000],
      ["b", 9000],
    ]);
    expect(collectResponses(holding.replace("calls", "blocking: false, calls"), burst("ab"))).toEqual([
      ["a", 5000],
      ["b", 6000],
    ]);
  });

  it("fail the request immediately when one of them fails", () => {
    const full = `s: { serviceTime: 1s, concurrency: 2, calls: [[slow, one]], policy: { timeout: 50s, retry: { maxAttempts: 1 } } }
slow: { serviceTime: 3s, concurrency: 9 }
one: { serviceTime: 1s, maxInFlight: 1 }`;
    expect(collectResponses(full, burst("ab"))).toEqual([
      ["b", 2010, "rejected"],
      ["a", 5000],
    ]);
  });
});

describe("work at a variable speed", () => {
  it("shares the cores with other requests", () => {
    // Both requests run at half speed from 1.01 s on.
    expect(collectResponses("s: { serviceTime: 1s, concurrency: 2, cores: 1 }", burst("ab"))).toEqual([
      ["a", 2990],
      ["b", 3000],
    ]);
  });

  it("slows down under contention", () => {
    expect(
      collectResponses(
        "s: { serviceTime: 1s, concurrency: 2, contention: { halfSpeedAt: 2, exponent: 1 } }",
        burst("a"),
      ),
    ).toEqual([["a", 2500]]);
  });

  it("stops during pauses", () => {
    expect(
      collectResponses("s: { serviceTime: 3500ms, pauses: { interval: 4s, duration: 3s } }", burst("a")),
    ).toEqual([["a", 7500]]);
  });

  it("waits for a cold start", () => {
    expect(collectResponses("s: { serviceTime: 1s, coldStart: 5s }", burst("ab"))).toEqual([
      ["a", 7000],
      ["b", 8000],
    ]);
  });
});

it("keeps processing abandoned requests unless it is cancellable", () => {
  const impatient = burst(
    "ab",
    "policy: { timeout: 100ms, propagateCancellation: true, retry: { maxAttempts: 1 } }",
  );
  const served = (settings: string): number => {
    const { state } = runOf(`s: { serviceTime: 1s${settings} }`, impatient).cluster.nodes[0]!;
    return (state as { served: number }).served;
  };
  expect(served("")).toBe(2);
  expect(served(", cancellable: true")).toBe(0);
});

it("satisfies Little's law and detects a violation of it", () => {
  const run = runOf(
    "s: { concurrency: 3, serviceTime: exponential(10ms), maxInFlight: 12 }",
    "people: { calls: s, rate: 250/s }",
  );
  expect(run.result().checks).toContainEqual(
    expect.objectContaining({ name: "service/littles-law", verdict: "valid" }),
  );
  const { program, state, id } = run.cluster.nodes[0]!;
  (state as ServiceState).arrivalTimeSumUs -= 1_000;
  const [law] = program.safety!.invariants;
  expect(law!.check(null, state, id, String)).toMatch(/requests spent/);
});

it("makes a call with the configured probability", () => {
  const { cluster } = runOf(
    "s: { concurrency: 50, serviceTime: 1ms, calls: [{ to: cache, probability: 25% }, store] }\ncache: { concurrency: 50, serviceTime: 1ms }\nstore: { concurrency: 50, serviceTime: 1ms }",
    "people: { calls: s, rate: 100/s, mix: { read: 100 } }",
  );
  const [all, cached, stored] = cluster.nodes.map(({ state }) => (state as { arrived: number }).arrived);
  expect(stored).toBe(all);
  expect(cached! / all!).toBeCloseTo(0.25, 1);
});
