import { create } from "zustand";
import type { Lane } from "./lanes.ts";

/** Whether each lane is as high as its name, so that only a part of many lanes is in sight; `fromPx` are scrolled away. */
export const useLaneWindow = create<{ readonly isTall: boolean; readonly fromPx: number | undefined }>(
  () => ({
    isTall: false,
    fromPx: undefined,
  }),
);

/** Room for a name, in sizes of its text. */
const NAME_HEIGHT = 1.25;

/** Height of all lanes, px: that of the plot, unless the reader wants to see every name. */
export function heightOfLanes(lanes: number, plotHeight: number, textSize: number): number {
  return useLaneWindow.getState().isTall ? Math.max(plotHeight, lanes * textSize * NAME_HEIGHT) : plotHeight;
}

/** Heights that are out of sight, px. */
export interface OutOfSight {
  readonly above: number;
  readonly below: number;
}

/** Moves lanes that are higher than the plot to where the reader scrolled them: to the first replicas, until then. */
export function scrolled(
  lanes: readonly Lane[],
  height: number,
  plotHeight: number,
): { readonly lanes: readonly Lane[]; readonly outOfSight?: OutOfSight } {
  const most = height - plotHeight;
  if (most <= 0) return { lanes };
  const { fromPx } = useLaneWindow.getState();
  const replica = lanes.find(({ isClient }) => !isClient) ?? lanes[0];
  const wanted = fromPx ?? (replica === undefined ? 0 : replica.y - lanes[0]!.y);
  const above = Math.round(Math.min(most, Math.max(0, wanted)));
  return {
    lanes: lanes.map((lane) => ({ ...lane, y: lane.y - above })),
    outOfSight: { above, below: most - above },
  };
}

/** Scrolls the lanes; false where all of them are in sight. */
export function scrollLanes(outOfSight: OutOfSight | undefined, byPx: number): boolean {
  if (outOfSight === undefined) return false;
  const { above, below } = outOfSight;
  useLaneWindow.setState({ fromPx: Math.min(above + below, Math.max(0, above + byPx)) });
  return true;
}
