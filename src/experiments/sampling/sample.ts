import { RandomStreams, type RandomStream } from "../../kernel/index.ts";
import type { SweepSet, Variations } from "../sweep/sweep.ts";
import { pointSettings, type Factor } from "./factor.ts";
import { assert } from "../../base/index.ts";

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

/**
 * The primitive polynomial (as bits) and initial direction numbers for each dimension after the first. From Joe & Kuo,
 * "Constructing Sobol sequences with better two-dimensional projections" (2008), set `new-joe-kuo-6`.
 */
const DIRECTIONS: readonly (readonly [polynomial: number, first: readonly number[]])[] = [
  [3, [1]],
  [7, [1, 3]],
  [11, [1, 3, 1]],
  [13, [1, 1, 1]],
  [19, [1, 1, 3, 3]],
  [25, [1, 3, 5, 13]],
  [37, [1, 1, 5, 5, 17]],
  [41, [1, 1, 5, 5, 5]],
  [47, [1, 1, 7, 11, 19]],
  [55, [1, 1, 5, 1, 1]],
  [59, [1, 1, 1, 3, 11]],
  [61, [1, 3, 5, 5, 31]],
  [67, [1, 3, 3, 9, 7, 49]],
  [91, [1, 1, 1, 15, 21, 21]],
  [97, [1, 3, 1, 13, 27, 49]],
  [103, [1, 1, 1, 15, 7, 5]],
  [109, [1, 3, 1, 15, 13, 25]],
  [115, [1, 1, 5, 5, 19, 61]],
  [131, [1, 3, 7, 11, 23, 15, 103]],
  [137, [1, 3, 7, 13, 13, 15, 69]],
  [143, [1, 1, 3, 13, 7, 35, 63]],
  [145, [1, 3, 5, 9, 1, 25, 53]],
  [157, [1, 3, 1, 13, 9, 35, 107]],
  [167, [1, 3, 1, 5, 27, 61, 31]],
  [171, [1, 1, 5, 11, 19, 41, 61]],
  [185, [1, 3, 5, 3, 3, 13, 69]],
  [191, [1, 1, 7, 13, 1, 19, 1]],
  [193, [1, 3, 7, 5, 13, 19, 59]],
  [203, [1, 1, 3, 9, 25, 29, 41]],
  [211, [1, 3, 5, 13, 23, 1, 55]],
  [213, [1, 3, 7, 3, 13, 59, 17]],
  [229, [1, 3, 1, 3, 5, 53, 69]],
  [239, [1, 1, 5, 5, 23, 33, 13]],
  [241, [1, 1, 7, 7, 1, 61, 123]],
  [247, [1, 1, 7, 9, 13, 61, 49]],
  [253, [1, 3, 3, 5, 3, 55, 33]],
  [285, [1, 3, 1, 15, 31, 13, 49, 245]],
  [299, [1, 3, 5, 15, 31, 59, 63, 97]],
  [301, [1, 3, 1, 11, 11, 11, 77, 249]],
];

export const MAX_SOBOL_DIMENSIONS = DIRECTIONS.length + 1;

const BITS = 32;
const TO_FRACTION = 1 / 4_294_967_296;

/**
 * Returns `count` points of the Sobol sequence, starting at index `from`. Index 0 is the origin. The points fill the
 * unit cube more evenly than random ones.
 */
export function sobolPoints(dimensions: number, count: number, from = 1): number[][] {
  assert(
    dimensions <= MAX_SOBOL_DIMENSIONS,
    `Sobol sampling supports at most ${MAX_SOBOL_DIMENSIONS} dimensions`,
  );
  const directions = Array.from({ length: dimensions }, (_, index) => directionsOf(index));
  return Array.from({ length: count }, (_, index) => {
    const at = from + index;
    // Use Gray code order (Antonov & Saleev).
    const code = at ^ (at >>> 1);
    return directions.map((numbers) => pointAt(numbers, code));
  });
}

function pointAt(directions: Uint32Array, code: number): number {
  let bits = 0;
  for (let rest = code, index = 0; rest !== 0; rest >>>= 1, index++)
    if ((rest & 1) === 1) bits ^= directions[index]!;
  return (bits >>> 0) * TO_FRACTION;
}

/** Returns the direction numbers of a dimension, scaled by 2³². */
function directionsOf(dimension: number): Uint32Array {
  const numbers = new Uint32Array(BITS);
  if (dimension === 0) return numbers.map((_, index) => 1 << (BITS - 1 - index));
  const [polynomial, first] = DIRECTIONS[dimension - 1]!;
  const degree = first.length;
  for (let index = 0; index < BITS; index++) {
    if (index < degree) {
      numbers[index] = first[index]! << (BITS - 1 - index);
      continue;
    }
    let next = numbers[index - degree]! ^ (numbers[index - degree]! >>> degree);
    for (let term = 1; term < degree; term++)
      if (((polynomial >>> (degree - term)) & 1) === 1) next ^= numbers[index - term]!;
    numbers[index] = next;
  }
  return numbers;
}
