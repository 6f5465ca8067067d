import { describe, expect, it } from "vitest";
import { Replication, type ReplicationPlan, type SweepRow } from "../../src/experiments/index.ts";
import { drawExponential, RandomStreams } from "../../src/kernel/index.ts";
import { scaledRuns } from "../thorough.ts";

/** Runs a replication in which `measure` computes the metrics, using the batch sizes that the experiment chooses. */
function repeat(
  plan: ReplicationPlan,
  measure: (seed: string) => Record<string, number | null>,
  metricBounds?: SweepRow["metricBounds"],
) {
  const names = Object.keys(measure("1"));
  const replication = new Replication(
    names.map((name) => ({ kind: "metric", name })),
    plan,
  );
  const looks: number[] = [];
  for (let jobs = replication.next(); jobs.length > 0; jobs = replication.next()) {
    replication.take(
      jobs.map(
        ({ seed }) => ({ metrics: measure(seed), metricBounds, verdicts: {}, claims: {} }) as SweepRow,
      ),
    );
    looks.push(replication.progress.runs);
  }
  return { ...replication.result(), looks };
}

describe("a scenario repeated until its metrics are precise", () => {
  it("covers the true mean at the stated confidence despite sequential stopping", () => {
    const plan = { confidence: 0.95, precision: 0.1, maxRuns: 10_000 };
    const results = Array.from({ length: scaledRuns(500) }, (_, index) => {
      const random = new RandomStreams(String(index)).get("waits");
      return repeat(plan, () => ({ wait: drawExponential(random) }));
    });
    const covered = results.filter(
      ({ metrics }) => metrics["wait"]!.low! <= 1 && metrics["wait"]!.high! >= 1,
    );
    const near = results.filter(({ metrics }) => Math.abs(metrics["wait"]!.value! - 1) <= 0.1);
    expect(results.every(({ isPrecise }) => isPrecise)).toBe(true);
    expect(covered.length).toBeGreaterThanOrEqual(0.92 * results.length);
    expect(near.length).toBeGreaterThanOrEqual(0.92 * results.length);
  });

  it("continues for the metric with the highest relative variance, and names it", () => {
    const random = new RandomStreams("two").get("metrics");
    const both = repeat({ confidence: 0.95, precision: 0.05, maxRuns: 10_000 }, () => ({
      steady: 10 + random(),
      wild: random() * random(),
    }));
    expect(both).toMatchObject({ isPrecise: true, slowest: "wild" });
    expect(both.runs).toBeGreaterThan(500);
    const one = { confidence: 0.95, precision: 0.05, maxRuns: 10_000, metrics: ["steady"] };
    expect(repeat(one, () => ({ steady: 10 + random(), wild: random() }))).toMatchObject({ runs: 30 });
  });

  it("evaluates the stopping rule only a few times, first after 30 runs, and stops at the run limit", () => {
    const random = new RandomStreams("budget").get("metrics");
    const { looks, isPrecise, runs } = repeat({ confidence: 0.95, precision: 0.001, maxRuns: 5000 }, () => ({
      wait: drawExponential(random),
    }));
    expect(looks[0]).toBe(30);
    expect(looks.length).toBeLessThan(6);
    expect([runs, isPrecise]).toEqual([5000, false]);
  });

  it.each([
    [0, 1000, false],
    [1000, Infinity, false],
    [990, 1000, true],
  ])("counts bounds from %d to %d toward the error", (low, high, isPrecise) => {
    const plan = { confidence: 0.95, precision: 0.2, maxRuns: 1000 };
    expect(repeat(plan, () => ({ time: 1000 }), { time: [low, high] })).toMatchObject({
      runs: 30,
      isPrecise,
    });
  });

  it("needs more runs if bounds use up part of the precision", () => {
    const runsWith = (bounds?: SweepRow["metricBounds"]) =>
      repeat(
        { confidence: 0.95, precision: 0.1, maxRuns: 10_000 },
        (seed) => ({ time: 500 + 1000 * (Number(seed) % 2) }),
        bounds,
      ).runs;
    // The sampling error may then be 5.1% instead of 9.1%.
    expect(runsWith({ time: [0, 40] }) / runsWith()).toBeGreaterThan(2.5);
  });

  it("claims no precision for a metric that is always 0 or has no value", () => {
    const plan = { confidence: 0.95, precision: 0.01, maxRuns: 1000 };
    const result = repeat(plan, () => ({ errors: 0, leader: null }));
    expect(result).toMatchObject({ runs: 300, isPrecise: false, unattainable: ["errors", "leader"] });
    expect(result.metrics).toEqual({
      errors: {
        runs: 300,
        missing: 0,
        value: 0,
        maxDifferingFraction: expect.closeTo(1 - 0.025 ** (1 / 300), 9) as number,
      },
      leader: { runs: 0, missing: 300 },
    });
  });

  it("accepts a constant only once differing runs must be rarer than the precision", () => {
    const { runs, isPrecise } = repeat({ confidence: 0.95, precision: 0.02, maxRuns: 1000 }, () => ({
      elections: 1,
    }));
    expect(isPrecise).toBe(true);
    expect(0.98 ** runs).toBeLessThan(0.025);
  });

  it("needs 30 values, not 30 runs", () => {
    const result = repeat({ confidence: 0.95, precision: 0.05, maxRuns: 100 }, (seed) => ({
      wait: Number(seed) % 10 === 0 ? 1000 + Number(seed) : null,
    }));
    expect(result).toMatchObject({ isPrecise: false, metrics: { wait: { runs: 10, missing: 90 } } });
  });

  it.each([
    [0, 0.02],
    [0, 0.12],
    [1, 0.06],
  ])("covers the mean of %d plus an event with probability %d", (base, probability) => {
    const random = new RandomStreams("rare").get("events");
    const measure = () => ({ count: base + (random() < probability ? 1 : 0) });
    const misses = (plan: ReplicationPlan): number =>
      Array.from({ length: scaledRuns(1000) }, () => repeat(plan, measure).metrics["count"]!).filter(
        ({ value, low = value!, high = value!, maxDifferingFraction = 0 }) =>
          base + probability < low || base + probability > high + maxDifferingFraction,
      ).length;
    expect(misses({ confidence: 0.95, maxRuns: 30 })).toBeLessThanOrEqual(0.08 * scaledRuns(1000));
    expect(misses({ confidence: 0.95, precision: 0.3, maxRuns: 5000 })).toBeLessThanOrEqual(
      0.08 * scaledRuns(1000),
    );
  });

  it("runs exactly the requested number of times if no precision is set", () => {
    const random = new RandomStreams("plain").get("metrics");
    const { runs, isPrecise } = repeat({ confidence: 0.99, maxRuns: 7 }, () => ({ wait: random() }));
    expect([runs, isPrecise]).toEqual([7, undefined]);
  });
});
