import { describe, expect, it } from "vitest";
import { callPolicy, callsInFlight } from "../../src/rpc/index.ts";
import { Cluster } from "../../src/runtime/index.ts";
import { Trace } from "../../src/kernel/index.ts";
import type { ClientState } from "../../src/workloads/client.ts";
import { collectResponses, metricsOf, runOf, script } from "../services/harness.ts";

it.each([false, true])(
  "a circuit breaker without half-open calls closes after its open duration (lazyHalfOpen: %s)",
  (whenAsked) => {
    const policy = `policy: { timeout: 50ms, circuitBreaker: { consecutiveFailures: 1, openDuration: 1500ms, halfOpenCalls: 0, compat: { lazyHalfOpen: ${whenAsked} } } }`;
    const clients = script(["read: a", "read: b", "read: c", "read: d"], policy);
    expect(
      collectResponses("s: { serviceTime: 0 }", clients, "faults: [{ at: 900ms, pause: s, for: 300ms }]"),
    ).toEqual([
      ["a", 1050, "timeout"],
      ["b", 2000, "circuit-open"],
      ["c", 3000],
      ["d", 4000],
    ]);
  },
);

describe.each(["random", "sticky"])("hedging with target %s", (target) => {
  it.each([3, 5])("reaches the only live replica out of %i with one attempt per replica", (count) => {
    const down = Array.from({ length: count - 1 }, (_, index) => `s${index + 1}`).join(", ");
    const policy = `{ timeout: 100ms, hedging: { delay: 10ms, maxAttempts: ${count} } }`;
    const clients = `p: { calls: s, rate: 100/s, maxOperations: 100, mix: { read: 1 }, target: ${target}, policy: ${policy} }`;
    const services = `s: { serviceTime: 0, replicas: ${count} }`;
    const found = metricsOf(
      ["operations-ok", "requests"],
      services,
      clients,
      `faults: [{ at: 0s, crash: [${down}] }]`,
    );
    expect(found).toEqual([100, 100]);
  });
});

it.each(["", ", order: [bulkhead, retry]"])(
  "a call leaves a bulkhead's queue after its timeout%s",
  (order) => {
    const clients = script(
      ["read: a", "read: b"],
      `policy: { bulkhead: { maxConcurrent: 1, queueSize: 1, queueTimeout: 300ms }${order} }`,
    );
    expect(collectResponses("s: { serviceTime: 5s }", clients)).toEqual([
      ["b", 2300, "bulkhead-full"],
      ["a", 6000],
    ]);
  },
);

describe("a timeout around a bulkhead", () => {
  const policy = (settings: string): string => `policy: { ${settings}, order: [timeout, bulkhead] }`;

  it("grows with each attempt", () => {
    const clients = script(
      ["read: a"],
      policy(
        "timeout: 100ms, timeoutMultipliers: [1, 4], retry: { initialBackoff: 1ms, jitter: 100% }, bulkhead: 1",
      ),
    );
    expect(collectResponses("s: { concurrency: 9, serviceTime: constant(300ms) }", clients)).toEqual([
      ["a", 1401],
    ]);
  });

  it.each([
    ["600ms", ["b", 4000]],
    ["300ms", ["b", 2300, "bulkhead-full"]],
  ])("is independent of a queue timeout of %s", (wait, expected) => {
    const clients = script(
      ["read: a", "read: b"],
      policy(`timeout: 9s, bulkhead: { maxConcurrent: 1, queueSize: 1, queueTimeout: ${wait} }`),
    );
    expect(collectResponses("s: { serviceTime: constant(1500ms) }", clients)).toContainEqual(expected);
  });
});

it("a retry joins the back of a bulkhead's queue", () => {
  // b waits from 2 s to 3.2 s and again from 3.3 s. When a completes at 3.5 s, c has been waiting since 3 s.
  const retry = "retry: { maxAttempts: 2, initialBackoff: 100ms, jitter: 100%, retryOn: [bulkhead-full] }";
  const clients = script(
    ["read: a", "read: b", "read: c"],
    `policy: { bulkhead: { maxConcurrent: 1, queueSize: 9, queueTimeout: 1200ms }, ${retry} }`,
  );
  expect(collectResponses("s: { serviceTime: constant(2500ms) }", clients)).toEqual([
    ["a", 3500],
    ["b", 4500, "bulkhead-full"],
    ["c", 6000],
  ]);
});

describe.each(["circuitBreaker, rateLimit", "circuitBreaker, retry", "circuitBreaker, rateLimit, retry"])(
  "with order [%s]",
  (order) => {
    it.each([
      [false, "client-rate-limited"],
      [true, "circuit-open"],
    ])("a breaker counts rejections by the rate limit: %s", (countsFull, error) => {
      const policy = `policy: { rateLimit: 1/min, retry: {}, circuitBreaker: { consecutiveFailures: 1, compat: { countLocalRejections: ${countsFull} } }, order: [${order}] }`;
      expect(
        collectResponses("s: { serviceTime: 0 }", script(["read: a", "read: b", "read: c"], policy)).at(-1),
      ).toEqual(["c", 3000, error]);
    });
  },
);

it("a circuit breaker without half-open calls stays open longer each time it opens", () => {
  const policy =
    "policy: { timeout: 50ms, circuitBreaker: { consecutiveFailures: 1, openDuration: [500ms, 5s], halfOpenCalls: 0 } }";
  const responses = collectResponses(
    "s: { serviceTime: constant(100ms) }",
    script(["read: a", "read: b", "read: c"], policy),
  );
  expect(responses.map(([, , error]) => error)).toEqual(["timeout", "timeout", "circuit-open"]);
});

describe("adaptive throttling", () => {
  const counts = (policy: string): (number | null)[] =>
    metricsOf(
      ["operations-ok", "requests"],
      "s: { concurrency: 999, serviceTime: constant(1s) }",
      `p: { calls: s, rate: 100/s, maxOperations: 300, mix: { read: 1 }, policy: { adaptiveThrottling: {}, ${policy} } }`,
    );

  it.each(["", "hedging: { delay: 1ms, maxAttempts: 3 }"])(
    "rejects nothing while a slow server accepts everything { %s }",
    (policy) => {
      expect(counts(policy)[0]).toBe(300);
    },
  );

  it.each(["timeout", "deadline"])("counts a %s as a rejection", (key) => {
    // Request n is sent with probability 1/n: about 6 of 300.
    expect(counts(`${key}: 1ms`)[1]).toBeLessThan(20);
  });
});

it.each<[Parameters<typeof callPolicy.parse>[0], string]>([
  [{ rateLimit: { rate: "1.5/s", algorithm: "sliding-log" } }, "such as 3/2s"],
  [{ preset: "rate-limiter-flexible" }, "requires `rate`"],
  [{ preset: "kafkajs", retry: { multiplier: "linear" } }, "`multiplier` must be a number"],
  [{ circuitBreaker: { consecutiveFailures: 5, window: 3 } }, "never opens"],
])("rejects the policy %j", (policy, problem) => {
  expect(callPolicy.safeParse(policy).error?.issues[0]?.message).toContain(problem);
});

it("a call with 20,000 attempts can be checkpointed and hashed", () => {
  const clients = script(["write: [x, 1]"], "policy: { preset: failover, timeout: 1ms, deadline: 1h }");
  const { cluster } = runOf(
    "s: { program: single-node, nodes: 1 }",
    clients,
    "faults: [{ at: 0s, crash: s }]",
    "21s",
  );
  const restored = Cluster.restore(cluster.spec, "1", cluster.checkpoint(), new Trace("off"));
  expect(callsInFlight((restored.nodes[1]!.state as ClientState).rpc)).toMatchObject([{ attempts: 20_001 }]);
  expect(restored.stateHash()).toBe(cluster.stateHash());
});
