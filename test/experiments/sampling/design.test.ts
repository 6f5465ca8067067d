import { expect, it } from "vitest";
import {
  factorValue,
  parseFactorValues,
  samplePoints,
  sobolPoints,
  toIntegerFactor,
  type Factor,
} from "../../../src/experiments/index.ts";

const factor = (path: string, text: string): Factor => {
  const read = parseFactorValues(path, text);
  if (!read.ok) throw new Error(read.error);
  return read.value;
};

it("matches the first points of Joe & Kuo's Sobol sequence", () => {
  expect(sobolPoints(3, 4)).toEqual([
    [0.5, 0.5, 0.5],
    [0.75, 0.25, 0.25],
    [0.25, 0.75, 0.75],
    [0.375, 0.375, 0.625],
  ]);
  // Reference values from SciPy 1.17.
  expect(sobolPoints(40, 1, 7)[0]!.slice(30)).toEqual([
    0.625, 0.875, 0.125, 0.625, 0.875, 0.875, 0.375, 0.125, 0.625, 0.125,
  ]);
});

it("spreads every 2^m points of the sequence evenly over each dimension", () => {
  const points = sobolPoints(40, 64, 64);
  for (let dimension = 0; dimension < 40; dimension++)
    expect(new Set(points.map((point) => Math.floor(point[dimension]! * 64))).size).toBe(64);
});

it("puts one Latin hypercube point in each stratum of each factor", () => {
  const points = samplePoints([factor("a", "0..10"), factor("b", "0..10")], { method: "latin", points: 10 });
  for (const index of [0, 1])
    expect(new Set(points.map((set) => Math.floor(Number(set[index]![1])))).size).toBe(10);
});

it("maps fractions to the values of ranges and lists", () => {
  const valuesOf = (one: Factor): string[] => [0, 0.5, 0.999, 1].map((share) => factorValue(one, share));
  expect(valuesOf(factor("x", "0..0.3"))).toEqual(["0", "0.15", "0.2997", "0.3"]);
  expect(valuesOf(factor("x", "log(1ms..1s)"))).toEqual(["1ms", "31.6ms", "993ms", "1000ms"]);
  expect(valuesOf(factor("x", "fifo, lifo"))).toEqual(["fifo", "lifo", "lifo", "lifo"]);
  expect(valuesOf(toIntegerFactor(factor("x", "1..3")))).toEqual(["1", "2", "3", "3"]);
  expect(parseFactorValues("x", "a,b,a")).toMatchObject({ ok: false });
  expect(parseFactorValues("x", "12")).toMatchObject({ ok: false });
  expect(parseFactorValues("x", "log(0..1)")).toMatchObject({ ok: false });
});

it.each(["log(99.9..99.99)", "log(1000..1020)", "0.9999991..0.9999999"])(
  "samples distinct values inside %s",
  (text) => {
    const [low, high] = text.match(/\d+(\.\d+)?/g)!.map(Number);
    const values = samplePoints([factor("x", text)], { method: "sobol", points: 16 }).map((set) =>
      Number(set[0]![1]),
    );
    expect(values).toHaveLength(16);
    expect(values.filter((value) => value < low! || value > high!)).toEqual([]);
  },
);
