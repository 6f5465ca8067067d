import { describe, expect, it } from "vitest";
import { retryAfter, simulate } from "./harness.ts";

describe("a cached step", () => {
  it.each([
    ["until its TTL expires", "", ["0 go", "59 go", "60 go"], ["ok 10", "ok 59", "ok 70"]],
    ["per key", "per: key", ["0 go a", "20 go b", "40 go a"], ["ok 10", "ok 30", "ok 40"]],
    ["per tenant", "per: tenant", ["0 go", "20 go"], ["ok 10", "ok 30"]],
    ["for all requests", "per: all", ["0 go a", "20 go b"], ["ok 10", "ok 20"]],
    ["after a refresh", "refreshAhead: 50%", ["0 go", "40 go", "99 go"], ["ok 10", "ok 40", "ok 99"]],
  ])("is reused %s", (_what, options, requests, responses) => {
    const s = `endpoints: { go: { call: fast, cache: { ttl: 50ms, ${options} } } }`;
    expect(simulate({ s, requests })).toMatchObject({ responses, leaks: [] });
  });

  it.each(["{ at: 20ms, crash: s, for: 1ms }", "{ at: 20ms, admin: s1, command: purge }"])(
    "loses its entries after the fault %s",
    (faults) => {
      const s = "endpoints: { go: { call: fast, cache: { ttl: 1s } } }";
      expect(simulate({ s, requests: ["0 go", "30 go"], faults }).responses).toEqual(["ok 10", "ok 40"]);
    },
  );

  it("does not store a failure", () => {
    const s = "endpoints: { go: { call: broken, cache: { ttl: 1s } } }";
    expect(simulate({ s, requests: ["0 go", "10 go"] }).responses).toEqual([
      "fail 5 internal",
      "fail 15 internal",
    ]);
  });

  it("returns the stale value, and then the refreshed one", () => {
    const { values } = simulate({
      s: "endpoints: { add: { update: db }, get: { call: db.read, cache: { ttl: 100ms, refreshAhead: 50% } } }",
      requests: ["0 add", "10 get", "20 add", "70 get", "80 get"],
    });
    expect(values).toEqual([1, 1, 2]);
  });

  it("does not store the value of another branch", () => {
    const { values } = simulate({
      s: `endpoints: { add: { update: db },
        get: { parallel: [[{ serviceTime: 1ms }, db.read], { call: fast.read, cache: { ttl: 1s } }] } }`,
      requests: ["0 add", "10 get", "30 add", "40 get"],
    });
    expect(values).toEqual([1, 2]);
  });

  it.each(["steps: { call: fast, optional: true, policy: { timeout: 15ms } }", "call: b"])(
    "does not store the degraded result of %s",
    (action) => {
      const { stateOf } = simulate({
        s: `endpoints: { go: { ${action}, cache: 1s } }`,
        others: "b: { policy: { timeout: 15ms }, endpoints: { get: { call: fast, optional: true } } }",
        requests: ["1 go", "100 go", "200 go"],
        faults: "{ at: 0ms, crash: fast, for: 50ms }",
      });
      expect(stateOf()).toMatchObject({ degraded: 1, cacheMisses: 2, cacheHits: 1 });
    },
  );

  it("has one entry per key if `cache` is only a duration", () => {
    const s = "endpoints: { go: { call: fast, cache: 50ms } }";
    const { responses } = simulate({ s, requests: ["0 go a", "20 go b", "59 go a", "60 go a"] });
    expect(responses).toEqual(["ok 10", "ok 30", "ok 59", "ok 70"]);
  });
});

describe("an idempotent step", () => {
  it("does not deduplicate a request that another endpoint has already received", () => {
    const { received } = simulate({
      s: "endpoints: { go: fan }",
      others: `fan: { serviceTime: 0ms, calls: [w.bill, w.mail] }
        w: { endpoints: { bill: { idempotent: true, call: fast }, mail: { idempotent: true, call: slow } } }`,
    });
    expect([received("fast").length, received("slow").length]).toEqual([1, 1]);
  });

  const counter = (idempotent: boolean, options = ""): string =>
    `concurrency: 9, ${options} endpoints: { get: db.read,
      go: [{ update: db, idempotent: ${idempotent} }, { serviceTime: 30ms }] }`;
  const requests = ["0 go", "500 get"];

  it("runs once for all retries", () => {
    const policy = retryAfter(20);
    expect(simulate({ s: counter(false), requests, policy }).values).toEqual([2]);
    expect(simulate({ s: counter(true), requests, policy }).values).toEqual([1]);
  });

  it.each([
    ["an idempotent step", "{ idempotent: true, steps: { call: fast, optional: true } }", 2],
    ["a saga", "{ saga: order, steps: [{ call: fast, optional: true }] }", 2],
    [
      "only the steps before an idempotent step",
      "{ call: fast, optional: true }, { idempotent: true, serviceTime: 1ms }",
      1,
    ],
  ])("repeats in the response to a retry whether it was degraded: %s", (_what, steps, degraded) => {
    // `fast` is down during the first attempt. Both attempts end in a response.
    const { stateOf } = simulate({
      s: `policy: { timeout: 15ms }, concurrency: 9, endpoints: { go: [${steps}, { serviceTime: 100ms }] }`,
      requests: ["1 go"],
      policy: retryAfter(60),
      faults: "{ at: 0ms, crash: fast, for: 50ms }",
    });
    expect(stateOf()).toMatchObject({ served: 2, deduplicated: 1, degraded });
  });

  it("runs once for a duplicated message", () => {
    const network = "latency: 0, duplicate: 100%";
    expect(simulate({ s: counter(true), requests, network })).toMatchObject({ values: [1], leaks: [] });
  });

  it("remembers its key across a crash, but not beyond `idempotencyTtl`", () => {
    const setup = { requests, policy: retryAfter(20), faults: "{ at: 5ms, crash: s, for: 5ms }" };
    expect(simulate({ ...setup, s: counter(true) }).values).toEqual([1]);
    expect(simulate({ ...setup, s: counter(true, "idempotencyTtl: 15ms,") }).values).toEqual([2]);
  });

  it("makes a duplicate wait for the original and for the disk", () => {
    const { received } = simulate({
      s: "concurrency: 9, disk: { fsyncLatency: 3ms }, endpoints: { go: { serviceTime: 30ms, idempotent: true } }",
      policy: retryAfter(20),
    });
    expect(received("s")).toEqual(["go 0-33", "go 21-33"]);
  });

  it("makes a duplicate wait only until its deadline", () => {
    const { received, leaks } = simulate({
      s: "concurrency: 9, endpoints: { go: { serviceTime: 90ms, idempotent: true } }",
      policy: retryAfter(20).replace("{", "{ propagateDeadline: true,"),
    });
    expect([received("s"), leaks]).toEqual([["go 0-90", "go 21-41 deadline-exceeded"], []]);
  });

  it("runs again after a failure", () => {
    const s = "endpoints: { go: { call: broken, idempotent: true } }";
    expect(simulate({ s, policy: retryAfter(20) }).received("broken")).toHaveLength(2);
  });

  it("runs for each call and each item of one request", () => {
    const { stateOf } = simulate({
      s: "endpoints: { go: [b, b, { call: b, repeat: 3 }] }",
      others: "b: { endpoints: { add: { serviceTime: 1ms, idempotent: true } } }",
    });
    expect(stateOf("b")).toMatchObject({ served: 5, deduplicated: 0 });
  });

  it("runs for each of two services that have the same steps", () => {
    const { stateOf } = simulate({
      s: "calls: [a, b]",
      others: `a: { endpoints: { go: ledger } }
        b: { endpoints: { go: ledger } }
        ledger: { endpoints: { add: { serviceTime: 1ms, idempotent: true } } }`,
    });
    expect(stateOf("ledger")).toMatchObject({ served: 2, deduplicated: 0 });
  });
});
