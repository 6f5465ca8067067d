import { create } from "zustand";
import type { Lane } from "./lanes.ts";

/**
 * Vertical scroll state. If `isTall` is set, every lane is tall enough for its name and the lanes may overflow the
 * plot. `fromPx` is the scroll offset.
 */
export const useLaneWindow = create<{ readonly isTall: boolean; readonly fromPx: number | undefined }>(
  () => ({
    isTall: false,
    fromPx: undefined,
  }),
);

/** Height of a lane name, in ems. */
const NAME_HEIGHT = 1.25;

/** Returns the total height of the lanes in pixels: the plot height, or more if the user chose to show every name. */
export function heightOfLanes(lanes: number, plotHeight: number, textSize: number): number {
  return useLaneWindow.getState().isTall ? Math.max(plotHeight, lanes * textSize * NAME_HEIGHT) : plotHeight;
}

/** Heights scrolled out of view, in pixels. */
export interface LaneOverflow {
  readonly above: number;
  readonly below: number;
}

/** Applies the scroll offset to lanes that overflow the plot. The initial offset shows the first replica. */
export function applyLaneScroll(
  lanes: readonly Lane[],
  height: number,
  plotHeight: number,
): { readonly lanes: readonly Lane[]; readonly overflow?: LaneOverflow } {
  const maxOffset = height - plotHeight;
  if (maxOffset <= 0) return { lanes };
  const { fromPx } = useLaneWindow.getState();
  const replica = lanes.find(({ isClient }) => !isClient) ?? lanes[0];
  const wanted = fromPx ?? (replica === undefined ? 0 : replica.y - lanes[0]!.y);
  const above = Math.round(Math.min(maxOffset, Math.max(0, wanted)));
  return {
    lanes: lanes.map((lane) => ({ ...lane, y: lane.y - above })),
    overflow: { above, below: maxOffset - above },
  };
}

/** Scrolls the lanes. Returns false if they all fit in the plot. */
export function scrollLanes(overflow: LaneOverflow | undefined, byPx: number): boolean {
  if (overflow === undefined) return false;
  const { above, below } = overflow;
  useLaneWindow.setState({ fromPx: Math.min(above + below, Math.max(0, above + byPx)) });
  return true;
}
