/** Playback speed is in virtual seconds per wall-clock second. The slider is logarithmic, from 1/1000× to 1000×. */
export const MIN_SPEED = 0.001;
export const MAX_SPEED = 1000;

const STEPS = [1, 2, 5];

/** Formats a speed: `0.01` becomes `1/100×`, and `2.5` becomes `2.5×`. */
export function formatSpeed(speed: number): string {
  if (speed >= 1) return `${formatFactor(speed)}×`;
  return `1/${formatFactor(1 / speed)}×`;
}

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

function formatFactor(value: number): string {
  return String(value >= 10 ? Math.round(value) : Number(value.toPrecision(2)));
}

/** Rounds to two significant digits, so automatic pacing does not rerender a control on every small change. */
export function roundSpeed(speed: number): number {
  return speed >= 1 ? Number(speed.toPrecision(2)) : 1 / Number((1 / speed).toPrecision(2));
}
