import { Graph, layout } from "@dagrejs/dagre";
import { clamp } from "../../../../base/index.ts";
import type { CallGroup } from "../../../../session/index.ts";
import type { Point } from "../../../shared/components/glyphs.ts";
import { ringOf } from "../cluster-layout.ts";
import { partitionSides, type Partition } from "../partition-sides.ts";
import { LINE_HEIGHT, meshOf, textWidth, type Place, type Scene, type Wall } from "../scene.ts";

export interface GraphGroup extends Pick<CallGroup, "name" | "kind" | "nodes"> {
  /** The name to show. */
  readonly title: string;
  /** Whether the group shows its nodes. */
  readonly isExpanded: boolean;
}

export interface Call {
  readonly from: string;
  readonly to: string;
}

/** A group's position. `x` and `y` are the center of its mark, or of its frame if it is expanded. */
export interface GroupPlace extends Point {
  readonly group: GraphGroup;
  readonly width: number;
  readonly height: number;
  /** The distance from the center to where edges attach. */
  readonly r: number;
  /** Number of captions that fit below the name. */
  readonly captions: number;
}

export interface Route extends Call {
  readonly source: GroupPlace;
  readonly target: GroupPlace;
  /** Points at which the edge is horizontal. It bends between each pair. */
  readonly points: readonly Point[];
}

export interface GraphLayout extends Scene {
  readonly groups: readonly GroupPlace[];
  readonly routes: readonly Route[];
}

interface Density {
  readonly r: number;
  readonly captions: number;
  readonly minWidth: number;
  readonly gap: number;
}

/** Sizes of the marks, in order of preference. Text keeps its size, so a large graph drops captions instead. */
const DENSITIES: readonly Density[] = [
  { r: 32, captions: 3, minWidth: 132, gap: 56 },
  { r: 28, captions: 2, minWidth: 108, gap: 46 },
  { r: 24, captions: 2, minWidth: 94, gap: 34 },
  { r: 22, captions: 1, minWidth: 92, gap: 34 },
  { r: 20, captions: 0, minWidth: 56, gap: 30 },
  { r: 16, captions: 0, minWidth: 56, gap: 30 },
];
/** A graph with more groups never fits, so it is laid out once, with captions, for zooming in. */
const MAX_FITTED_GROUPS = 30;
/** Height of a group's name. */
export const TITLE_HEIGHT = 20;
const MARGIN = 5;
/** A small graph is spread over the view, up to this multiple of its size. */
const MAX_STRETCH = { x: 1.9, y: 1.35 };

/**
 * Returns a function that fits a call graph to a view, with calls running from left to right. Dagre runs at most once
 * per density, so resizing is cheap.
 */
export function graphLayouts(
  groups: readonly GraphGroup[],
  calls: readonly Call[],
): (width: number, height: number, partitions: readonly Partition[]) => GraphLayout {
  const graphs = new Map<Density, Graph>();
  const graphOf = (density: Density): Graph => {
    if (!graphs.has(density)) graphs.set(density, runDagre(groups, calls, density));
    return graphs.get(density)!;
  };
  const densities = groups.length > MAX_FITTED_GROUPS ? [DENSITIES[1]!] : DENSITIES;
  return (width, height, partitions) => {
    const scaleOf = (density: Density): number => {
      const size = graphOf(density).graph() as { width: number; height: number };
      return Math.min(width / size.width, height / size.height);
    };
    // If no density fits, drop the captions only if that makes the names clearly larger.
    const density =
      densities.find((one) => scaleOf(one) >= 1) ??
      densities.reduce((best, one) => (scaleOf(one) > scaleOf(best) * 1.08 ? one : best));
    return place(graphOf(density), density, { groups, calls, width, height, partitions });
  };
}

function runDagre(groups: readonly GraphGroup[], calls: readonly Call[], density: Density): Graph {
  const graph = new Graph();
  graph.setGraph({
    rankdir: "LR",
    nodesep: 4,
    edgesep: 8,
    ranksep: density.gap,
    marginx: MARGIN,
    marginy: MARGIN,
  });
  for (const group of groups) graph.setNode(idOf(group.name), sizeOf(group, density));
  for (const { from, to } of calls) {
    // Keep a group next to its only caller.
    const isOnlyCaller = calls.every((other) => other.to !== to || other.from === from);
    graph.setEdge(idOf(from), idOf(to), { weight: isOnlyCaller ? 3 : 1 });
  }
  layout(graph);
  return graph;
}

/** Dagre keeps nodes in plain objects, where a name such as `constructor` is taken. */
const idOf = (name: string): string => `group ${name}`;

/** The cell of one node in an expanded group that is not a ring. */
const CELL = { width: 136, height: 96 };
const MAX_LABELED_NODES = 12;

function sizeOf(group: GraphGroup, { r, captions, minWidth }: Density): { width: number; height: number } {
  const { title, kind, nodes, isExpanded } = group;
  const titleWidth = textWidth(title, 14) + 6;
  if (!isExpanded)
    return {
      width: Math.max(minWidth, titleWidth),
      height: 2 * r + TITLE_HEIGHT + captions * LINE_HEIGHT,
    };
  if (isRing(group)) {
    const side = nodes.length > MAX_LABELED_NODES ? nodes.length * 10 + 60 : 170 + nodes.length * 22;
    return { width: Math.max(side * 1.15, titleWidth + 40), height: side };
  }
  const { columns, rows } = gridOf(group);
  const cellHeight = CELL.height + (kind === "store" ? 28 : 0);
  return {
    width: Math.max(columns * CELL.width, titleWidth + 40),
    height: rows * cellHeight + TITLE_HEIGHT + 8,
  };
}

const isRing = ({ kind, nodes }: GraphGroup): boolean => kind === "store" && nodes.length > 1;

function gridOf({ kind, nodes: { length } }: GraphGroup): { columns: number; rows: number } {
  // Clients form a column, so that their lines do not cross each other.
  const rows = Math.min(length, kind === "clients" ? 4 : Math.max(2, Math.floor(Math.sqrt(length))));
  return { columns: Math.ceil(length / rows), rows };
}

interface PlaceInput {
  readonly groups: readonly GraphGroup[];
  readonly calls: readonly Call[];
  readonly width: number;
  readonly height: number;
  readonly partitions: readonly Partition[];
}

function place(graph: Graph, density: Density, input: PlaceInput): GraphLayout {
  const size = graph.graph() as { width: number; height: number };
  const stretchX = clamp(input.width / size.width, 1, MAX_STRETCH.x);
  const stretchY = clamp(input.height / size.height, 1, MAX_STRETCH.y);
  // Edges attach to a mark, which is above the center of its box by half the height of its labels.
  const lift = (TITLE_HEIGHT + density.captions * LINE_HEIGHT) / 2;
  const hasFrames = input.groups.some(({ isExpanded }) => isExpanded);
  const toScene = ({ x, y }: Point): Point => ({ x: x * stretchX, y: y * stretchY - lift });
  const byName = new Map(
    input.groups.map((group): [string, GroupPlace] => {
      const { width, height, ...center } = graph.node(idOf(group.name)) as Point & {
        width: number;
        height: number;
      };
      const { x, y } = toScene(center);
      const r = group.isExpanded ? width / 2 : density.r;
      // Next to a frame, marks keep to its center line if there is space for their labels.
      const isLevel =
        group.isExpanded ||
        (hasFrames &&
          y + 3 * lift + density.r <= size.height * stretchY &&
          isAlone(graph, group, input.groups));
      return [
        group.name,
        { group, x, y: isLevel ? y + lift : y, width, height, r, captions: density.captions },
      ];
    }),
  );
  // Order the ends of edges by where the edges lead next, so that they do not cross.
  const headingOf = (call: Call, end: keyof Call): number => {
    const { points } = graph.edge(idOf(call.from), idOf(call.to)) as { points: Point[] };
    const other = byName.get(end === "from" ? call.to : call.from)!;
    return points.length > 3 ? points.at(end === "from" ? 2 : -3)!.y * stretchY : other.y;
  };
  const routes = input.calls.map((call): Route => {
    const [source, target] = [byName.get(call.from)!, byName.get(call.to)!];
    const direction = Math.sign(target.x - source.x);
    // Dagre's points alternate between the gaps and the columns. The edge passes each column horizontally.
    const { points } = graph.edge(idOf(call.from), idOf(call.to)) as { points: Point[] };
    const passes = points
      .slice(1, -1)
      .filter((_, index) => index % 2 === 1)
      .map(({ x, y }) => ({ x: x * stretchX, y: y * stretchY }));
    const half = (direction * density.minWidth) / 2;
    const [fromY, toY] = [
      source.y + portOf(call, "from", input.calls, byName, headingOf),
      target.y + portOf(call, "to", input.calls, byName, headingOf),
    ];
    return {
      ...call,
      source,
      target,
      points: [
        { x: source.x + direction * (source.r + 4), y: fromY },
        { x: source.x + direction * Math.max(source.r + 4, source.width / 2 - 12), y: fromY },
        ...passes.flatMap(({ x, y }) => [
          { x: x - half, y },
          { x: x + half, y },
        ]),
        { x: target.x - direction * Math.max(target.r + 14, target.width / 2), y: toY },
        { x: target.x - direction * (target.r + 6), y: toY },
      ],
    };
  });
  const groups = [...byName.values()];
  const places: Place[] = [];
  const walls = groups.flatMap((one) => placeNodes(one, input.partitions, places));
  const links = input.groups.flatMap((group) =>
    group.isExpanded && isRing(group) ? meshOf(group.nodes) : [],
  );
  return {
    width: size.width * stretchX,
    height: size.height * stretchY,
    groups,
    routes,
    places,
    walls,
    links,
  };
}

/** Returns whether a group is the only one in its column. */
function isAlone(graph: Graph, group: GraphGroup, groups: readonly GraphGroup[]): boolean {
  const xOf = ({ name }: GraphGroup): number => (graph.node(idOf(name)) as Point).x;
  return groups.every((other) => other === group || xOf(other) !== xOf(group));
}

/** Returns the vertical offset of one end of an edge, so that the edges of a group fan out in order. */
function portOf(
  call: Call,
  end: keyof Call,
  calls: readonly Call[],
  places: ReadonlyMap<string, GroupPlace>,
  headingOf: (call: Call, end: keyof Call) => number,
): number {
  const siblings = calls
    .filter((one) => one[end] === call[end])
    .toSorted((a, b) => headingOf(a, end) - headingOf(b, end));
  const step = Math.min(11, (places.get(call[end])!.r * 1.2) / siblings.length);
  return (siblings.indexOf(call) - (siblings.length - 1) / 2) * step;
}

/** Adds a group's nodes to `places`. Returns the walls between them. */
function placeNodes(at: GroupPlace, partitions: readonly Partition[], places: Place[]): Wall[] {
  const { group, x, y, width, height, r } = at;
  const { nodes, kind } = group;
  if (!group.isExpanded) {
    for (const node of nodes) places[node] = { x, y, r, labelWidth: 0, isHidden: true };
    return [];
  }
  const box = {
    x0: x - width / 2,
    x1: x + width / 2,
    y0: y - height / 2 + TITLE_HEIGHT + 4,
    y1: y + height / 2 - 4,
  };
  if (isRing(group)) {
    const split = partitionSides(nodes, partitions);
    const sides = split.bridges.length > 0 ? [nodes] : split.sides;
    const step = width / sides.length;
    sides.forEach((side, index) => {
      const column = { ...box, x0: box.x0 + index * step + 6, x1: box.x0 + (index + 1) * step - 6 };
      const turn = sides.length === 1 ? "up" : index === 0 ? "left" : "right";
      ringOf(side.length, column, nodes.length > MAX_LABELED_NODES ? 0 : 30, turn, 26).forEach(
        (one, position) => (places[side[position]!] = one),
      );
    });
    return sides
      .slice(1)
      .map((_, index) => ({ x: box.x0 + (index + 1) * step, y0: box.y0 + 14, y1: box.y1 }));
  }
  const { columns, rows } = gridOf(group);
  const [cellWidth, cellHeight] = [width / columns, (box.y1 - box.y0) / rows];
  const radius = kind === "store" ? 32 : 18;
  nodes.forEach((node, index) => {
    places[node] = {
      x: box.x0 + (Math.floor(index / rows) + 0.5) * cellWidth,
      y: box.y0 + (index % rows) * cellHeight + radius + 6,
      r: radius,
      label: "below",
      labelWidth: cellWidth - 6,
    };
  });
  return [];
}
