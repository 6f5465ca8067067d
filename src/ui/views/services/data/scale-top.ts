/** Rounds up to 1, 1.5, 2, 3, 5, or 7 times a power of ten, so that the scale changes infrequently. */
export function scaleTop(peak: number): number {
  const minTop = Math.max(10, peak);
  const decade = 10 ** Math.floor(Math.log10(minTop));
  return [1, 1.5, 2, 3, 5, 7, 10].map((step) => step * decade).find((top) => top >= minTop)!;
}
