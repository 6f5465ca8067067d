import seedrandom from "seedrandom";
import { describe, expect, it } from "vitest";
import { hashValue } from "../../src/base/index.ts";
import {
  drawExponential,
  drawNormal,
  sampleUs,
  meanUs,
  parseDistribution,
  RandomStreams,
  type Distribution,
} from "../../src/kernel/index.ts";
import { scaledRuns } from "../thorough.ts";

function parsed(text: string): Distribution {
  const result = parseDistribution(text);
  if (!result.ok) throw new Error(result.error.problem);
  return result.value;
}

function sample(count: number, draw: () => number): number[] {
  return Array.from({ length: count }, draw).sort((a, b) => a - b);
}

/** Returns the Kolmogorov–Smirnov distance between the sample and the exact CDF, evaluated at every tenth value. */
function distance(sorted: readonly number[], exact: (x: number) => number): number {
  let largest = 0;
  // Between two evaluated points, the distance grows by at most 10 / n, a small fraction of `LIMIT`.
  for (let index = 0; index < sorted.length; index += 10)
    largest = Math.max(largest, Math.abs(exact(sorted[index]!) - index / sorted.length));
  return largest;
}

/** Computes the standard normal CDF by numerical integration. It is deliberately naive. */
function normalBelow(x: number): number {
  const steps = 400;
  let area = 0;
  for (let step = 0; step < steps; step++) {
    const at = (x * (step + 0.5)) / steps;
    area += Math.exp(-0.5 * at * at) * (x / steps);
  }
  return 0.5 + area / Math.sqrt(2 * Math.PI);
}

/** Sample size. With a correct sampler, the distance exceeds `LIMIT` for only 1 seed in 10,000. */
const COUNT = scaledRuns(200_000);
const LIMIT = 2.23 / Math.sqrt(COUNT);

describe("ziggurat", () => {
  const random = new RandomStreams("ziggurat").get("draws");

  it("samples the exponential distribution, including the tail", () => {
    const draws = sample(COUNT, () => drawExponential(random));
    expect(distance(draws, (x) => 1 - Math.exp(-x))).toBeLessThan(LIMIT);
    expect(draws[COUNT - 1]).toBeGreaterThan(7.7);
  });

  it("samples the normal distribution, including both tails", () => {
    const draws = sample(COUNT, () => drawNormal(random));
    expect(distance(draws, normalBelow)).toBeLessThan(LIMIT);
    expect(draws[0]).toBeLessThan(-3.66);
    expect(draws[COUNT - 1]).toBeGreaterThan(3.66);
  });
});

/** Returns a distribution expression nested `levels` deep. */
function nested(opening: string, levels: number): string {
  return opening.repeat(levels) + "1ms" + ")".repeat(levels);
}

describe("distributions", () => {
  const random = new RandomStreams("distributions").get("draws");
  const pareto = (x: number): number => (x < 1000 ? 0 : 1 - (1000 / x) ** 1.5);

  it.each<[string, (us: number) => number]>([
    ["uniform(100ms, 300ms)", (us) => (us - 100_000) / 200_000],
    ["100ms..300ms", (us) => (us - 100_000) / 200_000],
    ["exponential(500ms)", (us) => 1 - Math.exp(-us / 500_000)],
    ["normal(500ms, 50ms)", (us) => normalBelow((us - 500_000) / 50_000)],
    ["lognormal(500ms, 0.4)", (us) => normalBelow(Math.log(us / 500_000) / 0.4)],
    ["pareto(1ms, 1.5)", pareto],
    ["percentiles(p0=0s, p50=1s, p100=3s)", (us) => (us < 1e6 ? us / 2e6 : 0.5 + (us - 1e6) / 4e6)],
    [
      "mix(25% uniform(0s, 1s), 75% uniform(1s, 2s))",
      (us) => (us < 1e6 ? us / 4e6 : 0.25 + (0.75 * (us - 1e6)) / 1e6),
    ],
    ["1s + exponential(500ms)", (us) => 1 - Math.exp(-(us - 1e6) / 500_000)],
  ])("%s matches its CDF", (text, exact) => {
    const distribution = parsed(text);
    const draws = sample(COUNT, () => sampleUs(distribution, random));
    expect(distance(draws, exact)).toBeLessThan(LIMIT + 0.0015);
  });

  it.each([
    ["5ms", 5_000],
    ["uniform(1ms, 3ms)", 2_000],
    ["exponential(4ms)", 4_000],
    ["pareto(1ms, 3)", 1_500],
    ["percentiles(p0=0s, p50=1ms, p100=3ms)", 1_250],
    ["mix(50% 1ms, 50% 3ms)", 2_000],
    ["1ms + 3ms", 4_000],
    ["1e+3ms", 1_000_000],
    ["1e+1ms+exponential(2.e+0ms)", 12_000],
  ])("%s has the mean %d µs", (text, mean) => {
    expect(meanUs(parsed(text))).toBeCloseTo(mean, 6);
  });

  it("can be nested eight levels deep", () => {
    expect(meanUs(parsed(nested("mix(100% ", 8)))).toBe(1_000);
  });

  it.each([
    ["deep", nested("mix(100% ", 1_000), "more than 8 levels"],
    ["deep in sums", nested("mix(100% 1ms + ", 9), "more than 8 levels"],
    ["long", nested("mix(100% ", 80_000), "more than 20000 characters"],
    ["full of spaces", `percentiles(p0=${" ".repeat(19_000)}\n1)`, "is not a percentile"],
  ])("rejects an expression that is too %s", (_, text, problem) => {
    const result = parseDistribution(text);
    expect(result.ok ? "accepted" : result.error.problem).toContain(problem);
  });

  it("samples only nonnegative integers", () => {
    const distribution = parsed("normal(1us, 50us)");
    for (let index = 0; index < 1000; index++) {
      const us = sampleUs(distribution, random);
      expect(us >= 0 && Number.isInteger(us)).toBe(true);
    }
  });

  it.each([
    ["5", "the duration 5 has no unit"],
    ["5 parsecs", '"5 parsecs" is not a duration'],
    ["lognorml(5ms, 0.4)", 'did you mean "lognormal"?'],
    ["exp(50ms)", 'did you mean "exponential"?'],
    ["lognormal(5ms)", "expected a duration and a number"],
    ["uniform(5ms, 1ms)", "must not end before it starts"],
    ["exponential(-1ms)", "negative"],
    ["percentiles(p0=-1ms, p100=1ms)", "negative"],
    ["percentiles(p50=1ms)", "start at p0 and end at p100"],
    ["mix(50% 1ms)", "add up to 50%"],
    ["constructor(1ms)", "unknown distribution"],
    ["((((((((((1ms", "is not a duration"],
    ["mix(1.2.3% 1ms, 99% 1ms)", "not 100%"],
  ])("rejects %s", (text, problem) => {
    const result = parseDistribution(text);
    expect(result.ok ? "accepted" : result.error.problem).toContain(problem);
  });
});

describe("random streams", () => {
  it("are independent of each other and of the order of first use", () => {
    const one = new RandomStreams("s");
    const two = new RandomStreams("s");
    const first = one.get("a")();
    two.get("b")();
    expect(two.get("a")()).toBe(first);
    expect(new RandomStreams("t").get("a")()).not.toBe(first);
  });

  it("match seedrandom for hundreds of streams", () => {
    const streams = new RandomStreams("s");
    for (let index = 0; index < 600; index++) {
      const draw = streams.get(`timer:n${index}`);
      const reference = seedrandom.alea(hashValue(`s/timer:n${index}`));
      expect(Array.from({ length: 100 }, draw)).toEqual(Array.from({ length: 100 }, () => reference()));
    }
  });

  it("match fresh streams with the new seed after reseeding", () => {
    const streams = new RandomStreams("s");
    const draws = Array.from({ length: 300 }, (_, index) => streams.get(`timer:n${index}`));
    for (const draw of draws) draw();
    streams.reseed("t");
    const fresh = new RandomStreams("t");
    expect(draws.map((draw) => [draw(), draw()])).toEqual(
      draws.map((_, index) => {
        const draw = fresh.get(`timer:n${index}`);
        return [draw(), draw()];
      }),
    );
  });

  it("resume from a snapshot", () => {
    const streams = new RandomStreams("s");
    for (let index = 0; index < 300; index++) streams.get(`another${index}`)();
    streams.get("a")();
    streams.get("b")();
    const copy = RandomStreams.restore(streams.snapshot());
    expect([copy.get("a")(), copy.get("b")(), copy.get("c")()]).toEqual([
      streams.get("a")(),
      streams.get("b")(),
      streams.get("c")(),
    ]);
  });
});

it.each([
  ["normal(20ms, 30ms)", 24_534],
  ["normal(0ms, 10ms)", 3_989],
  ["normal(500ms, 50ms)", 500_000],
])("the mean of %s counts negative samples as 0", (text, expectedUs) => {
  expect(meanUs(parsed(text))).toBeCloseTo(expectedUs, -1);
});
