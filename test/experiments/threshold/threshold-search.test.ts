import { beforeAll, describe, expect, it } from "vitest";
import { exp } from "../../../src/base/index.ts";
import {
  ThresholdSearch,
  parseSearchCondition,
  type ThresholdPlan,
  type ThresholdResult,
  type SweepRow,
} from "../../../src/experiments/index.ts";
import { RandomStreams } from "../../../src/kernel/index.ts";
import { isThorough } from "../../thorough.ts";

const plan: ThresholdPlan = {
  parameter: "rate",
  range: { low: 100, high: 900, unit: "/s" },
  isInteger: false,
  condition: parseSearchCondition("recovered"),
  probability: 0.5,
  confidence: 0.95,
  precision: 0.02,
  maxRuns: 600,
};

type Share = (at: number) => number | undefined;

/**
 * Runs a threshold search on a synthetic response. `share` returns the probability that a run passes at a value, or
 * undefined if runs there are undecided.
 */
function search(share: Share, seed = "1", changes: Partial<ThresholdPlan> = {}): ThresholdResult {
  const random = new RandomStreams(seed).get("runs");
  const experiment = new ThresholdSearch({ ...plan, ...changes });
  for (let jobs = experiment.next(); jobs.length > 0; jobs = experiment.next())
    experiment.take(
      jobs.map(({ set }) => {
        const passed = share(Number.parseFloat(set[0]![1]));
        const value = passed === undefined ? null : random() < passed ? 1 : 0;
        return { metrics: { recovered: value } } as unknown as SweepRow;
      }),
    );
  return experiment.result();
}

function logistic(middle: number, width: number): Share {
  return (at) => 1 / (1 + exp((at - middle) / width));
}

const SEARCHES = isThorough ? 100 : 10;

type Response = readonly [name: string, share: number, boundary: number, response: Share];
// A logistic curve of width 15 centered at 447 reaches probability s at 447 − 15 · ln(s / (1 − s)).
const RESPONSES: readonly Response[] = [
  ["a step", 0.5, 447, (at) => (at < 447 ? 1 : 0)],
  ["steep", 0.5, 447, logistic(447, 6)],
  ["flat", 0.5, 447, logistic(447, 80)],
  ["near the lower end", 0.5, 140, logistic(140, 8)],
  ["near the upper end", 0.5, 850, logistic(850, 25)],
  ["not symmetrical", 0.5, 447, (at) => exp(-Math.LN2 * exp((at - 447) / 25))],
  ["with a jump", 0.5, 447, (at) => (at < 447 ? 0.62 : 0.1)],
  ["90% on a curve", 0.9, 414.04, logistic(447, 15)],
  ["20% on a curve", 0.2, 467.79, logistic(447, 15)],
  ["95% of a step", 0.95, 447, (at) => (at < 447 ? 1 : 0)],
  ["95% of a response that rises", 0.95, 491.17, (at) => 1 - logistic(447, 15)(at)!],
  ["80% of a response with a jump there", 0.8, 447, (at) => (at < 447 ? 0.95 : 0.5)],
];

describe("across response curves of many shapes", () => {
  const searches = (): { name: string; isCovered: boolean; isSafe: boolean | undefined }[] =>
    RESPONSES.flatMap(([name, probability, boundary, response]) =>
      Array.from({ length: SEARCHES }, (_, seed) => {
        const { low, high, safe } = search(response, `${name} ${seed}`, { probability });
        // An interval with a missing bound counts as a miss.
        return {
          name,
          isCovered: low! <= boundary && boundary <= high!,
          isSafe: safe && response(safe.value)! >= 0.95,
        };
      }),
    );
  let results: ReturnType<typeof searches> = [];
  beforeAll(() => {
    results = searches();
  }, 600_000);

  it("covers the threshold in at least 95% of all searches and 80% for each response curve", () => {
    const missed = results.filter(({ isCovered }) => !isCovered);
    expect(missed.length / results.length).toBeLessThanOrEqual(0.05);
    for (const [name] of RESPONSES)
      expect(missed.filter((one) => one.name === name).length / SEARCHES, name).toBeLessThanOrEqual(0.2);
  });

  it("reports a safe value in most searches, and a wrong one in at most 5%", () => {
    expect(results.filter(({ isSafe }) => isSafe === false).length / results.length).toBeLessThanOrEqual(
      0.05,
    );
    expect(results.filter(({ isSafe }) => isSafe === true).length / results.length).toBeGreaterThan(0.6);
  });
});

describe("the safe value", () => {
  it("is close to the value at which 95% of runs pass", () => {
    // 447 − 15 · ln(19) = 402.8
    const { safe } = search(logistic(447, 15));
    expect(safe!.value).toBeLessThan(402.8);
    expect(safe!.value).toBeGreaterThan(300);
  });

  it("is above the threshold of an increasing response", () => {
    expect(search((at) => (at < 640 ? 0 : 1)).safe!.value).toBeGreaterThanOrEqual(640);
  });

  it("does not exist if one run in five fails at every value", () => {
    expect(search((at) => (at < 447 ? 0.8 : 0))).toMatchObject({ kind: "found", noSafeValue: "unreliable" });
  });

  it("is never a value whose runs are undecided", () => {
    const { kind, safe, point } = search((at) => (at < 650 ? 1 : undefined));
    expect([kind, point]).toEqual(["undecided", undefined]);
    expect(safe!.value).toBeLessThan(650);
  });

  it("is withheld if lower values fail half of the time", () => {
    const results = ["1", "2", "3", "4"].map((seed) =>
      search((at) => (at < 250 ? 0.5 : at < 700 ? 1 : 0), seed),
    );
    expect(results.map(({ kind, safe }) => [kind, safe])).toEqual(
      results.map(() => ["not-monotone", undefined]),
    );
  });
});

describe("the threshold of an unknown monotonic response", () => {
  it("is found to ± 2% in few runs for a step response", () => {
    const { kind, holds, point, low, high, runs, safe } = search((at) => (at < 447 ? 1 : 0));
    expect([kind, holds]).toEqual(["found", "up-to"]);
    expect((high! - low!) / 2 / point!).toBeLessThanOrEqual(0.021);
    expect(runs - safe!.runs).toBeLessThan(80);
  });

  it("is found to ± 2% for a response so flat that runs cover dozens of values", () => {
    const range = { low: 50, high: 220, unit: "/s" };
    const found = ["1", "2"].map((seed) => search(logistic(125, 27), seed, { range, maxRuns: 3800 }));
    expect(found.every(({ isPrecise, assumes }) => isPrecise && assumes === "logistic")).toBe(true);
  });

  it("is reported with a wider interval if the run limit is reached", () => {
    const { isPrecise, runs, low, high } = search(logistic(447, 80), "1", { maxRuns: 100 });
    expect([isPrecise, runs]).toEqual([false, 100]);
    expect(high! - low!).toBeGreaterThan(20);
  });

  it("reaches the requested precision near the start of a wide range", () => {
    const range = { low: 1, high: 100_000, unit: "/s" };
    const { low, high, isPrecise } = search((at) => (at < 47 ? 1 : 0), "1", { range });
    expect([isPrecise, low! < 47, high! >= 47]).toEqual([true, true, true]);
    expect((high! - low!) / (high! + low!)).toBeLessThanOrEqual(0.02);
  });

  it("is the lowest value at which the condition holds if the response increases", () => {
    const { holds, point } = search((at) => (at < 640 ? 0 : 1));
    expect(holds).toBe("from");
    expect(Math.abs(point! - 640)).toBeLessThan(14);
  });

  it("treats a number in the thousands like a continuous parameter", () => {
    const range = { low: 3_000, high: 15_000, unit: "" };
    const [whole, continuous] = [true, false].map((isInteger) =>
      search(logistic(6_800, 250), "1", { range, isInteger, isMedianOnly: true }),
    );
    expect(whole).toEqual(continuous);
    expect(whole!.assumes).toBe("logistic");
  });

  it("lies between two consecutive integers for an integer parameter", () => {
    const range = { low: 1, high: 40, unit: "" };
    const { low, high, trials, safe } = search((at) => (at <= 7 ? 1 : 0), "1", { range, isInteger: true });
    expect([low, high, safe!.value]).toEqual([7, 8, 7]);
    expect(trials.every(({ at }) => Number.isInteger(at))).toBe(true);
  });
});

describe("a response without a single threshold", () => {
  it("is reported as holding everywhere or nowhere", () => {
    expect(search(() => 1)).toMatchObject({ kind: "everywhere", isPrecise: true, safe: { value: 900 } });
    expect(search(() => 0)).toMatchObject({ kind: "nowhere", isPrecise: true, runs: 36 });
  });

  it("is undecided until both passing and failing runs are observed", () => {
    expect(search((at) => (at < 447 ? 1 : 0), "1", { maxRuns: 6 }).kind).toBe("undecided");
  });

  it.each([
    [0.7, "everywhere"],
    [0.3, "found"],
  ])(
    "decides whether the threshold is in range if the lower bound passes with probability %s",
    (share, kind) => {
      const whole = { range: { low: 1, high: 2, unit: "" }, isWhole: true };
      for (let seed = 1; seed <= 10; seed++) {
        const result = search((at) => (at === 1 ? share : 1), String(seed), whole);
        expect([result.kind, result.low]).toEqual([kind, kind === "found" ? 1 : undefined]);
      }
    },
  );

  it("tries other safe-value candidates before an end of the range where all runs are undecided", () => {
    const response: Share = (at) => (at === 0 ? undefined : at < 300 ? 1 : at < 700 ? 0.8 : 0);
    const range = { low: 0, high: 900, unit: "/s" };
    for (let seed = 1; seed <= 5; seed++)
      expect(search(response, String(seed), { range, maxRuns: 2000 }).safe!.value).toBeLessThan(300);
  });

  it("checks both ends of the range before it assumes a direction", () => {
    for (let seed = 1; seed <= 20; seed++) {
      const rising = (at: number): number => (at < 150 ? 0.8 : 1);
      expect(search(rising, String(seed)).holds).toBe("from");
      expect(search(rising, String(seed), { probability: 0.95 }).kind).not.toBe("everywhere");
      expect(search((at) => (at > 850 ? 0.2 : 0), String(seed), { probability: 0.05 }).kind).not.toBe(
        "nowhere",
      );
    }
  });

  it("is reported as non-monotonic if the condition holds again at higher values", () => {
    const { kind, reversal } = search((at) => (at > 250 && at < 450 ? 0 : at < 750 ? 1 : 0));
    expect(kind).toBe("not-monotone");
    expect(reversal!.lower.every(({ passed }) => passed === 0)).toBe(true);
    expect(reversal!.higher.every(({ passed, runs }) => passed === runs)).toBe(true);
  });

  it("is never reported for a monotonically decreasing curve", () => {
    const kinds = Array.from({ length: SEARCHES }, (_, seed) => search(logistic(447, 80), `f${seed}`).kind);
    expect(new Set(kinds)).toEqual(new Set(["found"]));
  });

  it("gives an interval that spans the undecided region, without spending more runs on it", () => {
    const result = search((at) => (at < 400 ? 1 : at < 500 ? undefined : 0));
    expect(result).toMatchObject({ kind: "found", isPrecise: false });
    expect(result.low).toBeLessThanOrEqual(400);
    expect(result.high).toBeGreaterThanOrEqual(500);
    expect(result.runs - result.safe!.runs).toBeLessThan(80);
  });

  it("is undecided if no run can evaluate the condition", () => {
    const result = search(() => 1, "1", { condition: parseSearchCondition("another-metric") });
    expect(result).toMatchObject({ kind: "undecided", runs: 36, undecided: 36 });
  });
});

it("gives each run a unique seed", () => {
  const experiment = new ThresholdSearch(plan);
  const seeds = new Set<string>();
  for (let round = 0; round < 5; round++) {
    const jobs = experiment.next();
    for (const { seed } of jobs) {
      expect(seeds.has(seed)).toBe(false);
      seeds.add(seed);
    }
    experiment.take(jobs.map((_, at) => ({ metrics: { recovered: at % 2 } }) as unknown as SweepRow));
  }
  expect(seeds.size).toBeGreaterThan(50);
});
