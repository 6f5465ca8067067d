import type { Point, Wall } from "./layout/topology-layout.ts";

/**
 * Returns the point at a fraction of the path from `a` to `b`, measured between the edges of circles with the given
 * radii.
 */
export function pointAlongLink(
  a: Point,
  b: Point,
  fraction: number,
  radiusA: number,
  radiusB: number,
): Point {
  const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
  const from = radiusA / length;
  const to = 1 - radiusB / length;
  const at = from + (to - from) * fraction;
  return { x: a.x + (b.x - a.x) * at, y: a.y + (b.y - a.y) * at };
}

/**
 * Returns the fraction of the path from `a` to `b` at which it first meets a wall between the sides of a partition.
 * Returns undefined if it crosses no wall.
 */
export function fractionAtWall(
  a: Point,
  b: Point,
  walls: readonly Wall[],
  clearance: number,
): number | undefined {
  const fractions = walls.flatMap(({ x, halfWidth }) => {
    if ((a.x - x) * (b.x - x) >= 0) return [];
    const edge = x + Math.sign(a.x - x) * (halfWidth + clearance);
    return [Math.max(0, (edge - a.x) / (b.x - a.x))];
  });
  return fractions.length === 0 ? undefined : Math.min(...fractions);
}
