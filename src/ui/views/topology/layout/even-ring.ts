import { evenAngles } from "./ring-layout.ts";
import type { Column, Point } from "./topology-layout.ts";

/**
 * Number of points used to approximate an ellipse when spacing nodes evenly on it. It is low because the rings are
 * small, and the layout search computes many of them with different node sizes.
 */
const FEW_SAMPLES = 120;
/** Maximum width-to-height ratio of an unlabeled ring. */
const MAX_ASPECT_RATIO = 2.4;
/** Margin on each side of a column, in pixels. */
const MARGIN_PX = 6;

/** Spaces nodes evenly on the largest ring that fits a column. Two nodes are placed side by side. */
export function evenRing({ nodes, x0, x1 }: Column, height: number, radius: number): Point[] {
  const center = { x: (x0 + x1) / 2, y: height / 2 };
  const maxRx = (x1 - x0) / 2 - radius;
  // In a narrow column, shrink the margins before letting nodes touch.
  const rx = Math.max(0, maxRx - MARGIN_PX, Math.min(maxRx - 1, radius + 1));
  if (nodes.length === 1) return [center];
  if (nodes.length === 2) {
    const halfDistance = Math.min(rx, radius * 2);
    return [-halfDistance, halfDistance].map((offset) => ({ x: center.x + offset, y: center.y }));
  }
  const ry = Math.max(0, height / 2 - radius - 2);
  const width = Math.min(rx, ry * MAX_ASPECT_RATIO);
  return evenAngles(nodes.length, width, ry, FEW_SAMPLES).map((angle) => ({
    x: center.x + width * Math.cos(angle),
    y: center.y + ry * Math.sin(angle),
  }));
}
