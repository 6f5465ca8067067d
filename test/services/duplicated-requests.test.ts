import { describe, expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { outcomesOf, runOf, script } from "./harness.ts";

const DB = "db: { program: single-node, nodes: 1 }";
const duplicate = (link: string): string => `faults: [{ at: 0s, duplicate: ${link}, probability: 100% }]`;

describe.each(["policy: {}", "policy: { preset: failover, retry: { maxAttempts: 1 } }"])(
  "with %s, a duplicated write",
  (settings) => {
    // The rejection of the second copy arrives while the first one is still in service.
    it.each([
      ["a full service", "s: { serviceTime: 10ms, maxInFlight: 1, calls: db }", "[c, s]"],
      ["a rate limit", "s: { serviceTime: 10ms, rateLimit: 1/min, calls: db }", "[c, s]"],
      [
        "a balancer",
        "s: { program: load-balancer, serviceTime: 10ms, rateLimit: 1/min, calls: db }",
        "[c, s]",
      ],
      [
        "a service behind a balancer",
        "s: { program: load-balancer, calls: t }\nt: { serviceTime: 10ms, maxInFlight: 1, calls: db }",
        "[s, t]",
      ],
      [
        "a service behind a service",
        "s: { serviceTime: 0, calls: t, policy: {} }\nt: { serviceTime: 10ms, maxInFlight: 1, calls: db }",
        "[s, t]",
      ],
      [
        "a service behind a cache",
        "s: { program: cache, calls: t }\nt: { serviceTime: 10ms, maxInFlight: 1, calls: db }",
        "[s, t]",
      ],
    ])("is indeterminate if %s rejects one copy", (_, services, link) => {
      const reader = "r: { calls: db, count: [d], script: [{ at: 5s, client: d, read: x }] }";
      const clients = `${script(["write: [x, 1]"], settings)}\n${reader}`;
      expect(outcomesOf(`${services}\n${DB}`, clients, duplicate(link))).toEqual(["info 1", "ok 1"]);
    });

    it("does not affect the outcome of requests that are not duplicated", () => {
      const faults = "faults: [{ at: 0s, duplicate: [c, s], probability: 100%, for: 1500ms }]";
      const clients = script(["write: [x, 1]", "write: [x, 2]"], settings);
      expect(
        outcomesOf(`s: { serviceTime: 10ms, rateLimit: 1/min, calls: db }\n${DB}`, clients, faults),
      ).toEqual(["info 1", "fail 2"]);
    });
  },
);

it("never records a duplicated cas as failed if its other copy succeeded", () => {
  const steps = Array.from({ length: 20 }, (_, key) => [`write: [k${key}, 1]`, `cas: [k${key}, 1, 2]`]);
  const { cluster } = runOf(
    `s: { serviceTime: 0, concurrency: 2, calls: [db, slow] }\nslow: { serviceTime: 10ms }\n${DB}`,
    script(steps.flat()),
    duplicate("[c, s]"),
  );
  const ends = valuesOf(cluster.history).filter(({ f, type }) => f === "cas" && type !== "invoke");
  expect(ends.map(({ type }) => type)).toEqual(steps.map(() => "info"));
});

it("keeps a failed cas definite at a store that deduplicates requests", () => {
  expect(
    outcomesOf("s: { program: single-node, nodes: 1 }", script(["cas: [x, 1, 2]"]), duplicate("[c, s]")),
  ).toEqual(["fail [1,2]"]);
});

it("reports a failed duplicated cas as indeterminate at Redis, which does not deduplicate", () => {
  expect(
    outcomesOf("s: { program: redis, nodes: 1 }", script(["cas: [x, 1, 2]"]), duplicate("[c, s]")),
  ).toEqual(["info [1,2]"]);
});

it.each([
  "policy: { preset: failover, timeout: 100ms }",
  "policy: { timeout: 100ms, retry: { maxAttempts: 5 } }",
])("reports a cas that fails on a retry as indeterminate at Redis, with %s", (settings) => {
  const lostResponse = "faults: [{ at: 1900ms, cut: [s1, c], for: 150ms }]";
  const clients = script(["write: [x, 1]", "cas: [x, 1, 2]"], settings);
  expect(outcomesOf("s: { program: redis, nodes: 1 }", clients, lostResponse)).toEqual([
    "ok 1",
    "info [1,2]",
  ]);
});
