/** Covers runs whose responses or final values hide what happened. Every link takes 1 ms. */
import { describe, expect, it } from "vitest";
import { open, resultOf } from "../open.ts";

const DB = "db: { program: single-node, nodes: 1, disk: { fsyncLatency: 0ms } }";

/** Runs a scenario in which one client sends each request, given as `system.endpoint@time`, once. */
function check(name: string, services: readonly string[], requests: readonly string[], faults = "") {
  const clients = requests.map((request, index) => {
    const [system, endpoint, at] = request.split(/[.@]/);
    return `u${index}: { calls: ${system}, count: [user${index}], policy: { timeout: 1min }, script: [{ at: ${at}, client: user${index}, call: ${endpoint} }] }`;
  });
  const scenario = open(`lightcone: 2
title: T
network: { latency: 1ms }
services:
  ${services.join("\n  ")}
clients:
  ${clients.join("\n  ")}
faults: [${faults}]
run: { until: 10s }`);
  const { verdict, why } = resultOf(scenario).checks.find((one) => one.name === name)!;
  return `${verdict}: ${why}`;
}

describe("no-deadlock", () => {
  it("reports a cycle of locks whose holders also have unrelated branches running", () => {
    const nested = (outer: string, inner: string) =>
      `{ lock: ${outer}, parallel: [[{ serviceTime: 50ms }, { lock: ${inner}, serviceTime: 1ms }], { serviceTime: 2s }] }`;
    const services = [
      `s: { concurrency: 5, locks: { a: { acquireTimeout: 1s }, b: { acquireTimeout: 1s } }, endpoints: { ab: ${nested("a", "b")}, ba: ${nested("b", "a")} } }`,
    ];
    expect(check("no-deadlock", services, ["s.ab@0ms", "s.ba@0ms"])).toMatch(
      /^invalid: deadlock at 51 ms: .*the error "lock-timeout" broke it at 1.051 s$/,
    );
    expect(check("no-deadlock", services, ["s.ab@0ms", "s.ab@0ms"])).toMatch(/^valid/);
  });

  it("is unknown for a cycle of worker slots beside a running branch", () => {
    const services = [
      "s: { policy: { timeout: 500ms }, endpoints: { e: { parallel: [s.back, { serviceTime: 1s }] }, back: { serviceTime: 1ms } } }",
    ];
    expect(check("no-deadlock", services, ["s.e@0ms"])).toMatch(/^unknown: possible deadlock at 2 ms/);
  });

  const service = (slots: number) => [
    `s: { concurrency: ${slots}, policy: {}, endpoints: { a: s.b, b: { serviceTime: 1ms }, slow: { serviceTime: 3s } } }`,
  ];
  const resize = (slots: number) => `{ at: 2s, reconfigure: s, to: { concurrency: ${slots} } }`;

  it("reports a deadlock that more slots resolve", () => {
    expect(check("no-deadlock", service(1), ["s.a@0ms"], resize(2))).toMatch(
      /^invalid: deadlock at 2 ms: .*a reconfiguration of `concurrency` broke it at 2 s$/,
    );
  });

  it("reports a deadlock that fewer slots cause, once the last request that can finish has left", () => {
    const requests = ["s.slow@0ms", "s.a@1s"];
    expect(check("no-deadlock", service(2), requests, resize(1))).toMatch(
      /^invalid: deadlock at 3.001 s: .*until the end of the run$/,
    );
    expect(check("no-deadlock", service(2), requests, resize(3))).toMatch(/^valid/);
  });

  it("follows the slot of a saga that resumed after a crash", () => {
    const services = [
      "s: { concurrency: 1, policy: {}, endpoints: { a: { saga: o, steps: [{ serviceTime: 100ms }, s.b] }, b: { serviceTime: 1ms } } }",
    ];
    expect(check("no-deadlock", services, ["s.a@0ms"], "{ at: 50ms, crash: s1, for: 1s }")).toMatch(
      /^invalid: .*worker slots of s1 → worker slots of s1/,
    );
  });

  it("reports a deadlock that a recovered backend resolves", () => {
    const services = [
      "a: { replicas: 2, concurrency: 9, policy: {}, endpoints: { front: lb.back, back: { serviceTime: 1ms } } }",
      "lb: { program: load-balancer, calls: a, connections: 1, policy: {}, healthCheck: { interval: 100ms, timeout: 50ms } }",
    ];
    expect(check("no-deadlock", services, ["lb.front@2s"], "{ at: 0ms, crash: a2, for: 4s }")).toMatch(
      /^invalid: .*a backend that became available broke it/,
    );
  });
});

describe("saga-atomicity", () => {
  const rollBack = (call: string, compensate: string) =>
    check(
      "saga-atomicity",
      [
        `s: { endpoints: { e: { saga: o, steps: [{ call: ${call}, compensate: ${compensate} }, bad] } } }`,
        `p: { endpoints: { add: { update: db, add: 5 }, take: { update: db, add: -5 }, look: db.read,
          validate: { readOnly: true, serviceTime: 1ms }, work: { serviceTime: 1ms }, other: { call: db.write, key: y } } }`,
        "bad: { serviceTime: 1ms, errorRate: 100% }",
        DB,
      ],
      ["s.e@0ms"],
    );

  it.each(["db.read", "p.look", "p.validate"])("reports the compensation %s, which only reads", (read) => {
    expect(rollBack("p.add", read)).toMatch(/^invalid: .*took effect and its compensation had no effect/);
  });

  it.each(["p.take", "db.write"])("reports a read that %s compensates", (write) => {
    expect(rollBack("p.look", write)).toMatch(/^invalid: .*never took effect, but was compensated once/);
  });

  it.each([
    ["p.add", "p.take"],
    ["db.write", "db.write"],
    ["p.look", "p.validate"],
    ["p.work", "p.work"],
  ])("accepts %s with the compensation %s", (call, compensate) => {
    expect(rollBack(call, compensate)).toBe("valid: 1 saga: 0 completed, 1 rolled back");
  });

  it.each([
    ["p.add", "p.work"],
    ["p.add", "p.other"],
    ["db.write", "p.work"],
    ["db.write", "p.other"],
  ])("is unknown for %s if %s leaves its key alone", (call, compensate) => {
    expect(rollBack(call, compensate)).toMatch(
      /^unknown: .*changed "x" in "db", but its compensation did not/,
    );
  });

  it("checks two sagas of one endpoint separately, although they have the same name", () => {
    const services = [
      "s: { endpoints: { e: [{ saga: o, steps: [db.write, db.write] }, { saga: o, steps: [{ update: db }, { errorRate: 100% }] }] } }",
      DB,
    ];
    expect(check("saga-atomicity", services, ["s.e@0ms"])).toMatch(
      /^invalid: .*1 of 2 finished sagas is not atomic$/,
    );
  });

  it.each([
    ["-1", /^valid: 1 saga: 0 completed, 1 rolled back$/],
    ["1", /^unknown: .*do not cancel out for "[^"]+" in "db"$/],
  ])("compares the amounts of a step that adds 1 and a compensation that adds %s", (add, expected) => {
    const services = [
      "s: { endpoints: { e: { saga: o, steps: [{ call: p.do, compensate: p.undo }, { errorRate: 100% }] } } }",
      `p: { endpoints: { do: { update: db }, undo: { update: db, add: ${add} } } }`,
      DB,
    ];
    expect(check("saga-atomicity", services, ["s.e@0ms"])).toMatch(expected);
  });

  it("is unknown if a compensation reaches only one of the systems that its step changed", () => {
    const services = [
      "s: { endpoints: { e: { saga: o, steps: [{ steps: [stock.reserve, pay], compensate: stock.release }, { errorRate: 100% }] } } }",
      "stock: { endpoints: { reserve: { serviceTime: 1ms }, release: { serviceTime: 1ms } } }",
      "pay: { serviceTime: 1ms }",
    ];
    expect(check("saga-atomicity", services, ["s.e@0ms"])).toMatch(
      /^unknown: .*step 1 took effect in "pay", but its compensation did not$/,
    );
  });

  it.each([
    ["fails partway", "[db.write, { errorRate: 100% }, db.write]"],
    ["skips a failed write", "[db.write, { optional: true, steps: [{ errorRate: 100% }, db.write] }]"],
  ])("is unknown if a compensation %s", (_, undo) => {
    const services = [
      "s: { endpoints: { e: { saga: o, onCompensationFailure: stop, steps: [{ call: p.do, compensate: p.undo }, { errorRate: 100% }] } } }",
      `p: { endpoints: { do: [db.write, db.write], undo: ${undo} } }`,
      DB,
    ];
    expect(check("saga-atomicity", services, ["s.e@0ms"])).toMatch(/^unknown: .*did only a part of its work/);
  });

  it("is unknown if one of a step's messages expires", () => {
    const services = [
      "s: { endpoints: { e: { saga: o, steps: [{ steps: [q, r] }] } } }",
      "q: { program: queue, consumer: a }",
      "r: { program: queue, consumer: b, ttl: 1s, visibilityTimeout: 500ms }",
      "a: { serviceTime: 1ms }",
      "b: { serviceTime: 1ms }",
    ];
    expect(check("saga-atomicity", services, ["s.e@1ms"])).toMatch(/^valid/);
    expect(check("saga-atomicity", services, ["s.e@1ms"], "{ at: 0ms, crash: b, for: 3s }")).toMatch(
      /^unknown: .*whether it ran to its end$/,
    );
  });

  describe("if the last step runs only in part", () => {
    const CARRIER = "carrier: { serviceTime: 1ms, errorRate: 100% }";
    const orchestrated = (last: string) =>
      `s: { endpoints: { e: { saga: o, durable: false, steps: [{ update: db }, ${last}] } } }`;
    const SHIP = "ship: { endpoints: { book: [db.write, carrier] } }";

    it.each([
      ["fails", [orchestrated("ship.book"), SHIP, CARRIER], "", /^invalid: .*\(ship.book\) failed partway/],
      [
        "fails in a choreographed saga",
        [
          "s: { endpoints: { e: [{ sagaStep: o, update: db }, q] } }",
          "q: { program: queue, consumer: ship.book, maxDeliveries: 1 }",
          "ship: { endpoints: { book: { sagaStep: o, steps: [db.write, carrier] } } }",
          CARRIER,
        ],
        "",
        /^invalid: .*the step of "ship" failed partway/,
      ],
      [
        "is cut off by a crash",
        [orchestrated("{ steps: [db.write, { serviceTime: 200ms }, db.write] }")],
        "{ at: 100ms, crash: s1, for: 1s }",
        /^unknown: .*step 2 took effect, but it is unknown whether it ran to its end/,
      ],
      [
        "is repeated and cut off by a crash",
        [orchestrated("{ call: ship, repeat: 5 }"), "ship: { serviceTime: 40ms }"],
        "{ at: 100ms, crash: s1, for: 1s }",
        /^unknown: .*it is unknown whether it ran to its end/,
      ],
      [
        "leaves its work to a consumer that fails",
        [orchestrated("q"), "q: { program: queue, consumer: ship.book, maxDeliveries: 1 }", SHIP, CARRIER],
        "",
        /^unknown: .*it is unknown whether it ran to its end/,
      ],
    ])("does not count the saga as completed if the step %s", (_, services, fault, expected) => {
      const front = "f: { policy: { timeout: 1s }, endpoints: { e: s.e } }";
      expect(check("saga-atomicity", [front, ...services, DB], ["f.e@0ms"], fault)).toMatch(expected);
    });
  });

  describe("if one request starts several choreographed sagas", () => {
    const sagas = (top: string, first: string, errorRate: string, onFailure = ", onFailure: failed") =>
      check(
        "saga-atomicity",
        [
          `top: { endpoints: { go: ${top} } }`,
          `a: { endpoints: { go: ${first}, undo: { sagaCompensation: s, update: db, add: -1 } } }`,
          "q: { program: queue, consumer: b.go, maxDeliveries: 1 }",
          `b: { endpoints: { go: { sagaStep: s, errorRate: ${errorRate}${onFailure} } } }`,
          "failed: { program: queue, consumer: a.undo }",
          DB,
        ],
        ["top.go@0ms"],
      );
    const [MANY, START] = ["{ repeat: 20, call: a.go }", "[{ sagaStep: s, update: db }, q]"];

    it("counts and checks each of them", () => {
      expect(sagas(MANY, START, "0%")).toBe("valid: 20 sagas: 20 completed, 0 rolled back");
      expect(sagas(MANY, START, "50%")).toMatch(
        /^valid: 20 sagas: [1-9]\d? completed, [1-9]\d? rolled back$/,
      );
      expect(sagas(MANY, START, "50%", "")).toMatch(/^invalid: .* of 20 finished sagas are not atomic$/);
    });

    it("is unknown if a later step runs once per item", () => {
      expect(sagas("a.go", "[{ sagaStep: s, update: db }, { repeat: 3, call: q }]", "0%")).toMatch(
        /^unknown: .*"b" ran its step for several different requests/,
      );
    });
  });

  it.each([
    ["q2", "0%", "valid: 1 saga: 1 completed"],
    ["q2", "100%", 'but the step of "a.confirm" did not take effect'],
    ["{ call: q2, probability: 0.0001% }", "0%", 'the step of "a.confirm" never ran'],
  ])(
    "checks a service's second choreographed step, reached by %s, with an error rate of %s",
    (next, errorRate, text) => {
      const services = [
        `a: { endpoints: { go: [{ sagaStep: s, update: db }, q], other: { sagaStep: s, update: db }, confirm: { sagaStep: s, errorRate: ${errorRate} } } }`,
        "q: { program: queue, consumer: b.go }",
        `b: { endpoints: { go: [{ sagaStep: s, update: db, key: paid }, ${next}] } }`,
        "q2: { program: queue, consumer: a.confirm }",
        DB,
      ];
      expect(check("saga-atomicity", services, ["a.go@0ms"])).toContain(text);
    },
  );

  it("reports a choreographed compensation that only reads", () => {
    const services = [
      "s: { endpoints: { e: [{ sagaStep: o, update: db }, q], undo: { sagaCompensation: o, call: db.read } } }",
      "q: { program: queue, consumer: pay.charge }",
      "pay: { endpoints: { charge: { sagaStep: o, errorRate: 100%, onFailure: failed } } }",
      "failed: { program: queue, consumer: s.undo }",
      DB,
    ];
    expect(check("saga-atomicity", services, ["s.e@0ms"])).toMatch(/^invalid: .*compensation had no effect/);
  });
});

describe("updates", () => {
  it.each(["quorum", "abd"])("rejects a compare-and-set or a lease in %s", (program) => {
    const run = (service: string) => () =>
      check("no-lost-updates", [service, `db: { program: ${program}, nodes: 3 }`], ["s.e@0ms"]);
    expect(run("s: { endpoints: { e: { update: db, write: cas } } }")).toThrow(
      /`write: cas` requires compare-and-set, but "db" runs/,
    );
    expect(
      run("s: { locks: { l: { store: db } }, endpoints: { e: { lock: l, serviceTime: 1ms } } }"),
    ).toThrow(/a lease requires compare-and-set, but "db" runs/);
  });

  it("does not pass if no update was applied", () => {
    const services = [
      "s: { policy: { timeout: 1s }, endpoints: { e: [{ update: db, key: a, add: -1, steps: { serviceTime: 1s } }, { update: db, key: b }] } }",
      DB,
    ];
    const run = (name: string) => check(name, services, ["s.e@0ms"], "{ at: 500ms, crash: db1, for: 3s }");
    expect(run("no-lost-updates")).toBe("inapplicable: no update was applied");
    expect(run("balance-conserved")).toMatch(/^inapplicable: no update of a transfer/);
  });

  it("is unknown if lost updates cancel out", () => {
    const services = [
      "s: { concurrency: 9, endpoints: { add: { update: db, add: 5 }, take: { update: db, add: -5 } } }",
      DB,
    ];
    const run = (...requests: string[]) => check("no-lost-updates", services, requests);
    expect(run("s.add@0s", "s.add@0s", "s.take@1s", "s.take@1s")).toMatch(/^unknown: .*read the same value/);
    expect(run("s.add@0s", "s.take@1s", "s.add@2s", "s.take@3s")).toMatch(/^valid/);
  });
});

describe("mutual-exclusion with fencing", () => {
  /** The lease of the slow request expires, and the fast request runs in the meantime. */
  const overlap = (step: string, others: readonly string[] = [], locks = "") =>
    check(
      "mutual-exclusion",
      [
        `s: { concurrency: 9, locks: { l: { store: db, ttl: 1s, fencing: true }, ${locks} }, endpoints: {
          slow: { lock: l, steps: [{ serviceTime: 3s }, ${step}] }, fast: { lock: l, steps: [${step}] } } }`,
        DB,
        ...others,
      ],
      ["s.slow@0s", "s.fast@2s"],
    );

  it("is unknown if an inner lease replaces the token", () => {
    expect(overlap("{ lock: m, call: db.write }", [], "m: { store: db, fencing: true }")).toMatch(
      /^unknown: .*carried only the token of lease m in db$/,
    );
  });

  it("is unknown if no holder writes", () => {
    expect(overlap("{ serviceTime: 1ms }")).toMatch(/^unknown: .*no holder sent a write/);
  });

  it("holds if a callee succeeds although the store rejected its write", () => {
    expect(overlap("p", ["p: { endpoints: { put: { call: db.write, optional: true } } }"])).toMatch(/^valid/);
  });

  describe("after the lock's store has lost its record", () => {
    const outcome = (target: string, requests: readonly string[], crashAt: string) =>
      check(
        "mutual-exclusion",
        [
          `s: { concurrency: 9, locks: { l: { store: k, ttl: 20s, fencing: true } }, endpoints: { e: { lock: l, steps: [${target}, { serviceTime: 2s }, ${target}] } } }`,
          "k: { program: redis, nodes: 1 }",
          target === "p" ? "p: { serviceTime: 1ms }" : DB,
        ],
        requests,
        `{ at: ${crashAt}, crash: k, for: 100ms }`,
      );

    it("reports two holders with the same token", () => {
      expect(outcome("db.write", ["s.e@1s", "s.e@2s"], "1100ms")).toMatch(
        /^invalid: "db" accepted a write with token 1 .* a later holder with token 1/,
      );
    });

    it("accepts a lower token if the earlier holders have finished", () => {
      expect(outcome("p", ["s.e@0s", "s.e@3s", "s.e@7s"], "6s")).toBe(
        "valid: no holders overlapped in 3 critical sections",
      );
    });
  });

  it("reports a write that was sent in time but arrived late", () => {
    const services = [
      ...["s", "t"].map(
        (name) =>
          `${name}: { policy: {}, locks: { l: { store: db, ttl: 1s, fencing: true } }, endpoints: { e: { lock: l, call: p } } }`,
      ),
      "p: { serviceTime: 1ms }",
      DB,
    ];
    const fault = "{ at: 0ms, slow-link: [s1, p1], add: 3s, for: 1s }";
    expect(check("mutual-exclusion", services, ["s.e@0s", "t.e@2s"], fault)).toMatch(
      /^invalid: "p" accepted a write with token 1/,
    );
  });
});

describe("balance-conserved", () => {
  it("follows a transfer through an outbox", () => {
    const services = [
      "a: { endpoints: { e: { update: db, add: -5 } } }",
      "db: { program: single-node, nodes: 1, disk: { fsyncLatency: 0ms }, options: { cdc: z.f } }",
      "z: { endpoints: { f: { update: other, add: 5 } } }",
      DB.replace("db", "other"),
    ];
    expect(check("balance-conserved", services, ["a.e@0ms"])).toBe(
      "valid: the total of 2 keys is 0, as expected",
    );
    expect(
      check(
        "balance-conserved",
        services,
        ["a.e@0ms"],
        "{ at: 0ms, cut: { from: z1, to: db1 }, for: 100ms }",
      ),
    ).toMatch(/^invalid: the total of 2 keys is 5, but should be 0/);
  });

  it("is unknown if a transfer also increments a counter, but not after a withdrawal", () => {
    const [debit, credit] = ["{ update: db, key: a, add: -5 }", "{ update: db, key: b, add: 5 }"];
    const services = [
      `s: { endpoints: { plain: [${debit}, ${credit}], counted: [${debit}, ${credit}, { update: db, key: n }], withdraw: ${debit} } }`,
      DB,
    ];
    const run = (other: string) => check("balance-conserved", services, ["s.plain@0s", `s.${other}@1s`]);
    expect(run("counted")).toMatch(/^unknown: .*cannot be checked as a transfer$/);
    expect(run("withdraw")).toMatch(/^valid/);
  });
});

it.each(["at-least-once", "convergence"])("does not pass %s after a best-effort write has failed", (name) => {
  const { checks } = resultOf(
    open(`lightcone: 2
title: T
services:
  s: { policy: { timeout: 100ms }, endpoints: { e: [db.write, { call: copy.write, optional: true }] } }
  ${DB}
  ${DB.replace("db", "copy")}
clients: { u: { calls: s, count: [c], script: [{ at: 1s, client: c, call: e }] } }
faults: [{ at: 500ms, crash: copy, for: 3s }]
checks: [${name}]
run: { until: 10s }`),
  );
  expect(checks).toMatchObject([
    { verdict: "unknown", why: expect.stringContaining('its write to "copy" fails') },
  ]);
});
