interface VirtualRows {
  readonly first: number;
  readonly last: number;
  /** Heights of the unrendered rows above and below, in pixels. */
  readonly above: number;
  readonly below: number;
}

const OVERSCAN = 6;
/**
 * Maximum height of the scrolling list in pixels, because browsers lose precision in taller elements. For a longer
 * list, scrolling is compressed: each row takes less than its height in scroll distance.
 */
export const MAX_SCROLL_HEIGHT = 12_000_000;

/** Returns the visible range of a scrolling list with `count` rows of equal height. */
export function visibleRowRange(
  scrollTop: number,
  height: number,
  count: number,
  rowHeight: number,
): VirtualRows {
  const total = Math.min(MAX_SCROLL_HEIGHT, count * rowHeight);
  const top = scrollTop / pxPerRow(count, height, rowHeight);
  // Compute the range of rows that can be rendered without sticking out of the top or bottom of the scrollable area.
  //
  // This matters only for a list that is compressed to fit `MAX_SCROLL_HEIGHT`, where rows are taller than the scroll
  // distance that they account for. For example, suppose that rows are 20 px tall and `scrollTop` is 40. Only two rows
  // can be rendered above the viewport, even if four rows have been scrolled past.
  const highest = Math.ceil(top - scrollTop / rowHeight - ROUNDING);
  const lowest = Math.floor(top + (total - scrollTop) / rowHeight + ROUNDING);
  const first = Math.max(0, Math.min(count, Math.max(highest, Math.floor(top) - OVERSCAN)));
  const last = Math.max(first, Math.min(count, lowest, Math.ceil(top + height / rowHeight) + OVERSCAN));
  const above = Math.max(0, scrollTop - (top - first) * rowHeight);
  return { first, last, above, below: Math.max(0, total - above - (last - first) * rowHeight) };
}

const ROUNDING = 1e-6;

/**
 * Returns the scroll position that brings a row into view, or undefined if it is already visible.
 *
 * @param topPx - Height at the top of the viewport that is covered by the table's header.
 */
export function scrollTopFor(
  row: number,
  count: number,
  rowHeight: number,
  { scrollTop, clientHeight }: Pick<HTMLElement, "scrollTop" | "clientHeight">,
  topPx: number,
): number | undefined {
  const px = pxPerRow(count, clientHeight, rowHeight);
  const top = scrollTop / px;
  const visibleCount = (clientHeight - topPx) / rowHeight;
  if (row < top) return row * px;
  return row + 1 > top + visibleCount ? (row + 1 - visibleCount) * px : undefined;
}

/** Returns the scroll distance per row: the row height, or less if the list would exceed the maximum height. */
function pxPerRow(count: number, height: number, rowHeight: number): number {
  if (count * rowHeight <= MAX_SCROLL_HEIGHT) return rowHeight;
  return (MAX_SCROLL_HEIGHT - height) / (count - height / rowHeight);
}
