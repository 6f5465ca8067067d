import { mean } from "../../../../base/index.ts";
import type { RunInfo } from "../../../../session/index.ts";
import type { RelativePosition } from "./edit-store.ts";
import { CHAR_WIDTH_EM } from "../../../shared/components/fit-text.ts";
import {
  NAME_LINE,
  type LabelSide,
  type Point,
  type TopologyInput,
  type TopologyLayout,
} from "../layout/topology-layout.ts";

/** Custom node positions, stored in the scenario as fractions of the view's size. */

type Positions = RunInfo["positions"];

interface Area {
  readonly x0: number;
  readonly y0: number;
  readonly width: number;
  readonly height: number;
}

/** Gap between a node and the edge of the view, in pixels. */
const CLEARANCE = 10;

/**
 * Applies the scenario's custom node positions to a layout. The positions are ignored while a network partition splits
 * the cluster into sides.
 */
export function withPositions(
  layout: TopologyLayout,
  input: TopologyInput,
  names: readonly string[],
  positions: Positions,
): TopologyLayout {
  const points = [...layout.points];
  const labelSides = [...layout.labelSides];
  const placed = [...input.replicas, ...input.clients].filter(
    (node) => positions[names[node]!] !== undefined,
  );
  if (placed.length === 0 || layout.columns.length > 1) return layout;
  for (const node of placed) points[node] = toPoint(positions[names[node]!]!, areaOf(node, layout, input));
  for (const node of input.replicas) labelSides[node] = sideOf(node, points, input, layout);
  return { ...layout, points, labelSides };
}

/** Converts a point to a node's relative position. This is the inverse of {@link withPositions}. */
export function toRelativePosition(
  point: Point,
  node: number,
  layout: TopologyLayout,
  input: TopologyInput,
): RelativePosition {
  const { x0, y0, width, height } = areaOf(node, layout, input);
  return [clampToUnit((point.x - x0) / width), clampToUnit((point.y - y0) / height)];
}

const clampToUnit = (fraction: number): number => Math.min(1, Math.max(0, fraction));

function toPoint([x, y]: RelativePosition, { x0, y0, width, height }: Area): Point {
  return { x: x0 + x * width, y: y0 + y * height };
}

/** Returns the area in which a node's center may lie. */
function areaOf(node: number, layout: TopologyLayout, { width, height, clients }: TopologyInput): Area {
  const inset = (clients.includes(node) ? layout.clientSide / 2 : layout.radius) + CLEARANCE;
  return {
    x0: inset,
    y0: inset,
    width: Math.max(1, width - 2 * inset),
    height: Math.max(1, height - 2 * inset),
  };
}

const SIDES: readonly LabelSide[] = ["left", "right", "above", "below"];

/**
 * Chooses on which side of a node to put its label. The label should cover no other node and stay within the view.
 * Among such sides, the one that faces away from the other nodes is preferred.
 */
function sideOf(
  node: number,
  points: readonly Point[],
  input: TopologyInput,
  layout: TopologyLayout,
): LabelSide {
  const point = points[node]!;
  const others = input.replicas.filter((other) => other !== node).map((other) => points[other]!);
  const centroid =
    others.length === 0
      ? { x: input.width / 2, y: input.height / 2 }
      : { x: mean(others.map(({ x }) => x)), y: mean(others.map(({ y }) => y)) };
  const away = { x: point.x - centroid.x, y: point.y - centroid.y };
  const cost = (side: LabelSide): number => {
    const box = labelBox(side, point, input, layout);
    const covered = others.filter((other) => isCovered(other, layout.radius + CLEARANCE, box)).length;
    const isOut = box.x0 < 0 || box.x1 > input.width || box.y0 < 0 || box.y1 > input.height;
    return (covered + (isOut ? 1 : 0)) * OVERLAP_PENALTY - outwardScore(side, away);
  };
  return SIDES.reduce((best, side) => (cost(side) < cost(best) ? side : best));
}

/**
 * Penalty for a label position that covers another node or extends outside the view. `sideOf` also prefers positions
 * that face away from the other nodes. The penalty is far larger than any score for that preference, so avoiding
 * overlap always comes first.
 */
const OVERLAP_PENALTY = 100_000;

interface Box {
  readonly x0: number;
  readonly x1: number;
  readonly y0: number;
  readonly y1: number;
}

function labelBox(
  side: LabelSide,
  { x, y }: Point,
  { textSize }: TopologyInput,
  layout: TopologyLayout,
): Box {
  const width =
    textSize *
    Math.max(layout.isShort ? 6 : 9, layout.nameSize === undefined ? layout.labelLetters * CHAR_WIDTH_EM : 0);
  const height = textSize * (layout.nameSize === undefined ? 2.4 + NAME_LINE : 2.4);
  const gap = layout.radius + CLEARANCE;
  if (side === "left" || side === "right") {
    const x0 = side === "left" ? x - gap - width : x + gap;
    return { x0, x1: x0 + width, y0: y - height / 2, y1: y + height / 2 };
  }
  const y0 = side === "above" ? y - gap - height : y + gap;
  return { x0: x - width / 2, x1: x + width / 2, y0, y1: y0 + height };
}

function isCovered({ x, y }: Point, radius: number, { x0, x1, y0, y1 }: Box): boolean {
  return x + radius > x0 && x - radius < x1 && y + radius > y0 && y - radius < y1;
}

/**
 * Scores a label position (left of, right of, above, or below its node). The score is higher the more the label points
 * away from the other nodes, and thus from the links. Left and right weigh more because labels are wider than they are
 * tall.
 *
 * @param away - The vector from the centroid of the other nodes to this node.
 */
function outwardScore(side: LabelSide, away: Point): number {
  if (side === "left" || side === "right") return (side === "left" ? -1 : 1) * away.x * 1.5;
  return (side === "above" ? -1 : 1) * away.y;
}
