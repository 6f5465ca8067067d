/** Playback speed is in virtual seconds per wall-clock second. The slider is logarithmic, from 1/1000× to 1000×. */
export const MIN_SPEED = 0.001;
export const MAX_SPEED = 1000;

/** Formats a speed: `0.01` becomes `1/100×`, and `2.5` becomes `2.5×`. */
export function formatSpeed(speed: number): string {
  if (speed >= 1) return `${formatFactor(speed)}×`;
  return `1/${formatFactor(1 / speed)}×`;
}

function formatFactor(value: number): string {
  return String(value >= 10 ? Math.round(value) : Number(value.toPrecision(2)));
}

/** Rounds to two significant digits, so automatic pacing does not rerender a control on every small change. */
export function roundSpeed(speed: number): number {
  return speed >= 1 ? Number(speed.toPrecision(2)) : 1 / Number((1 / speed).toPrecision(2));
}
