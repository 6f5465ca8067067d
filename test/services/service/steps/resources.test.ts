import { describe, expect, it } from "vitest";
import { cancelAfter, simulate } from "./harness.ts";

const THREE = ["0 go", "1 go", "2 go"];

describe("a pool or local lock", () => {
  it.each([
    ["pools: { p: 2 }", "pool: p", ["ok 10", "ok 11", "ok 20"]],
    [
      "pools: { p: { size: 1, acquireTimeout: 12ms } }",
      "pool: p",
      ["ok 10", "fail 14 pool-timeout", "ok 20"],
    ],
    // The third request gets the first connection, which opened at 5 ms, when it is released.
    ["pools: { p: { size: 2, connectTime: 5ms } }", "pool: p", ["ok 15", "ok 16", "ok 25"]],
    ["locks: { m: {} }", "lock: m", ["ok 10", "ok 20", "ok 30"]],
    ["locks: { m: { acquireTimeout: 12ms } }", "lock: m", ["ok 10", "fail 14 lock-timeout", "ok 20"]],
  ])("serves waiters in order with %s", (options, hold, responses) => {
    const s = `concurrency: 9, ${options}, endpoints: { go: { steps: [{ serviceTime: 4ms }, { serviceTime: 6ms }], ${hold} } }`;
    expect(simulate({ s, requests: THREE })).toMatchObject({ responses, leaks: [] });
  });

  it("opens no second connection while the first is opening for a waiter that has left", () => {
    const s =
      "concurrency: 9, pools: { p: { size: 2, connectTime: 10ms, acquireTimeout: 3ms } }, endpoints: { go: { call: fast, pool: p } }";
    const { responses, stateOf } = simulate({ s, requests: ["0 go", "8 go"] });
    expect(responses).toEqual(["fail 3 pool-timeout", "ok 20"]);
    expect(stateOf().semaphores.get("pool p")!.open).toBe(1);
  });

  it("exists once per key with `perKey`", () => {
    const s = "concurrency: 9, locks: { m: { perKey: true } }, endpoints: { go: { call: fast, lock: m } }";
    const requests = ["0 go a", "1 go b", "2 go a"];
    expect(simulate({ s, requests })).toMatchObject({ responses: ["ok 10", "ok 11", "ok 20"], leaks: [] });
  });

  it("is released when its step fails, before the fallback", () => {
    const s = "concurrency: 9, pools: { p: 1 }, endpoints: { go: { call: broken, pool: p, fallback: slow } }";
    expect(simulate({ s, requests: THREE }).responses).toEqual(["ok 105", "ok 110", "ok 115"]);
  });

  it("is released by holders and waiters that are canceled", () => {
    const { received, leaks } = simulate({
      s: `concurrency: 9, cancellable: true, pools: { p: 1 }, locks: { m: {} },
        endpoints: { go: { call: slow, pool: p, lock: m } }`,
      requests: ["0 go", "0 go", "10 go"],
      policy: cancelAfter(30),
    });
    expect([received("slow").at(-1), leaks]).toEqual(["write 30-40 canceled", []]);
  });

  it("is free after a restart", () => {
    const { responses } = simulate({
      s: "pools: { p: 1 }, endpoints: { go: { call: slow, pool: p } }",
      requests: ["0 go", "30 go"],
      faults: "{ at: 10ms, crash: s, for: 10ms }",
    });
    expect(responses[0]).toBe("ok 130");
  });

  it("deadlocks if every holder needs a second connection, until a wait times out", () => {
    const responses = (pool: string): string[] =>
      simulate({
        s: `concurrency: 9, pools: { p: ${pool} },
          endpoints: { go: { pool: p, steps: [{ serviceTime: 5ms }, { serviceTime: 5ms, pool: p }] } }`,
        requests: ["0 go", "1 go"],
      }).responses;
    expect(responses("2").filter((line) => line.startsWith("ok"))).toEqual([]);
    expect(responses("3")).toEqual(["ok 10", "ok 15"]);
    expect(responses("{ size: 2, acquireTimeout: 20ms }")).toEqual(["fail 25 pool-timeout", "ok 30"]);
  });
});

describe("a lease", () => {
  const leased = (lock: string, step: string): string =>
    `concurrency: 9, locks: { m: { store: db, ${lock} } }, endpoints: { go: { lock: m, ${step} }, get: db.read }`;

  it.each([
    ["polls every 100 ms", "", ["ok 50", "ok 151"]],
    ["polls at `retryInterval`", "retryInterval: 20ms", ["ok 50", "ok 111"]],
    ["gives up at `acquireTimeout`", "acquireTimeout: 30ms", ["fail 31 lock-timeout", "ok 50"]],
    ["expires at `ttl`", "ttl: 15ms, retryInterval: 20ms", ["ok 50", "ok 71"]],
    ["is kept by renewals", "ttl: 15ms, renewInterval: 7ms, retryInterval: 20ms", ["ok 50", "ok 111"]],
  ])("%s", (_what, lock, responses) => {
    const s = leased(lock, "serviceTime: 50ms");
    expect(simulate({ s, requests: ["0 go", "1 go"] })).toMatchObject({ responses, leaks: [] });
  });

  it("exists once per key with `perKey`", () => {
    const s = leased("perKey: true", "serviceTime: 50ms");
    expect(simulate({ s, requests: ["0 go a", "1 go b"] }).responses).toEqual(["ok 50", "ok 51"]);
  });

  it("outlives a crashed holder until it expires", () => {
    const { responses } = simulate({
      s: leased("ttl: 250ms", "serviceTime: 50ms"),
      requests: ["0 go", "30 go"],
      faults: "{ at: 10ms, crash: s, for: 10ms }",
    });
    expect(responses[0]).toBe("ok 380");
  });

  it("is released when its holder is canceled", () => {
    const { received, leaks } = simulate({
      s: `cancellable: true, ${leased("", "call: slow")}`,
      requests: ["0 go", "40 go"],
      policy: cancelAfter(30),
    });
    expect([received("slow"), leaks]).toEqual([["write 0-30 canceled", "write 40-70 canceled"], []]);
  });

  it("is released even if a renewal is in flight", () => {
    // The lease is held from 5 ms to 15 ms, and the renewal is sent at 14 ms. The release takes two round trips.
    const { responses } = simulate({
      s: leased("renewInterval: 9ms", "serviceTime: 10ms"),
      requests: ["0 go", "100 go"],
      network: "latency: 1ms",
    });
    expect(responses).toEqual(["ok 20", "ok 120"]);
  });

  it("is renewed after a renewal whose outcome is unknown", () => {
    // The renewal at 25 ms is applied, but its response is lost.
    const { received } = simulate({
      s: `policy: { timeout: 5ms }, ${leased("ttl: 40ms, renewInterval: 20ms, acquireTimeout: 10ms", "serviceTime: 200ms")}`,
      requests: ["0 go", "150 go"],
      network: "latency: 1ms",
      faults: "{ at: 24ms, cut: [db, s], for: 5ms }",
    });
    expect(received("s")[1]).toContain("lock-timeout");
  });

  it.each(["propagateDeadline", "propagateCancellation"])(
    "is released if %s ends a claim in flight",
    (setting) => {
      const { stateOf, received, leaks } = simulate({
        s: `cancellable: true, ${leased("ttl: 10s", "serviceTime: 10ms")}`,
        requests: ["0 go", "100 go"],
        network: "latency: 1ms",
        policy: `{ timeout: 2500us, ${setting}: true }`,
      });
      // Each request finds the lease free, claims it and releases it.
      expect(received("db").filter((line) => line.startsWith("cas"))).toHaveLength(4);
      expect([stateOf().resourceWaits, leaks]).toEqual([0, []]);
    },
  );

  it("times out while its store does not respond", () => {
    const { responses, leaks } = simulate({
      s: leased("acquireTimeout: 50ms", "serviceTime: 10ms"),
      requests: ["1 go", "5000 go"],
      faults: "{ at: 0ms, pause: db, for: 4s }",
    });
    expect([responses, leaks]).toEqual([["fail 51 lock-timeout", "ok 5010"], []]);
  });

  it("is renewed after the request's deadline", () => {
    const { received } = simulate({
      s: leased("ttl: 40ms, renewInterval: 20ms, acquireTimeout: 10ms", "serviceTime: 200ms"),
      requests: ["0 go", "150 go"],
      network: "latency: 1ms",
      policy: "{ timeout: 20ms, propagateDeadline: true }",
    });
    expect(received("db").filter((line) => line.startsWith("cas")).length).toBe(11);
    expect(received("s")[1]).toContain("lock-timeout");
  });

  it("lets an expired holder overwrite an update, unless it has `fencing`", () => {
    const run = (fencing: boolean) =>
      simulate({
        s: leased(`ttl: 15ms, fencing: ${fencing}`, "update: db, steps: { serviceTime: 50ms }"),
        requests: ["0 go", "20 go", "100 get"],
      });
    expect(run(false)).toMatchObject({ responses: ["ok 50", "ok 70", "ok 100"], values: [1] });
    expect(run(true)).toMatchObject({ responses: ["fail 50 fenced", "ok 70", "ok 100"], values: [1] });
  });

  it("fences the write of an expired holder that has released an inner lease", () => {
    const { responses } = simulate({
      s: `concurrency: 9,
        locks: { outer: { store: db, ttl: 15ms, fencing: true }, inner: { store: db, fencing: true } },
        endpoints: {
          stale: { lock: outer, steps: [{ lock: inner, serviceTime: 1ms }, { serviceTime: 49ms }, db.write] },
          next: { lock: outer, call: db.write } }`,
      requests: ["0 stale", "20 next"],
    });
    expect(responses).toEqual(["ok 20", "fail 50 fenced"]);
  });
});

describe("a step with a failed branch", () => {
  const options =
    "concurrency: 9, pools: { p: 1 }, locks: { m: {}, lease: { store: db, retryInterval: 50ms } }";
  const branches = "parallel: [broken, { serviceTime: 40ms }]";

  it.each([
    ["pool: p", 80],
    ["lock: m", 80],
    ["lock: lease", 91],
    ["idempotent: true", 41],
  ])("holds `%s` until the other branches end", (hold, secondMs) => {
    const s = `${options}, endpoints: { get: db.read, go: { ${hold}, steps: [{ ${branches} }] } }`;
    expect(simulate({ s, requests: ["0 go", "1 go"] })).toMatchObject({
      responses: ["fail 40 internal", `fail ${secondMs} internal`],
      leaks: [],
    });
  });

  it("does not wait for branches that it can cancel", () => {
    const s = `${options}, cancellable: true, endpoints: { get: db.read, go: { lock: m, ${branches} } }`;
    expect(simulate({ s, requests: ["0 go", "1 go"] })).toMatchObject({
      responses: ["fail 5 internal", "fail 10 internal"],
      leaks: [],
    });
  });

  it("waits for the started runs of a concurrent `repeat`, and starts no more", () => {
    const { responses, received } = simulate({
      s: `${options}, endpoints: { get: db.read, go: { lock: m, steps: { call: broken, pool: p, repeat: 9, concurrency: 3 } } }`,
    });
    expect([responses, received("broken").length]).toEqual([["fail 15 internal"], 3]);
  });

  it("loses no update under a lock", () => {
    const { values } = simulate({
      s: `${options}, endpoints: { get: db.read,
        go: { lock: m, parallel: [broken, { update: db, steps: { serviceTime: 40ms } }] } }`,
      requests: [...THREE, "500 get"],
    });
    expect(values).toEqual([3]);
  });
});

describe("a propagated deadline", () => {
  const policy = "{ timeout: 30ms, propagateDeadline: true }";
  const serve = (steps: string): string =>
    `concurrency: 9, pools: { p: 1, patient: { size: 1, acquireTimeout: 31ms } },
      locks: { m: {}, lease: { store: db } }, endpoints: { get: db.read, go: ${steps} }`;

  it.each(["pool: p", "pool: patient", "lock: m", "lock: lease"])("ends a wait for `%s`", (hold) => {
    const { received, stateOf, leaks } = simulate({
      s: serve(`{ serviceTime: 50ms, ${hold} }`),
      requests: ["0 go", "1 go", "60 go"],
      policy,
    });
    expect([received("s"), leaks]).toEqual([["go 0-50", "go 1-31 deadline-exceeded", "go 60-110"], []]);
    expect(stateOf()).toMatchObject({ expired: 1, acquireTimeoutCount: 0 });
  });

  it.each(["pool: p", "lock: lease"])("keeps an expired request from taking a free `%s`", (hold) => {
    const s = serve(`[{ serviceTime: 40ms }, { serviceTime: 50ms, ${hold} }]`);
    expect(simulate({ s, policy }).received("s")).toEqual(["go 0-40 deadline-exceeded"]);
  });

  it("does not end a wait in a saga", () => {
    const s = serve("{ saga: order, steps: { serviceTime: 50ms, pool: p } }");
    expect(simulate({ s, requests: ["0 go", "1 go"], policy }).received("s")).toEqual([
      "go 0-50",
      "go 1-100",
    ]);
  });
});

describe("an update", () => {
  it.each([
    ["loses a concurrent update", "", ["ok 10", "ok 11"], 1],
    ["adds any amount", "add: -5, lock: m", ["ok 10", "ok 20"], -10],
    ["detects a conflict", "write: cas", ["ok 10", "fail 11 conflict"], 1],
    ["tries again", "write: cas, maxAttempts: 2", ["ok 10", "ok 21"], 2],
  ])("%s", (_what, options, responses, total) => {
    const s = `concurrency: 9, locks: { m: {} },
      endpoints: { go: { update: db, steps: { serviceTime: 10ms }, ${options} }, get: db.read }`;
    expect(simulate({ s, requests: ["0 go", "1 go", "100 get"] })).toMatchObject({
      responses: [...responses, "ok 100"],
      values: [total],
    });
  });

  it("fails definitely if its read times out, and is indeterminate if its write times out", () => {
    const responses = ["0ms", "5ms"].flatMap(
      (at) =>
        simulate({
          s: "endpoints: { go: { update: db, policy: { timeout: 20ms }, steps: { serviceTime: 10ms } } }",
          requests: ["1 go"],
          faults: `{ at: ${at}, cut: [db, s] }`,
        }).responses,
    );
    expect(responses).toEqual(["fail 21 timeout", "info 31 timeout"]);
  });
});
