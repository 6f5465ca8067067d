import type { Columns } from "../../../session/index.ts";

/**
 * Time buckets, about one pixel wide, in which records are counted when there are too many to draw.
 *
 * The columns lie on a fixed grid that starts at 0, and their width is a power of two. As a result, their edges are
 * whole microseconds, and panning can reuse the counts of columns that stay visible.
 */
export interface TimeColumns {
  readonly widthUs: number;
  readonly count: number;
  /** Start of each column, followed by the end of the last one. */
  readonly edgesUs: Float64Array;
  /** Number of records before each edge. Column i holds the records in [`bounds[i]`, `bounds[i + 1]`). */
  readonly bounds: Uint32Array;
}

/**
 * Returns columns that cover the played part of a window. Each is at least `minWidthUs` wide and less than twice that.
 */
export function timeColumns(
  columns: Columns,
  window: {
    readonly fromUs: number;
    readonly toUs: number;
    readonly seenUs: number;
    readonly seenEvent: number;
  },
  minWidthUs: number,
): TimeColumns {
  const widthUs = columnWidthUs(minWidthUs);
  const first = Math.floor(Math.max(0, window.fromUs) / widthUs);
  const last = Math.floor(Math.min(window.toUs, window.seenUs) / widthUs);
  const count = Math.max(0, last - first + 1);
  const edgesUs = Float64Array.from({ length: count + 1 }, (_, index) => (first + index) * widthUs);
  const bounds = Uint32Array.from(
    edgesUs,
    (us) =>
      // A record exactly on an edge belongs to the column that begins there.
      Math.min(window.seenEvent, columns.lastAt(us - 1)) + 1,
  );
  return { widthUs, count, edgesUs, bounds };
}

/** Returns the smallest power-of-two column width that is at least `minWidthUs`. */
export function columnWidthUs(minWidthUs: number): number {
  return Math.max(1, 2 ** Math.ceil(Math.log2(minWidthUs)));
}
