/**
 * Draws each run of adjacent columns with the same style in one call.
 *
 * @param edges - Column edges in pixels, one more than the number of columns.
 * @param styleOf - Returns a column's style as a number, or 0 to draw nothing.
 */
export function drawRuns(
  edges: Float64Array,
  styleOf: (column: number) => number,
  draw: (x: number, width: number, look: number) => void,
): void {
  const count = edges.length - 1;
  let start = 0;
  let style = 0;
  for (let column = 0; column <= count; column++) {
    const current = column < count ? styleOf(column) : 0;
    if (current === style) continue;
    const width = edges[column]! - edges[start]!;
    if (style !== 0 && width > 0) draw(edges[start]!, width, style);
    start = column;
    style = current;
  }
}

/**
 * Maps a rate to a level from 1 to `steps` on a logarithmic scale that saturates at `full`. Returns 0 for a rate of 0.
 */
export function stepOf(rate: number, full: number, steps: number): number {
  if (rate <= 0) return 0;
  return Math.max(1, Math.min(steps, Math.ceil((steps * Math.log2(1 + rate)) / Math.log2(1 + full))));
}
