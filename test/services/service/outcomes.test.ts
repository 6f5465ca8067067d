import { describe, expect, it, vi } from "vitest";
import { Cluster, type ClientReply } from "../../../src/runtime/index.ts";
import { collectResponses, metricsOf, outcomesOf, runOf, script } from "../harness.ts";

const DB = "db: { program: single-node, nodes: 1 }";

describe.each([
  "[db, { to: mail, only: writes }]",
  "[db, { to: mail, probability: 0% }]",
  "[db, mail]",
  "[mail, db]",
  "[[db, mail]]",
  "[[mail, db]]",
  "[db, front]",
])("a service with the calls %s", (calls) => {
  const services = `s: { serviceTime: 1ms, calls: ${calls} }\n${DB}\nmail: { serviceTime: 100ms }\nfront: { program: load-balancer, calls: mail }`;

  it("behaves like the store behind it", () => {
    const operations = ["read: x", "write: [x, 1]", "read: x", "cas: [x, 5, 6]", "cas: [x, 1, 2]", "read: x"];
    expect(outcomesOf(services, script(operations))).toEqual([
      "ok null",
      "ok 1",
      "ok 1",
      "fail [5,6]",
      "ok [1,2]",
      "ok 2",
    ]);
  });
});

it("makes no further calls after a failed cas", () => {
  const services = `s: { serviceTime: 1ms, calls: [db, mail] }\n${DB}\nmail: { serviceTime: 1ms }`;
  expect(metricsOf(["requests of mail"], services, script(["cas: [x, 5, 6]"]))).toEqual([0]);
});

it("returns the value of the last parallel call in the list, not of the slowest one", () => {
  const services = `s: { serviceTime: 0, calls: [[slow, db]] }\nslow: { serviceTime: 100ms, calls: other }\n${DB}\nother: { program: single-node, nodes: 1 }`;
  const writer = "w: { calls: db, count: [d], script: [{ at: 0s, client: d, write: [x, 1] }] }";
  expect(outcomesOf(services, `${script(["read: x"])}\n${writer}`)).toEqual(["ok 1", "ok 1"]);
});

describe("a write is indeterminate", () => {
  it.each([
    ["[db, mail]", "info 2"],
    ["[[db, mail]]", "info 2"],
    ["[mail, db]", "fail 2"],
  ])("if a call is rejected after another one may have had an effect: %s", (calls, outcome) => {
    const services = `s: { serviceTime: 1ms, calls: ${calls}, policy: {} }\n${DB}\nmail: { serviceTime: 1ms, rateLimit: 1/min }`;
    expect(outcomesOf(services, script(["write: [x, 1]", "write: [x, 2]", "read: x"]))).toEqual([
      "ok 1",
      outcome,
      "fail null",
    ]);
  });

  it("if one store applies a cas and another one does not", () => {
    const services = `s: { serviceTime: 0, calls: [db, other] }\n${DB}\nother: { program: single-node, nodes: 1 }`;
    const writer = "w: { calls: db, count: [d], script: [{ at: 0s, client: d, write: [x, 1] }] }";
    expect(outcomesOf(services, `${script(["cas: [x, 1, 2]"])}\n${writer}`)).toEqual(["ok 1", "info [1,2]"]);
  });

  it.each([
    [
      "a client with a policy",
      "",
      "policy: { timeout: 300ms, retry: { maxAttempts: 2, initialBackoff: 1ms } }",
    ],
    ["a client without one", "", "policy: { preset: failover, timeout: 300ms }"],
    [
      "a balancer",
      "s: { program: load-balancer, calls: app, policy: { preset: proxy, timeout: 300ms, retry: { maxAttempts: 2 } } }",
      "policy: {}",
    ],
  ])("if %s retries a cas that then fails because of its own first attempt", (_, front, settings) => {
    // The first attempt of the cas reaches the store immediately and then spends 2 s in `mail`.
    const app = `${front === "" ? "s" : "app"}: { serviceTime: 0, concurrency: 9, calls: [db, mail], policy: {} }`;
    const services = `${front}\n${app}\n${DB}\nmail: { serviceTime: 2s }`;
    const writer = "w: { calls: db, count: [d], script: [{ at: 0s, client: d, write: [x, 1] }] }";
    expect(outcomesOf(services, `${script(["cas: [x, 1, 2]"], settings)}\n${writer}`)).toEqual([
      "ok 1",
      "info [1,2]",
    ]);
  });
});

/**
 * Returns the outcome and error of each response that `s` sends. The caller has timed out by then, so its history does
 * not show them.
 */
function responsesOf(services: string, clients: string): string[] {
  const respond = vi.spyOn(Cluster.prototype, "send");
  runOf(services, clients);
  const sent = respond.mock.calls.filter(([from, , { kind }]) => from === 0 && kind === "Response");
  respond.mockRestore();
  return sent
    .map(([, , message]) => message as ClientReply)
    .map(({ outcome, error }) => `${outcome} ${error}`);
}

describe("a propagated deadline", () => {
  const policy = "policy: { deadline: 500ms, propagateDeadline: true }";

  it.each([
    ["[db, slow, db]", "info"],
    ["[{ to: slow, only: reads }, db]", "fail"],
  ])("that expires before a call of %s makes a write %s", (calls, outcome) => {
    const work = outcome === "fail" ? "600ms" : "0";
    const services = `s: { serviceTime: ${work}, calls: ${calls}, policy: {} }\n${DB}\nslow: { serviceTime: 600ms }`;
    expect(responsesOf(services, script(["write: [x, 1]"], policy))).toEqual([
      `${outcome} deadline-exceeded`,
    ]);
  });

  it("is reduced by the time that a request spends in a load balancer", () => {
    const services = (work: string): string =>
      `s: { program: load-balancer, serviceTime: 300ms, calls: app }\napp: { serviceTime: ${work}, calls: db }\ndb: { serviceTime: 0 }`;
    const reached = (work: string) =>
      metricsOf(["requests of db"], services(work), script(["read: x"], policy));
    expect([reached("199ms"), reached("200ms")]).toEqual([[1], [0]]);
  });
});

it("shares one bulkhead among the calls to the same system, unless a call has its own policy", () => {
  const concurrency = (calls: string): number => {
    const services = `s: { concurrency: 50, serviceTime: 0, calls: ${calls}, policy: { bulkhead: { maxConcurrent: 2, queueSize: 99 } } }\ndb: { concurrency: 99, serviceTime: 50ms }`;
    const clients = "p: { calls: s, count: 20, thinkTime: 0, mix: { read: 1 }, policy: {} }";
    return metricsOf(["in-flight mean of db from 1s"], services, clients, "", "3s")[0]!;
  };
  expect(concurrency("[db, db]")).toBe(2);
  expect(
    concurrency("[[db, { to: db, policy: { bulkhead: { maxConcurrent: 2, queueSize: 99 } } }]]"),
  ).toBeCloseTo(4, 1);
  expect(
    concurrency("[[db, { to: db, policy: { bulkhead: { maxConcurrent: 3, queueSize: 99 } } }]]"),
  ).toBeCloseTo(4, 1);
});

describe.each([
  "",
  "concurrency: 2, cores: 1,",
  "warmUp: { duration: 1s },",
  "coldStart: 0,",
  "pauses: { interval: 100ms, duration: 0 },",
])("cancellation with { %s }", (options) => {
  it("removes requests that are queued or in service", () => {
    const steps = [1000, 1010, 1020].map((ms) => `{ at: ${ms}ms, client: c, read: a }`).join(", ");
    const clients = `p: { calls: s, count: [c], policy: { timeout: 100ms, propagateCancellation: true }, script: [${steps}] }
q: { calls: s, count: [d], policy: {}, script: [{ at: 1200ms, client: d, read: b }] }`;
    expect(collectResponses(`s: { ${options} serviceTime: 1s, cancellable: true }`, clients).at(-1)).toEqual([
      "b",
      2200,
    ]);
  });
});

it("gives the CPU time of a canceled request to the others", () => {
  const clients = `${script(["read: a"], "policy: { timeout: 400ms, propagateCancellation: true }")}
q: { calls: s, count: [d], policy: {}, script: [{ at: 1s, client: d, read: b }] }`;
  // 400 ms at half speed, and the remaining 800 ms at full speed.
  expect(
    collectResponses("s: { concurrency: 2, cores: 1, serviceTime: 1s, cancellable: true }", clients).at(-1),
  ).toEqual(["b", 2200]);
});

it.each([
  ["10ms", [1, 0]],
  ["200ms", [0, 1]],
])(
  "attributes a drop to the shorter of a queueTimeout of %s and a shedding interval of 100ms",
  (patience, expected) => {
    const clients =
      "p: { calls: s, count: 2, policy: {}, script: [{ at: 1s, client: p1, read: a }, { at: 1s, client: p2, read: b }] }";
    const service = `s: { serviceTime: 1s, loadShedding: timeout, queueTimeout: ${patience} }`;
    expect(metricsOf(["requests-expired", "requests-shed"], service, clients)).toEqual(expected);
  },
);

it("warms up after a cold start while a request is running", () => {
  // The cold start takes 1 s, and 550 ms of the work is done during the 1 s warm-up.
  const service = "s: { serviceTime: 1s, coldStart: 1s, warmUp: { duration: 1s, initialSpeed: 10% } }";
  expect(collectResponses(service, script(["read: a"]))).toEqual([["a", 3450]]);
});

it("never samples a negative term in a sum of distributions", () => {
  const clients = "p: { calls: s, thinkTime: 100ms }";
  expect(
    metricsOf(["latency min"], "s: { serviceTime: '5ms + normal(1ms, 10ms)' }", clients, "", "5s"),
  ).toEqual([5]);
});

it("does not drop a late request for a call that it does not need", () => {
  const services = "s: { serviceTime: 1s, calls: { to: db, only: writes } }\ndb: {}";
  const clients = script(["read: a"], "policy: { timeout: 100ms, propagateDeadline: true }");
  expect(metricsOf(["requests-served", "requests-expired"], services, clients)).toEqual([1, 0]);
});
