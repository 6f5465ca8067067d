import type { Column, Point } from "./topology-layout.ts";

/** Positions a column's nodes on an ellipse, inset by `marginX` horizontally and `marginY` vertically. */
export function ringOf(
  { nodes, x0, x1 }: Column,
  { height, radius }: { readonly height: number; readonly radius: number },
  marginX: number,
  marginY: number,
): Point[] {
  const center = { x: (x0 + x1) / 2, y: height / 2 };
  if (nodes.length === 1) return [center];
  const ry = Math.max(radius, height / 2 - marginY - radius);
  const isLargeCluster = nodes.length > LARGE_CLUSTER_SIZE;
  const rx = Math.max(0, Math.min((x1 - x0) / 2 - radius - marginX, isLargeCluster ? Infinity : ry * 1.9));
  const angles = isLargeCluster ? evenAngles(nodes.length, rx, ry) : undefined;
  return nodes.map((_, index) => {
    const angle = angles?.[index] ?? -Math.PI / 2 + (2 * Math.PI * index) / nodes.length;
    return { x: center.x + rx * Math.cos(angle), y: center.y + ry * Math.sin(angle) };
  });
}

/** Above this many nodes, a ring uses the full width and spaces its nodes by equal arc length. */
const LARGE_CLUSTER_SIZE = 12;
const SAMPLES = 720;

/** Returns the angles, clockwise from the top, that divide an ellipse into arcs of equal length. */
export function evenAngles(count: number, rx: number, ry: number, samples = SAMPLES): number[] {
  const arcLengths = [0];
  for (let step = 1; step <= samples; step++) {
    const angle = (2 * Math.PI * (step - 0.5)) / samples;
    arcLengths.push(arcLengths[step - 1]! + Math.hypot(rx * Math.cos(angle), ry * Math.sin(angle)));
  }
  let step = 0;
  return Array.from({ length: count }, (_, index) => {
    const wanted = (arcLengths[samples]! * index) / count;
    while (arcLengths[step + 1]! < wanted) step++;
    return -Math.PI / 2 + (2 * Math.PI * step) / samples;
  });
}

/**
 * Returns the maximum node radius for a large cluster. The radius is only about a third of the distance between nodes,
 * because nodes come closer together at the sharply curved ends of the ellipse.
 */
export function largeClusterRadius({ nodes, x0, x1 }: Column, height: number): number {
  if (nodes.length <= LARGE_CLUSTER_SIZE) return Infinity;
  const rx = (x1 - x0) / 2;
  const ry = height / 3;
  // Ramanujan's first approximation of an ellipse's perimeter.
  const perimeter = Math.PI * (3 * (rx + ry) - Math.sqrt((3 * rx + ry) * (rx + 3 * ry)));
  return (perimeter / nodes.length) * 0.35;
}
