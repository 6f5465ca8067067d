import { RandomStreams, type RandomStream } from "../../kernel/index.ts";
import type { SweepSet, Variations } from "../sweep/sweep.ts";
import { pointSettings, type Factor } from "./factor.ts";
import { sobolPoints } from "./sobol-sequence.ts";

export const SAMPLE_METHODS = ["sobol", "latin", "random"] as const;
export type SampleMethod = (typeof SAMPLE_METHODS)[number];

/** The sampling method and the number of points. */
export interface SamplePlan {
  readonly method: SampleMethod;
  readonly points: number;
}

/**
 * Returns combinations of values that are spread over all factors: by the Sobol sequence, by a Latin hypercube (McKay,
 * Beckman & Conover 1979), or at random. Duplicates, which occur when factors have few values, are removed.
 */
export function samplePoints(factors: readonly Factor[], { method, points }: SamplePlan): SweepSet[] {
  const sets = cubePoints(factors.length, method, points).map((coordinates) =>
    pointSettings(factors, coordinates),
  );
  return Array.from(new Map(sets.map((set) => [JSON.stringify(set), set])).values());
}

/**
 * Returns the sampled points as `Variations` whose parameters vary together, so that the nth values of all parameters
 * form one point.
 */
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

/** Returns points of the unit cube, one in each of `points` equal strata of every dimension. */
export function latinHypercube(dimensions: number, points: number): number[][] {
  const random = new RandomStreams("1").get("sample:latin");
  const columns = Array.from({ length: dimensions }, () => randomPermutation(points, random));
  return Array.from({ length: points }, (_, point) =>
    columns.map((column) => (column[point]! + random()) / points),
  );
}

/** Returns a random permutation of 0 to `count` - 1 (Fisher-Yates shuffle). */
function randomPermutation(count: number, random: RandomStream): number[] {
  const row = Array.from({ length: count }, (_, index) => index);
  for (let index = count - 1; index > 0; index--) {
    const other = Math.floor(random() * (index + 1));
    [row[index], row[other]] = [row[other]!, row[index]!];
  }
  return row;
}
