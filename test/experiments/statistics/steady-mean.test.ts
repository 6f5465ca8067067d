import { expect, it } from "vitest";
import { steadyMean } from "../../../src/experiments/index.ts";
import { drawExponential, RandomStreams } from "../../../src/kernel/index.ts";
import { isThorough } from "../../thorough.ts";

/** A single-server queue with Poisson arrivals and a mean service time of 1. */
interface Queue {
  readonly load: number;
  readonly serviceTime: (exponential: () => number) => number;
  /** Second moment of the service time. */
  readonly secondMoment: number;
}

const markovian = (load: number): Queue => ({ load, serviceTime: (draw) => draw(), secondMoment: 2 });
const deterministic: Queue = { load: 0.8, serviceTime: () => 1, secondMoment: 1 };
/** A Weibull distribution with shape 1/2, whose squared coefficient of variation is 5. */
const heavyTailed: Queue = { load: 0.5, serviceTime: (draw) => draw() ** 2 / 2, secondMoment: 6 };

/** Returns the latencies of successive requests, starting empty (Lindley 1952). */
function latencies({ load, serviceTime }: Queue, requests: number, seed: string): number[] {
  const random = new RandomStreams(seed).get("requests");
  const draw = (): number => drawExponential(random);
  const series: number[] = [];
  for (let wait = 0; series.length < requests;) {
    series.push(wait + serviceTime(draw));
    wait = Math.max(0, series.at(-1)! - draw() / load);
  }
  return series;
}

/**
 * Counts the runs that produce an interval and the intervals that cover the Pollaczek-Khinchine mean. Each series is
 * the pilot for the next.
 */
function study(queue: Queue, requests: number, runs: number): { given: number; covering: number } {
  const exact = 1 + (queue.load * queue.secondMoment) / 2 / (1 - queue.load);
  const counts = { given: 0, covering: 0 };
  let pilot = latencies(queue, requests, "pilot");
  for (let seed = 1; seed <= runs; seed++) {
    const values = latencies(queue, requests, String(seed));
    const mean = steadyMean(values, pilot, 0.95);
    if (mean.kind === "found") counts.given++;
    if (mean.kind === "found" && mean.low <= exact && exact <= mean.high) counts.covering++;
    pilot = values;
  }
  return counts;
}

type Case = readonly [name: string, requests: number, runs: number, queue: Queue];
/** At these run lengths only some runs get an interval, so selecting runs by their own data would reduce coverage. */
const CASES: readonly Case[] = [["M/M/1 at 0.8", 25_000, 600, markovian(0.8)]];
const MORE_CASES: readonly Case[] = [
  ["M/M/1 at 0.5", 10_000, 1_000, markovian(0.5)],
  ["M/M/1 at 0.9", 150_000, 400, markovian(0.9)],
  ["M/M/1 at 0.95", 600_000, 250, markovian(0.95)],
  ["M/D/1 at 0.8", 15_000, 1_000, deterministic],
  ["M/G/1 at 0.5", 12_000, 1_000, heavyTailed],
];

it.each(isThorough ? [...CASES, ...MORE_CASES] : CASES)(
  "covers the mean latency of %s with %i requests in at least 92 of 100 intervals",
  (_, requests, runs, queue) => {
    const { given, covering } = study(queue, requests, runs);
    expect(given).toBeGreaterThan(80);
    expect(covering / given).toBeGreaterThanOrEqual(0.92);
  },
);

it("gives an interval for 90% of M/M/1 runs at 0.8 with 100,000 requests", () => {
  expect(study(markovian(0.8), 100_000, 40).given).toBeGreaterThanOrEqual(36);
});

it("discards the warm-up", () => {
  const [values, pilot] = ["main", "pilot"].map((seed) =>
    latencies(markovian(0.2), 12_000, seed).map((value, at) => value + Math.max(0, 30 - at / 10)),
  );
  const mean = steadyMean(values!, pilot!, 0.99);
  if (mean.kind !== "found") throw new Error("expected an interval");
  expect(mean.warmUp).toBeGreaterThan(200);
  expect([mean.low < 1.25, mean.high > 1.25, mean.high - mean.low < 0.2]).toEqual([true, true, true]);
});

it("reports a nonstationary series and an empty series as too short", () => {
  const rising = Array.from({ length: 20_000 }, (_, at) => at);
  expect(steadyMean(rising, rising, 0.95)).toMatchObject({ kind: "too-short", values: 20_000 });
  expect(steadyMean([], [], 0.95)).toEqual({ kind: "too-short", values: 0, atLeast: 10_000 });
});
