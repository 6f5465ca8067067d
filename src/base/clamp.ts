/** Returns the number in [min, max] that is nearest to `value`. */
export function clamp(value: number, min: number, max: number): number {
  return Math.min(max, Math.max(min, value));
}
