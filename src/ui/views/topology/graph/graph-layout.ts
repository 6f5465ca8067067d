import { Graph, layout } from "@dagrejs/dagre";
import { addToGroup, clamp, sum } from "../../../../base/index.ts";
import type { CallGroup } from "../../../../session/index.ts";
import type { Size } from "../../../shared/browser/use-size.ts";
import type { Point } from "../../../shared/components/glyphs.ts";
import { textWidth } from "../../../shared/components/fit-text.ts";
import { ringOf } from "../cluster-layout.ts";
import { partitionSides, type Partition } from "../partition-sides.ts";
import { LINE_HEIGHT, meshOf, type Place, type Scene, type Wall } from "../scene.ts";
import { coverRoutes, type Route } from "./graph-routes.ts";
import { LabelSpace } from "./label-space.ts";

export interface GraphGroup extends Pick<
  CallGroup,
  "name" | "kind" | "nodes" | "users" | "controller" | "versions"
> {
  /** The name to show. */
  readonly title: string;
  /** Whether the group shows its nodes. */
  readonly isExpanded: boolean;
  /** For an expanded replica set, the nodes that have a replica. The others get no cell. */
  readonly existing?: readonly number[] | undefined;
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

export interface GraphLayout extends Scene {
  readonly groups: readonly GroupPlace[];
  readonly routes: readonly Route[];
  /** Whether calls run from top to bottom instead of from left to right. */
  readonly isVertical: boolean;
  /** Enlarges the legend as much as the graph is shrunk to fit. Undefined if the lower left corner is not free. */
  readonly legendScale: number | undefined;
}

interface Style {
  readonly r: number;
  readonly captions: number;
  readonly minWidth: number;
  /** The space between two ranks. */
  readonly gap: number;
  readonly isVertical: boolean;
  readonly cell?: typeof CELL;
}

/** Sizes of the marks, in order of preference. Text keeps its size, so a large graph drops captions instead. */
const STYLES: readonly Style[] = [
  { r: 32, captions: 3, minWidth: 132, gap: 56 },
  { r: 28, captions: 2, minWidth: 108, gap: 46 },
  { r: 24, captions: 2, minWidth: 94, gap: 34 },
  { r: 22, captions: 1, minWidth: 92, gap: 34 },
  { r: 18, captions: 1, minWidth: 92, gap: 24 },
  { r: 18, captions: 0, minWidth: 56, gap: 30 },
].flatMap((style) => [
  { ...style, isVertical: false },
  // Side by side, captions cannot extend into the gap between ranks.
  {
    ...style,
    isVertical: true,
    gap: style.captions > 0 ? 46 : 32,
    minWidth: Math.max(style.minWidth, style.captions > 0 ? 112 : 0),
  },
]);
/** The cell of one node in an expanded group that is not a ring. */
const CELL = { width: 136, height: 96, storeHeight: 124 };
/** The last resorts on a projector, where text must not shrink: smaller cells and gaps. */
const COMPACT_STYLES: readonly Style[] = [
  { gap: 24, isVertical: false, cell: { ...CELL, width: 110 } },
  { gap: 24, isVertical: false, cell: { ...CELL, storeHeight: 86 } },
  { gap: 30, isVertical: true },
].map((style) => ({ ...style, r: 18, captions: 0, minWidth: 56 }));
/** Height of a group's name. */
export const TITLE_HEIGHT = 18;
/** Width of the queue to the left of a group. */
export const QUEUE_WIDTH = 24;
/** The least width of a replica set, which leaves space for the squares of 20 replicas. */
const REPLICA_SET_WIDTH = 100;
const MARGIN = 3;
/** Width of the lane in which an edge passes a rank. */
const LANE = 6;
/** How far the loop of a group that calls itself extends from its mark. */
const LOOP = 40;
/** A small graph is spread over the view, up to this multiple of its size. */
const MAX_STRETCH = { along: 1.9, across: 1.35 };
/** A narrower view prefers a vertical graph to smaller marks, and grows up to this height for it. */
const NARROW = { width: 600, height: 700 };

/** A group, or an edge that passes, in one rank of the graph. */
interface Slot {
  readonly content: GraphGroup | Call;
  /** The position across the rank that dagre chose. */
  readonly wanted: number;
  /** Whether the group calls itself. Its loop is above it, or to its right in a vertical graph. */
  readonly hasLoop: boolean;
}

/** How far a slot extends before and after the point at which its edges attach. */
type Extent = readonly [before: number, after: number];

interface GraphLayouts {
  fit(width: number, height: number, partitions: readonly Partition[]): GraphLayout;
  /** Returns the height that a narrow view needs to show the graph without scaling it, or 0 for a wide view. */
  heightFor(width: number): number;
  /** Returns the least height at which the graph is not scaled, or 0 if it is too wide in any case. */
  minHeightFor(width: number): number;
}

/** Lays out a call graph for any view. Dagre ranks and orders the groups once, so resizing is cheap. */
export function graphLayouts(
  groups: readonly GraphGroup[],
  all: readonly Call[],
  isProjector = false,
): GraphLayouts {
  // Dagre detaches a self-loop from its node (findings/dagre-self-loop-detached.sh), so loops are routed separately.
  const calls = all.filter(({ from, to }) => from !== to);
  const loops = all.filter(({ from, to }) => from === to);
  const ranks = rankWithDagre(groups, calls, loops);
  const options = (isProjector ? [...STYLES, ...COMPACT_STYLES] : STYLES).map((style) => ({
    style,
    size: measure(ranks, style),
  }));
  const choose = (width: number, height: number) => {
    const scaled = options.map((one) => ({
      ...one,
      scale: Math.min(width / one.size.width, height / one.size.height),
    }));
    // If no style fits, drop the captions or turn the graph only if that makes the names clearly larger.
    return (
      scaled.find(({ style, scale }) => scale >= 1 && (width < NARROW.width || !style.isVertical)) ??
      scaled.reduce((best, one) => (one.scale > best.scale * 1.08 ? one : best))
    );
  };
  return {
    fit(width, height, partitions) {
      const { style, scale } = choose(width, height);
      const k = Math.min(1, scale);
      return place(ranks, calls, loops, style, { width: width / k, height: height / k }, partitions, k);
    },
    heightFor(width) {
      const { size, scale } = choose(width, NARROW.height);
      return width < NARROW.width ? Math.ceil(size.height * Math.min(1, scale)) + 1 : 0;
    },
    minHeightFor(width) {
      const fitting = options.filter(({ size }) => size.width <= width);
      return fitting.length === 0 ? 0 : Math.min(...fitting.map(({ size }) => size.height)) + 1;
    },
  };
}

/** Returns the slots of each rank, in order. */
function rankWithDagre(
  groups: readonly GraphGroup[],
  calls: readonly Call[],
  loops: readonly Call[],
): Slot[][] {
  // Dagre keeps nodes in plain objects, where a name such as `constructor` is taken.
  const idOf = (name: string): string => `group ${name}`;
  const graph = new Graph();
  graph.setGraph({ rankdir: "LR", nodesep: 4, edgesep: 8 });
  for (const group of groups) graph.setNode(idOf(group.name), sizeOf(group, STYLES[0]!));
  for (const { from, to } of calls) {
    // Keep a group next to its only caller.
    const isOnlyCaller = calls.every((other) => other.to !== to || other.from === from);
    graph.setEdge(idOf(from), idOf(to), { weight: isOnlyCaller ? 3 : 1 });
  }
  layout(graph);
  // Dagre often puts siblings in reverse order, such as shards d to a. The mirror image has as few crossings.
  const points = groups.map(({ name }) => graph.node(idOf(name)) as Point);
  const turns = Array.from(Map.groupBy(points, ({ x }) => Math.round(x)).values()).flatMap((rank) =>
    rank.slice(1).map(({ y }, index) => Math.sign(y - rank[index]!.y)),
  );
  const direction = sum(turns) < 0 ? -1 : 1;
  const slots = [
    ...groups.map((content) => ({ content, at: graph.node(idOf(content.name)) as Point })),
    // Between its ends, the points of an edge alternate between the gaps and the ranks.
    ...calls.flatMap((content) =>
      (graph.edge(idOf(content.from), idOf(content.to)) as { points: Point[] }).points
        .slice(1, -1)
        .flatMap((at, index) => (index % 2 === 1 ? { content, at } : [])),
    ),
  ].sort((a, b) => Math.round(a.at.x) - Math.round(b.at.x) || direction * (a.at.y - b.at.y));
  return Array.from(Map.groupBy(slots, ({ at }) => Math.round(at.x)).values(), (rank) =>
    rank.map(({ content, at }) => ({
      content,
      wanted: direction * at.y,
      hasLoop: "name" in content && loops.some(({ from }) => from === content.name),
    })),
  );
}

/** Returns the extents of a slot in the direction of the calls and across it. */
function extentsOf({ content, hasLoop }: Slot, style: Style): Record<"along" | "across", Extent> {
  if (!("name" in content)) return { along: [0, 0], across: [LANE / 2, LANE / 2] };
  const { width, height } = sizeOf(content, style);
  const above = content.isExpanded ? height / 2 : style.r;
  const loop = hasLoop ? LOOP : 0;
  return style.isVertical
    ? { along: [above, height - above], across: [width / 2, width / 2 + loop] }
    : { along: [width / 2, width / 2], across: [above + loop, height - above] };
}

function depthOf(rank: readonly Slot[], style: Style): Extent {
  const all = rank.map((slot) => extentsOf(slot, style).along);
  return [Math.max(...all.map(([before]) => before)), Math.max(...all.map(([, after]) => after))];
}

/** Returns the size of the graph with its slots packed together. */
function measure(ranks: readonly Slot[][], style: Style): Size {
  const along = sum(ranks.map((rank) => sum(depthOf(rank, style)) + style.gap)) - style.gap + 4 * MARGIN;
  const breadths = ranks.map((rank) => sum(rank.map((slot) => sum(extentsOf(slot, style).across) + MARGIN)));
  const across = Math.max(...breadths) + MARGIN;
  return style.isVertical ? { width: across, height: along } : { width: along, height: across };
}

const MAX_LABELED_NODES = 12;

/** A replica set keeps one line for its replicas in any style, and another for its failures if other groups have a line. */
function captionsOf({ controller }: GraphGroup, { captions }: Style): number {
  return Math.max(captions, controller === undefined ? 0 : Math.min(2, captions + 1));
}

/**
 * Returns the size of the legend. It has a third row if the graph draws the replicas of a replica set, and a fourth if
 * they differ in version. `versions` has a label for each color.
 */
export function legendOf(groups: readonly GroupPlace[]): Size & { hasReplicas: boolean; versions: string[] } {
  const sets = groups.flatMap(({ group }) =>
    group.controller === undefined || group.isExpanded ? [] : [group.versions ?? []],
  );
  if (sets.length === 0) return { width: 250, height: 38, hasReplicas: false, versions: [] };
  const count = Math.max(...sets.map(({ length }) => length));
  const versions = Array.from({ length: count > 1 ? count : 0 }, (_, index) =>
    [...new Set(sets.flatMap((names) => names[index] ?? []))].join(", "),
  );
  return { width: Math.max(275, 104 * count), height: count > 1 ? 74 : 56, hasReplicas: true, versions };
}

function sizeOf(group: GraphGroup, style: Style): Size {
  const { r, minWidth, cell = CELL } = style;
  const { title, kind, nodes, isExpanded } = group;
  const titleWidth = textWidth(title, 14) + 6;
  if (!isExpanded)
    return {
      width: Math.max(minWidth, titleWidth, group.controller === undefined ? 0 : REPLICA_SET_WIDTH),
      height: 2 * r + TITLE_HEIGHT + captionsOf(group, style) * LINE_HEIGHT,
    };
  if (isRing(group)) {
    const side = nodes.length > MAX_LABELED_NODES ? nodes.length * 10 + 60 : 170 + nodes.length * 22;
    return { width: Math.max(side * 1.15, titleWidth + 40), height: side };
  }
  const { columns, rows } = gridOf(group);
  const cellHeight = kind === "store" ? cell.storeHeight : cell.height;
  return {
    width: Math.max(columns * cell.width, titleWidth + 40),
    height: rows * cellHeight + TITLE_HEIGHT + 8,
  };
}

const isRing = ({ kind, nodes }: GraphGroup): boolean => kind === "store" && nodes.length > 1;

function gridOf({ kind, nodes, existing = nodes }: GraphGroup): { columns: number; rows: number } {
  const length = Math.max(1, existing.length);
  // Clients form a column, so that their lines do not cross each other.
  const rows = Math.min(length, kind === "clients" ? 4 : Math.max(2, Math.floor(Math.sqrt(length))));
  return { columns: Math.ceil(length / rows), rows };
}

/** A slot's position in the direction of the calls (`u`) and across it (`v`), and the range of its rank. */
interface Position {
  readonly u: number;
  readonly v: number;
  readonly range: Extent;
}

/** Spreads the ranks over the view. Each slot stays as near to dagre's position as its neighbors and the view allow. */
function positionsOf(ranks: readonly Slot[][], style: Style, view: Size): Map<Slot["content"], Position[]> {
  const [along, across] = style.isVertical ? (["height", "width"] as const) : (["width", "height"] as const);
  const packed = measure(ranks, style)[along];
  const stretch = clamp(view[along] / packed, 1, MAX_STRETCH.along);
  const wanted = ranks.flat().map((slot) => slot.wanted);
  const [min, max] = [Math.min(...wanted), Math.max(...wanted)];
  const markOf = ({ r, captions }: Style): number => 2 * r + TITLE_HEIGHT + captions * LINE_HEIGHT;
  const mark = style.isVertical ? style.minWidth : markOf(style);
  const scale = Math.min(
    (MAX_STRETCH.across * mark) / markOf(STYLES[0]!),
    (view[across] - mark) / (max - min),
  );
  // Edges attach to a mark, which is above the center of its box. Next to a frame, marks keep to its center line.
  const hasFrames = ranks.flat().some(({ content }) => "name" in content && content.isExpanded);
  const center = view[across] / 2 - (style.isVertical || hasFrames ? 0 : mark / 2 - style.r);
  const positions = new Map<Slot["content"], Position[]>();
  let start = 2 * MARGIN;
  for (const rank of ranks) {
    const [before, after] = depthOf(rank, style);
    const u = (view[along] - packed * stretch) / 2 + (start + before) * stretch;
    start += before + after + style.gap;
    let end = 0;
    const tight = rank.map((slot) => {
      const extent = extentsOf(slot, style).across;
      end += MARGIN + sum(extent);
      return end - extent[1];
    });
    // Slots do not overlap if their shifts from the packed positions never decrease.
    const shifts = rank.map((slot, at) => center + (slot.wanted - (min + max) / 2) * scale - tight[at]!);
    for (const [at, { content }] of rank.entries()) {
      const shift = (Math.max(...shifts.slice(0, at + 1)) + Math.min(...shifts.slice(at))) / 2;
      const v = tight[at]! + clamp(shift, 0, Math.max(0, view[across] - end - MARGIN));
      addToGroup(positions, content, { u, v, range: [u - before, u + after] });
    }
  }
  return positions;
}

function place(
  ranks: readonly Slot[][],
  calls: readonly Call[],
  loops: readonly Call[],
  style: Style,
  size: Size,
  partitions: readonly Partition[],
  scale: number,
): GraphLayout {
  const { isVertical } = style;
  const positions = positionsOf(ranks, style, size);
  const toPoint = (u: number, v: number): Point => (isVertical ? { x: v, y: u } : { x: u, y: v });
  const space = new LabelSpace(size);
  const byName = new Map<string, GroupPlace & Position>();
  for (const [group, [at]] of positions) {
    if (!("name" in group)) continue;
    const [{ x, y }, { width, height }] = [toPoint(at!.u, at!.v), sizeOf(group, style)];
    const r = group.isExpanded ? (isVertical ? height : width) / 2 : style.r;
    byName.set(group.name, { ...at!, group, x, y, width, height, r, captions: captionsOf(group, style) });
    const top = group.isExpanded ? y - height / 2 : y + r;
    // A caption can extend into the gap between ranks.
    const spill = isVertical || group.isExpanded ? 0 : 4;
    space.cover({
      x: x - width / 2 - spill,
      y: top,
      width: width + 2 * spill,
      height: height - (group.isExpanded ? 0 : 2 * r),
    });
    // The mark, and the queue that may appear to its left.
    const above = Math.max(r, 26);
    const left = group.kind === "clients" ? 0 : QUEUE_WIDTH + 8;
    if (!group.isExpanded)
      space.cover({ x: x - r - left, y: y - above, width: 2 * r + left + 3, height: above + r });
  }
  const pathOf = (call: Call): Position[] => {
    const [source, target, passes] = [
      byName.get(call.from)!,
      byName.get(call.to)!,
      positions.get(call) ?? [],
    ];
    return [source, ...(source.u < target.u ? passes : passes.toReversed()), target];
  };
  // The edges of a group fan out in the order of where they lead next, so that they do not cross.
  const portOf = (call: Call, end: keyof Call): number => {
    const headingOf = (one: Call): number => pathOf(one).at(end === "from" ? 1 : -2)!.v;
    const siblings = calls
      .filter((one) => one[end] === call[end])
      .sort((a, b) => headingOf(a) - headingOf(b));
    const { v, r } = byName.get(call[end])!;
    return (
      v + (siblings.indexOf(call) - (siblings.length - 1) / 2) * Math.min(11, (r * 1.2) / siblings.length)
    );
  };
  const unlabeled = calls.map((call) => {
    const [source, target] = [byName.get(call.from)!, byName.get(call.to)!];
    const direction = Math.sign(target.u - source.u);
    /** Returns the points from a mark to the border of its rank. Below a mark, an edge begins after its labels. */
    const stubOf = (
      { u, r, range, group, height }: GroupPlace & Position,
      side: number,
      v: number,
    ): Point[] => {
      const from = (isVertical && side > 0 && !group.isExpanded ? height - r : r) + 4;
      const to = Math.max(from + (side === direction ? 0 : 10), Math.abs(range[side > 0 ? 1 : 0] - u) - 8);
      return [toPoint(u + side * from, v), toPoint(u + side * to, v)];
    };
    const points = [
      ...stubOf(source, direction, portOf(call, "from")),
      ...pathOf(call)
        .slice(1, -1)
        .flatMap(({ range, v }) => (direction > 0 ? range : range.toReversed()).map((u) => toPoint(u, v))),
      ...stubOf(target, -direction, portOf(call, "to")).toReversed(),
    ];
    return { ...call, source, target, points };
  });
  for (const call of loops) {
    const source = byName.get(call.from)!;
    const { u, v, r, group, width, height } = source;
    const border = group.isExpanded ? (isVertical ? width : height) / 2 : r;
    const at = (along: number, away: number): Point =>
      toPoint(u + along, v + (isVertical ? 1 : -1) * (border + away));
    unlabeled.push({
      ...call,
      source,
      target: source,
      points: [at(-11, 1), at(-30, LOOP), at(30, LOOP), at(11, 2)],
    });
  }
  const label = coverRoutes(unlabeled, space, isVertical);
  const groups = [...byName.values()];
  const unscaled = legendOf(groups);
  const legend = { width: unscaled.width / scale, height: unscaled.height / scale };
  const isFree = space.claim({ x: 0, y: size.height - legend.height - 1, ...legend });
  const legendScale = isFree ? 1 / scale : undefined;
  const places: Place[] = [];
  const walls = groups.flatMap((one) => placeNodes(one, partitions, places));
  const links = groups.flatMap(({ group }) => (group.isExpanded && isRing(group) ? meshOf(group.nodes) : []));
  return { ...size, groups, routes: label(), places, walls, links, isVertical, legendScale };
}

/** Adds a group's nodes to `places`. Returns the walls between them. */
function placeNodes(at: GroupPlace, partitions: readonly Partition[], places: Place[]): Wall[] {
  const { group, x, y, width, height, r } = at;
  const { nodes, kind, existing = nodes } = group;
  for (const node of nodes) places[node] = { x, y, r, labelWidth: 0, isHidden: true };
  if (!group.isExpanded) return [];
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
  // A store leaves space for two lines, its role and its value.
  const radius = kind === "store" ? Math.min(32, cellHeight / 2 - LINE_HEIGHT - 6) : 18;
  existing.forEach((node, index) => {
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
