import { describe, expect, it } from "vitest";
import {
  Optimizer,
  combinationsOf,
  conditionSettings,
  formatOptimizeResult,
  parseSearchCondition,
  parseCost,
  runJobs,
  type OptimizePlan,
  type OptimizeResult,
  type Cost,
  type SweepRow,
} from "../../src/experiments/index.ts";
import { RandomStreams } from "../../src/kernel/index.ts";

const numbers = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index + 1));
const cost = (text: string): Cost => {
  const read = parseCost(text, ["replicas", "slots"]);
  if (!read.ok) throw new Error(read.error.problem);
  return read.value;
};

/** A measured cost, which the fake runs below report. */
const PRICE: Cost = { kind: "metric", metric: "price" };

const plan: OptimizePlan = {
  points: combinationsOf([
    ["replicas", numbers(8)],
    ["slots", numbers(8)],
  ]),
  cost: cost("3*replicas + slots"),
  condition: parseSearchCondition("recovered"),
  probability: 0.9,
  confidence: 0.95,
  maxRuns: 1_000,
};

/** Runs the optimizer on synthetic results. `chance` gives the probability that a combination meets the constraint. */
function search(
  changes: Partial<OptimizePlan>,
  chance: (replicas: number, slots: number) => number | undefined,
): OptimizeResult {
  const cheapest = new Optimizer({ ...plan, ...changes });
  for (let jobs = cheapest.next(); jobs.length > 0; jobs = cheapest.next())
    cheapest.take(
      jobs.map(({ seed, set }) => {
        const [replicas, slots] = set.map(([, value]) => Number(value)) as [number, number];
        const uniform = new RandomStreams(seed).get("outcome")();
        const probability = chance(replicas, slots);
        const metrics = {
          recovered: probability === undefined ? null : Number(uniform < probability),
          price: replicas * slots,
        };
        return { metrics, claims: {} } as unknown as SweepRow;
      }),
    );
  return cheapest.result();
}

describe("the search for the cheapest setting", () => {
  it("finds it among many, spending few runs on combinations that clearly fail", () => {
    const { best, runs, tried } = search({}, (replicas, slots) => (replicas * slots >= 12 ? 0.99 : 0.3));
    expect(Object.fromEntries(best!.set)).toEqual({ replicas: "2", slots: "6" });
    expect(best).toMatchObject({ cost: 12, verdict: "holds" });
    expect(runs).toBeLessThan(64 * 20);
    expect(tried.filter(({ cost: price, verdict }) => price < 12 && verdict !== "fails")).toEqual([]);
  });

  it("supports a cost that is measured by the runs", () => {
    const { best } = search({ cost: PRICE }, (replicas, slots) => (replicas + slots >= 9 ? 1 : 0));
    expect(best).toMatchObject({ cost: 8, verdict: "holds" });
  });

  it("does not select a combination whose measured cost is lower only by chance", () => {
    // The mean costs are 10 and 11. The first varies by ±8, so its first four runs often cost more.
    const winners = numbers(40).map((trial) => {
      const points = combinationsOf([["slots", ["1", "2"]]]);
      const cheapest = new Optimizer({ ...plan, points, cost: PRICE });
      for (let jobs = cheapest.next(); jobs.length > 0; jobs = cheapest.next())
        cheapest.take(
          jobs.map(({ seed, set }) => {
            const price = set[0]![1] === "2" ? 11 : 2 + 16 * new RandomStreams(seed).get(trial)();
            return { metrics: { recovered: 1, price } } as unknown as SweepRow;
          }),
        );
      const { kind, best } = cheapest.result();
      return kind === "found" ? best!.set[0]![1] : kind;
    });
    expect(winners.filter((winner) => winner !== "1").length).toBeLessThanOrEqual(2);
  });

  it.each([
    [0.005, "found"],
    [0.5, "inconclusive"],
  ])("with equal mean costs that vary by ±%d of the mean, the result is %s", (spread, kind) => {
    // No number of runs separates equal means. The search ends once neither can be more than 1% cheaper.
    const points = combinationsOf([["slots", ["1", "2"]]]);
    const cheapest = new Optimizer({ ...plan, points, cost: PRICE });
    for (let jobs = cheapest.next(); jobs.length > 0; jobs = cheapest.next())
      cheapest.take(
        jobs.map(({ seed, set }) => {
          const sign = (Number(seed) + Number(set[0]![1])) % 2 === 0 ? 1 : -1;
          return { metrics: { recovered: 1, price: 100 * (1 + sign * spread) } } as unknown as SweepRow;
        }),
      );
    expect(cheapest.result().kind).toBe(kind);
  });

  it("counts the runs that give no cost", () => {
    const cheapest = new Optimizer({ ...plan, points: [[]], cost: PRICE });
    for (let jobs = cheapest.next(); jobs.length > 0; jobs = cheapest.next())
      cheapest.take(
        jobs.map(({ seed }) => {
          const price = Number(seed) % 2 === 0 ? null : 3;
          return { metrics: { recovered: 1, price } } as unknown as SweepRow;
        }),
      );
    expect(formatOptimizeResult(cheapest.result(), String)).toContain(
      "cost of 3 (32 of 64 runs gave no cost)",
    );
  });

  it("finds nothing if no combination meets the constraint, and is undecided with too few runs", () => {
    expect(search({}, () => 0.2).best).toBeUndefined();
    expect(search({ maxRuns: 8 }, () => 1).best).toMatchObject({ verdict: "open", passed: 8, cost: 4 });
  });

  it("confirms a more expensive combination if the runs do not decide a cheaper one", () => {
    const points = combinationsOf([["slots", numbers(4)]]);
    const cheapest = new Optimizer({ ...plan, points, cost: cost("slots") });
    // With the value 1, exactly the required 90% of the runs pass.
    for (let jobs = cheapest.next(); jobs.length > 0; jobs = cheapest.next())
      cheapest.take(
        jobs.map(({ seed, set }) => {
          const passed = set[0]![1] === "1" ? Number(seed) % 10 !== 0 : set[0]![1] !== "2";
          return { metrics: { recovered: Number(passed) } } as unknown as SweepRow;
        }),
      );
    expect(formatOptimizeResult(cheapest.result(), String)).toBe(
      "Inconclusive: slots,3, at a cost of 3, meets the constraint, but the runs do not rule out 1 cheaper combination.",
    );
  });

  it("counts undecided runs as neither passed nor failed", () => {
    expect(search({}, () => 0.2).kind).toBe("none");
    const never = search({}, () => undefined);
    expect([never.kind, never.best, never.tried[0]!.verdict]).toEqual([
      "inconclusive",
      undefined,
      "undecided",
    ]);
    const cheaperUndecided = search({}, (_, slots) => (slots === 1 ? undefined : 1));
    expect(cheaperUndecided).toMatchObject({ kind: "inconclusive", best: { cost: 5, verdict: "holds" } });
  });
});

const SETTING = [
  ["work", "4"],
  ["slots", "10"],
  ["s", "5"],
  ["max-size", "7"],
  ["services.api.replicas", "3"],
  ["faults[0].for", "500ms"],
] as const;
const VARIED = SETTING.map(([path]) => path);

it.each([
  ["8*services.api.replicas+slots", 34],
  [" 0.5 * faults[0].for + max-size ", 7.25],
  ["-work", -4],
  ["work*2 + 1", 9],
  ["1/work", 0.25],
  ["10 / s", 2],
  ["slots/work", 2.5],
  ["slots - work - max-size", -1],
  ["services.api.replicas * (slots + 2)", 36],
  ["1 / (work - 4)", Number.NaN],
  ["0 / (work - 4)", Number.NaN],
])("evaluates the cost %s as %d", (text, expected) => {
  const read = parseCost(text, VARIED);
  expect(read.ok && read.value.kind === "known" && read.value.of(SETTING)).toBe(expected);
});

it.each([
  ["replicas", 0, '"replicas" must be written as a full path', "services.api.replicas"],
  ["2*slot", 2, '"slot" is not a varied parameter', "slots"],
  ["work + faults[1].for", 7, '"faults[1].for" is not a varied parameter', "faults[0].for"],
  ["slots-work", 0, 'unknown name "slots-work"; subtraction requires spaces around "-"', "slots - work"],
  ["latncy p99 of c1", 0, '"latncy p99" is neither a varied parameter nor a metric', "latency p99"],
  [
    "work + latency p99",
    7,
    "a cost formula cannot contain a metric; use either a single metric or a formula of varied parameters",
    undefined,
  ],
  [
    "2 * metric(messages)",
    4,
    "a cost formula cannot contain a metric; use either a single metric or a formula of varied parameters",
    undefined,
  ],
  ["work > 2", 0, "a cost must be a number, but found a boolean", undefined],
  ["work + 5ms", 5, "a number and a duration cannot be combined with +", undefined],
  ["5", 0, "a cost must depend on a varied parameter or a metric", undefined],
  ["work +", 6, "unexpected end of the cost", undefined],
])("rejects the cost %s", (text, offset, problem, nearest) => {
  const read = parseCost(text, VARIED);
  expect(!read.ok && [read.error.offset, read.error.problem, read.error.nearest]).toEqual([
    offset,
    problem,
    nearest,
  ]);
});

it("parses cost formulas and metrics", () => {
  expect(parseCost("messages", ["messages"])).toMatchObject({ value: { kind: "known" } });
  expect(parseCost("messages", ["replicas"])).toEqual({
    ok: true,
    value: { kind: "metric", metric: "messages" },
  });
  for (const text of ["metric(in-flight mean of s from 2s)", " metric(in-flight mean, node=s, from = 2s) "])
    expect(parseCost(text, ["replicas"])).toEqual({
      ok: true,
      value: { kind: "metric", metric: "in-flight mean of s from 2s" },
    });
  const pause = parseCost("pause", ["pause"]);
  expect(pause.ok && pause.value.kind === "known" && pause.value.of([["pause", "200ms"]])).toBe(0.2);
});

it.each([
  ["6000/min", 100],
  ["200/s", 200],
  ["1MB/s", 1e6],
  ["2KiB", 2048],
  ["5%", 0.05],
  ["5 apples", Number.NaN],
])("evaluates the cost of %s as %d", (value, expected) => {
  const known = cost("slots");
  expect(known.kind === "known" && known.of([["slots", value]])).toBe(expected);
});

describe("a latency as the cost", () => {
  /**
   * Optimizes a latency metric. By default, the service rejects every second request and serves the others in 15 ms.
   */
  function searchWith(metric: string, points: OptimizePlan["points"]): OptimizeResult {
    const text = `lightcone: 2
title: A service
services: { s: { serviceTime: 15ms, maxInFlight: 1 } }
clients: { users: { calls: s, mix: { read: 1 }, rate: 100/s, arrivals: constant, policy: {} } }
network: { latency: 0 }
run: { until: 2s }`;
    const condition = parseSearchCondition("metric(availability) > 0.4");
    const set = [...conditionSettings(condition), ["metrics", `[${metric}]`] as const];
    const cheapest = new Optimizer({ ...plan, points, condition, cost: cost(metric), probability: 0.5 });
    for (let jobs = cheapest.next(); jobs.length > 0; jobs = cheapest.next()) {
      const rows = runJobs({ file: "service.yaml", text, set }, jobs);
      if (!rows.ok) throw new Error(rows.error[0]!.problem);
      cheapest.take(rows.value);
    }
    return cheapest.result();
  }
  const rejecting = [["services.s.maxInFlight", "1"]] as const;
  const serving = [
    ["services.s.maxInFlight", "4"],
    ["services.s.concurrency", "4"],
    ["services.s.serviceTime", "20ms"],
  ] as const;

  it.each(["latency mean", "read-latency p99", "latency max"])(
    "cannot lower %s by rejecting requests",
    (metric) => {
      const result = searchWith(metric, [rejecting, serving]);
      expect(result).toMatchObject({ kind: "found", best: { set: serving } });
      expect(result.tried.map((one) => one.cost)).toEqual([expect.closeTo(20, 0), Infinity]);
      const { covered, requests } = result.tried[1]!.coverage!;
      expect(covered / requests).toBeCloseTo(0.5, 1);
      expect(formatOptimizeResult(result, String)).toMatch(/covers 100%/);
    },
  );

  it("is inconclusive if every cost is unbounded", () => {
    const result = searchWith("latency mean", [rejecting]);
    expect(result.kind).toBe("inconclusive");
    expect(formatOptimizeResult(result, String)).toMatch(/is unbounded \(\d+ of \d+ requests failed\)/);
    expect(searchWith("latency p25", [rejecting]).best!.cost).toBeCloseTo(15, 0);
  });
});

describe("a cost that is known only within bounds", () => {
  type Bounded = Pick<SweepRow, "metricBounds"> & { readonly price: number | null };

  function searchWith(first: (seed: number) => Bounded, second: Bounded): OptimizeResult {
    const points = combinationsOf([["replicas", numbers(2)]]);
    const cheapest = new Optimizer({ ...plan, points, cost: PRICE });
    for (let jobs = cheapest.next(); jobs.length > 0; jobs = cheapest.next())
      cheapest.take(
        jobs.map(({ seed, set }) => {
          const { price, metricBounds } = set === points[0] ? first(Number(seed)) : second;
          return { metrics: { recovered: 1, price }, metricBounds, claims: {} } as unknown as SweepRow;
        }),
      );
    return cheapest.result();
  }

  it("counts the runs in which a time is censored", () => {
    const censored = { price: null, metricBounds: { price: [1_000, Infinity] } } as const;
    const { kind, best, tried } = searchWith((seed) => (seed % 2 === 0 ? censored : { price: 1 }), {
      price: 9,
    });
    expect([kind, best!.cost]).toEqual(["found", 9]);
    expect(tried[1]!.costBounds).toEqual([500.5, Infinity]);
  });

  it.each([
    [8, "found"],
    [10, "inconclusive"],
    [Infinity, "inconclusive"],
  ])("compares an upper bound of %d with a cost of 9", (high, kind) => {
    const result = searchWith(() => ({ price: 5, metricBounds: { price: [5, high] } }), { price: 9 });
    expect(result.kind).toBe(kind);
    expect(result.runs).toBeLessThan(plan.maxRuns);
  });

  it("gets the bounds from the run", () => {
    const text = `lightcone: 2
title: No quorum
cluster: { nodes: 3, program: raft }
faults: [{ at: 0s, crash: [n1, n2] }]
metrics: [time-to-leader]
run: { until: 2s }`;
    const rows = runJobs({ file: "raft.yaml", text, set: [] }, [
      { index: 0, seed: "1", set: [], isSearch: true },
    ]);
    expect(rows.ok && rows.value[0]!.metricBounds).toEqual({ "time-to-leader": [2_000, Infinity] });
  });
});
