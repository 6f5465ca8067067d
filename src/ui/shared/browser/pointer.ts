import type { PointerEvent } from "react";

export type PointerHandlers = Record<
  `onPointer${"Down" | "Move" | "Up" | "Cancel"}`,
  (event: PointerEvent) => void
>;

/** Maximum pointer movement, in pixels, that still counts as a click. */
export const CLICK_PX = 4;
