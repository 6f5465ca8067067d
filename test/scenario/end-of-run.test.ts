import { describe, expect, it } from "vitest";
import { createRun, type RunResult } from "../../src/scenario/index.ts";
import { evaluate, open } from "./open.ts";

function run(text: string, claims: readonly string[] = [], record?: "least"): RunResult {
  const listed = JSON.stringify(claims.map((claim) => ({ description: claim, expect: claim })));
  const simulation = createRun(
    open(`lightcone: 2\ntitle: Test\n${text}\nclaims: ${listed}`),
    record && { record },
  );
  simulation.advance();
  return evaluate(simulation);
}

const verdicts = ({ claims }: RunResult): string[] => claims.map(({ verdict }) => verdict);

describe.each([undefined, "least"] as const)("claims with requests in flight, record: %s", (record) => {
  const paused = (at: string): string => `
services: { api: { concurrency: 100, serviceTime: 1ms } }
clients: { users: { calls: api, rate: 100/s, mix: { read: 100 }, policy: {} } }
network: { latency: 1ms }
faults: [{ at: ${at}, pause: api }]
checks: []
run: { until: 10s }`;

  it("leaves a latency claim undecided if in-flight requests are older than its bound", () => {
    // About 4% of the requests are in flight, for up to 400 ms. None is overdue.
    const bounds = [
      "p99) < 100ms",
      "p99) > 100ms",
      "max) < 100ms",
      "p50) < 100ms",
      "p99) < 1s",
      "p99) < 1us",
    ];
    const claims = [
      ...bounds.map((bound) => `metric(latency ${bound}`),
      "metric(read-latency p99) < 100ms",
      "metric(latency p99, to=9s) < 100ms",
    ];
    expect(verdicts(run(paused("9600ms"), claims, record)).join(" ")).toBe(
      "unknown unknown unknown valid valid invalid unknown valid",
    );
  });

  it("gives no upper bound for a statistic that depends on overdue requests", () => {
    const claims = ["p99) < 1min", "mean) < 1min", "p50) < 100ms", "p99) > 1us"].map(
      (bound) => `metric(latency ${bound}`,
    );
    expect(verdicts(run(paused("8s"), claims, record))).toEqual(["unknown", "unknown", "valid", "valid"]);
  });

  it("leaves the time to detect undecided while requests hang", () => {
    const claims = ["metric(time-to-detect 3d) < 1s", "not (metric(time-to-detect 3d) < 1s)"];
    expect(verdicts(run(paused("5s"), claims, record))).toEqual(["unknown", "unknown"]);
  });
});

describe("a store that is down at the end", () => {
  const stores = (faults: string): string => `
services: { a: { program: single-node, nodes: 1 }, b: { program: single-node, nodes: 1 } }
clients:
  first: { calls: a, rate: 10/s, until: 1s, mix: { write: 100 } }
  second: { calls: b, rate: 10/s, until: 1s, mix: { write: 100 } }
faults: [${faults}]
checks: [at-least-once]
run: { until: 4s }`;
  const claims = ["discarded-writes", "lost-updates", "updates-undelivered"].map(
    (name) => `metric(${name}) == 0`,
  );

  it.each(["{ at: 2s, crash: a }", "{ at: 2s, crash: a }, { at: 2s, crash: b }"])(
    "makes counts of lost updates unknown: %s",
    (faults) => {
      const result = run(stores(faults), claims);
      expect(verdicts(result)).toEqual(["unknown", "unknown", "unknown"]);
      expect(result.checks.find(({ name }) => name === "at-least-once")!.verdict).toBe("unknown");
      expect([result.summary, ...result.summary.others].map(({ title }) => title)).toContain(
        "Number of lost updates unknown",
      );
    },
  );

  it("does not affect the count of another store", () => {
    expect(verdicts(run(stores("{ at: 2s, crash: a }"), ["metric(updates-undelivered of b) == 0"]))).toEqual([
      "valid",
    ]);
    expect(verdicts(run(stores(""), claims))).toEqual(["valid", "valid", "valid"]);
  });
});

describe("the summary of a run with a queue", () => {
  const services = `
services:
  orders: { program: queue, consumer: worker, requeue: head }
  worker: { serviceTime: 1ms, calls: store }
  store: { program: single-node, nodes: 1 }
network: { latency: 1ms }`;

  it.each(["[at-least-once]", "[ordered-delivery]", "[]"])(
    "counts the updates behind a poison message, with checks %s",
    (checks) => {
      const writes = [1, 2, 3].map((value) => `{ at: ${value + 1}00ms, client: c, write: [k2, ${value}] }`);
      const { summary } = run(`${services}
clients: { users: { calls: orders, count: [c], script: [{ at: 100ms, client: c, cas: [k1, 999, 1] }, ${writes.join(", ")}] } }
checks: ${checks}
run: { until: 3s }`);
      expect(summary).toMatchObject({ status: "degraded", title: "3 updates still pending" });
    },
  );

  it("does not report a permanently slower consumer as recovered", () => {
    const { summary } = run(`${services}
clients: { users: { calls: orders, rate: 3/s, mix: { write: 100 } } }
faults: [{ at: 10s, reconfigure: worker, to: { serviceTime: 40ms } }]
run: { until: 40s }`);
    expect(summary.title).toBe("Keeping up");
    expect(summary.detail).toBe("the fault or change persists");
  });
});

it.each([
  ["faults: [{ at: 2s, crash: s, for: 1s }]", /^the alert on a burn rate of 14\.4 over 1h did not fire/],
  ["", /^no fault took effect$/],
])("explains a missing time to detect with %j", (faults, reason) => {
  const { whyUnknown } = run(`
services: { s: { serviceTime: 1ms } }
clients: { c: { calls: s, rate: 10/s, policy: { timeout: 100ms } } }
${faults}
metrics: [time-to-detect 1h]
run: { until: 8s }`);
  expect(whyUnknown?.["time-to-detect 1h"]).toMatch(reason);
});

it("notes that an immediate recovery does not cover the failures during a burst", () => {
  const { summary } = run(`
services: { api: { concurrency: 100, serviceTime: 1ms, rateLimit: { rate: 100/s, algorithm: token-bucket } } }
clients: { robot: { calls: api, rate: [[0s, 5/s], [2s, 5/s], [2s, 1000/s], [3s, 1000/s], [3s, 5/s]], mix: { read: 100 }, policy: {} } }
run: { until: 8s }`);
  expect(summary.title).toBe("Recovered immediately");
  expect(summary.detail).toMatch(
    /^recovery is measured from 3 s on; of the [\d,]+ requests from 2 s to 3 s, [78]\d\d failed or timed out$/,
  );
});
