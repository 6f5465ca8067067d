import { expect, it } from "vitest";
import {
  attemptsOf,
  explicitPolicyValue,
  POLICY_FIELDS,
  policyOf,
  policySideEffects,
  retriesOfBudget,
  defaultPolicyValue,
  withPreset,
  withValue,
} from "../../../../src/ui/views/build/policy.ts";

const [timeout, , tries, pause, budget, breaker] = POLICY_FIELDS;
const written = { timeout: "1s", retry: { maxAttempts: 3 } };

it("sets a policy key, and removes a layer together with its last key", () => {
  expect(withValue(written, timeout!, "")).toEqual({ retry: { maxAttempts: 3 } });
  expect(withValue(written, tries!, "")).toEqual({ timeout: "1s" });
  expect(withValue(written, pause!, "200ms")).toEqual({
    timeout: "1s",
    retry: { maxAttempts: 3, initialBackoff: "200ms" },
  });
  expect(withValue({}, breaker!, "5")).toEqual({ circuitBreaker: { consecutiveFailures: 5 } });
  const counting = { circuitBreaker: { consecutiveFailures: 5 } };
  expect(explicitPolicyValue(counting, breaker!)).toBe("5");
  expect(withValue(counting, breaker!, "50%")).toEqual({ circuitBreaker: { failureRateThreshold: "50%" } });
  expect(withValue(counting, breaker!, "")).toEqual({});
});

it("reports that a backoff enables retries", () => {
  const effectsOn = (policy: Partial<typeof written>): string[] =>
    policySideEffects(policy, withValue(policy, pause!, "1s"), "backoff");
  expect(effectsOn({})).toEqual(["Also changed attempts from 1 to 3."]);
  expect(effectsOn(written)).toEqual([]);
});

it("shows the default of an omitted setting", () => {
  expect(explicitPolicyValue(written, tries!)).toBe("3");
  expect(defaultPolicyValue(written, pause!)).toBe("50ms");
  expect(defaultPolicyValue({}, tries!)).toBe("1");
  expect(defaultPolicyValue({ preset: "aws-sdk" }, budget!)).toBe("500");
  expect(defaultPolicyValue({ preset: "dynamodb@3.43" }, tries!)).toBe("4");
});

it("replaces the settings that a preset defines and keeps the others", () => {
  expect(withPreset(written, "aws-sdk")).toEqual({ preset: "aws-sdk", timeout: "1s" });
  expect(withPreset({ preset: "aws-sdk", timeout: "1s" }, "")).toEqual({ timeout: "1s" });
});

it("computes the number of retries that a retry budget allows", () => {
  expect(retriesOfBudget({ preset: "aws-sdk" })).toBe(35);
  expect(retriesOfBudget({ retryBudget: { maxTokens: 10 } })).toBe(2);
  expect(retriesOfBudget(written)).toBeUndefined();
});

it("computes the timeout, backoffs and number of attempts", () => {
  const backoffsUs = [50_000, 100_000];
  expect(attemptsOf(written)).toEqual({
    timeoutsUs: [1e6, 1e6, 1e6],
    backoffsUs,
    isBounded: true,
    maxAttempts: 3,
  });
  expect(attemptsOf({ timeout: "1s" })).toMatchObject({ backoffsUs: [], maxAttempts: 1 });
  expect(attemptsOf({ timeout: "1s", preset: "cockatiel-retry" })).toMatchObject({ maxAttempts: Infinity });
  expect(attemptsOf({})).toBeUndefined();
});

it.each([
  [{ multiplier: 1 }, [100, 100, 100]],
  [{ multiplier: 3 }, [100, 300, 900]],
  [{ multiplier: "linear" }, [100, 200, 300]],
  [{ multiplier: 3, maxBackoff: "250ms" }, [100, 250, 250]],
  [{ additiveJitter: "10ms" }, [110, 210, 410]],
  [{ jitter: "decorrelated" }, [300, 900, 2700]],
])("computes the longest backoffs for %j", (retry, backoffsMs) => {
  const attempts = attemptsOf({
    timeout: "1s",
    retry: { maxAttempts: 4, initialBackoff: "100ms", ...retry },
  });
  expect(attempts).toMatchObject({ backoffsUs: backoffsMs.map((ms) => ms * 1_000), isBounded: true });
});

it("computes the mean backoffs for exponential jitter", () => {
  expect(attemptsOf({ timeout: "1s", retry: { jitter: "exponential" } })).toMatchObject({
    backoffsUs: [50_000, 100_000],
    isBounded: false,
  });
});

it("applies the timeout multipliers", () => {
  expect(attemptsOf({ ...written, timeoutMultipliers: [1, 2] })?.timeoutsUs).toEqual([1e6, 2e6, 2e6]);
});

it("starts from the default policy, which has a timeout of 500 ms and a deadline of 2 s", () => {
  const policy = policyOf({ name: "api", kind: "service", calls: ["db"], settings: {} });
  expect(withValue(policy, budget!, "10")).toEqual({ preset: "failover", retryBudget: { maxTokens: 10 } });
  expect(attemptsOf(policy)).toMatchObject({ deadlineUs: 2e6, timeoutsUs: expect.arrayContaining([5e5]) });
  expect(policyOf({ name: "api", kind: "service", calls: ["db"], settings: { policy: {} } })).toEqual({});
});
