import { collectResponses, script } from "../../harness.ts";
import { open } from "../../../scenario/open.ts";
import { createRun } from "../../../../src/scenario/index.ts";
import { describe, expect, it } from "vitest";
import { cancelAfter, simulate } from "./harness.ts";

const go = (steps: string, options = ""): string => `${options}${options && ", "}endpoints: { go: ${steps} }`;
const every = (count: number, ms: number): string[] =>
  Array.from({ length: count }, (_, index) => `${index * ms} go`);

describe("an endpoint", () => {
  it.each([
    [
      "spends service time before, between and after calls",
      "[{ serviceTime: 1ms }, fast, { serviceTime: 2ms }, fast, { serviceTime: 4ms }]",
      "ok 27",
    ],
    ["waits for the slowest branch", "{ parallel: [fast, slow, [fast, fast]] }", "ok 100"],
    ["runs nested steps in sequence", "[{ steps: [fast, { steps: fast }] }, fast]", "ok 30"],
    ["runs 250 parallel branches", `{ parallel: [${Array(250).fill("fast").join()}] }`, "ok 10"],
    ["repeats a step in sequence", "{ call: fast, repeat: 7 }", "ok 70"],
    ["repeats a step with bounded concurrency", "{ call: fast, repeat: 7, concurrency: 3 }", "ok 30"],
    [
      "repeats a step with more concurrent runs than one event can start",
      "{ call: fast, repeat: 700, concurrency: 350 }",
      "ok 20",
    ],
    ["repeats a step in batches", "{ call: fast, repeat: 7, batch: 3 }", "ok 30"],
    ["repeats batches concurrently", "{ call: fast, repeat: 7, batch: 3, concurrency: 2 }", "ok 20"],
    ["repeats 10,000 times", "{ serviceTime: 1ms, repeat: 10000 }", "ok 10000"],
    ["repeats a step that takes no time", "{ errorRate: 0%, repeat: 10000 }", "ok 0"],
    [
      "skips a step of probability 0",
      "[{ call: slow, probability: 0% }, { call: fast, probability: 100% }]",
      "ok 10",
    ],
    ["fails after the service time", "[{ serviceTime: 3ms, errorRate: 100% }, fast]", "fail 3 internal"],
    ["stops repeating at the first failure", "{ call: broken, repeat: 5 }", "fail 5 internal"],
    ["fails as soon as one branch fails", "{ parallel: [broken, { serviceTime: 50ms }] }", "fail 5 internal"],
    ["continues after an optional step fails", "[{ call: broken, optional: true }, fast]", "ok 15"],
    ["falls back", "{ call: broken, fallback: [fast, fast] }", "ok 25"],
    ["does not fall back after a success", "{ call: fast, fallback: slow }", "ok 10"],
    ["fails if the fallback also fails", "{ call: broken, fallback: broken }", "fail 10 internal"],
    ["applies a call's own policy", "{ call: slow, policy: { timeout: 30ms }, fallback: fast }", "ok 40"],
  ])("%s", (_what, steps, response) => {
    expect(simulate({ s: go(steps) })).toMatchObject({ responses: [response], leaks: [] });
  });

  it("applies the service's `serviceTime` and `errorRate` before its own steps", () => {
    expect(simulate({ s: go("fast", "serviceTime: 3ms") }).responses).toEqual(["ok 13"]);
    expect(simulate({ s: go("fast", "serviceTime: 3ms, errorRate: 100%") }).responses).toEqual([
      "fail 3 internal",
    ]);
  });

  it("can call back into its own service", () => {
    const { responses } = simulate({
      s: "concurrency: 2, endpoints: { go: b.relay, back: { serviceTime: 7ms } }",
      others: "b: { endpoints: { relay: [{ serviceTime: 1ms }, s.back] } }",
    });
    expect(responses).toEqual(["ok 8"]);
  });

  it("spends `serviceTimePerItem` on each item of a batch", () => {
    const { received } = simulate({
      s: go("{ call: b, repeat: 7, batch: 3 }"),
      others: "b: { endpoints: { get: { serviceTime: 10ms, serviceTimePerItem: 1ms } } }",
    });
    expect(received("b").map((line) => line.split(" ")[1])).toEqual(["0-13", "13-26", "26-37"]);
  });

  it("applies `errorRate` in a service without `endpoints`", () => {
    const { responses } = simulate({ s: go("b"), others: "b: { serviceTime: 2ms, errorRate: 100% }" });
    expect(responses).toEqual(["fail 2 internal"]);
  });

  it("draws `probability` and `errorRate` for each request", () => {
    const { received, stateOf } = simulate({
      s: go("[{ call: fast, probability: 25% }, { errorRate: 50% }]"),
      requests: every(100, 20),
    });
    // Three standard deviations of the binomial distributions.
    expect(Math.abs(received("fast").length - 25)).toBeLessThan(13);
    expect(Math.abs(stateOf().failed - 50)).toBeLessThan(15);
  });
});

describe("a failure", () => {
  it.each(["calls: d", "endpoints: { go: d }", "endpoints: { go: { parallel: [d, { serviceTime: 0ms }] } }"])(
    "passes on the Retry-After of a throttled call from { %s }",
    (options) => {
      const responses = collectResponses(
        `s: { serviceTime: 0ms, policy: {}, ${options} }\nd: { serviceTime: 0ms, rateLimit: 1/5s }`,
        script(
          ["write: [x, 1]", "write: [y, 1]"],
          "policy: { retry: { maxAttempts: 2, initialBackoff: 1ms } }",
        ),
      );
      expect(responses).toEqual([
        ["x", 1000],
        ["y", 6000],
      ]);
    },
  );

  it.each([
    ["after a read", "[db.read, broken, db.write]", "fail"],
    ["after a write", "[db.write, broken]", "info"],
    ["after a write in another branch", "{ parallel: [db.write, broken] }", "info"],
    ["while a branch may still write", "{ parallel: [[{ serviceTime: 9ms }, db.write], broken] }", "info"],
    [
      "while a branch only reads",
      "[{ parallel: [[{ serviceTime: 9ms }, db.read], broken] }, db.write]",
      "fail",
    ],
    ["after an idempotent step", "[{ errorRate: 0%, idempotent: true }, broken]", "info"],
  ])("%s has the right outcome", (_what, steps, type) => {
    expect(simulate({ s: go(steps) })).toMatchObject({ responses: [`${type} 5 internal`], leaks: [] });
  });

  it.each([
    ["[db.read, slow]", "info"],
    ["[db.read, slow.read]", "fail"],
    ["{ readOnly: true, steps: [db.read, slow] }", "fail"],
  ])(
    "of a request to %s is `%s` after a timeout, because a read does not make other calls safe",
    (steps, type) => {
      const { responses } = simulate({ s: go(steps), policy: "{ timeout: 50ms }" });
      expect(responses).toEqual([`${type} 50 timeout`]);
    },
  );

  it("is indeterminate after a timeout unless the callee is `readOnly`", () => {
    const responses = [true, false].flatMap(
      (readOnly) =>
        simulate({
          s: go("[{ call: b, policy: { timeout: 5ms } }, db.write]"),
          others: `b: { endpoints: { get: { serviceTime: 9ms, readOnly: ${readOnly} } } }`,
        }).responses,
    );
    expect(responses).toEqual(["fail 5 timeout", "info 5 timeout"]);
  });

  it("cancels the other branches only if the service is `cancellable`", () => {
    const steps = "{ parallel: [broken, [slow.read, slow.read]] }";
    const policy = "policy: { propagateCancellation: true }";
    expect(simulate({ s: go(steps, policy) }).received("slow")).toEqual(["read 0-100", "read 100-200"]);
    expect(simulate({ s: go(steps, `${policy}, cancellable: true`) }).received("slow")).toEqual([
      "read 0-5 canceled",
    ]);
  });

  it("in a concurrent `repeat` prevents further runs from starting", () => {
    expect(
      simulate({ s: go("{ call: broken, repeat: 9, concurrency: 2 }") }).received("broken"),
    ).toHaveLength(2);
  });
});

describe("a degraded response", () => {
  it("is counted at every service that it passes through", () => {
    const { stateOf } = simulate({
      s: go("{ parallel: [b, fast] }"),
      others: "b: { endpoints: { get: { call: broken, optional: true } } }",
    });
    expect([stateOf().degraded, stateOf("b").degraded]).toEqual([1, 1]);
  });
});

describe("keys", () => {
  const read = (step: string, key: string): unknown[] =>
    simulate({
      s: `endpoints: { go: ${step}, get: db.read }`,
      requests: ["0 go", "10 go", `20 get ${key}`],
    }).values;

  it("default to the request's key, and can be fixed or random", () => {
    expect(read("{ update: db }", "x")).toEqual([2]);
    expect(read("[{ update: db, key: total }, { update: db }]", "total")).toEqual([2]);
    expect(read("[{ update: db, key: total }, { update: db }]", "x")).toEqual([2]);
    expect(read("{ steps: { update: db, keys: 1 }, key: other }", "x")).toEqual([2]);
  });

  it("are chosen differently with each seed", () => {
    const scenario = open(`lightcone: 2
title: Keys
services: { s: { endpoints: { get: { keys: 50, cache: 1h, call: db.read } } }, db: { program: single-node } }
clients: { u: { calls: s, count: 1, rate: 10/s, arrivals: constant } }
run: { until: 5s }
metrics: [hit-ratio of s]`);
    const ratios = Array.from({ length: 40 }, (_, seed) => {
      const run = createRun(scenario, { seed: String(seed) });
      run.advance();
      return run.result().metrics["hit-ratio of s"]!;
    });
    // 50 draws from 50 keys miss 50 × (1 − 0.98^50) times on average. The standard error of the mean is 0.007.
    expect(ratios.reduce((sum, ratio) => sum + ratio) / 40).toSatisfy(
      (mean: number) => Math.abs(mean - 0.364) < 3 * 0.007,
    );
    expect(new Set(ratios).size).toBeGreaterThan(5);
  });

  it("differ between the items of a repeated step", () => {
    const s = go("{ call: fast, lock: m, repeat: 3, concurrency: 3 }", "locks: { m: { perKey: true } }");
    expect(simulate({ s, requests: ["0 go"] }).responses).toEqual(["ok 10"]);
    expect(read("{ update: db, repeat: 3 }", "x")).toEqual([null]);
  });

  it("revert to the request's key in the fallback of a repeated step", () => {
    const { values } = simulate({
      s: "endpoints: { go: { update: db }, get: { call: broken, repeat: 2, fallback: db.read } }",
      requests: ["0 go", "10 get"],
    });
    expect(values).toEqual([1]);
  });
});

describe("slots", () => {
  const steps = "[{ serviceTime: 2ms }, fast, { serviceTime: 3ms }]";

  it("are shared by all endpoints", () => {
    const s = "endpoints: { go: { serviceTime: 10ms }, other: { serviceTime: 1ms } }";
    expect(simulate({ s, requests: ["0 go", "1 other"] }).responses).toEqual(["ok 10", "ok 11"]);
  });

  it("are held during calls only with `blocking`", () => {
    const requests = every(2, 1);
    expect(simulate({ s: go(steps), requests }).responses).toEqual(["ok 15", "ok 30"]);
    expect(simulate({ s: go(steps, "blocking: false"), requests }).responses).toEqual(["ok 15", "ok 18"]);
  });

  it("are given to a running request's next step before a new request", () => {
    const { responses } = simulate({
      s: `blocking: false, endpoints: { go: ${steps}, long: { serviceTime: 20ms } }`,
      requests: ["0 go", "1 long", "3 long"],
    });
    expect(responses).toEqual(["ok 22", "ok 25", "ok 45"]);
  });

  it.each([
    ["concurrency: 1", "ok 10"],
    ["cores: 1", "ok 30"],
    ["cores: 2", "ok 15"],
    ["blocking: false, concurrency: 2", "ok 20"],
  ])("limit parallel work with %s", (options, response) => {
    const s = go("{ serviceTime: 10ms, repeat: 3, concurrency: 3 }", options);
    expect(simulate({ s }).responses).toEqual([response]);
  });

  it("are given to waiting steps when `concurrency` increases", () => {
    const { responses } = simulate({
      s: go("{ serviceTime: 10ms, repeat: 3, concurrency: 3 }", "blocking: false"),
      faults: "{ at: 4ms, reconfigure: s, to: { concurrency: 3 } }",
    });
    expect(responses).toEqual(["ok 14"]);
  });
});

describe("an endpoint under faults", () => {
  it("gets a reconfigured service time, also after a restart", () => {
    const { responses } = simulate({
      s: go("fast"),
      requests: ["10 go", "100 go"],
      faults: "{ at: 1ms, reconfigure: s, to: { serviceTime: 5ms } }, { at: 50ms, crash: s, for: 10ms }",
    });
    expect(responses).toEqual(["ok 25", "ok 115"]);
  });

  it("does no work during a pause", () => {
    const s = go("[{ serviceTime: 10ms }, fast]");
    expect(simulate({ s, faults: "{ at: 5ms, pause: s, for: 100ms }" }).responses).toEqual(["ok 120"]);
  });

  it("makes no call after the deadline", () => {
    const { received } = simulate({
      s: go("[fast, { serviceTime: 20ms }, fast]"),
      policy: "{ timeout: 25ms, propagateDeadline: true }",
    });
    expect([received("fast"), received("s")]).toEqual([["write 0-10"], ["go 0-30 deadline-exceeded"]]);
  });

  it("does not fall back when it is canceled", () => {
    const { received, leaks } = simulate({
      s: go("{ parallel: [slow, { serviceTime: 1s }], fallback: fast }", "cancellable: true"),
      policy: cancelAfter(30),
    });
    expect([received("slow"), received("fast"), leaks]).toEqual([["write 0-30 canceled"], [], []]);
  });

  it("keeps a node from scaling to zero while a branch still runs", () => {
    const steps = "{ parallel: [broken, [slow.read, { serviceTime: 1ms }]] }";
    const { responses } = simulate({
      s: go(steps, "coldStart: 20ms"),
      requests: ["0 go", "50 go", "500 go"],
    });
    expect(responses).toEqual(["fail 25 internal", "fail 55 internal", "fail 525 internal"]);
  });
});
