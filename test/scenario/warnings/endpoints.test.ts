import { expect, it } from "vitest";
import {
  createRun,
  findSkippedFaults,
  untriggeredSettings,
  warningsOf,
} from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

function scenarioOf(s: string, clients = "rate: 10/s", others = "b: { serviceTime: 1ms }") {
  return open(`lightcone: 2
title: T
services:
  s: { ${s} }
  ${/\b(b|db)\b/.test(s) ? others : ""}
clients:
  c: { calls: s, ${clients} }
run: { until: 2s }`);
}

const PARALLEL_WORK = "endpoints: { go: { serviceTime: 1ms, repeat: 4, concurrency: 4 } }";

it.each<[string, string, string?, string?]>([
  [
    "`forwardSession` with a store behind a load balancer",
    "forwardSession: true, calls: b",
    "rate: 10/s",
    "b: { program: load-balancer, calls: db }\n  db: { program: single-node, nodes: 1 }",
  ],
  ["`cancellable` with branches", "cancellable: true, endpoints: { go: { parallel: [b, b] } }"],
  [
    "`concurrency` if a single client's request has parallel branches",
    `blocking: false, concurrency: 4, ${PARALLEL_WORK}`,
    "thinkTime: 1ms, policy: { preset: failover, timeout: 9s, deadline: 9s }",
  ],
  [
    "queue settings if parallel branches can fill the slots",
    `blocking: false, concurrency: 2, maxInFlight: 2, queueTimeout: 1s, ${PARALLEL_WORK}`,
  ],
  ["`cores` with parallel branches", `cores: 1, ${PARALLEL_WORK}`],
  [
    "`concurrency` if timed-out requests can overlap",
    "concurrency: 4, endpoints: { go: { serviceTime: 1s } }",
    "thinkTime: 1ms",
  ],
  [
    "disk settings in a service with a saga",
    "disk: { fsyncLatency: 1ms }, idempotencyTtl: 1s, endpoints: { go: { saga: o, steps: b } }",
  ],
  [
    "a cache that is read only by a write endpoint",
    "endpoints: { go: [b.read, db.write] }",
    "rate: 10/s",
    "b: { program: cache, calls: db, ttl: 1s }\n  db: { program: single-node }",
  ],
  [
    "`only: reads` if the reads come from an `update` step",
    "endpoints: { go: { update: b } }",
    "rate: 10/s",
    "b: { calls: [{ to: db, only: reads }, { to: db, only: writes }] }\n  db: { program: single-node }",
  ],
])("does not warn about %s", (_what, s, clients, others) => {
  expect(warningsOf(scenarioOf(s, clients, others))).toEqual([]);
});

it.each([
  ["pools: { p: 1 }, endpoints: { go: b }", "pools.p` has no effect: no step has `pool: p`."],
  ["locks: { m: {} }, endpoints: { go: b }", "locks.m` has no effect: no step has `lock: m`."],
  [
    "idempotencyTtl: 1s, endpoints: { go: b }",
    "idempotencyTtl` has no effect: no step is `idempotent` or a `saga`.",
  ],
  [
    "forwardSession: true, endpoints: { go: b }",
    "forwardSession` has no effect: the service has no `calls`.",
  ],
  [
    "forwardSession: true, calls: b",
    "forwardSession` has no effect: no call reaches a store, except through a queue or stream.",
  ],
  [
    "policy: {}, policies: { b: {} }, endpoints: { go: b }",
    "policy` has no effect: no call of this service uses it.",
  ],
  [
    "blocking: false, endpoints: { go: { serviceTime: 1ms } }",
    "blocking` has no effect: the service makes no calls.",
  ],
  [
    "endpoints: { go: [{ serviceTime: 1ms, optional: true }] }",
    "endpoints.go[0].optional` has no effect: this step cannot fail.",
  ],
  [
    "endpoints: { go: { serviceTime: 1ms, keys: 5 } }",
    "endpoints.go.keys` has no effect: this step uses no key.",
  ],
  [
    "endpoints: { go: { call: b, repeat: 4, batch: 4, concurrency: 2 } }",
    "endpoints.go.concurrency` has no effect: the step runs only once.",
  ],
  [
    "endpoints: { go: { call: b, cache: { ttl: 1s, refreshAhead: 100% } } }",
    "endpoints.go.cache.refreshAhead` has no effect: at 100%, the entry has already expired.",
  ],
  [
    "endpoints: { go: { saga: o, steps: b, retryInterval: 2s } }",
    "endpoints.go.retryInterval` has no effect: no step has `compensate`.",
  ],
  [
    "endpoints: { go: { saga: o, steps: [{ call: b, compensate: b }], compensateFailedStep: never } }",
    "endpoints.go.steps[0].compensate` has no effect: with `compensateFailedStep: never`, the last step is never undone.",
  ],
  [
    "replicas: 3, endpoints: { go: [b, { call: b, idempotent: true }] }",
    "endpoints.go[1].idempotent`: each of the 3 replicas keeps its own idempotency keys, so a retry or redelivery that reaches another replica runs again.",
  ],
  [
    "replicas: 2, endpoints: { go: { saga: o, steps: b } }",
    "endpoints.go.saga`: each of the 2 replicas keeps its own idempotency keys, so a retry or redelivery that reaches another replica runs again.",
  ],
])("warns about %s", (s, warning) => {
  expect(warningsOf(scenarioOf(s))).toEqual([`\`services.s.${warning}`]);
});

it.each([
  ["pools: { p: 1 }, endpoints: { go: { call: b, pool: p } }", ["pools.p"]],
  ["locks: { m: {} }, endpoints: { go: { call: b, lock: m } }", ["locks.m"]],
  ["pools: { p: 1 }, endpoints: { go: { call: b, pool: p, repeat: 2, concurrency: 2 } }", []],
  [
    "locks: { m: { acquireTimeout: 1s } }, endpoints: { go: { parallel: [{ call: b, lock: m }, { call: b, lock: m }] } }",
    ["locks.m.acquireTimeout"],
  ],
  ["policies: { b: { timeout: 1s } }, endpoints: { go: b }", ["policies.b.timeout"]],
  [`blocking: false, concurrency: 2, ${PARALLEL_WORK}`, []],
])("lists the settings that a run of %s never triggers", (s, settings) => {
  const scenario = scenarioOf(s, "script: [{ at: 0, client: c1, call: go }]");
  const run = createRun(scenario);
  run.advance();
  expect(untriggeredSettings(scenario, run.cluster, []).map(({ setting }) => setting)).toEqual(
    settings.map((setting) => `services.s.${setting}`),
  );
});

const CACHES_BATCH =
  'This cache of "b" treats the batch as one item, so its hits and invalidations can be wrong.';

it.each([
  ["{ program: cache, calls: db }", "services.b", CACHES_BATCH],
  ["{ endpoints: { read: { call: db.read, cache: 1s } } }", "services.b.endpoints.read.cache", CACHES_BATCH],
  [
    "{ locks: { l: { perKey: true } }, endpoints: { read: { call: db.read, lock: l } } }",
    "services.b.endpoints.read.lock",
    'This lock of "b" locks only that key, and does not exclude requests for the other items.',
  ],
])("warns about a batched call to %s", (b, path, effect) => {
  const warnings = (batch: number): string[] =>
    warningsOf(
      scenarioOf(
        `endpoints: { go: { call: b.read, repeat: 4, batch: ${batch} } }`,
        "rate: 10/s",
        `b: ${b}\n  db: { program: single-node, nodes: 1 }`,
      ),
    ).filter((warning) => warning.includes("`batch`"));
  expect(warnings(4)).toEqual([
    `\`${path}\`: a \`batch\` from "s.go" has one key for all its items. ${effect}`,
  ]);
  expect(warnings(1)).toEqual([]);
});

it.each([
  ["", ["the settings already have these values"]],
  ["errorRate: 10%,", []],
])(
  "reports a reconfiguration to an error rate of 0 only if the service has no rate of its own (%s)",
  (own, reasons) => {
    const scenario = open(`lightcone: 2
title: T
services:
  s: { ${own} endpoints: { go: { serviceTime: 1ms, errorRate: 50% } } }
clients:
  c: { calls: s, rate: 10/s }
faults: [{ at: 1s, reconfigure: s, to: { errorRate: 0% } }]
run: { until: 2s }`);
    const run = createRun(scenario);
    run.advance();
    expect(findSkippedFaults(scenario, "1", run.cluster)).toMatchObject(reasons.map((why) => ({ why })));
  },
);

it("warns if steps read a warm cache with keys of their own", () => {
  const warnings = (step: string) =>
    warningsOf(
      scenarioOf(
        `endpoints: { go: ${step} }`,
        "rate: 10/s",
        "b: { program: cache, calls: db, warm: true }\n  db: { program: single-node, nodes: 1 }",
      ),
    ).filter((warning) => warning.includes("warm"));
  expect(warnings("{ call: b.read, keys: 1000 }")).toEqual([
    expect.stringContaining('the steps of "s" choose start cold'),
  ]);
  expect(warnings("b.read")).toEqual([]);
});

it("warns that a store's `idempotency` does not cover `update` steps", () => {
  const store = "db: { program: single-node, nodes: 1, options: { idempotency: 1h } }";
  expect(warningsOf(scenarioOf("endpoints: { go: { update: db } }", "rate: 10/s", store))).toContainEqual(
    expect.stringContaining('"db" cannot deduplicate the `update` steps of "s"'),
  );
});
