import { expect, it } from "vitest";
import { drawsNeeded } from "../../src/experiments/rare-event/unsampled-tail.ts";
import { parseDistribution } from "../../src/kernel/index.ts";

function needed(text: string, draws: number): number | undefined {
  const parsed = parseDistribution(text);
  if (!parsed.ok) throw new Error(parsed.error.problem);
  return drawsNeeded(parsed.value, draws, "mean");
}

it.each([
  "5ms",
  "1ms..9ms",
  "exponential(5ms)",
  "normal(5ms, 2ms)",
  "lognormal(5ms, 1)",
  "pareto(1ms, 5)",
  "100ms + exponential(1ms)",
  "mix(99.999% 1ms, 0.001% 2ms)",
  "percentiles(p0=1ms, p50=2ms, p99=20ms, p99.99=30ms, p100=40ms)",
])("accepts 10,000 samples of %s", (text) => {
  expect(needed(text, 10_000)).toBeUndefined();
});

it.each([
  "mix(99.999% 1ms, 0.001% 1000s)",
  "percentiles(p0=1ms, p99.999=2ms, p99.99900001=1000s, p100=1000s)",
  "1ms + mix(99% 1ms, 1% mix(99.9% 1ms, 0.1% 1000s))",
])("requires 30 occurrences of the tail of %s", (text) => {
  const ratio = needed(text, 10_000)! / (30 / 1e-5);
  expect(ratio).toBeGreaterThan(0.99);
  expect(ratio).toBeLessThan(1.26);
});
