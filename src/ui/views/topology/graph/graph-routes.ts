import type { Point } from "../../../shared/components/glyphs.ts";
import type { Call, GroupPlace } from "./graph-layout.ts";
import type { LabelSpace } from "./label-space.ts";

export interface Route extends Call {
  readonly source: GroupPlace;
  readonly target: GroupPlace;
  /**
   * Points at which the edge is parallel to the direction of the calls. It bends between each pair. For a group that
   * calls itself, these are the four control points of a loop.
   */
  readonly points: readonly Point[];
  /** The point halfway along the edge. */
  readonly middle: Point;
  /** The center of the edge's label. Undefined if there is no space for it. */
  readonly label: (Point & { readonly hasUnit: boolean }) | undefined;
}

/**
 * Returns the SVG path of an edge, and the two ends of its arrowhead.
 *
 * @param queueWidth - Space for a queue in front of the target. Only an edge that leads forward meets it.
 */
export function pathOf(
  { source, target, points }: Route,
  isVertical: boolean,
  arrowLength: number,
  queueWidth: number,
): { readonly d: string; readonly base: Point; readonly tip: Point } {
  const format = (all: readonly Point[]): string =>
    all.map(({ x, y }, index) => `${["M", "C"][index] ?? " "}${x} ${y}`).join("");
  const last = points.at(-1)!;
  if (source === target) {
    const [dx, dy] = [points[2]!.x - last.x, points[2]!.y - last.y];
    const fraction = arrowLength / Math.hypot(dx, dy);
    const base = { x: last.x + dx * fraction, y: last.y + dy * fraction };
    return { d: format([...points.slice(0, -1), base]), base, tip: last };
  }
  const axis = isVertical ? "y" : "x";
  const isForward = target[axis] > source[axis];
  const tip = { x: last.x - (isForward ? queueWidth : 0), y: last.y };
  const shortened = points.map((point) => ({
    ...point,
    [axis]: isForward
      ? Math.min(point[axis], tip[axis] - arrowLength)
      : Math.max(point[axis], tip[axis] + arrowLength),
  }));
  const curves = shortened.slice(1).flatMap((to, at) => [...controlsOf(shortened[at]!, to, isVertical), to]);
  return { d: format([shortened[0]!, ...curves]), base: shortened.at(-1)!, tip };
}

/** Returns the control points of the curve between two points of a route. */
function controlsOf(from: Point, to: Point, isVertical: boolean): [Point, Point] {
  const axis = isVertical ? "y" : "x";
  const middle = { [axis]: (from[axis] + to[axis]) / 2 };
  return [
    { ...from, ...middle },
    { ...to, ...middle },
  ];
}

/** Returns points a few units apart along a route. */
function samplesOf(points: readonly Point[], isVertical: boolean): Point[] {
  return points.slice(1).flatMap((d, index) => {
    const a = points[index]!;
    const [b, c] = controlsOf(a, d, isVertical);
    const count = Math.ceil(Math.hypot(d.x - a.x, d.y - a.y) / 5) + 1;
    return Array.from({ length: count }, (_, step) => {
      const [t, s] = [step / count, 1 - step / count];
      const at = (axis: keyof Point): number =>
        s ** 3 * a[axis] + 3 * s * t * (s * b[axis] + t * c[axis]) + t ** 3 * d[axis];
      return { x: at("x"), y: at("y") };
    });
  });
}

/** Widths of a rate with and without its unit, and the height of its digits. */
const LABEL = { withUnit: 62, plain: 28, height: 11 };
/** The distances from an edge at which a label is tried. */
const OFFSETS = [5, 7, 10];

/** Covers the edges in `space`, and returns a function that labels them in the free spots nearest to their middles. */
export function coverRoutes(
  routes: readonly Omit<Route, "middle" | "label">[],
  space: LabelSpace,
  isVertical: boolean,
): () => Route[] {
  const samples = routes.map(({ points }) => samplesOf(points, isVertical));
  for (const { x, y } of samples.flat()) space.cover({ x: x - 2, y: y - 2, width: 4, height: 4 });
  const labelOf = (spots: readonly Point[], hasUnit: boolean): Route["label"] => {
    const [width, height] = [hasUnit ? LABEL.withUnit : LABEL.plain, LABEL.height];
    for (const spot of spots)
      for (const offset of OFFSETS)
        for (const [right, down] of SIDES) {
          const [x, y] = [spot.x + right * (width / 2 + offset), spot.y + down * (height / 2 + offset)];
          if (space.claim({ x: x - width / 2, y: y - height / 2, width, height })) return { x, y, hasUnit };
        }
    return hasUnit ? labelOf(spots, false) : undefined;
  };
  return () =>
    routes.map((route, index) => {
      const all = samples[index]!;
      // Edges that leave a group together are easier to tell apart near their targets.
      const isFanned = routes.some((other) => other !== route && other.from === route.from);
      const best = all.length * (isFanned ? 0.8 : 0.5);
      const order = [...all.keys()].sort((a, b) => Math.abs(a - best) - Math.abs(b - best));
      const spots = order.slice(0, MAX_SPOTS).map((at) => all[at]!);
      const label = labelOf(spots, route.source.group.kind === "clients");
      return { ...route, middle: all[all.length >> 1]!, label };
    });
}

const MAX_SPOTS = 100;
/** Above, right, below and left. */
const SIDES = [
  [0, -1],
  [1, 0],
  [0, 1],
  [-1, 0],
] as const;
