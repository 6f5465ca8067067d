import type { NodeGroup } from "../../run/data/groups.ts";
import type { Point } from "../../shared/components/glyphs.ts";

/** A dragged line segment. Its infinite extension divides the nodes. */
export interface DrawnLine {
  readonly from: Point;
  readonly to: Point;
}

/** Nodes to the left and right of a line, facing along its direction. */
export type Sides = readonly [readonly number[], readonly number[]];

/** Minimum drag length that counts as a line, in pixels. */
const MIN_LINE_PX = 24;

export function isLine({ from, to }: DrawnLine): boolean {
  return Math.hypot(to.x - from.x, to.y - from.y) >= MIN_LINE_PX;
}

export function sidesOf(line: DrawnLine, nodes: readonly number[], points: readonly Point[]): Sides {
  const { from, to } = line;
  const isLeft = (node: number): boolean => {
    const { x, y } = points[node]!;
    return (to.x - from.x) * (y - from.y) - (to.y - from.y) * (x - from.x) < 0;
  };
  const known = nodes.filter((node) => points[node] !== undefined);
  return [known.filter(isLeft), known.filter((node) => !isLeft(node))];
}

/** Extends a line so that it crosses a drawing of the given size. */
export function extendLine({ from, to }: DrawnLine, width: number, height: number): DrawnLine {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const scale = (width + height) / length;
  const dx = (to.x - from.x) * scale;
  const dy = (to.y - from.y) * scale;
  return { from: { x: from.x - dx, y: from.y - dy }, to: { x: to.x + dx, y: to.y + dy } };
}

/** Returns whether both sides contain a replica, which a partition requires. */
export function isPartition(sides: Sides, isReplica: (node: number) => boolean): boolean {
  return sides.every((side) => side.some(isReplica));
}

export function partitionYaml(
  sides: Sides,
  names: readonly string[],
  duration = "",
  systems: readonly NodeGroup[] = [],
): string {
  const groups = sides.map((side) => `[${sideLabels(side, names, systems).join(", ")}]`).join(", ");
  return `{ partition: [${groups}]${duration === "" ? "" : `, for: ${duration}`} }`;
}

/** Formats the sides, such as `n1 n2 | n3 n4 n5` or `store people | backup`. */
export function formatPartitionSides(
  sides: Sides,
  names: readonly string[],
  systems: readonly NodeGroup[] = [],
): string {
  return sides.map((side) => sideLabels(side, names, systems).join(" ")).join(" | ");
}

/** Returns the names on one side, using the group name for a group that is entirely on that side. */
function sideLabels(
  side: readonly number[],
  names: readonly string[],
  groups: readonly NodeGroup[],
): readonly (string | undefined)[] {
  const whole = groups.filter(({ nodes }) => nodes.every((node) => side.includes(node)));
  const rest = side.filter((node) => !whole.some(({ nodes }) => nodes.includes(node)));
  return [...whole.map(({ name }) => name), ...rest.map((node) => names[node])];
}
