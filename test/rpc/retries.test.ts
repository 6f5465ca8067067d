import { describe, expect, it } from "vitest";
import type { CallResult } from "../../src/rpc/index.ts";
import { RpcClientHarness } from "./rpc-client-harness.ts";

const retry = { maxAttempts: 4, initialBackoff: "10us", multiplier: 1, jitter: "100%" };
const call = { session: 4, id: 1 } as const;

/** The ways in which the first attempt of a call, which goes to node 0, can fail. */
const FAIL = {
  internal: (lone) => lone.receive(0, { ...call, outcome: "fail", error: "internal" }),
  rejected: (lone) => lone.receive(0, { ...call, outcome: "fail", error: "rejected" }),
  "no-leader": (lone) => lone.receive(0, { ...call, outcome: "redirect" }),
  timeout: (lone) => lone.fire("timeout"),
  disconnected: (lone) => lone.disconnect(0, "closed")[0],
  unreachable: (lone) => lone.disconnect(0, "refused")[0],
} satisfies Record<string, (lone: RpcClientHarness) => CallResult | undefined>;

/** Returns the failures after which a policy retries an operation. */
function retriedFailures(options: object, ...operation: Parameters<RpcClientHarness["begin"]>): string[] {
  return Object.entries(FAIL).flatMap(([failure, fail]) => {
    const lone = new RpcClientHarness({ timeout: "100us", retry: { ...retry, ...options } });
    lone.begin(...operation);
    return fail(lone) === undefined ? [failure] : [];
  });
}

it.each([
  ["immediately after an attempt that took time", "timeout", 0],
  ["after 1 µs if the attempt took no time", "internal", 1],
] as const)("retries with a backoff of 0 %s", (_, failure, waitUs) => {
  const lone = new RpcClientHarness({ timeout: "100us", retry: { ...retry, initialBackoff: 0 } });
  lone.begin("read");
  FAIL[failure](lone);
  const failedUs = lone.localUs;
  lone.fire("backoff");
  expect(lone.localUs - failedUs).toBe(waitUs);
});

describe("retry.target", () => {
  /** Lets every attempt time out, and returns each as `node@time`. */
  function attemptsOf(target: string): string[] {
    const lone = new RpcClientHarness({ timeout: "100us", retry: { ...retry, target } });
    const attempts: string[] = [];
    lone.begin("read");
    while (lone.timers.size > 0) {
      attempts.push(...lone.receivers().map((node) => `${node}@${lone.localUs}`));
      lone.fire(lone.timers.has("backoff 0") ? "backoff" : "timeout");
    }
    return attempts;
  }

  it.each([
    ["algorithm", ["0@0", "1@110", "2@220", "0@330"]],
    ["another", ["0@0", "1@110", "2@220"]],
    ["same", ["0@0", "0@110", "0@220", "0@330"]],
    ["same-then-algorithm", ["0@0", "0@110", "0@220", "1@320"]],
    ["failover", ["0@0", "1@100", "2@200", "0@300"]],
  ])("%s sends the attempts %j", (target, attempts) => {
    expect(attemptsOf(target)).toEqual(attempts);
  });

  it.each([
    ["algorithm", 0],
    ["another", 1],
  ])("after an error at the known leader (node 0), %s retries at node %d", (target, node) => {
    const lone = new RpcClientHarness({ retry: { ...retry, target } });
    lone.begin("read");
    lone.receive(0, { ...call, outcome: "ok" });
    lone.begin("read");
    lone.receive(0, { ...call, id: 2, outcome: "fail", error: "internal" });
    lone.fire("backoff");
    expect(lone.receivers()).toEqual([0, 0, node]);
  });
});

describe("retry.retryOn", () => {
  it.each([
    ["error", ["internal"]],
    ["rejected", ["rejected", "no-leader"]],
    ["no-leader", ["no-leader"]],
    ["timeout", ["timeout"]],
    ["disconnected", ["disconnected", "unreachable"]],
    ["unreachable", ["unreachable"]],
  ])("[%s] retries %j", (listed, retried) => {
    expect(retriedFailures({ retryOn: [listed] }, "write")).toEqual(retried);
  });
});

describe("retry.retryMethods", () => {
  const all = Object.keys(FAIL);
  const definite = ["internal", "rejected", "unreachable"];

  it.each([
    ["all", "cas", all],
    ["safe", "read", all],
    ["safe", "write", []],
    ["idempotent", "read", all],
    ["idempotent", "write", all],
    ["idempotent", "cas", definite],
  ] as const)("%s retries a %s after %j", (retryMethods, f, retried) => {
    expect(retriedFailures({ retryMethods }, f)).toEqual(retried);
  });

  it("`idempotent` retries a write to an endpoint only if it definitely had no effect", () => {
    expect(retriedFailures({ retryMethods: "idempotent" }, "write", { endpoint: "pay" })).toEqual(definite);
  });
});

it.each([
  ["internal", "fail"],
  ["rejected", "fail"],
  ["unreachable", "fail"],
  ["no-leader", "info"],
  ["timeout", "info"],
  ["disconnected", "info"],
] as const)("a write whose only attempt fails with %s ends as %s", (error, type) => {
  const lone = new RpcClientHarness({ timeout: "100us" });
  lone.begin("write");
  expect(FAIL[error](lone)).toMatchObject({ type, error });
});

it("a write stays indeterminate if a refused connection follows a timeout", () => {
  const lone = new RpcClientHarness({ timeout: "100us", retry: { ...retry, maxAttempts: 2 } });
  lone.begin("write");
  lone.fire("timeout");
  lone.fire("backoff");
  expect(lone.disconnect(1, "refused")).toMatchObject([{ type: "info", error: "unreachable" }]);
});
