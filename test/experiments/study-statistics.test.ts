/** Tests the statistics of a study on values whose intervals can be computed by hand. */
import seedrandom from "seedrandom";
import { expect, it } from "vitest";
import { analyzeStudy, type StudyPlan, type StudyResult } from "../../src/experiments/index.ts";

/** @param values - Mean latencies by candidate, criterion and seed. Lower is better. */
function analyze(values: readonly (readonly (readonly number[])[])[], limit?: number): StudyResult {
  const criteria = values[0]!.map((_, index) => ({
    label: `criterion ${index}`,
    metric: "latency mean",
    isHigherBetter: false,
    isRequired: limit !== undefined,
    ...(limit !== undefined && { limit }),
  }));
  const plan: StudyPlan = {
    title: "Test",
    seeds: values[0]![0]!.length,
    candidates: values.map((_, index) => ({
      name: String(index),
      set: [],
      changes: [["design", String(index)]],
      isAsWritten: false,
    })),
    scenarios: [{ name: "normal", variants: [], criteria, evaluation: [], maximized: [] }],
    cells: values.map(() => [{ set: [], perturbations: [] }]),
    warnings: [],
  };
  const observe = (value: number) => ({
    value,
    ...(limit !== undefined && { verdict: value < limit ? ("valid" as const) : ("invalid" as const) }),
  });
  const cells = values.map((candidate) => {
    const runs = candidate[0]!.map((_, seed) => ({
      fingerprint: "",
      untilUs: 1,
      checks: {},
      observations: candidate.map((bySeed) => observe(bySeed[seed]!)),
    }));
    return [{ runs, longRuns: [], perturbed: [] }];
  });
  return analyzeStudy(plan, cells, 0.95);
}

// The mean is 50, and its interval is ±2.262 × √(330 / 9) / √10 = ±4.33.
const SPREAD = [41, 43, 45, 47, 49, 51, 53, 55, 57, 59];

it.each([
  [45.5, "missed", false],
  [46, "borderline", false],
  [54, "borderline", false],
  [54.5, "met", true],
  [65, "met", true],
  [66, "met", false],
])("a limit of %d on a mean of 50 ± 4.33, whose worst run is 59, is %s", (limit, status, isClose) => {
  expect(analyze([[SPREAD]], limit).candidates[0]!.outcomes[0]).toMatchObject({ status, isClose });
});

// The interval is 50 ± 12.7 × 1.
it.each([
  [36, "missed"],
  [48, "borderline"],
  [52, "borderline"],
  [64, "met"],
])("a limit of %d on two runs of 49 and 51 is %s", (limit, status) => {
  expect(analyze([[[49, 51]]], limit).candidates[0]!.outcomes[0]!.status).toBe(status);
});

it.each([
  [2, ["1"]],
  [3, []],
])("tolerates an insignificant disadvantage of %d in 50 only if it is below 5%%", (loss, expected) => {
  const [ones, twos] = [1, 2].map((value) => SPREAD.map(() => value));
  const noisy = SPREAD.toReversed().map((value) => value + loss);
  expect(
    analyze([
      [SPREAD, twos!],
      [noisy, ones!],
    ]).candidates[0]!.dominatedBy,
  ).toEqual(expected);
});

it("reports an effect between equal designs in at most 5% of studies, even with ten criteria", () => {
  const random = seedrandom("study");
  const design = () =>
    Array.from({ length: 10 }, () => SPREAD.map(() => 10 + random() + random() + random()));
  const studies = Array.from({ length: 400 }, () => analyze([design(), design()]));
  // 20 are expected, with a standard deviation of 4.4. Without a correction, 160 would be.
  expect(studies.filter(({ points }) => points[0]!.effects.length > 0).length).toBeLessThan(35);
});
