import seedrandom from "seedrandom";
import { expect, it } from "vitest";
import {
  detectedPairs,
  rankFactors,
  parseFactorValues,
  Sensitivity,
  sensitivityNotes,
  type Factor,
  type SensitivityPlan,
  type SweepRow,
} from "../../src/experiments/index.ts";
import { scaledRuns } from "../thorough.ts";
import { exactSobolIndices, midpoints } from "../sobol-indices.ts";

/**
 * Analyzes a formula over the settings x0, x1, … with the command's default sample sizes. A result of "stopped"
 * simulates an exhausted budget.
 */
function analyze(
  ranges: readonly string[],
  measure: (x: readonly number[], seed: string) => number | null | "stopped",
  changes: Partial<SensitivityPlan> = {},
  inFlight = 0,
) {
  const factors = ranges.map((text, index): Factor => {
    const read = parseFactorValues(`x${index}`, text);
    if (!read.ok) throw new Error(read.error);
    return read.value;
  });
  const plan = { factors, metrics: ["y"], trajectories: 50, points: 128, seeds: 1, confidence: 0.95 };
  const search = new Sensitivity({ ...plan, ...changes });
  for (let jobs = search.next(); jobs.length > 0; jobs = search.next())
    search.take(
      jobs.map(({ seed, set }) => {
        const y = measure(
          set.map(([, value]) => Number(value)),
          seed,
        );
        const outcome =
          y === "stopped" ? { metrics: { y: -1000 }, exceededLimit: "9 events" } : { metrics: { y } };
        const coverage = inFlight === 0 ? {} : { y: { requests: 100, covered: 100 - inFlight, inFlight } };
        return { ...outcome, coverage, verdicts: {}, claims: {} } as unknown as SweepRow;
      }),
    );
  const result = search.result();
  return {
    ...result,
    ...result.metrics["y"]!,
    ranked: rankFactors(factors, result, "y", String),
    notes: sensitivityNotes(factors, result, "y", String),
    pairs: detectedPairs(factors, result, "y"),
  };
}

const unit = (count: number): string[] => Array.from({ length: count }, () => "0..1");

it("finds the Sobol indices of the Ishigami function (Ishigami and Homma 1990)", () => {
  const { variance, effects, pairs } = analyze(
    unit(3),
    (x) => {
      const [a, b, c] = x.map((fraction) => Math.PI * (2 * fraction - 1)) as [number, number, number];
      return Math.sin(a) + 7 * Math.sin(b) ** 2 + 0.1 * c ** 4 * Math.sin(a);
    },
    { points: 2048 },
  );
  const found = [...variance!.firstOrder, ...variance!.total, pairs[0]!.index];
  for (const [index, exact] of [0.3139, 0.4424, 0, 0.5576, 0.4424, 0.2437, 0.2437].entries())
    expect(Math.abs(found[index]!.value - exact)).toBeLessThan(0.02);
  expect(pairs.map(({ name }) => name)).toEqual(["x0 × x2"]);
  // The third setting has no main effect, and is detected through its interaction.
  expect(effects.map(({ verdict }) => verdict)).toEqual(["detected", "detected", "detected"]);
  expect(effects.map(({ trend }) => trend?.direction)).toEqual(["mixed", "mixed", undefined]);
});

it.each([0, 1, 2, 3, 4, 5, 6])("runs every value of a list, and finds the effect of value %d", (special) => {
  const { ranked } = analyze(
    ["0..1", "0,1,2,3,4,5,6"],
    ([x, rule]) => 20 * x! + (rule === special ? 900 : 0),
    { points: 0 },
  );
  expect(ranked.map(({ name, size }) => [name, Math.round(size!.value)])).toEqual([
    ["x1", 900],
    ["x0", 20],
  ]);
  expect(ranked[0]!.finding).toContain(`highest at ${special}`);
});

it("keeps screened-out settings inside their ranges, and shows what screening missed", () => {
  const seen: number[] = [];
  const { examined, variance, notes } = analyze(["0..1", "8..16", "0..1"], ([x, slots, bump]) => {
    seen.push(slots!);
    return x! + (bump! > 0.4 && bump! < 0.6 ? 1 : 0);
  });
  expect([examined, Math.min(...seen), Math.max(...seen)]).toEqual([[0], 8, 16]);
  const exact = 0.16 / (0.16 + 1 / 12);
  expect(variance!.total[1]!.low).toBeLessThan(exact);
  expect(variance!.total[1]!.high).toBeGreaterThan(exact);
  expect(notes[0]).toMatch(/^Screened out and varied as one group: x1, x2\. Together they explain [1-9]/);
});

it.each([null, "stopped"] as const)("names the setting that decides whether runs give %s", (outcome) => {
  const found = analyze(["0,1,2,3", "0..1"], ([down, x]) => (down === 3 ? outcome : x!));
  expect(found.effects).toMatchObject([
    { verdict: "inconclusive", decidesExclusion: true },
    { verdict: "detected", decidesExclusion: false, size: { value: 1 } },
  ]);
  expect([found.inconclusive, found.variance]).toEqual(["excluded-runs", undefined]);
  expect(outcome === null ? found.stoppedEarly : found.missing).toBe(0);
  expect(found.notes[0]).toContain(
    outcome === null ? "of 400 runs gave no value" : "of 400 runs stopped early",
  );
  expect(found.notes[1]).toContain("0 of 50 at 2, 50 of 50 at 3");
});

it("reports no effect as not detected, and too few runs as inconclusive", () => {
  expect(analyze(unit(2), () => 7).ranked[0]!.finding).toBe("not detected in 200 runs");
  const few = analyze(unit(2), ([x]) => x!, { trajectories: 2, points: 4 });
  expect([few.ranked[0]!.finding, few.inconclusive]).toEqual([
    "inconclusive: too few runs (8) varied this setting",
    "too-few-points",
  ]);
});

it("does not report floating-point error as an effect", () => {
  const { effects, variance } = analyze(unit(2), ([x, inert]) => x! + 1 + 100 * inert! - 100 * inert!);
  expect(effects[1]).toMatchObject({ verdict: "not-detected", size: { high: 0 } });
  expect(variance!.total[1]!.value).toBe(0);
});

it.each([1, 4])("reports the standard deviation between seeds when it averages %d of them", (seeds) => {
  const { variance } = analyze(unit(2), ([x, y], seed) => x! + y! + seedrandom.alea(seed)(), { seeds });
  // The standard deviation of a uniform distribution on [0, 1].
  expect(variance!.noise).toBeCloseTo(Math.sqrt(1 / 12), 1);
});

it("reports the Sobol indices as inconclusive when noise hides the variance", () => {
  const { inconclusive, ranked } = analyze(
    unit(2),
    ([x, inert], seed) => x! + 30 * seedrandom.alea(`${seed} ${inert}`)(),
  );
  expect(inconclusive).toBe("sampling-error");
  expect(ranked).toMatchObject([
    { name: "x0", total: { value: 1, low: 0, high: 1 } },
    { name: "x1", effect: { verdict: "not-detected" } },
  ]);
});

const SHAPES: readonly ((x: number) => number)[] = [
  (x) => x,
  (x) => x * x * x,
  (x) => (x > 0.75 ? 1 : 0),
  (x) => Math.abs(2 * x - 1),
  (x) => 0.1 / (1.1 - x),
];

it("covers the Sobol indices of generated nonlinear, noisy formulas, and rarely detects the inert setting", () => {
  const outcomes = Array.from({ length: scaledRuns(200) }, (_, model) => {
    const random = seedrandom.alea(`model ${model}`);
    const terms = Array.from({ length: 2 + (model % 2) }, () => ({
      weight: 0.2 + random(),
      shape: SHAPES[Math.floor(random() * SHAPES.length)]!,
    }));
    const [interaction, noise] = [
      model % 3 === 0 ? 3 * random() : 0,
      [0, 0.1, 0.3, 1][Math.floor(random() * 4)]!,
    ];
    const mean = (x: readonly number[]): number =>
      terms.reduce(
        (sum, { weight, shape }, index) => sum + weight * shape(x[index]!),
        interaction * x[0]! * x[1]!,
      );
    // The last setting selects the random numbers, which are skewed and grow with the first setting.
    const { variance, examined, effects } = analyze(
      unit(terms.length + 1),
      (x, seed) =>
        mean(x) - noise * (0.5 + x[0]!) * (1 + Math.log(seedrandom.alea(`${model} ${seed} ${x.at(-1)}`)())),
    );
    const exact = exactSobolIndices([...terms.map(() => midpoints(0, 1)), [0]], mean);
    const covers = examined.every((factor, index) =>
      (["firstOrder", "total"] as const).every((kind) => {
        const { low, high } = variance![kind][index]!;
        return low <= exact[factor]![kind] && exact[factor]![kind] <= high;
      }),
    );
    return { covers, isFalse: effects.at(-1)!.verdict === "detected", isResolved: variance!.isResolved };
  });
  const fraction = (key: keyof (typeof outcomes)[0]): number =>
    outcomes.filter((one) => one[key]).length / outcomes.length;
  expect(fraction("covers")).toBeGreaterThanOrEqual(0.9);
  expect(fraction("isFalse")).toBeLessThanOrEqual(0.1);
  expect(fraction("isResolved")).toBeGreaterThanOrEqual(0.7);
});

it("is inconclusive if more than 5% of the requests are in flight at the end", () => {
  const withInFlight = (percent: number) => analyze(unit(2), ([x]) => x!, { points: 32 }, percent);
  expect(withInFlight(5).effects.map(({ verdict }) => verdict)).toEqual(["detected", "not-detected"]);
  const { effects, inconclusive, censored, runs, notes } = withInFlight(6);
  expect(effects.map(({ verdict }) => verdict)).toEqual(["inconclusive", "inconclusive"]);
  expect([inconclusive, censored]).toEqual(["excluded-runs", runs]);
  expect(notes[0]).toContain("censored");
});
