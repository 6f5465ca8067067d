import { describe, expect, it } from "vitest";
import { callPolicy } from "../../src/rpc/index.ts";
import { retryBackoffUs } from "../../src/rpc/policy/retry.ts";
import { RpcClientHarness } from "./rpc-client-harness.ts";

type Written = Parameters<typeof callPolicy.parse>[0];

const withPolicy = (policy: Written): RpcClientHarness =>
  new RpcClientHarness({ policy: callPolicy.parse(policy) });
const retry = { maxAttempts: 3, initialBackoff: "100us", multiplier: 2, jitter: "100%" };
const failed = { session: 4, id: 1, outcome: "fail", error: "error" } as const;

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
      error: "error",
    });
    expect(lone.requests().map(({ attempt }) => attempt)).toEqual([1, 2, 3]);
    expect(lone.caller.layers!.counts).toMatchObject({ attempts: 3, retries: 2 });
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
    expect(lone.receive(1, { ...failed, attempt: 2 })).toMatchObject({ type: "info", error: "error" });
  });

  it("ends at its deadline, even during backoff", () => {
    const lone = withPolicy({ deadline: "150us", retry });
    lone.begin("read");
    lone.localUs = 100;
    lone.receive(0, { ...failed, attempt: 1 });
    lone.timers.set("timeout 0", 50);
    expect(lone.fire("timeout")).toMatchObject({ type: "fail", error: "timeout" });
    expect([...lone.timers]).toEqual([]);
  });

  it("honors the server's retry-after delay, or fails if it exceeds the maximum", () => {
    const busy = { ...failed, error: "throttled", attempt: 1 };
    const patient = withPolicy({ retry: { ...retry, retryAfter: { maxExtra: "1ms" } } });
    patient.begin("read");
    patient.receive(0, { ...busy, retryAfterUs: 700 });
    expect([...patient.timers]).toEqual([["backoff 0", 700]]);
    const hasty = withPolicy({ retry: { ...retry, retryAfter: { max: "500us", onExceeded: "fail" } } });
    hasty.begin("read");
    expect(hasty.receive(0, { ...busy, retryAfterUs: 700 })).toMatchObject({ error: "throttled" });
  });

  it("propagates the remaining deadline to the server", () => {
    const lone = withPolicy({ timeout: "100us", deadline: "150us", propagateDeadline: true, retry });
    lone.begin("read");
    lone.fire("timeout");
    lone.localUs = 120;
    lone.timers.set("backoff 0", 0);
    lone.fire("backoff");
    expect(lone.requests().map(({ deadlineUs }) => deadlineUs)).toEqual([100, 30]);
  });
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
  it("reject a call without sending a request, and complete it in a separate event", () => {
    const lone = withPolicy({ circuitBreaker: { consecutiveFailures: 1, openDuration: "1ms" } });
    lone.begin("read");
    lone.receive(0, { ...failed, attempt: 1 });
    lone.receivers();
    lone.begin("read");
    expect(lone.receivers()).toEqual([]);
    expect(lone.fire("backoff")).toMatchObject({ type: "fail", error: "circuit-open" });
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
    expect(lone.fire("backoff", 2)).toMatchObject({ error: "bulkhead-full" });
    lone.receive(0, { session: 4, id: 1, outcome: "ok", attempt: 1 });
    expect(lone.requests()).toMatchObject([{ session: 14, id: 2 }]);
  });

  it("reject a call that exceeds the bulkhead's queue timeout", () => {
    const lone = withPolicy({ bulkhead: { maxConcurrent: 1, queueSize: 1, queueTimeout: "500us" } });
    lone.begin("read");
    lone.begin("read");
    expect(lone.fire("timeout", 1)).toMatchObject({ type: "fail", error: "bulkhead-full" });
    expect(lone.caller.layers).toMatchObject({ inFlight: 1, waiting: 0 });
  });

  it("count each attempt if inside the retry layer, and each call if outside it", () => {
    const circuitBreaker = { consecutiveFailures: 2, openDuration: "1s" };
    const failAll = (lone: RpcClientHarness): string => {
      lone.begin("read");
      for (const attempt of [1, 2]) {
        lone.receive(attempt - 1, { ...failed, attempt });
        if (attempt === 1) lone.fire("backoff");
      }
      return lone.caller.layers!.breaker!.state;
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
    expect(lone.caller.layers).toMatchObject({ counts: { retryBudget: 1 }, budget: { tokens: 2 } });
  });
});
