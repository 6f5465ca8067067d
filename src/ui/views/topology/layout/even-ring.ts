import { evenAngles } from "./ring.ts";
import type { Column, Point } from "./stage-layout.ts";

/** Samples of an ellipse: enough for small rings, of which many are tried. */
const FEW_SAMPLES = 120;
/** Width of a ring without labels, in heights. */
const WIDEST = 2.4;
/** Free at each side of a column, px. */
const ASIDE = 6;

/** Nodes equally far apart, on the largest ring that a column of this height has room for; two beside each other. */
export function evenRing({ nodes, x0, x1 }: Column, height: number, radius: number): Point[] {
  const center = { x: (x0 + x1) / 2, y: height / 2 };
  const most = (x1 - x0) / 2 - radius;
  // A narrow column gives up what it leaves free at its sides before its nodes touch.
  const rx = Math.max(0, most - ASIDE, Math.min(most - 1, radius + 1));
  if (nodes.length === 1) return [center];
  if (nodes.length === 2) {
    const apart = Math.min(rx, radius * 2);
    return [-apart, apart].map((aside) => ({ x: center.x + aside, y: center.y }));
  }
  const ry = Math.max(0, height / 2 - radius - 2);
  const width = Math.min(rx, ry * WIDEST);
  return evenAngles(nodes.length, width, ry, FEW_SAMPLES).map((angle) => ({
    x: center.x + width * Math.cos(angle),
    y: center.y + ry * Math.sin(angle),
  }));
}
