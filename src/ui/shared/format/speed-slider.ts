import { MIN_SPEED, MAX_SPEED } from "./speed.ts";

const STEPS = [1, 2, 5];

/** Returns the slider position of a speed, in [−3, 3]. */
export function speedToSlider(speed: number): number {
  return Math.log10(Math.min(MAX_SPEED, Math.max(MIN_SPEED, speed)));
}

/** Returns the round speed nearest to a slider position: a factor of 1, 2, or 5 times a power of ten. */
export function sliderToSpeed(value: number): number {
  const sign = value < 0 ? -1 : 1;
  const factor = nearestRound(10 ** Math.abs(value));
  return sign < 0 ? 1 / factor : factor;
}

function nearestRound(factor: number): number {
  const decade = 10 ** Math.floor(Math.log10(factor));
  const candidates = [...STEPS.map((step) => step * decade), 10 * decade];
  const distance = (one: number): number => Math.abs(Math.log(one / factor));
  return candidates.reduce((best, one) => (distance(one) < distance(best) ? one : best));
}
