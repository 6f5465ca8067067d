import { describe, expect, it } from "vitest";
import { formatInputError } from "../../src/base/index.ts";
import { parseScenario } from "../../src/scenario/index.ts";
import { open, resultOf } from "./open.ts";

const scenario = (policy: string, siblingKeys = ""): string => `lightcone: 2
title: A database that pauses
cluster: { nodes: 1, program: single-node, cpuPerEvent: 2ms }
workload:
  clients: 10
  rate: 300/s
  policy: ${policy}
${siblingKeys}
faults: [{ at: 2s, pause: n1, for: 1s }]
run: { until: 20s, record: metrics }
`;

const FULL = `
    preset: aws-sdk
    timeout: 1s
    deadline: 10s
    retry: { maxAttempts: 3, initialBackoff: 50ms, multiplier: 2, maxBackoff: 20s, jitter: 0%..100%, retryOn: [error, throttled, timeout] }
    retryBudget: { maxTokens: 500, retryCost: 14, successCredit: 1 }
    circuitBreaker: { failureRateThreshold: 50%, window: 10s, openDuration: 30s }
    rateLimit: 10/s
    bulkhead: 10
    hedging: { delay: 50ms, maxAttempts: 2 }`;

function errorsOf(source: string): string {
  const parsed = parseScenario(source, "test.yaml");
  return parsed.ok ? "" : parsed.error.map(formatInputError).join("\n");
}

describe("a policy in a scenario", () => {
  it("can combine all layers", () => {
    expect(errorsOf(scenario(FULL))).toBe("");
  });

  it("determines whether an overload persists after a pause", () => {
    const answered = (policy: string): number => {
      const { operations } = resultOf(open(scenario(policy)));
      return operations.ok / operations.invoke;
    };
    const retries = "retry: { maxAttempts: 10, initialBackoff: 10ms, jitter: 100%, multiplier: 1 }";
    const storm = answered(`{ timeout: 100ms, ${retries} }`);
    const spared = answered(`{ timeout: 100ms, ${retries}, retryBudget: { maxTokens: 10, retryCost: 5 } }`);
    expect(storm).toBeLessThan(0.3);
    expect(spared).toBeGreaterThan(0.7);
  });

  it.each([
    ["{ preset: aws-skd }", /7:21: unknown preset "aws-skd"\n {2}did you mean "aws-sdk"\?/],
    ["{ preset: aws-sdk@2 }", /unknown version 2 of aws-sdk[^]*aws-sdk@3/],
    ["{ retry: {}, retryBudget: { maxTokens: 5, retryCost: 14 } }", /the retry budget never allows a retry/],
    ["{ order: [circuitBreaker, retri] }", /unknown order "retri"\n {2}did you mean "retry"/],
    ["{ retry: { maxAtempts: 3 } }", /unknown key "maxAtempts"\n {2}did you mean "maxAttempts"/],
    ["{ retry: { jitter: 80%..20% } }", /the range "80%..20%" must not end before it starts/],
    [
      "{ retry: { jitter: ful } }",
      /"ful" must be a percentage range or a jitter strategy[^]*expected: 0%..100%/,
    ],
    [
      "{ retry: { jitter: decorrelated, multiplier: linear } }",
      /7:56: decorrelated jitter multiplies the previous backoff/,
    ],
    ["{ circuitBreaker: { consecutiveFailures: 0.5 } }", /expected a whole number of at least 1, found 0\.5/],
  ])("is rejected with a source location: %s", (policy, message) => {
    expect(errorsOf(scenario(policy))).toMatch(message);
  });

  it("is named in the errors for the client settings that it replaces", () => {
    const siblingKeys = "  backoff: 10ms\n  overrides: { c1: { timeout: 1s } }";
    const errors = errorsOf(scenario("{ preset: aws-sdk }", siblingKeys));
    expect(errors).toMatch(/8:3: "backoff" was renamed.*preset: failover.*\n.*"policy.retry.initialBackoff"/);
    expect(errors).toMatch(/9:22: "timeout" was renamed.*\n.*"policy.timeout"/);
  });

  it("is validated together with the override of a client", () => {
    const override = "  overrides: { c1: { policy: { retryBudget: {} } } }";
    expect(errorsOf(scenario("{ timeout: 1s }", override))).toMatch(/8:\d+: `retryBudget` requires `retry`/);
  });
});
