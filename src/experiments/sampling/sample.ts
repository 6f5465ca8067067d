import { RandomStreams, type RandomStream } from "../../kernel/index.ts";
import type { SweepSet, Variations } from "../sweep/sweep.ts";
import { pointSettings, type Factor } from "./factor.ts";
import { sobolPoints } from "./sobol-sequence.ts";

export const SAMPLE_METHODS = ["sobol", "latin", "random"] as const;
export type SampleMethod = (typeof SAMPLE_METHODS)[number];

/** Points among the values of some factors. */
export interface SamplePlan {
  readonly method: SampleMethod;
  readonly points: number;
}

/**
 * Combinations of values that are spread over all factors at once: by the Sobol sequence; by a Latin hypercube, in which each
 * of n equal parts of each factor has one point (McKay, Beckman & Conover 1979); or at random. Two of them may be equal where
 * factors have few values; such a one is given once.
 */
export function samplePoints(factors: readonly Factor[], { method, points }: SamplePlan): SweepSet[] {
  const sets = cubePoints(factors.length, method, points).map((shares) => pointSettings(factors, shares));
  return Array.from(new Map(sets.map((set) => [JSON.stringify(set), set])).values());
}

/** The same as parameters that vary together. */
export function sampleVariations(factors: readonly Factor[], plan: SamplePlan): Variations {
  const points = samplePoints(factors, plan);
  return factors.map(({ path }, index) => [path, points.map((point) => point[index]![1]), "together"]);
}

function cubePoints(dimensions: number, method: SampleMethod, points: number): readonly number[][] {
  if (method === "sobol") return sobolPoints(dimensions, points);
  if (method === "latin") return latinHypercube(dimensions, points);
  const random = new RandomStreams("1").get("sample:random");
  return Array.from({ length: points }, () => Array.from({ length: dimensions }, random));
}

/** Returns points of the unit cube, one in each of `points` equal parts of every dimension. */
export function latinHypercube(dimensions: number, points: number): number[][] {
  const random = new RandomStreams("1").get("sample:latin");
  const columns = Array.from({ length: dimensions }, () => shuffled(points, random));
  return Array.from({ length: points }, (_, point) =>
    columns.map((column) => (column[point]! + random()) / points),
  );
}

/** The numbers 0 … `count` − 1 in a random order (Fisher & Yates). */
function shuffled(count: number, random: RandomStream): number[] {
  const row = Array.from({ length: count }, (_, index) => index);
  for (let index = count - 1; index > 0; index--) {
    const other = Math.floor(random() * (index + 1));
    [row[index], row[other]] = [row[other]!, row[index]!];
  }
  return row;
}
