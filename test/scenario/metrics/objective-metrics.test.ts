import { expect, it } from "vitest";
import { metricsOf, runOf, script } from "../../services/answers-of.ts";

const FAILING = "calls: s, rate: 10/s, arrivals: constant, policy: { timeout: 1ms }";
const MONTH_S = 30 * 86_400;

it.each([
  ["", 0.001],
  [", objective: 90%", 0.01],
])("uses the strictest objective, including the default: 99%% and {%s }", (other, allowed) => {
  const clients = `p: { ${FAILING}, objective: 99% }\nq: { ${FAILING}${other} }`;
  const [budget] = metricsOf(["error-budget"], "s: { slots: 9, work: 5ms }", clients, "", "1050ms");
  expect(budget).toBeCloseTo(1.05 / MONTH_S / allowed, 12);
});

it("has no time to detect if the alert is already firing at the fault", () => {
  const rest = `faults: [{ at: 8s, crash: s }]
claims: [{ say: S, expect: "metric(time-to-detect 1h) > 1s" }]`;
  // 14.4 × 0.01% of an hour is 5.2 s of failures.
  const run = runOf("s: { work: 5ms }", `p: { ${FAILING}, objective: 99.99% }`, rest, "12s");
  expect(run.result().claims[0]!.verdict).toBe("unknown");
});

it.each([
  ["1s", 1500],
  ["100ms", null],
])("has a time to finish only if every operation had a response: timeout %s", (timeout, expected) => {
  const clients = script(["read: x"], `policy: { timeout: ${timeout} }`);
  expect(metricsOf(["time-to-finish"], "s: { work: 500ms }", clients)).toEqual([expected]);
});
