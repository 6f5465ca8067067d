import type { Column, LabelSide, Point } from "./topology-layout.ts";

/** Constraints for laying out one column's nodes in a ring, with labels clear of links and of each other. */

export interface RingConstraints {
  readonly height: number;
  readonly radius: number;
  readonly textSize: number;
  readonly isPhone: boolean;
  /** Free space between the clients and the outermost columns. */
  readonly slack: number;
  /** Height of a node's label: its text and the row of squares that shows its log entries. */
  readonly labelHeight: number;
}

export interface Placement {
  readonly points: Point[];
  readonly labelSides: LabelSide[];
}

interface Edges {
  readonly x0: number;
  readonly x1: number;
}

/**
 * Lays out nodes in a ring, with each node's label to its left or right on the outside of the ring. The links between
 * nodes run inside the ring, so the labels do not cover them. No labels go above or below, so the ring can use the full
 * height.
 */
export function layoutWithSideLabels(
  column: Column,
  edges: Edges,
  constraints: RingConstraints,
  labelWidth: number,
): Placement | undefined {
  if (constraints.isPhone) return undefined;
  const points = ringOf(column, constraints, labelWidth * 0.95, 12);
  if (isCrowded(points, constraints.radius)) return undefined;
  const center = (column.x0 + column.x1) / 2;
  const requiredSpace = constraints.radius + 12 + labelWidth;
  const sides = points.map(({ x }): LabelSide | undefined => {
    const fitsLeft = x - edges.x0 >= requiredSpace;
    const fitsRight = edges.x1 - x >= requiredSpace;
    if (x < center - 1) return fitsLeft ? "left" : undefined;
    if (x > center + 1) return fitsRight ? "right" : undefined;
    const prefersRight = edges.x1 - column.x1 >= column.x0 - edges.x0;
    if (prefersRight && fitsRight) return "right";
    return fitsLeft ? "left" : fitsRight ? "right" : undefined;
  });
  const labelSides = sides.filter((side) => side !== undefined);
  return labelSides.length === sides.length ? { points, labelSides } : undefined;
}

/** Lays out a ring with labels above the upper nodes and below the lower ones. The ring shrinks to make space. */
export function layoutWithStackedLabels(
  column: Column,
  edges: Edges,
  constraints: RingConstraints,
  labelWidth: number,
  force: boolean,
): Placement | undefined {
  const ring = ringOf(column, constraints, 10, constraints.labelHeight);
  const shift = force ? awayFromWall(ring, column, edges, labelWidth) : 0;
  const points = ring.map(({ x, y }) => ({ x: x + shift, y }));
  const labelSides = points.map(({ y }): LabelSide => (y > constraints.height / 2 + 1 ? "below" : "above"));
  const overlaps = points.some((a, index) => {
    const isOut = a.x - labelWidth / 2 < edges.x0 || a.x + labelWidth / 2 > edges.x1;
    const collides = points.some(
      (b, other) =>
        other > index &&
        Math.abs(a.y - b.y) < constraints.labelHeight &&
        Math.abs(a.x - b.x) < labelWidth + 8,
    );
    return isOut || collides;
  });
  return overlaps && !force ? undefined : { points, labelSides };
}

/**
 * Returns how far to shift the leftmost or rightmost column outward, so that its labels do not overlap the wall drawn
 * between the sides of a partition.
 */
function awayFromWall(ring: readonly Point[], column: Column, edges: Edges, labelWidth: number): number {
  const hasLeft = edges.x0 > column.x0;
  const hasRight = edges.x1 < column.x1;
  if (hasLeft === hasRight) return 0;
  const xs = ring.map(({ x }) => x);
  const maxShift = (column.x1 - column.x0) / 6;
  return hasLeft
    ? Math.min(maxShift, Math.max(0, edges.x0 + labelWidth / 2 - Math.min(...xs)))
    : -Math.min(maxShift, Math.max(0, Math.max(...xs) + labelWidth / 2 - edges.x1));
}

/** Returns whether any two nodes touch. */
export function isCrowded(points: readonly Point[], radius: number): boolean {
  return points.some((a, index) =>
    points.slice(index + 1).some((b) => Math.hypot(a.x - b.x, a.y - b.y) < radius * 2 + 4),
  );
}

/** Positions a column's nodes on an ellipse, inset by `marginX` horizontally and `marginY` vertically. */
function ringOf(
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
