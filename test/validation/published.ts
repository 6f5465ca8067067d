import type { SweepRow } from "../../src/experiments/index.ts";
import { mean, quantile } from "./statistics.ts";
import type { Sweep } from "./sweeps.ts";

/**
 * A published result and the sweep that must reproduce it.
 *
 * Sources: Ongaro & Ousterhout 2014, section 9.3 and Figure 16; Ongaro's thesis (2014), chapter 9, and its simulator
 * AvailSim. Every result is reproduced by a scenario under scenarios/validation.
 */
export interface Published {
  readonly what: string;
  readonly source: string;
  readonly sweep: Sweep;
  readonly figures: readonly Figure[];
}

export interface Figure {
  readonly name: string;
  readonly unit: string;
  /** The expected value. `low` and `high` bound the accepted range. */
  readonly expected: number;
  readonly low: number;
  readonly high: number;
  /** The tolerance, formatted for display. */
  readonly tolerance: string;
  measure(rows: readonly SweepRow[]): number;
  /**
   * Returns the half-width of the measured value's 95% confidence interval as a fraction of the tolerance. Above 1, the
   * measurement is too imprecise.
   */
  precision?(rows: readonly SweepRow[]): number;
}

type Settings = Sweep["set"];

const folder = "scenarios/validation";

export const published: readonly Published[] = [
  splitVote(4, 0.2),
  availSim(0, { mean: 429.9, median: 409.5, p99: 836 }),
  figure16("150ms..200ms", "3s", { p10: 111, p25: 125, p50: 147, p75: 167, p90: 194 }),
  noLeaderElected(),
  termRise(true),
  termRise(false),
  commitLatency(),
  splitVote(3, 0.2),
  splitVote(4, 0.01),
  splitVote(4, 0.1),
  availSim(1, { mean: 468.6, median: 423.3, p99: 1029 }),
  figure16("12ms..24ms", "1200ms", { p10: 20, p25: 24, p50: 30, p75: 42, p90: 53 }),
  figure16("150ms..155ms", "8s", { p10: 119, p25: 154, p50: 287, p75: 435, p90: 609 }, { p75: 20, p90: 20 }),
];

/**
 * Reproduces the split vote probability in section 9.2 of the thesis, with s of 5 servers up and a one-way latency l as
 * a fraction of the 150 ms timeout range.
 */
function splitVote(up: number, share: number): Published {
  const set: Settings = [
    ["initiallyDown", String(5 - up)],
    ["latency", `${share * 150}ms`],
  ];
  return {
    what: `split vote, ${up} of 5 up, latency ${share} of the range`,
    source: "thesis 9.2",
    sweep: { file: `${folder}/split-vote.yaml`, set: [...set, ["run.until", "1s"]], seeds: 20_000 },
    figures: [
      {
        name: "P(split)",
        unit: "%",
        ...within(100 * splitProbability(5, up, share), 0.7, "0.7 points"),
        measure: (rows) => 100 * mean(metric(rows, "first-election-split")),
      },
    ],
  };
}

/** Computes P = Σ from k = c−1 to s of C(s,k) l^k (1−l)^(s−k), with c = s − ⌊n/2⌋ + 1. */
function splitProbability(servers: number, up: number, share: number): number {
  let probability = 0;
  for (let k = up - Math.floor(servers / 2); k <= up; k++) {
    probability += choose(up, k) * share ** k * (1 - share) ** (up - k);
  }
  return probability;
}

function choose(n: number, k: number): number {
  return k === 0 ? 1 : (choose(n - 1, k - 1) * n) / k;
}

/**
 * Reproduces the "WAN" case in section 9.3 of the thesis: one-way latency U(30, 40) ms, timeouts U(300, 600) ms, and
 * freshly reset timers.
 */
function availSim(down: number, numbers: { mean: number; median: number; p99: number }): Published {
  const times = (rows: readonly SweepRow[]): number[] => metric(rows, "time-to-leader");
  const figure = (name: string, expected: number, percent: number, measure: Figure["measure"]): Figure => ({
    name,
    unit: "ms",
    ...within(expected, (expected * percent) / 100, `${percent}%`),
    measure,
  });
  return {
    what: `AvailSim WAN, ${down === 0 ? "all five up" : "one server down"}`,
    source: "thesis 9.3",
    sweep: {
      file: `${folder}/availsim-wan.yaml`,
      set: [
        ["initiallyDown", String(down)],
        ["run.until", "6s"],
      ],
      seeds: 10_000,
    },
    figures: [
      figure("mean", numbers.mean, 1.5, (rows) => mean(times(rows))),
      figure("median", numbers.median, 1, (rows) => quantile(times(rows), 0.5)),
      figure("p99", numbers.p99, 8, (rows) => quantile(times(rows), 0.99)),
    ],
  };
}

type Percentile = "p10" | "p25" | "p50" | "p75" | "p90";

/** Reproduces Figure 16 of the paper: the time from a leader crash until a majority has heard from the new leader. */
function figure16(
  electionTimeout: string,
  until: string,
  expected: Record<Percentile, number>,
  percents: Partial<Record<Percentile, number>> = {},
): Published {
  return {
    what: `Figure 16, timeouts ${electionTimeout}`,
    source: "Raft 2014, 9.3",
    sweep: {
      file: `${folder}/figure-16.yaml`,
      set: [
        ["electionTimeout", electionTimeout],
        ["run.until", until],
      ],
      seeds: 4_000,
    },
    figures: (Object.keys(expected) as Percentile[]).map((name) => {
      const percent = percents[name] ?? 6;
      return {
        name,
        unit: "ms",
        ...within(expected[name], (expected[name] * percent) / 100, `${percent}%`),
        measure: (rows) => quantile(metric(rows, "time-to-leader-known"), Number(name.slice(1)) / 100),
      };
    }),
  };
}

/** Reproduces the result in section 9.3 of the paper that almost no election succeeds without randomized timeouts. */
function noLeaderElected(): Published {
  return {
    what: "Figure 16, timeouts 150ms..150ms",
    source: "Raft 2014, 9.3",
    sweep: {
      file: `${folder}/figure-16.yaml`,
      set: [
        ["electionTimeout", "150ms..150ms"],
        ["run.until", "5600ms"],
      ],
      seeds: 1_000,
    },
    figures: [
      {
        name: "no leader within 5 s",
        unit: "%",
        expected: 100,
        low: 95,
        high: 100,
        tolerance: "≥ 95%",
        measure: (rows) =>
          100 * mean(rows.map(({ metrics }) => ((metrics["time-to-leader"] ?? Infinity) > 5000 ? 1 : 0))),
      },
    ],
  };
}

/**
 * Reproduces section 9.6 of the thesis. Measures the smallest term increase without PreVote, and the largest with it.
 */
function termRise(preVote: boolean): Published {
  const rises = (rows: readonly SweepRow[]): number[] => metric(rows, "term-increase");
  return {
    what: `cut off and healed, ${preVote ? "with" : "without"} PreVote`,
    source: "thesis 9.6",
    sweep: { file: `${folder}/prevote-term.yaml`, set: [["preVote", String(preVote)]], seeds: 500 },
    figures: [
      preVote
        ? {
            name: "largest rise",
            unit: "terms",
            ...within(0, 0, "none"),
            measure: (rows) => Math.max(...rises(rows)),
          }
        : {
            name: "smallest rise",
            unit: "terms",
            expected: 1,
            low: 1,
            high: Infinity,
            tolerance: "≥ 1",
            measure: (rows) => Math.min(...rises(rows)),
          },
    ],
  };
}

/**
 * Checks the commit latency against the order statistic of a majority. With exponential(1) round trips and 5 servers,
 * its mean is 1/4 + 1/3.
 */
function commitLatency(): Published {
  return {
    what: "commit latency, exponential round trips, 5 servers",
    source: "order statistics",
    sweep: { file: `${folder}/commit-latency.yaml`, set: [], seeds: 20 },
    figures: [
      {
        name: "mean",
        unit: "s",
        ...within(1 / 4 + 1 / 3, 0.02 * (1 / 4 + 1 / 3), "2%"),
        measure: (rows) => mean(metric(rows, "write-latency mean")) / 1000,
      },
    ],
  };
}

export function within(
  expected: number,
  by: number,
  tolerance: string,
): Pick<Figure, "expected" | "low" | "high" | "tolerance"> {
  return { expected, low: expected - by, high: expected + by, tolerance: `± ${tolerance}` };
}

/** Returns a metric's values from the runs that have one. */
export function metric(rows: readonly SweepRow[], name: string): number[] {
  return rows
    .map(({ metrics }) => metrics[name])
    .filter((value): value is number => typeof value === "number");
}
