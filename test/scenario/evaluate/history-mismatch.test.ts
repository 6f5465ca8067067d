import { describe, expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

const METRICS = ["stale-reads", "lost-updates", "discarded-writes", "updates-undelivered"];
const CHECKS = "checks: [linearizable, at-least-once, at-most-once]";
const SYSTEMS = [
  "lb: { program: load-balancer, calls: api }",
  "mail: { serviceTime: 1ms, concurrency: 50 }",
  "db: { program: single-node, nodes: 1 }",
  "other: { program: single-node, nodes: 1 }",
];

function run(
  endpoints: string,
  rest = CHECKS,
  clients = "users: { calls: api, rate: 20/s, mix: { get: 1, put: 1 } }",
) {
  const used = SYSTEMS.filter((line) => (endpoints + clients).includes(line.split(":")[0]!));
  const simulation = createRun(
    open(`lightcone: 2
title: T
services:
  api: { concurrency: 50, endpoints: { ${endpoints} } }
  ${used.join("\n  ")}
clients: { ${clients} }
metrics: [${METRICS.join(", ")}]
run: { until: 3s }
${rest}`),
  );
  simulation.advance();
  return simulation.result({ countsDiscarded: true });
}

describe("a history of requests to endpoints", () => {
  it.each([
    "get: db.read, put: db.write",
    "get: [{ call: mail.read, optional: true }, db.read], put: [{ call: other.read, key: z }, db.write, { call: mail, keys: 9 }]",
  ])("is checked if the endpoints only read and write the request's key: %s", (endpoints) => {
    const { checks, metrics } = run(endpoints);
    expect(checks.map(({ verdict }) => verdict)).toEqual(["valid", "valid", "valid"]);
    expect(Object.entries(metrics)).toEqual(METRICS.map((name) => [name, 0]));
  });

  it("shows the stale reads of a cached step", () => {
    const { checks } = run("get: { call: db.read, cache: { ttl: 1s } }, put: db.write");
    expect(checks[0]!.verdict).toBe("invalid");
  });

  it.each([
    ["get: db.read, put: { update: db }", '"api.put" computes the values that it writes to "db"'],
    ["get: db.read, put: { call: db.write, key: z }", '"api.put" calls "db" with another key'],
    ["get: { call: db.read, optional: true }, put: db.write", "can respond without its result"],
    ["get: db.read, put: mail", '"api.put" can succeed without writing to a store'],
    ["get: db.read, put: { call: db.write, probability: 50% }", "without writing to a store"],
    ["get: { serviceTime: 1ms, readOnly: true }, put: db.write", "without reading from a store"],
    [
      "get: other.read, put: db.write",
      '"api.get" reads from "other", but "api.put" does not always write to it',
    ],
  ])("is not checked against the stored data with %s", (endpoints, reason) => {
    const { checks, metrics, whyUnknown, summary } = run(endpoints);
    for (const check of checks)
      expect(check).toMatchObject({ verdict: "inapplicable", why: expect.stringContaining(reason) });
    expect(Object.entries(metrics)).toEqual(METRICS.map((name) => [name, null]));
    for (const name of METRICS) expect(whyUnknown![name]).toContain(reason);
    expect(JSON.stringify(summary)).not.toMatch(/discarded|lost/);
  });

  it.each([
    "users: { calls: lb, rate: 20/s, mix: { get: 1, put: 1 } }",
    "users: { calls: api.put, rate: 20/s }, direct: { calls: db, rate: 20/s }",
  ])("neither runs nor suggests a consistency check by default: %s", (clients) => {
    const { checks, skippedChecks, summary } = run(
      "get: db.read, put: { update: db, write: cas }",
      "",
      clients,
    );
    expect(checks.map(({ name }) => name)).not.toContain("linearizable");
    expect(skippedChecks).toBeUndefined();
    expect(JSON.stringify(summary)).not.toMatch(/discarded|pending|more than once/);
  });

  it("does not expect stores with different data to converge", () => {
    const clients = "users: { calls: api.put, rate: 20/s, until: 0.5s }";
    const { checks } = run(
      "put: [{ update: db }, { update: other, add: 2 }]",
      "checks: [convergence]",
      clients,
    );
    expect(checks[0]!.verdict).toBe("valid");
  });
});
