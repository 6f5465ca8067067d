import { expect, it } from "vitest";
import { CellSweep, combinationsOf, type CellSweepPlan, type SweepRow } from "../../src/experiments/index.ts";
import { drawExponential, RandomStreams } from "../../src/kernel/index.ts";

const plan: CellSweepPlan = {
  points: combinationsOf([
    ["servers", ["1", "2"]],
    ["load", ["a", "b", "c"]],
  ]),
  replication: { confidence: 0.95, maxRuns: 40 },
};

/** Runs a sweep in which `measure` computes the metric of each run. */
function sweep(
  { changes = {}, metric = "wait" }: { changes?: Partial<CellSweepPlan>; metric?: string },
  measure: (set: Readonly<Record<string, string>>, noise: number) => number | null,
) {
  const cells = new CellSweep([{ kind: "metric", name: metric }], { ...plan, ...changes });
  const seen: string[] = [];
  for (let jobs = cells.next(); jobs.length > 0; jobs = cells.next())
    cells.take(
      jobs.map(({ seed, set, index }) => {
        expect(index).toBe(seen.push(seed) - 1);
        const random = new RandomStreams(seed).get("noise");
        const value = measure(Object.fromEntries(set), drawExponential(random));
        return { seed, metrics: { [metric]: value }, verdicts: {}, claims: {} } as unknown as SweepRow;
      }),
    );
  return cells.result();
}

it("repeats every combination with the same seeds", () => {
  const cells = sweep({}, ({ load }, noise) => noise + (load === "b" ? 1 : 0));
  expect(cells.map(({ set }) => set.map(([, value]) => value).join(""))).toEqual([
    "1a",
    "1b",
    "1c",
    "2a",
    "2b",
    "2c",
  ]);
  expect(cells.every(({ runs }) => runs === 40)).toBe(true);
  expect(cells[1]!.metrics["wait"]!.value! - cells[0]!.metrics["wait"]!.value!).toBeCloseTo(1);
});

it("computes paired differences from the baseline, in which common random numbers cancel out", () => {
  const added = { a: 0, b: 0.1, c: 0.2 };
  const cells = sweep(
    { changes: { baseline: ["load", "b"] } },
    ({ load, servers }, noise) => noise + added[load as "a"] * Number(servers),
  );
  expect(cells.map(({ difference }) => difference?.["wait"]?.value?.toFixed(6))).toEqual([
    "-0.100000",
    undefined,
    "0.100000",
    "-0.200000",
    undefined,
    "0.200000",
  ]);
  const [{ metrics, difference }] = cells as [(typeof cells)[0]];
  expect(metrics["wait"]!.high! - metrics["wait"]!.low!).toBeGreaterThan(0.3);
  expect(difference!["wait"]!.maxDifferingFraction).toBeCloseTo(1 - 0.025 ** (1 / 40));
});

it("pairs only seeds for which both combinations gave a value", () => {
  const changes = { points: combinationsOf([["load", ["a", "b"]]]), baseline: ["load", "a"] } as const;
  const cells = sweep({ changes }, ({ load }, noise) => (load === "a" && noise > 1 ? null : noise));
  const { runs } = cells[0]!.metrics["wait"]!;
  expect(runs).toBeLessThan(40);
  expect(cells[1]!.difference!["wait"]).toMatchObject({ pairs: runs, value: 0 });
});

it("gives more runs to the combination with the higher relative variance", () => {
  const changes = {
    points: combinationsOf([["load", ["a", "b"]]]),
    replication: { confidence: 0.95, precision: 0.1, maxRuns: 10_000 },
  } as const;
  const [steady, wild] = sweep({ changes }, ({ load }, noise) => (load === "a" ? 10 + noise : noise));
  expect([steady!.runs, steady!.isPrecise, wild!.isPrecise]).toEqual([30, true, true]);
  expect(wild!.runs).toBeGreaterThan(300);
});

it("keeps nonzero interval widths for the proportion and the difference when all ten runs recover", () => {
  const changes = {
    points: combinationsOf([["load", ["a", "b"]]]),
    baseline: ["load", "a"],
    replication: { confidence: 0.95, maxRuns: 10 },
  } as const;
  const [, { metrics, difference }] = sweep({ changes, metric: "recovered" }, () => 1) as [
    unknown,
    ReturnType<typeof sweep>[0],
  ];
  // The Clopper-Pearson lower bound is 0.025^(1/10).
  expect(metrics["recovered"]!.low).toBeCloseTo(0.6915, 4);
  expect(difference!["recovered"]!.low).toBeLessThan(-0.3);
});
