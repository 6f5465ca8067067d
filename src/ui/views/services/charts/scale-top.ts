/** The next of 1, 1.5, 2, 3, 5, 7 and their tenfolds: between two of them the scale stays. */
export function scaleTop(peak: number): number {
  const least = Math.max(10, peak);
  const decade = 10 ** Math.floor(Math.log10(least));
  return [1, 1.5, 2, 3, 5, 7, 10].map((step) => step * decade).find((top) => top >= least)!;
}
