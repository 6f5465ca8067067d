/** Covers callers that wait forever, and the cost and interruption of the endpoint checks. Every link takes 1 ms. */
import { describe, expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../open.ts";

const DB = "db: { program: single-node, nodes: 1, disk: { fsyncLatency: 0ms } }";

/** Runs one request to the endpoint `e` of `entry`. By default, the client has no timeout. */
function check(
  name: string,
  services: readonly string[],
  entry: string,
  fault: string,
  policy = "{}",
  until = "10s",
) {
  const scenario = open(`lightcone: 2
title: T
network: { latency: 1ms }
services:
  ${services.join("\n  ")}
clients:
  u: { calls: ${entry}, policy: ${policy}, script: [{ at: 0ms, client: u1, call: e }] }
faults: [${fault}]
run: { until: ${until} }`);
  return resultOf(scenario).checks.find((one) => one.name === name)!;
}

const CRASH = "{ at: 50ms, crash: s1, for: 1s }";
const CALLERS = [
  ["a client", "s", []],
  ["a service", "front", ["front: { policy: {}, endpoints: { e: s.e } }"]],
] as const;

describe.each(CALLERS)("if %s waits forever for a lost response", (_caller, entry, front) => {
  const saga = (isIdempotent: boolean) => [
    ...front,
    "s: { endpoints: { e: { saga: o, steps: [{ call: b.do, compensate: b.undo }, b.ship] } } }",
    `b: { endpoints: { do: { serviceTime: 100ms, idempotent: ${isIdempotent} }, undo: { serviceTime: 1ms }, ship: { serviceTime: 1ms } } }`,
  ];

  it("counts a saga that resumed as completed", () => {
    expect(check("saga-atomicity", saga(true), entry, CRASH).why).toBe("1 saga: 1 completed, 0 rolled back");
  });

  it("reports a step that the resumed saga repeats", () => {
    expect(check("saga-atomicity", saga(false), entry, CRASH).why).toContain(
      "step 1 (b.do) took effect 2 times",
    );
  });

  it("reports a choreographed saga that a crash ends halfway", () => {
    const services = [
      ...front,
      "s: { endpoints: { e: [{ sagaStep: o, update: db }, { serviceTime: 100ms }, q.charge] } }",
      "q: { program: queue, consumer: pay }",
      "pay: { endpoints: { charge: { sagaStep: o, serviceTime: 1ms } } }",
      DB,
    ];
    expect(check("saga-atomicity", services, entry, CRASH).why).toContain(
      'the step of "s" took effect and was not compensated',
    );
  });

  const bank = [
    ...front,
    "s: { endpoints: { e: [{ update: db, key: a, add: -10 }, { serviceTime: 100ms }, { update: db, key: b, add: 10 }] } }",
    DB,
  ];

  it("reports a transfer that a crash ends halfway", () => {
    expect(check("balance-conserved", bank, entry, CRASH).why).toBe(
      "the total of 1 key is -10, but should be 0",
    );
  });

  it("keeps the transfer in flight if the client has yet to time out", () => {
    expect(check("balance-conserved", bank, entry, CRASH, "{ timeout: 1min }", "500ms").why).toContain(
      "still in flight",
    );
  });
});

describe("a call without a timeout inside a saga", () => {
  const services = (policy: string) => [
    `s: { policy: ${policy}, endpoints: { e: { saga: o, steps: [{ call: b.do, compensate: b.undo }] } } }`,
    "b: { concurrency: 2, policy: {}, endpoints: { do: c, undo: { readOnly: true, serviceTime: 1ms } } }",
    "c: { serviceTime: 100ms }",
  ];
  const fault = "{ at: 50ms, crash: c1, for: 1s }";

  it("leaves the saga stuck if the saga waits for it", () => {
    expect(check("saga-atomicity", services("{}"), "s", fault).why).toContain("1 of 1 saga is stuck");
  });

  it("does not keep a saga that has ended from being judged", () => {
    expect(check("saga-atomicity", services("{ timeout: 200ms }"), "s", fault).why).not.toMatch(
      /stuck|running/,
    );
  });
});

describe("a deadlock among the 2,000 holders of a pool", () => {
  const scenario = open(`lightcone: 2
title: T
network: { latency: 1ms }
services:
  s: { concurrency: 2000, pools: { p: 2000 }, endpoints: { e: { pool: p, steps: [{ serviceTime: 3s }, { pool: p, serviceTime: 1ms }] } } }
clients:
  u: { calls: s, policy: {}, rate: 2000/s, until: 2s }
run: { until: 10s }`);
  const run = createRun(scenario);
  run.advance();
  const deadlockOf = (shouldStop: () => boolean) =>
    run.result({ shouldStop }).checks.find(({ name }) => name === "no-deadlock")!;

  it("is unknown if the evaluation is stopped", () => {
    expect(deadlockOf(() => true)).toMatchObject({
      verdict: "unknown",
      why: "the check did not finish because the evaluation was interrupted or reached its time limit",
    });
  });

  it("is found in a linear number of steps", () => {
    // The budget polls once in 4,096 steps. Searching all blocked holders after each change takes millions of steps.
    let polls = 0;
    expect(deadlockOf(() => ++polls > 100).why).toMatch(/^deadlock at .*: pool p of s1 → pool p of s1 /);
  });
});

describe.each([
  ["queue", "q: { program: queue, consumer: s }"],
  ["stream", "q: { program: stream, partitions: 1, consumerGroups: { g: { consumer: s } } }"],
])("a saga that has ended while a %s redelivers its message", (kind, broker) => {
  const sagaWith = (undo: string, options = "", compensation = "b.undo") =>
    check(
      "saga-atomicity",
      [
        broker,
        `s: { ${options} endpoints: { e: { saga: o, onCompensationFailure: stop, steps: [{ call: b.do, compensate: ${compensation} }, c] } } }`,
        `b: { endpoints: { do: { serviceTime: 10ms }, undo: { ${undo} } } }`,
        "c: { serviceTime: 5ms, errorRate: 100% }",
        "refunds: { program: queue, consumer: b }",
      ],
      "q",
      "",
      "{}",
      "2s",
    );
  const FAILS = "serviceTime: 10ms, errorRate: 100%";

  it("counts as rolled back", () => {
    const result = sagaWith("serviceTime: 10ms");
    expect(result).toMatchObject({ verdict: "valid", why: "1 saga: 0 completed, 1 rolled back" });
    expect(result.stuckSagas).toBeUndefined();
  });

  it("is a violation if a step was not compensated", () => {
    const { verdict, why } = sagaWith(FAILS);
    expect(verdict).toBe("invalid");
    expect(why).toContain("step 1 (b.do) took effect and was not compensated");
  });

  it("is unknown if the saga could run again after its key expires", () => {
    const { verdict, why } = sagaWith(FAILS, "idempotencyTtl: 3s,");
    expect(verdict).toBe("unknown");
    expect(why).toMatch(/could run the saga again after `idempotencyTtl` expires$/);
  });

  it("is unknown only while some replica has not run the saga", () => {
    // The queue tries both replicas, but the stream's partition stays with one of them.
    const { verdict, why } = sagaWith(FAILS, "replicas: 2,");
    expect(verdict).toBe(kind === "queue" ? "invalid" : "unknown");
    expect(why).toMatch(kind === "queue" ? /is not atomic$/ : /could run the saga again on another replica$/);
  });

  it("is not judged while its own compensation is in a queue", () => {
    expect(sagaWith(FAILS, "", "refunds.undo").why).toMatch(/1 of 1 saga is stuck$/);
  });
});

it("limits a passed check to the simulated time if a limit stops the run", () => {
  const { summary, checks } = resultOf(
    open(`lightcone: 2
title: T
services: { s: { locks: { m: {} }, endpoints: { e: { lock: m, serviceTime: 1s } } } }
clients: { u: { calls: s, rate: 1000/s } }
checks: [no-deadlock]
run: { until: 10s, limits: { events: 50 } }`),
  );
  expect([summary, ...summary.others].map(({ status, title }) => `${status}: ${title}`)).toEqual(
    expect.arrayContaining([
      "unknown: Stopped early",
      "unknown: No deadlock until the run stopped",
      "unknown: No request completed",
    ]),
  );
  expect(checks[0]!.why).toMatch(/^up to .*, when the run stopped: /);
});
