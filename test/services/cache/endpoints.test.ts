import { describe, expect, it } from "vitest";
import { warningsOf } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";
import { collectResponses, metricsOf, outcomesOf, runOf, script } from "../harness.ts";
import { problemsOf } from "../validation-errors.ts";

const shop = (cache = ""): string => `s: { program: cache, calls: shop, ${cache} }
shop:
  concurrency: 2
  endpoints:
    price: [{ serviceTime: 10ms }, db.read]
    page: [{ serviceTime: 30ms }, db.read]
    edit: db.write
db: { program: single-node, disk: { fsyncLatency: 0 } }`;

/** Returns the latency of each operation of `script`, in milliseconds. */
function latenciesOf(services: string, operations: readonly string[], more = ""): number[] {
  return collectResponses(services, script(operations), more, "10s").map(([, at]) => at % 1000);
}

describe("a cache in front of endpoints", () => {
  it("keeps one entry per read endpoint", () => {
    expect(latenciesOf(shop(), ["call: price", "call: page", "call: price", "call: page"])).toEqual([
      10, 30, 0, 0,
    ]);
  });

  it.each([false, true])(
    "warns that it caches nothing only if no endpoint is a read (readOnly: %s)",
    (readOnly) => {
      const scenario = open(`lightcone: 2
title: A cache in front of work
services:
  s: { program: cache, calls: shop }
  shop: { endpoints: { page: { serviceTime: 10ms${readOnly ? ", readOnly: true" : ""} } } }
clients: { users: { calls: s.page, rate: 10/s } }
run: { until: 1s }`);
      expect(warningsOf(scenario).join().includes('"s" caches nothing')).toBe(!readOnly);
    },
  );

  it("invalidates all entries of the written key, and no others", () => {
    const reads = ["call: price", "call: page", "call: price, key: y"];
    expect(latenciesOf(shop(), [...reads, "call: edit", ...reads])).toEqual([10, 30, 10, 0, 10, 30, 0]);
  });

  it("does not coalesce the fetches of different endpoints", () => {
    const together =
      "p: { calls: s, count: 2, script: [{ at: 1s, client: p1, call: price }, { at: 1s, client: p2, call: page }] }";
    expect(collectResponses(shop("singleFlight: true"), together).map(([, at]) => at)).toEqual([1010, 1030]);
  });

  it("does not store a degraded response", () => {
    const services = (errorRate: string): string => `s: { program: cache, calls: shop }
shop: { endpoints: { page: { call: recs, optional: true, readOnly: true } }, policy: {} }
recs: { serviceTime: 10ms, errorRate: ${errorRate} }`;
    expect(latenciesOf(services("100%"), ["call: page", "call: page"])).toEqual([10, 10]);
    expect(latenciesOf(services("0%"), ["call: page", "call: page"])).toEqual([10, 0]);
  });

  it.each(["write-through", "write-behind"])("rejects writePolicy: %s", (policy) => {
    expect(problemsOf(shop(`writePolicy: ${policy}`))[0]).toMatch(
      `4:50 \`writePolicy: ${policy}\` cannot be used in front of "shop"`,
    );
  });
});

describe("a warm cache", () => {
  const warm = (settings: string): string => `s: { program: cache, calls: db, warm: true, ${settings} }
db: { program: single-node }`;
  const readers = "p: { calls: s, rate: 1000/s, keys: 1000, mix: { read: 1 } }";
  const hitRatio = (settings: string, until: string): number =>
    metricsOf(["hit-ratio"], warm(settings), readers, "", until)[0]!;

  it("has the steady-state hit ratio from the start", () => {
    expect(hitRatio("", "500ms")).toBe(1);
    expect(hitRatio("capacity: 250", "500ms")).toBeCloseTo(0.25, 1);
  });

  it("does not expire all of its entries together", () => {
    // At time t, a fraction t / ttl of the entries has expired, and a fraction e^-t of the expired entries is still missing.
    expect(hitRatio("ttl: 4s", "1s")).toBeCloseTo(1 - Math.exp(-1) / 4, 1);
    expect(hitRatio("ttl: 4s", "1s")).toBeLessThan(0.95);
  });

  it("returns the same values as the store", () => {
    expect(outcomesOf(warm(""), script(["read: x", "write: [x, 1]", "read: x"]))).toEqual([
      "ok null",
      "ok 1",
      "ok 1",
    ]);
  });

  it("holds an entry for each read endpoint", () => {
    expect(latenciesOf(shop("warm: true"), ["call: price", "call: page"])).toEqual([0, 0]);
  });

  it.each(["admin: s, command: purge", "crash: s, for: 1ms"])("is empty after %s", (fault) => {
    const faults = `faults: [{ at: 1500ms, ${fault} }]`;
    expect(latenciesOf(shop("warm: true"), ["call: price", "call: price"], faults)).toEqual([0, 10]);
  });
});

it.each([
  [
    "s: { program: cache, calls: b, writePolicy: write-behind }\nb: { endpoints: { inc: { update: db } } }\ndb: { program: single-node, nodes: 1 }",
    'cannot be used in front of "b"',
  ],
  [
    "s: { locks: { l: { store: db } }, endpoints: { e: { lock: l, call: db.write } } }\ndb: { program: single-node, nodes: 1, options: { cdc: b } }\nb: {}",
    "would publish the lease's records too",
  ],
])("rejects a component that would change the writes of an endpoint (%#)", (services, problem) => {
  expect(() => runOf(services, "p: { calls: s, rate: 1/s }")).toThrow(problem);
});
