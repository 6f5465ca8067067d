import { describe, expect, it } from "vitest";
import { callPolicy } from "../../src/rpc/index.ts";
import { retryBackoffUs } from "../../src/rpc/policy/retry.ts";
import { RpcClientHarness } from "./rpc-client-harness.ts";

const withPolicy = (policy: unknown): RpcClientHarness => new RpcClientHarness(policy);
const retry = { maxAttempts: 3, initialBackoff: "100us", multiplier: 2, jitter: "100%" };
const failed = { session: 4, id: 1, outcome: "fail", error: "internal" } as const;

describe("a call with a policy", () => {
  it("is sent once if the policy has no retries", () => {
    const lone = withPolicy({ timeout: "100us" });
    lone.begin("read");
    expect(lone.fire("timeout")).toMatchObject({ type: "fail", error: "timeout" });
    expect(lone.receivers()).toEqual([0]);
    expect([...lone.timers]).toEqual([]);
  });

  it("is retried with exponential backoff and ends with the last error", () => {
    const lone = withPolicy({ retry });
    lone.begin("write");
    expect(lone.receive(0, { ...failed, attempt: 1 })).toBeUndefined();
    expect([...lone.timers]).toEqual([["backoff 0", 100]]);
    lone.fire("backoff");
    lone.receive(1, { ...failed, attempt: 2 });
    expect([...lone.timers]).toEqual([["backoff 0", 200]]);
    lone.fire("backoff");
    expect(lone.receive(2, { ...failed, attempt: 3 }), "each attempt certainly did nothing").toMatchObject({
      type: "fail",
      error: "internal",
    });
    expect(lone.requests().map(({ attempt }) => attempt)).toEqual([1, 2, 3]);
    expect(lone.layers.counts).toMatchObject({ attempts: 3, retries: 2 });
  });

  it("applies the configured jitter to its backoff", () => {
    const waitsOf = (jitter: string, maxBackoff = "20s"): number[] => {
      const policy = callPolicy.parse({
        retry: { initialBackoff: "10ms", multiplier: 3, jitter, maxBackoff },
      });
      return [0, 0.5, 0.999].map((spread) => retryBackoffUs(policy.retry!, 2, false, 20_000, spread, 0));
    };
    expect(waitsOf("50%..100%")).toEqual([15_000, 22_500, expect.closeTo(29_985)]);
    // −ln(1 − u) × 30 ms.
    expect(waitsOf("exponential")).toEqual([0, expect.closeTo(20_794.4, 1), expect.closeTo(207_232.7, 1)]);
    expect(waitsOf("decorrelated"), "from the first wait to three times the last").toEqual([
      10_000,
      35_000,
      expect.closeTo(59_950),
    ]);
    expect(waitsOf("decorrelated", "30ms")).toEqual([10_000, 30_000, 30_000]);
  });

  it("adds additiveJitter to a backoff with compoundJitter", () => {
    const policy = callPolicy.parse({
      retry: {
        initialBackoff: "10ms",
        multiplier: 2,
        jitter: "100%",
        compoundJitter: true,
        additiveJitter: "4ms",
      },
    });
    expect(retryBackoffUs(policy.retry!, 2, false, 11_000, 0, 0.5)).toBe(2 * 11_000 + 2_000);
  });

  it("samples new jitter for each retry", () => {
    const lone = withPolicy({
      retry: { maxAttempts: 3, initialBackoff: "1s", multiplier: 1, jitter: "0%..100%" },
    });
    lone.begin("write");
    lone.receive(0, { ...failed, attempt: 1 });
    const first = lone.timers.get("backoff 0");
    lone.fire("backoff");
    lone.receive(1, { ...failed, attempt: 2 });
    expect([first, lone.timers.get("backoff 0")]).toEqual([expect.any(Number), expect.any(Number)]);
    expect(lone.timers.get("backoff 0")).not.toBe(first);
  });

  it("ignores a late response to an attempt that has timed out", () => {
    const lone = withPolicy({ timeout: "100us", retry });
    lone.begin("write");
    lone.fire("timeout");
    expect(lone.receive(0, { session: 4, id: 1, outcome: "ok", attempt: 1 })).toBeUndefined();
    lone.fire("backoff");
    expect(lone.receive(0, { session: 4, id: 1, outcome: "ok", attempt: 1 })).toBeUndefined();
    expect(lone.receive(1, { session: 4, id: 1, outcome: "ok", attempt: 2 })).toMatchObject({ type: "ok" });
  });

  it("is indeterminate if it is a write and any attempt got no response", () => {
    const lone = withPolicy({ timeout: "100us", retry: { ...retry, maxAttempts: 2 } });
    lone.begin("write");
    lone.fire("timeout");
    lone.fire("backoff");
    expect(lone.receive(1, { ...failed, attempt: 2 })).toMatchObject({ type: "info", error: "internal" });
  });

  it("ends at its deadline, even during backoff", () => {
    const lone = withPolicy({ deadline: "150us", retry });
    lone.begin("read");
    lone.localUs = 100;
    lone.receive(0, { ...failed, attempt: 1 });
    expect(lone.fire("timeout")).toMatchObject({ type: "fail", error: "timeout" });
    expect([lone.localUs, lone.timers.size]).toEqual([150, 0]);
  });

  it("honors the server's retry-after delay, or fails if it exceeds the maximum", () => {
    const busy = { ...failed, error: "throttled", attempt: 1 } as const;
    const patient = withPolicy({ retry: { ...retry, retryAfter: { maxExtra: "1ms" } } });
    patient.begin("read");
    patient.receive(0, { ...busy, retryAfterUs: 700 });
    expect([...patient.timers]).toEqual([["backoff 0", 700]]);
    const hasty = withPolicy({ retry: { ...retry, retryAfter: { max: "500us", onExceeded: "fail" } } });
    hasty.begin("read");
    expect(hasty.receive(0, { ...busy, retryAfterUs: 700 })).toMatchObject({ error: "throttled" });
  });

  it("propagates the remaining deadline to the server", () => {
    const lone = withPolicy({
      timeout: "100us",
      deadline: "150us",
      propagateDeadline: true,
      retry: { ...retry, initialBackoff: "20us" },
    });
    lone.begin("read");
    lone.fire("timeout");
    lone.fire("backoff");
    expect(lone.requests().map(({ deadlineUs }) => deadlineUs)).toEqual([100, 30]);
  });
});

describe("acceptLateResponses", () => {
  const late = { session: 4, id: 1, outcome: "ok", value: 3, attempt: 1 } as const;
  const afterTimeout = (): RpcClientHarness => {
    const lone = withPolicy({
      timeout: "100us",
      retry,
      acceptLateResponses: true,
      propagateCancellation: true,
    });
    lone.begin("read");
    lone.fire("timeout");
    return lone;
  };

  it("accepts a late success that arrives during a backoff", () => {
    const lone = afterTimeout();
    expect(lone.receive(0, late)).toMatchObject({ type: "ok", value: 3 });
    expect([lone.receivers(), lone.timers.size]).toEqual([[0], 0]);
  });

  it("accepts a late success that arrives during a retry, and cancels the retry", () => {
    const lone = afterTimeout();
    lone.fire("backoff");
    expect(lone.receive(0, late)).toMatchObject({ type: "ok", value: 3 });
    expect(lone.cancels.at(-1)).toMatchObject({ to: 1, attempt: 2 });
    expect(lone.receive(1, { ...late, attempt: 2 })).toBeUndefined();
  });

  it("ignores a late error", () => {
    const lone = afterTimeout();
    lone.fire("backoff");
    expect(lone.receive(0, { ...failed, attempt: 1 })).toBeUndefined();
    expect([...lone.timers]).toEqual([["timeout 0", 100]]);
  });
});

describe("the context of an upstream request", () => {
  const context = { untilUs: 500, cancels: true };

  it.each([
    [undefined, context, 500],
    [undefined, { untilUs: Infinity }, undefined],
    [true, context, 100],
    [false, context, undefined],
  ])("with propagateDeadline: %s and %o sends the deadline %s", (propagateDeadline, upstream, sentUs) => {
    const lone = withPolicy({ timeout: "100us", propagateDeadline });
    lone.begin("read", { context: upstream });
    expect(lone.requests().map(({ deadlineUs }) => deadlineUs)).toEqual([sentUs]);
  });

  it.each([
    [undefined, 500, "deadline-exceeded"],
    [false, 1000, "timeout"],
  ])("with propagateDeadline: %s ends a call after %d us with %s", (propagateDeadline, endUs, error) => {
    const lone = withPolicy({ deadline: "1ms", propagateDeadline });
    lone.begin("write", { context });
    expect(lone.fire("timeout")).toMatchObject({ type: "info", error });
    expect(lone.localUs).toBe(endUs);
  });

  it.each([
    [undefined, true, 1],
    [undefined, false, 0],
    [true, false, 1],
    [false, true, 0],
  ])(
    "with propagateCancellation: %s and cancels: %s sends %d cancellations",
    (propagateCancellation, cancels, count) => {
      const lone = withPolicy({ timeout: "100us", propagateCancellation });
      lone.begin("read", { context: { ...context, cancels } });
      lone.fire("timeout");
      expect(lone.cancels).toHaveLength(count);
    },
  );
});

describe("hedged requests", () => {
  const hedging = { delay: "50us", maxAttempts: 3 };

  it("go to other nodes until a response arrives, and the first response wins", () => {
    const lone = withPolicy({ hedging });
    lone.begin("read");
    lone.fire("timeout");
    lone.fire("timeout");
    expect(lone.receivers()).toEqual([0, 1, 2]);
    expect([...lone.timers]).toEqual([]);
    expect(lone.receive(1, { session: 4, id: 1, outcome: "ok", attempt: 2 })).toMatchObject({ type: "ok" });
    expect(lone.receive(0, { session: 4, id: 1, outcome: "ok", attempt: 1 })).toBeUndefined();
  });

  it("are sent immediately after a failure, and the call fails when the last one does", () => {
    const lone = withPolicy({ hedging });
    lone.begin("read");
    expect(lone.receive(0, { ...failed, attempt: 1 })).toBeUndefined();
    expect(lone.receive(1, { ...failed, attempt: 2 })).toBeUndefined();
    expect(lone.receivers()).toEqual([0, 1, 2]);
    expect(lone.receive(2, { ...failed, attempt: 3 })).toMatchObject({ type: "fail" });
  });
});

describe("policy layers", () => {
  it("reject a call immediately, without sending a request", () => {
    const lone = withPolicy({ circuitBreaker: { consecutiveFailures: 1, openDuration: "1ms" } });
    lone.begin("read");
    lone.receive(0, { ...failed, attempt: 1 });
    lone.receivers();
    lone.begin("read");
    expect(lone.receivers()).toEqual([]);
    expect(lone.takeResult()).toMatchObject({ type: "fail", error: "circuit-open" });
    expect([...lone.timers]).toEqual([]);
    lone.localUs = 1000;
    lone.begin("read");
    expect(lone.receivers()).toHaveLength(1);
  });

  it("admit a queued call to the bulkhead when another call ends", () => {
    const lone = withPolicy({ bulkhead: { maxConcurrent: 1, queueSize: 1, queueTimeout: "500us" } });
    lone.begin("read");
    lone.begin("read");
    lone.begin("read");
    expect(lone.receivers()).toHaveLength(1);
    expect(lone.takeResult()).toMatchObject({ error: "bulkhead-full" });
    lone.receive(0, { session: 4, id: 1, outcome: "ok", attempt: 1 });
    expect(lone.requests()).toMatchObject([{ session: 14, id: 2 }]);
  });

  it("reject a call that exceeds the bulkhead's queue timeout", () => {
    const lone = withPolicy({ bulkhead: { maxConcurrent: 1, queueSize: 1, queueTimeout: "500us" } });
    lone.begin("read");
    lone.begin("read");
    expect(lone.fire("timeout", 1)).toMatchObject({ type: "fail", error: "bulkhead-full" });
    expect(lone.layers).toMatchObject({ inFlight: 1, waiting: 0 });
  });

  it("count each attempt if inside the retry layer, and each call if outside it", () => {
    const circuitBreaker = { consecutiveFailures: 2, openDuration: "1s" };
    const failAll = (lone: RpcClientHarness): string => {
      lone.begin("read");
      for (const attempt of [1, 2]) {
        lone.receive(attempt - 1, { ...failed, attempt });
        if (attempt === 1) lone.fire("backoff");
      }
      return lone.layers.breaker!.state;
    };
    const twice = { ...retry, maxAttempts: 2 };
    expect(failAll(withPolicy({ retry: twice, circuitBreaker }))).toBe("open");
    expect(failAll(withPolicy({ retry: twice, circuitBreaker, order: ["circuitBreaker", "retry"] }))).toBe(
      "closed",
    );
  });

  it("allow retries only while the retry budget has enough tokens", () => {
    const lone = withPolicy({ retry, retryBudget: { maxTokens: 7, retryCost: 5 } });
    lone.begin("read");
    lone.receive(0, { ...failed, attempt: 1 });
    lone.fire("backoff");
    expect(lone.receive(1, { ...failed, attempt: 2 })).toMatchObject({ type: "fail" });
    expect(lone.layers).toMatchObject({ counts: { retryBudget: 1 }, budget: { tokens: 2 } });
  });
});
