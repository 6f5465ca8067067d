/** Every link takes 1 ms, so that the times and values can be worked out by hand. */
import { describe, expect, it } from "vitest";
import { compile, createRun } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../open.ts";

const DB = "db: { program: single-node, nodes: 1, disk: { fsyncLatency: 0ms } }";

/** Returns a scenario in which one client sends each request, given as `system.endpoint@time`, once. */
function scenarioOf(services: readonly string[], requests: readonly string[], rest = "", run = "until: 5s") {
  const clients = requests.map((request, index) => {
    const [system, endpoint, at] = request.split(/[.@]/);
    return `u${index}: { calls: ${system}, count: [user${index}], policy: { timeout: 1min }, script: [{ at: ${at}, client: user${index}, call: ${endpoint} }] }`;
  });
  return open(`lightcone: 2
title: T
network: { latency: 1ms }
services:
  ${services.join("\n  ")}
clients:
  ${clients.join("\n  ")}
run: { ${run} }
${rest}`);
}

function check(name: string, ...scenario: Parameters<typeof scenarioOf>) {
  return resultOf(scenarioOf(...scenario)).checks.find((one) => one.name === name)!;
}

describe("no-deadlock", () => {
  const nested = (pool: string) => [
    `s: { concurrency: 9, pools: { p: ${pool} }, endpoints: { e: { pool: p, steps: [{ serviceTime: 10ms }, { pool: p, serviceTime: 1ms }] } } }`,
  ];

  it("reports a pool whose holders all wait for a second connection", () => {
    const found = check("no-deadlock", nested("2"), ["s.e@0ms", "s.e@2ms"]);
    // The second request arrives at 3 ms and works for 10 ms.
    expect(found.why).toMatch(/^deadlock at 13 ms: pool p of s1 → pool p of s1 .*until the end of the run$/);
    expect(found).toMatchObject({ verdict: "invalid", event: expect.any(Number) });
  });

  it("accepts a cycle while another holder of the pool can finish", () => {
    const service = `s: { concurrency: 9, pools: { p: 2 }, endpoints: { slow: { pool: p, serviceTime: 1s }, e: { pool: p, steps: { pool: p, serviceTime: 1ms } } } }`;
    expect(check("no-deadlock", [service], ["s.slow@0ms", "s.e@2ms"]).verdict).toBe("valid");
  });

  it("reports a deadlock even if a timeout later resolves it", () => {
    const found = check("no-deadlock", nested("{ size: 2, acquireTimeout: 100ms }"), ["s.e@0ms", "s.e@2ms"]);
    expect(found.why).toMatch(/^deadlock at 13 ms: .*the error "pool-timeout" broke it at 111 ms$/);
  });

  const locks = (config: string, first: string, second: string) =>
    `s: { concurrency: 9, locks: { a: ${config}, b: ${config} }, endpoints: {
      one: { lock: a, steps: [{ serviceTime: 50ms }, { lock: b, serviceTime: 1ms }] },
      two: { lock: ${first}, steps: [{ serviceTime: 50ms }, { lock: ${second}, serviceTime: 1ms }] } } }`;

  it("reports locks that are taken in opposite orders, but not in the same order", () => {
    const requests = ["s.one@0ms", "s.two@2ms"];
    expect(check("no-deadlock", [locks("{}", "b", "a")], requests).why).toContain(
      "at 53 ms: lock a of s1 → lock b of s1 → lock a of s1",
    );
    expect(check("no-deadlock", [locks("{}", "a", "b")], requests).verdict).toBe("valid");
  });

  describe("with shared locks", () => {
    const service = (timeout = "") => [
      `s: { concurrency: 9, locks: { a: {}, b: {} }, endpoints: {
        report: { lock: a, lockMode: shared, serviceTime: 1min },
        queued: { lock: a, lockMode: shared, steps: { pool: p, serviceTime: 1min } },
        alter: { lock: a, serviceTime: 1ms${timeout} },
        twice: { lock: a, lockMode: shared, steps: [{ serviceTime: 50ms }, { lock: a, lockMode: shared, serviceTime: 1ms }] },
        upgrade: { lock: a, lockMode: shared, steps: [{ serviceTime: 50ms }, { lock: a, serviceTime: 1ms }] } },
        pools: { p: 1 } }`,
    ];

    it.each([
      ["s.twice@0ms", "s.twice@2ms"],
      ["s.report@0ms", "s.alter@2ms", "s.twice@4ms"],
      ["s.queued@0ms", "s.queued@1ms", "s.alter@2ms"],
    ])("accepts %s, %s", (...requests) => {
      expect(check("no-deadlock", service(), requests).verdict).toBe("valid");
    });

    it.each([
      ["s.upgrade@0ms", "s.report@2ms"],
      ["s.upgrade@0ms", "s.queued@2ms", "s.queued@4ms"],
      ["s.twice@0ms", "s.report@2ms", "s.alter@4ms"],
    ])("reports %s at once, although %s can still finish", (...requests) => {
      expect(check("no-deadlock", service(), requests).why).toMatch(
        /^deadlock at 51 ms: lock a of s1 → lock a of s1 \(/,
      );
    });

    it("reports a deadlock that the exclusive waiter's timeout resolves", () => {
      const found = check("no-deadlock", service(", acquireTimeout: 100ms"), ["s.twice@0ms", "s.alter@2ms"]);
      expect(found.why).toMatch(/^deadlock at 51 ms: .*"lock-timeout" broke it at 103 ms$/);
    });
  });

  it("reports a cycle of leases that ends when one expires", () => {
    const [lease, requests] = ["{ store: db, ttl: 1s }", ["s.one@0ms", "s.two@2ms"]];
    expect(check("no-deadlock", [locks(lease, "b", "a"), DB], requests).why).toMatch(
      /lease a in db → lease b in db → .*expiration of a lease/,
    );
    expect(check("no-deadlock", [locks(lease, "a", "b"), DB], requests).verdict).toBe("valid");
  });

  it.each([
    ["concurrency: 1, blocking: true", "deadlock at 3 ms: worker slots of a1 → worker slots of a1"],
    ["concurrency: 2, blocking: true", "no set of requests ever waited"],
    ["concurrency: 1, blocking: false", "no set of requests ever waited"],
  ])("follows a call back to the same service with %s", (workers, why) => {
    const services = [
      `a: { ${workers}, endpoints: { front: b.relay, back: { serviceTime: 1ms } } }`,
      "b: { endpoints: { relay: a.back } }",
    ];
    expect(check("no-deadlock", services, ["a.front@0ms"]).why).toContain(why);
  });

  it.each([
    [1, 1, 1, "deadlock at 3 ms: connections of lb1 → connections of lb1"],
    [2, 1, 1, "no set of requests ever waited"],
    [1, 2, 1, "no set of requests ever waited"],
    [1, 2, 2, "deadlock at 3 ms: connections of lb1"],
  ])("follows %i connections to each of %i backends with %i requests", (connections, nodes, count, why) => {
    const services = [
      `a: { replicas: ${nodes}, concurrency: 9, policy: {}, endpoints: { front: lb.back, back: { serviceTime: 1ms } } }`,
      `lb: { program: load-balancer, calls: a, connections: ${connections} }`,
    ];
    expect(check("no-deadlock", services, Array<string>(count).fill("lb.front@0ms")).why).toContain(why);
  });

  const bulkhead = (settings: string, rest = "") => [
    `a: { concurrency: 9, policy: { bulkhead: { queueSize: 5, ${settings} }, ${rest} }, endpoints: { front: b.relay, back: b.leaf } }`,
    "b: { concurrency: 9, policy: {}, endpoints: { relay: a.back, leaf: { serviceTime: 1ms } } }",
  ];

  it.each(["", "retry: { maxAttempts: 2 }, order: [bulkhead, retry]"])(
    "follows a bulkhead in a policy with { %s }",
    (rest) => {
      const why = (settings: string) => check("no-deadlock", bulkhead(settings, rest), ["a.front@0ms"]).why;
      expect(why("maxConcurrent: 1")).toMatch(
        /^deadlock at 3 ms: bulkhead for b of a1 → bulkhead .*end of the run$/,
      );
      expect(why("maxConcurrent: 1, queueTimeout: 100ms")).toContain('"bulkhead-full" broke it at 103 ms');
      expect(why("maxConcurrent: 2")).toContain("no set of requests ever waited");
    },
  );

  it("follows a read that joins a cache's fetch", () => {
    // The fetch reaches `a` while `front` has the only slot. `front` then joins it.
    const services = (concurrency: number) => [
      `a: { concurrency: ${concurrency}, policy: {}, endpoints: { front: [{ serviceTime: 10ms }, c.back], back: { serviceTime: 20ms, readOnly: true } } }`,
      "c: { program: cache, calls: a, singleFlight: true, policy: {} }",
    ];
    const requests = ["a.front@0ms", "c.back@0ms"];
    expect(check("no-deadlock", services(1), requests).why).toContain(
      'deadlock at 12 ms: fetch of "x" of c1 → worker slots of a1 → fetch',
    );
    expect(check("no-deadlock", services(2), requests).verdict).toBe("valid");
  });

  it("finds a deadlock in which a hedged request holds a slot while it waits for the original request", () => {
    // The hedge takes the second slot at 12 ms, which the original needs at 54 ms.
    const services = (concurrency: number) => [
      "s: { policy: { hedging: { delay: 10ms, maxAttempts: 2 } }, endpoints: { e: a.front } }",
      `a: { concurrency: ${concurrency}, policy: {}, endpoints: { front: { idempotent: true, steps: [{ serviceTime: 50ms }, b.relay] }, back: { serviceTime: 1ms } } }`,
      "b: { policy: {}, endpoints: { relay: a.back } }",
    ];
    expect(check("no-deadlock", services(2), ["s.e@0ms"]).why).toMatch(
      /^deadlock at 54 ms: .*end of the run$/,
    );
    expect(check("no-deadlock", services(3), ["s.e@0ms"]).verdict).toBe("valid");
  });

  it("suspects a consumer that waits for space in its own queue", () => {
    const services = (maxLength: number) => [
      "a: { concurrency: 9, policy: {}, endpoints: { split: [q.part, q.part], part: { serviceTime: 1ms } } }",
      `q: { program: queue, consumer: a, prefetch: 1, maxLength: ${maxLength}, overflow: block }`,
    ];
    expect(check("no-deadlock", services(1), ["q.split@0ms"])).toMatchObject({
      verdict: "unknown",
      why: expect.stringMatching(/^possible deadlock at .*: space of q1 → space of q1/),
    });
    expect(check("no-deadlock", services(2), ["q.split@0ms"]).verdict).toBe("valid");
  });
});

describe("mutual-exclusion", () => {
  // Both requests hold the lease for 300 ms. The second one polls for it every 100 ms.
  const services = (lock: string, body = "{ update: db, steps: { serviceTime: 300ms } }") => [
    `s: { concurrency: 9, locks: { l: { store: db, ${lock} } }, endpoints: { e: { lock: l, steps: ${body} } } }`,
    DB,
  ];
  const requests = ["s.e@0ms", "s.e@20ms"];
  const verdicts = (lock: string) =>
    resultOf(scenarioOf(services(lock), requests, "checks: [mutual-exclusion, no-lost-updates]")).checks;

  it("holds if the lease outlasts the critical section", () => {
    expect(verdicts("ttl: 1s").map(({ why }) => why)).toEqual([
      "no holders overlapped in 2 critical sections",
      "the stored values of 1 key match 2 applied updates",
    ]);
  });

  it("is violated if the lease expires", () => {
    // The second request reads the lease at 21–23 ms and 123–125 ms, and then claims it.
    expect(verdicts("ttl: 100ms").map(({ why }) => why)).toEqual([
      "s1 (token 2) acquired lease l in db at 127 ms, while s1 (token 1) was still in its critical section",
      '"x" in "db" is 1, but the applied updates add up to 2',
    ]);
  });

  it("holds if fencing rejects the stale holder's write", () => {
    const [exclusion, updates] = verdicts("ttl: 100ms, fencing: true");
    expect(exclusion).toMatchObject({
      verdict: "valid",
      why: expect.stringContaining("holders overlapped 1 time"),
    });
    expect(updates!.why).toBe("the stored values of 1 key match 1 applied update");
  });

  it("is violated if a callee ignores the token", () => {
    const all = [
      ...services("ttl: 100ms, fencing: true", "[mail, { serviceTime: 300ms }, mail]"),
      "mail: { serviceTime: 1ms }",
    ];
    expect(check("mutual-exclusion", all, requests).why).toMatch(
      /^"mail" accepted a write with token 1 .* served token 2$/,
    );
  });

  const sharing = (first: string, second: string) => [
    `s: { locks: { l: { ${first} } }, endpoints: { e: { lock: l, serviceTime: 300ms } } }`,
    `t: { locks: { l: { ${second} } }, endpoints: { e: { lock: l, serviceTime: 300ms } } }`,
    DB,
    ...(second.includes("lb") ? ["lb: { program: load-balancer, calls: db }"] : []),
    ...(second.includes("other") ? [DB.replace("db", "other")] : []),
  ];

  it("recognizes a lease that two services reach by different routes", () => {
    const all = sharing("store: db, ttl: 100ms", "store: lb, ttl: 1s");
    expect(check("mutual-exclusion", all, ["s.e@0ms", "t.e@20ms"]).why).toMatch(
      /^t1 \(token 2\) acquired lease l in db/,
    );
  });

  it("rejects a lease that is per key in only one of its services", () => {
    const declare = (second: string) => () =>
      scenarioOf(sharing("store: db, perKey: true", second), ["s.e@0ms", "t.e@0ms"]);
    for (const store of ["db", "lb"])
      expect(declare(`store: ${store}`)).toThrow(
        /5:33: the lease "l" in "db" has `perKey` in "s" but not in "t"/,
      );
    expect(declare("store: other")).not.toThrow();
    expect(declare("store: db, perKey: true")).not.toThrow();
  });
});

describe("no-lost-updates", () => {
  const counter = (write: string) => [
    `s: { concurrency: 9, endpoints: { e: { update: db, add: 5, ${write} }, put: db.write } }`,
    DB,
  ];
  const concurrent = ["s.e@0ms", "s.e@0ms", "s.e@0ms"];

  it("reports concurrent plain writes, with two of them as the witness", () => {
    const found = check("no-lost-updates", counter("write: plain"), concurrent);
    expect(found).toMatchObject({
      verdict: "invalid",
      why: '"x" in "db" is 5, but the applied updates add up to 15',
    });
    expect(found.witness).toHaveLength(4);
  });

  it.each([
    ["write: plain", concurrent, 10],
    ["write: plain", ["s.e@0ms", "s.e@1s"], 0],
  ])("measures `lost-increments` with %s and the requests %j", (write, requests, amount) => {
    const result = resultOf(
      scenarioOf(counter(write), requests, "checks: [no-lost-updates]\nmetrics: [lost-increments]"),
    );
    expect(result.metrics["lost-increments"]).toBe(amount);
  });

  it("has no value for `lost-increments` without the check", () => {
    const rest = "checks: []\nmetrics: [lost-increments]";
    const { metrics } = resultOf(scenarioOf(counter("write: plain"), concurrent, rest));
    expect(metrics["lost-increments"]).toBeNull();
  });

  it("holds if concurrent updates use compare-and-set", () => {
    expect(check("no-lost-updates", counter("write: cas, maxAttempts: 3"), concurrent).why).toBe(
      "the stored values of 1 key match 3 applied updates",
    );
  });

  it("counts a write even if the service crashes before it receives the response", () => {
    // The write leaves at 3 ms and is applied at 4 ms.
    const found = check(
      "no-lost-updates",
      counter("write: cas"),
      ["s.e@0ms"],
      "faults: [{ at: 4500us, crash: s1 }]",
    );
    expect(found.why).toBe("the stored values of 1 key match 1 applied update");
  });

  it("allows either outcome of a write in flight only after it has reached the store", () => {
    const services = counter("write: cas").map((one) => one.replace("fsyncLatency: 0ms", "fsyncLatency: 1s"));
    const whyAt = (until: string) =>
      check("no-lost-updates", services, ["s.e@0ms"], "", `until: ${until}`).why;
    expect(whyAt("3500us")).toBe("no update was applied");
    expect(whyAt("10ms")).toContain("1 update may or may not");
  });

  it("skips a key that both `update` steps and plain writes change", () => {
    expect(check("no-lost-updates", counter("write: cas"), ["s.e@0ms", "s.put@1s"]).verdict).toBe(
      "inapplicable",
    );
  });

  it("is unknown if the store is down", () => {
    expect(
      check("no-lost-updates", counter("write: cas"), ["s.e@0ms"], "faults: [{ at: 1s, crash: db1 }]")
        .verdict,
    ).toBe("unknown");
  });

  it("finds a lost update although another write hangs", () => {
    const services = [
      "s: { concurrency: 9, policy: { retry: { maxAttempts: 1 } }, endpoints: { up: { update: db, key: a, add: 1, steps: { serviceTime: 100ms } }, down: { update: db, key: a, add: -1, steps: { serviceTime: 500ms } } } }",
      DB,
    ];
    const requests = ["s.up@0ms", "s.up@10ms", "s.down@1s"];
    expect(check("no-lost-updates", services, requests, "faults: [{ at: 1200ms, isolate: db }]").why).toBe(
      '"a" in "db" is 1, but the applied updates add up to 2',
    );
  });

  describe("behind a write-behind cache", () => {
    const found = (requests: readonly string[], rest = "", run?: string) => {
      const services = [
        "s: { concurrency: 9, endpoints: { e: { update: c, add: 5 }, put: c.write } }",
        "c: { program: cache, calls: db, writePolicy: write-behind, flushInterval: 1s }",
        DB,
      ];
      return check("no-lost-updates", services, requests, rest, run);
    };
    const sequential = ["s.e@0ms", "s.e@100ms", "s.e@200ms"];

    it.each(["until: 500ms", "until: 5s"])("compares the latest value, flushed or not, with %s", (run) => {
      expect(found(sequential, "", run).why).toBe("the stored values of 1 key match 3 applied updates");
      expect(found(concurrent, "", run).why).toBe('"x" in "db" is 5, but the applied updates add up to 15');
    });

    it("reports updates that a crash loses", () => {
      expect(found(sequential, "faults: [{ at: 500ms, crash: c1, for: 1s }]").why).toBe(
        '"x" in "db" is 0, but the applied updates add up to 15',
      );
    });

    it("skips a key that is written outside `update` steps, even if that write is never flushed", () => {
      expect(found(["s.put@0ms", "s.e@100ms"]).verdict).toBe("inapplicable");
    });
  });

  it.each(["program: raft, nodes: 3", "program: quorum, nodes: 3"])(
    "reads the final value of %s",
    (store) => {
      const services = [counter("write: plain")[0]!, `db: { ${store} }`];
      expect(check("no-lost-updates", services, ["s.e@2s", "s.e@3s"]).verdict).toBe("valid");
      expect(check("no-lost-updates", services, ["s.e@2s", "s.e@3s", "s.e@3s"]).why).toContain(
        "is 10, but the applied updates add up to 15",
      );
    },
  );
});

describe("balance-conserved", () => {
  const bank = (between: string) => [
    `s: { concurrency: 9, endpoints: { transfer: [{ update: db, key: a, add: -10 }, ${between}, t.credit], deposit: { update: db, key: a, add: 7 } } }`,
    "t: { endpoints: { credit: { update: db, key: b, add: 10 } } }",
    DB,
  ];

  it("holds for transfers and deposits", () => {
    const found = check("balance-conserved", bank("{ serviceTime: 1ms }"), [
      "s.transfer@0ms",
      "s.deposit@1s",
      "s.transfer@2s",
    ]);
    expect(found).toMatchObject({
      verdict: "valid",
      why: expect.stringContaining("the total of 2 keys is 7"),
    });
  });

  it("is violated by a transfer that fails halfway, which loses no update", () => {
    const { checks } = resultOf(scenarioOf(bank("{ errorRate: 100% }"), ["s.transfer@0ms"]));
    expect(checks.slice(0, 2)).toMatchObject([
      {
        name: "balance-conserved",
        why: "the total of 1 key is -10, but should be 0",
        event: expect.any(Number),
      },
      { name: "no-lost-updates", verdict: "valid" },
    ]);
  });

  it("allows for a transfer in flight", () => {
    const found = check("balance-conserved", bank("{ serviceTime: 1s }"), [
      "s.transfer@0ms",
      "s.transfer@4500ms",
    ]);
    expect(found).toMatchObject({ verdict: "valid", why: expect.stringContaining("is -10") });
  });

  it("follows a transfer through a queue", () => {
    const [, ...others] = bank("");
    const services = (options: string) => [
      "s: { endpoints: { transfer: [{ update: db, key: a, add: -10 }, q] } }",
      `q: { program: queue, consumer: t, ${options} }`,
      ...others,
    ];
    expect(check("balance-conserved", services(""), ["s.transfer@0ms"]).why).toBe(
      "the total of 2 keys is 0, as expected",
    );
    expect(check("balance-conserved", services("deliveryDelay: 1min"), ["s.transfer@4500ms"]).verdict).toBe(
      "inapplicable",
    );
  });

  it("is unknown while a transfer is stuck halfway", () => {
    const requests = ["s.transfer@0ms", "s.transfer@2s"];
    const crash = "faults: [{ at: 1s, crash: t }]";
    const services = bank("{ serviceTime: 1ms }").map((one) =>
      one.replace("concurrency: 9", "policy: { retry: { maxAttempts: 1 } }"),
    );
    expect(check("balance-conserved", services, requests, crash)).toMatchObject({
      verdict: "unknown",
      why: "the transfer that started at 2.001 s has not finished, and its updates so far add up to -10; 1 of 2 transfers is stuck halfway",
    });
  });

  it("holds if a transfer hangs after all its updates", () => {
    const services = [
      "s: { policy: { retry: { maxAttempts: 1 } }, endpoints: { transfer: [{ update: db, key: a, add: -10 }, { update: db, key: b, add: 10 }, t] } }",
      "t: { serviceTime: 1ms }",
      DB,
    ];
    const requests = ["s.transfer@0ms", "s.transfer@2s"];
    expect(check("balance-conserved", services, requests, "faults: [{ at: 1s, crash: t }]").verdict).toBe(
      "valid",
    );
  });

  it("is violated by two failed transfers that cancel out", () => {
    const half = (amount: number) =>
      `[{ update: db, key: a, add: ${amount} }, { errorRate: 100% }, { update: db, key: b, add: ${-amount} }]`;
    const services = [`s: { endpoints: { out: ${half(-5)}, back: ${half(5)} } }`, DB];
    expect(check("balance-conserved", services, ["s.out@0ms", "s.back@1s"])).toMatchObject({
      verdict: "invalid",
      why: expect.stringContaining("a finished transfer add up to -5, although the total of 1 key is 0"),
    });
  });
});

describe("saga-atomicity", () => {
  const FAILS = "errorRate: 100%";
  const shop = ({
    saga = "",
    policy = "maxAttempts: 1",
    pay = "errorRate: 0%",
    reserve = "1ms",
    stock = "",
  }) => [
    `shop: { concurrency: 9, endpoints: { buy: { saga: order, ${saga} steps: [
      { call: stock.reserve, compensate: stock.release, policy: { timeout: 100ms, retry: { ${policy} } } },
      { call: pay, policy: { timeout: 1s, retry: { maxAttempts: 1 } } }] } } }`,
    `stock: { concurrency: 9, endpoints: {
      reserve: { ${stock} steps: [{ serviceTime: ${reserve} }, { update: db, add: -1 }] },
      release: { ${stock} update: db, add: 1 } } }`,
    `pay: { serviceTime: 200ms, ${pay} }`,
    DB,
  ];
  const IDEMPOTENT = "idempotent: true,";
  const CRASH = "faults: [{ at: 100ms, crash: shop1, for: 1s }]";
  const why = (options: Parameters<typeof shop>[0], rest = "", run?: string) =>
    check("saga-atomicity", shop(options), ["shop.buy@0ms"], rest, run).why;

  it("accepts a completed saga and a compensated one", () => {
    expect(why({})).toBe("1 saga: 1 completed, 0 rolled back");
    expect(why({ pay: FAILS })).toBe("1 saga: 0 completed, 1 rolled back");
  });

  it.each([
    ["a", "1 saga: 0 completed, 1 rolled back"],
    ["b", 'step 1 (t.take) changed "a" in "db", but its compensation did not change that key'],
  ])("compares the key of a step with the key %s of its compensation", (key, expected) => {
    const services = [
      "s: { endpoints: { buy: { saga: order, steps: [{ call: t.take, compensate: t.give }, { errorRate: 100% }] } } }",
      `t: { endpoints: { take: { update: db, key: a, add: -1 }, give: { update: db, key: ${key}, add: 1 } } }`,
      DB,
    ];
    expect(check("saga-atomicity", services, ["s.buy@0ms"]).why).toContain(expected);
  });

  it("reports a step that executes after its compensation, unless the callee is idempotent", () => {
    expect(why({ reserve: "150ms" })).toContain("step 1 (stock.reserve) took effect after its compensation");
    expect(why({ reserve: "150ms", stock: IDEMPOTENT })).toContain("1 rolled back");
  });

  it("reports a step that timed out, took effect and was not compensated", () => {
    expect(why({ reserve: "150ms", saga: "compensateFailedStep: never," })).toContain(
      "step 1 (stock.reserve) took effect and was not compensated, but step 2 did not take effect",
    );
  });

  it("reports a step that executes twice, unless the callee deduplicates it", () => {
    const options = { reserve: "150ms", policy: "maxAttempts: 2, initialBackoff: 100ms" };
    expect(why(options)).toContain("step 1 (stock.reserve) took effect 2 times");
    expect(why({ ...options, stock: IDEMPOTENT })).toContain("1 completed");
  });

  it("reports a crashed orchestrator without a log, and accepts one that resumes", () => {
    const options = { pay: FAILS, stock: IDEMPOTENT };
    expect(why({ ...options, saga: "durable: false," }, CRASH, "until: 2min")).toContain(
      "took effect and was not compensated",
    );
    expect(why(options, CRASH, "until: 2min")).toBe("1 saga: 0 completed, 1 rolled back");
  });

  it("reports a step that a resumed saga repeats", () => {
    expect(why({}, CRASH, "until: 2min")).toContain("step 2 (pay) took effect 2 times");
  });

  it("skips a saga that is still running or would resume after a restart", () => {
    expect(why({}, "", "until: 100ms")).toBe("every saga is still running");
    expect(why({}, "faults: [{ at: 100ms, crash: shop1 }]", "until: 2min")).toMatch(
      /has neither completed nor rolled back; 1 of 1 saga is stuck$/,
    );
  });

  describe("with steps that succeed without their effect", () => {
    const [TAKE, GIVE] = ["{ update: db, add: -1 }", "{ update: db, add: 1 }"];
    const WORK = "{ serviceTime: 1ms }";
    const skipped = (step: string) => `{ optional: true, steps: [{ ${FAILS} }, ${step}] }`;
    const services = (
      action: string,
      compensation: string,
      last = FAILS,
      broker = "queue, consumer: worker, maxDeliveries: 2",
    ) => [
      `shop: { concurrency: 9, endpoints: { buy: { saga: order, steps: [{ call: stock.take, compensate: stock.give }, pay] } } }`,
      `stock: { concurrency: 9, endpoints: { take: ${action}, give: ${compensation} } }`,
      `pay: { serviceTime: 200ms, ${last} }`,
      `q: { program: ${broker} }`,
      `worker: { endpoints: { give: ${GIVE}, broken: [{ ${FAILS} }, ${GIVE}] } }`,
      "c: { program: cache, calls: db, writePolicy: write-behind, flushInterval: 150ms }",
      DB,
    ];
    const found = (all: readonly string[], rest = "") => check("saga-atomicity", all, ["shop.buy@0ms"], rest);
    const NOT_UNDONE =
      /step 1 \(stock.take\) took effect and (its compensation had no effect|was not compensated)/;
    const NEVER_DONE = /step 1 \(stock.take\) never took effect, but was compensated once/;

    it.each([
      [TAKE, "q.give", "valid", /1 rolled back/],
      [TAKE, "q.broken", "invalid", NOT_UNDONE],
      [WORK, "q.broken", "invalid", NOT_UNDONE],
      [TAKE, skipped(GIVE), "invalid", NOT_UNDONE],
      [TAKE, `[${WORK}, ${skipped(GIVE)}]`, "invalid", NOT_UNDONE],
      [TAKE, `[${WORK}, { probability: 0%, steps: ${GIVE} }]`, "invalid", NOT_UNDONE],
      [TAKE, `{ ${FAILS}, fallback: ${GIVE} }`, "valid", /1 rolled back/],
      [TAKE, `[${GIVE}, ${skipped(WORK)}]`, "valid", /1 rolled back/],
      [skipped(TAKE), GIVE, "invalid", NEVER_DONE],
      ["q.broken", TAKE, "invalid", NEVER_DONE],
      [skipped(TAKE), skipped(GIVE), "valid", /1 rolled back/],
      [
        WORK,
        `[${WORK}, ${skipped(WORK)}]`,
        "unknown",
        /"stock" did only a part of the compensation of step 1/,
      ],
      [`[${TAKE}, ${TAKE}]`, `[${GIVE}, ${skipped(GIVE)}]`, "unknown", /their updates do not cancel out/],
    ])("judges %s with the compensation %s as %s", (action, compensation, verdict, text) => {
      expect(found(services(action, compensation))).toMatchObject({
        verdict,
        why: expect.stringMatching(text),
      });
    });

    it("lets a saga complete without an optional step, but not without a message", () => {
      const expected = "1 saga: 1 completed (1 with skipped steps), 0 rolled back";
      expect(found(services(skipped(TAKE), GIVE, "")).why).toBe(expected);
      expect(found(services(`[${WORK}, ${skipped(TAKE)}]`, GIVE, "")).why).toBe(expected);
      expect(found(services("q.broken", GIVE, "")).why).toContain("step 1 (stock.take) did not take effect");
    });

    it("follows a stream", () => {
      const stream = "stream, consumerGroups: { g: { consumer: worker } }";
      expect(found(services(TAKE, "q.give", FAILS, stream)).why).toContain("1 rolled back");
      expect(found(services(TAKE, "q.broken", FAILS, stream)).verdict).not.toBe("valid");
    });

    it.each([
      ["{ update: c, add: -1 }", "{ update: c, add: 1 }"],
      ["c.write", "c.write"],
    ])("reports a compensation that a write-behind cache loses after %s", (action, compensation) => {
      // The step is flushed after about 150 ms. The compensation follows after 200 ms, and is flushed after 350 ms.
      const all = services(action, compensation);
      expect(found(all).why).toContain("1 rolled back");
      expect(found(all, "faults: [{ at: 300ms, crash: c1, for: 1s }]").why).toMatch(NOT_UNDONE);
      expect(found(all, "faults: [{ at: 500ms, crash: c1, for: 1s }]").why).toContain("1 rolled back");
    });

    it("puts sagas whose compensation never succeeds in the headline", () => {
      const saga = (last: string) =>
        `{ saga: order, steps: [{ call: stock.take, compensate: stock.give }, ${last}] }`;
      const all = [
        `shop: { concurrency: 9, endpoints: { good: ${saga(WORK)}, bad: ${saga(`{ ${FAILS} }`)} } }`,
        `stock: { concurrency: 9, endpoints: { take: ${WORK}, give: { ${FAILS} } } }`,
      ];
      const requests = ["good@0ms", "good@0ms", "good@0ms", "bad@500ms", "bad@1s", "bad@4500ms", "good@1s"];
      const { checks, summary } = resultOf(
        scenarioOf(
          all,
          requests.map((one) => `shop.${one}`),
        ),
      );
      expect(checks.find(({ name }) => name === "saga-atomicity")).toMatchObject({
        verdict: "unknown",
        why: expect.stringContaining("the compensation of step 1 (stock.take) fails; 2 of 7 sagas are stuck"),
      });
      expect(summary).toMatchObject({
        status: "degraded",
        title: "2 sagas stuck at the end",
        detail: "neither completed nor rolled back, the oldest after at least 4 s",
      });
    });
  });

  it.each([
    ["0%", "0%", "1 completed"],
    ["100%", "0%", "1 rolled back"],
    [
      "100%",
      "100%",
      'the step of "orders" took effect and was not compensated, but the step of "pay" did not take effect',
    ],
  ])(
    "checks a choreographed saga with a step error rate of %s and a compensation error rate of %s",
    (step, compensation, text) => {
      const services = [
        `orders: { endpoints: {
        place: [{ sagaStep: order, update: db }, placed.charge],
        cancel: { sagaCompensation: order, steps: [{ errorRate: ${compensation} }, { update: db, add: -1 }] } } }`,
        "placed: { program: queue, consumer: pay }",
        `pay: { endpoints: { charge: { sagaStep: order, errorRate: ${step}, onFailure: failed.cancel } } }`,
        "failed: { program: queue, consumer: orders, maxDeliveries: 2 }",
        DB,
      ];
      expect(check("saga-atomicity", services, ["orders.place@0ms"]).why).toContain(text);
    },
  );
});

describe("the selection of endpoint checks", () => {
  const services = ["s: { endpoints: { e: { update: db } } }", DB];
  const scenario = (rest: string, run?: string) => scenarioOf(services, ["s.e@0ms"], rest, run);

  it("runs a check by default if the scenario uses the relevant feature", () => {
    expect(scenario("").checks).toEqual(["no-lost-updates", "service/littles-law"]);
  });

  it("records spans only for a selected check, without changing the run", () => {
    const claim = `checks: []\nclaims: [{ description: D, expect: "check(no-lost-updates) == valid" }]`;
    const scenarios = ["", "checks: []", claim].map((rest) => scenario(rest));
    expect(scenarios.map((one) => compile(one).recordsSpans)).toEqual([true, undefined, true]);
    const results = scenarios.map((one) => resultOf(one));
    expect(new Set(results.map(({ fingerprint }) => fingerprint)).size).toBe(1);
    expect(results[2]!.claims[0]!.verdict).toBe("valid");
  });

  it("records the waits of calls without changing the run, and ends every one", () => {
    const all = [
      "s: { concurrency: 9, policy: { timeout: 30ms, retry: { maxAttempts: 2 }, bulkhead: { maxConcurrent: 2, queueSize: 9 } }, endpoints: { e: { idempotent: true, steps: [{ update: c }, q] } } }",
      "c: { program: cache, calls: lb, singleFlight: true, writePolicy: write-behind }",
      "lb: { program: load-balancer, calls: db, connections: 1 }",
      "q: { program: queue, consumer: w, prefetch: 1, maxLength: 1, overflow: block }",
      "w: { serviceTime: 20ms }",
      DB,
    ];
    const requests = Array<string>(6).fill("s.e@0ms");
    const [plain, traced] = ["[]", "[no-deadlock]"].map((checks) => {
      const run = createRun(scenarioOf(all, requests, `checks: ${checks}`));
      run.advance();
      return run;
    });
    expect(traced!.result().fingerprint).toBe(plain!.result().fingerprint);
    expect(traced!.result().checks[0]!.verdict).toBe("valid");
    expect(traced!.cluster.recorder.spans!.all().filter(({ end }) => end === undefined)).toEqual([]);
  });

  it("runs endpoint checks in a sweep despite its minimal recording", () => {
    const run = createRun(scenario(""), { record: "least" });
    run.advance();
    expect(run.result().checks[0]!.verdict).toBe("valid");
  });

  it("reports endpoint checks as inapplicable with `record: metrics`", () => {
    const counted = scenario("", "until: 1s, record: metrics");
    expect(compile(counted).recordsSpans).toBeUndefined();
    expect(resultOf(counted).checks[0]).toMatchObject({
      verdict: "inapplicable",
      why: expect.stringContaining("history"),
    });
  });
});

describe("a correct design under faults", () => {
  const design = (idempotent: boolean) =>
    open(`lightcone: 2
title: T
network: { latency: "exponential(5ms)", loss: 2% }
services:
  shop:
    concurrency: 50
    policy: { timeout: 150ms, retry: { maxAttempts: 3 } }
    pools: { p: 3 }
    locks: { l: { store: db, ttl: 60ms, perKey: true, fencing: true } }
    endpoints:
      buy:
        saga: order
        retryInterval: 100ms
        steps: [{ call: stock.reserve, compensate: stock.release, pool: p }, { call: stock.charge, compensate: stock.refund }]
      count: { lock: l, pool: p, update: db, key: n, steps: { serviceTime: exponential(30ms) } }
  stock:
    concurrency: 50
    endpoints:
      reserve: { idempotent: ${idempotent}, update: db, add: -1, write: cas, maxAttempts: 20 }
      release: { idempotent: ${idempotent}, update: db, add: 1, write: cas, maxAttempts: 20 }
      charge: { idempotent: ${idempotent}, serviceTime: exponential(60ms), errorRate: 30% }
      refund: { idempotent: ${idempotent}, serviceTime: 5ms }
  db: { program: raft, nodes: 3 }
clients: { users: { calls: shop, rate: 10/s, from: 1s, keys: 1, mix: { buy: 3, count: 1 } } }
faults: [{ at: 3s, crash: shop1, for: 200ms }, { at: 5s, crash: db.leader, for: 1s }]
run: { until: 9s }`);
  const verdictsOf = (idempotent: boolean, seed: string) =>
    Object.fromEntries(
      resultOf(design(idempotent), seed).checks.map(({ name, verdict, why }) => [
        name,
        verdict === "valid" ? verdict : why,
      ]),
    );

  it.each(["1", "2"])("passes every check with seed %s", (seed) => {
    expect(verdictsOf(true, seed)).toMatchObject({
      "no-deadlock": "valid",
      "mutual-exclusion": "valid",
      "no-lost-updates": "valid",
      "saga-atomicity": "valid",
    });
  });

  it("violates saga atomicity if its idempotency keys are removed", () => {
    expect(verdictsOf(false, "1")["saga-atomicity"]).toContain("not atomic");
  });
});
