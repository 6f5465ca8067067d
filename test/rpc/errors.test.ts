import { describe, expect, it } from "vitest";
import { FAILURES } from "../../src/rpc/policy/retry.ts";
import { errorInfo, ERRORS, type ErrorCode } from "../../src/runtime/index.ts";
import { RpcClientHarness } from "./rpc-client-harness.ts";

const CODES = Object.keys(ERRORS) as ErrorCode[];
const PERMANENT = ["unsupported", "unknown-operation", "cas-takes-a-pair", "fenced", "compensated"];

/** Returns whether a read is retried after a response with an error. */
function isRetried(error: ErrorCode, retryOn: readonly string[]): boolean {
  const lone = new RpcClientHarness({ retry: { retryOn } });
  lone.begin("read");
  return lone.receive(0, { session: 4, id: 1, outcome: "fail", error }) === undefined;
}

describe("the error table", () => {
  it("marks an error as indefinite if the request may have taken effect", () => {
    expect(new Set(CODES.filter((code) => !errorInfo(code).definite))).toEqual(
      new Set(["no-leader", "partial", "unknown", "timeout", "disconnected", "canceled"]),
    );
  });

  it.each(["out-of-stock", "constructor"])("treats the unknown code %s as retryable", (code) => {
    expect(errorInfo(code)).toMatchObject({ retryable: true, source: "server" });
  });

  it("lets a policy retry every error except the permanent ones", () => {
    expect(CODES.filter((code) => !isRetried(code, FAILURES))).toEqual(expect.arrayContaining(PERMANENT));
    for (const code of CODES) expect(isRetried(code, FAILURES), code).toBe(errorInfo(code).retryable);
  });
});

describe("an error in a response", () => {
  it.each(["timeout", "disconnected", "unreachable", "circuit-open", "bulkhead-full"] as const)(
    "counts as a server error if an intermediary relays the client-side error %s",
    (error) => {
      expect([isRetried(error, [error]), isRetried(error, ["error"])]).toEqual([false, true]);
    },
  );

  it.each([
    ["fenced", "closed"],
    ["internal", "open"],
  ] as const)("%s leaves the circuit breaker %s", (error, state) => {
    const lone = new RpcClientHarness({ circuitBreaker: { consecutiveFailures: 1 } });
    lone.begin("write");
    expect(lone.receive(0, { session: 4, id: 1, outcome: "fail", error })).toMatchObject({
      type: "fail",
      error,
    });
    expect(lone.layers.breaker!.state).toBe(state);
  });

  it("makes a write indeterminate if the response's outcome is indeterminate, even if the error is definite", () => {
    const lone = new RpcClientHarness({});
    lone.begin("write");
    const result = lone.receive(0, { session: 4, id: 1, outcome: "info", error: "rejected" });
    expect(result).toMatchObject({ type: "info", error: "rejected" });
  });

  it.each([
    ["fenced", "info"],
    ["unsupported", "fail"],
  ] as const)("%s from a service ends a write as %s if an earlier attempt timed out", (error, type) => {
    const lone = new RpcClientHarness({ timeout: "100us", retry: {} });
    lone.begin("write");
    lone.fire("timeout");
    lone.fire("backoff");
    expect(lone.receive(1, { session: 4, id: 1, outcome: "fail", error, attempt: 2 })).toMatchObject({
      type,
      error,
    });
  });
});
