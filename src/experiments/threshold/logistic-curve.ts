import { exp, ln } from "../../base/index.ts";
import type { Trials } from "./trials.ts";

/** A logistic curve that falls from 1 to 0 around `middle`. A smaller `width` makes it steeper. */
export interface LogisticCurve {
  readonly middle: number;
  readonly width: number;
}

/** Maximum number of Newton iterations. The logistic likelihood is concave, so a few are enough. */
const MAX_ITERATIONS = 40;

/**
 * Fits a logistic curve to the trials by maximum likelihood. The fit provides the point estimate and guides further
 * sampling. A pseudo-observation of a pass at `low` and a failure at `high` keeps it finite. Requires `low` < `high`.
 */
export function fitCurve(trials: readonly Trials[], low: number, high: number): LogisticCurve {
  const points = [{ at: low, passed: 1, runs: 1 }, ...trials, { at: high, passed: 0, runs: 1 }].map(
    ({ at, passed, runs }) => ({ x: (at - low) / (high - low), passed, runs }),
  );
  const likelihoodOf = (a: number, b: number): number =>
    points.reduce((sum, { x, passed, runs }) => {
      const logit = a + b * x;
      return sum + passed * logit - runs * softPlus(logit);
    }, 0);
  let [a, b] = [2, -4];
  let best = likelihoodOf(a, b);
  for (let step = 0; step < MAX_ITERATIONS; step++) {
    const [byA, byB] = newtonStep(points, a, b);
    let length = 1;
    let next = likelihoodOf(a + byA, b + byB);
    while (next < best && length > 1e-3) {
      length /= 2;
      next = likelihoodOf(a + length * byA, b + length * byB);
    }
    if (!(next > best + 1e-9)) break;
    a += length * byA;
    b += length * byB;
    best = next;
  }
  return { middle: low + ((high - low) * a) / -b, width: (high - low) / Math.abs(b) };
}

interface Point {
  readonly x: number;
  readonly passed: number;
  readonly runs: number;
}

function newtonStep(points: readonly Point[], a: number, b: number): readonly [number, number] {
  let [byA, byB, aa, ab, bb] = [0, 0, 1e-9, 0, 1e-9];
  for (const { x, passed, runs } of points) {
    const probability = 1 / (1 + exp(-(a + b * x)));
    const error = passed - runs * probability;
    const weight = runs * probability * (1 - probability);
    byA += error;
    byB += error * x;
    aa += weight;
    ab += weight * x;
    bb += weight * x * x;
  }
  const determinant = aa * bb - ab * ab;
  return [(bb * byA - ab * byB) / determinant, (aa * byB - ab * byA) / determinant];
}

/** Returns the logit of a probability. The curve reaches that probability at `middle - logit * width`. */
export function logitOf(probability: number): number {
  return ln(probability / (1 - probability));
}

/** Computes ln(1 + eˣ) without overflow. */
export function softPlus(x: number): number {
  return x > 0 ? x + ln(1 + exp(-x)) : ln(1 + exp(x));
}
