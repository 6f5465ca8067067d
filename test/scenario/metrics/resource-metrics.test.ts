import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../open.ts";

/** Three requests arrive at 1 s. Each holds the resource for 1 s. */
const source = (step: string, rest = "") => `lightcone: 2
title: Resources
network: { latency: 0 }
services:
  s:
    concurrency: 10
    pools: { db: 2 }
    locks: { m: {}, cart: { perKey: true } }
    endpoints: { x: { ${step}, serviceTime: 1s } }
clients:
  u:
    calls: s
    count: [a, b, c]
    policy: { timeout: 5s }
    script: [{ at: 1s, client: a, call: x }, { at: 1s, client: b, call: x }, { at: 1s, client: c, call: x }]
run: { until: 10s }
${rest}
`;

it.each([
  [
    "lock: m",
    "",
    {
      "resource-utilization": 0.3,
      "resource-utilization resource db": 0,
      "resource-utilization of s resource m from 2s to 6s": 0.5,
      "resource-waiters mean": 0.3,
      "resource-waiters max": 2,
      "resource-waiters max from 2500ms": 1,
    },
  ],
  ["pool: db", "", { "resource-utilization": 0.15, "resource-waiters mean": 0.1, "resource-waiters max": 1 }],
  ["lock: cart", "", { "resource-utilization resource cart": null, "resource-waiters max resource cart": 2 }],
  // The lock is held for 0.5 s of the 5 s in which the node is up.
  [
    "lock: m",
    "faults: [{ at: 1500ms, crash: s, for: 5s }]",
    { "resource-utilization": 0.1, "resource-waiters mean": 0.1 },
  ],
])("measures { %s } %s", (step, faults, expected) => {
  const text = source(step, `${faults}\nmetrics: [${Object.keys(expected).join(", ")}]`);
  expect(resultOf(open(text)).metrics).toEqual(expected);
});

it("reports the same totals and fingerprint after a run resumes from a checkpoint", () => {
  const scenario = open(source("lock: m"));
  const first = createRun(scenario, { recordsCalls: true });
  first.advance({ untilUs: 1_500_000 });
  const from = first.cluster.checkpoint();
  first.advance();
  const run = createRun(scenario, { recordsCalls: true, from });
  run.advance();
  const { resources, endpoints, fingerprint } = run.result();
  expect(fingerprint).toBe(resultOf(scenario).fingerprint);
  expect(endpoints![0]!.requests).toBe(3);
  expect(resources!.map((row) => Object.values(row))).toEqual([
    ["s", "pool", "db", 0, 0, 0],
    ["s", "lock", "m", 0.3, 0.3, 2],
    ["s", "lock", "cart", null, 0, 0],
  ]);
});

it("computes the hit ratio of cached steps", () => {
  const text = source("cache: { ttl: 1min }", "metrics: [hit-ratio]").replace(
    "1s, client: c",
    "3s, client: c",
  );
  expect(resultOf(open(text)).metrics).toEqual({ "hit-ratio": 1 / 3 });
});

it.each([
  ["resource-utilization resource carts", /unknown pool or local lock "carts"\n {2}did you mean "cart"/],
  ["utilization resource db", /utilization cannot be limited to a pool or lock/],
  ["resource-utilization endpoint x", /cannot be limited to an endpoint/],
])("rejects %s", (metric, error) => {
  expect(() => open(source("lock: m", `metrics: [${metric}]`))).toThrow(error);
});
