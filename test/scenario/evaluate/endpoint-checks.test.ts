/** Every link takes 1 ms, so that the times and values can be worked out by hand. */
import { describe, expect, it } from "vitest";
import { compile, createRun } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../open.ts";

const DB = "db: { program: single-node, nodes: 1, disk: { fsyncLatency: 0ms } }";

/** Returns a scenario in which one client sends each request, given as `system.endpoint@time`, once. */
function scenarioOf(services: readonly string[], requests: readonly string[], rest = "", run = "until: 5s") {
  const clients = requests.map((request, index) => {
    const [system, endpoint, at] = request.split(/[.@]/);
    return `u${index}: { calls: ${system}, count: [c${index}], policy: { timeout: 1min }, script: [{ at: ${at}, client: c${index}, call: ${endpoint} }] }`;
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

  it("reports a cycle of leases that ends when one expires", () => {
    const [lease, requests] = ["{ store: db, ttl: 1s }", ["s.one@0ms", "s.two@2ms"]];
    expect(check("no-deadlock", [locks(lease, "b", "a"), DB], requests).why).toMatch(
      /lease a in db → lease b in db → .*expiration of a lease/,
    );
    expect(check("no-deadlock", [locks(lease, "a", "b"), DB], requests).verdict).toBe("valid");
  });

  it.each([
    ["concurrency: 1, blocking: true", "deadlock at 3 ms: worker slots of a1 → worker slots of a1"],
    ["concurrency: 2, blocking: true", "no requests ever waited"],
    ["concurrency: 1, blocking: false", "no requests ever waited"],
  ])("follows a call back to the same service with %s", (workers, why) => {
    const services = [
      `a: { ${workers}, endpoints: { front: b.relay, back: { serviceTime: 1ms } } }`,
      "b: { endpoints: { relay: a.back } }",
    ];
    expect(check("no-deadlock", services, ["a.front@0ms"]).why).toContain(why);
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

  it("allows either outcome of a write in flight", () => {
    expect(check("no-lost-updates", counter("write: cas"), ["s.e@0ms"], "", "until: 3500us").why).toContain(
      "1 update may or may not",
    );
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
    expect(check("balance-conserved", services("deliveryDelay: 1min"), ["s.transfer@0ms"]).verdict).toBe(
      "inapplicable",
    );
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
    expect(why({}, "faults: [{ at: 100ms, crash: shop1 }]", "until: 2min")).toBe(
      "every saga is still running",
    );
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
