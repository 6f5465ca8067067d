import { CHAR_WIDTH_EM } from "../../../shared/components/fit-text.ts";
import type { NodeGroup } from "../../../run/data/groups.ts";
import { placeClients, layoutClientStrip, type ClientStrip } from "../client-strip.ts";
import { evenRing } from "./even-ring.ts";
import { zonesOf, type Cell, type GroupPart, type Sides, type Zone } from "../group-zones.ts";
import { nameSizeIn, type LabelSide, type Point, type TopologyLayout } from "./topology-layout.ts";
import {
  layoutWithSideLabels,
  isCrowded,
  layoutWithStackedLabels,
  type Placement,
  type RingConstraints,
} from "./ring-layout.ts";

/**
 * Input for laying out several systems. Each system is a ring or row with its clients next to it, in a grid chosen to
 * maximize node size.
 */

export interface GroupInput extends Sides {
  readonly groups: readonly NodeGroup[];
  readonly width: number;
  readonly height: number;
  readonly isPhone: boolean;
  /** Label font size, in pixels. */
  readonly textSize: number;
  /** Length of the longest name shown inside a node. */
  readonly maxNameLength: number;
}

export interface GroupLayout extends TopologyLayout {
  /** The sets of nodes that are drawn under one title. */
  readonly parts: readonly (GroupPart & { readonly width: number })[];
}

/** Height of a group's title, as a multiple of the font size. */
const TITLE = 1.6;
/** Widths of long and short labels, as multiples of the font size. */
const LABEL_WIDTHS = [7.8, 5];
/** Nodes with a smaller radius have no labels. */
const MIN_LABELED_RADIUS = 16;
/** Added to each system's node count when dividing the width, so that a small system still has space for its name. */
const BASE_WEIGHT = 6;
/** Margin next to the outermost labels, in pixels. */
const SIDE_MARGIN_PX = 18;
/** Margin below the lowest labels, in pixels. */
const BOTTOM_MARGIN_PX = 6;
/** Nodes with a smaller radius have no name inside. */
const MIN_NAMED_RADIUS = 8;
const MIN_RADIUS = 5;

interface LayoutCandidate {
  readonly radius: number;
  /** Maximum number of rows of systems. */
  readonly rows: number;
  /** Width of the label next to each node, as a multiple of the font size, or 0 if nodes have no labels. */
  readonly label: number;
}

interface Placed extends LayoutCandidate {
  readonly points: Point[];
  readonly labelSides: LabelSide[];
  readonly clientSide: number;
  readonly parts: GroupLayout["parts"][number][];
}

export function layoutGroups(input: GroupInput): GroupLayout {
  const { width, height, isPhone } = input;
  const margin = isPhone ? 4 : 16;
  const { sides, under } = zonesOf(input.groups, input, { left: margin, right: width - margin, height });
  const zones = under === undefined ? sides : [...sides, under];
  const placed = findBestLayout(zones, input);
  const walls = sides.slice(1).map(({ x0, y1 }, index) => ({
    x: (sides[index]!.x1 + x0) / 2,
    halfWidth: isPhone ? 6 : 8,
    y1: y1 - 4,
  }));
  const { points, labelSides, radius, label, clientSide, parts } = placed;
  return {
    points,
    labelSides,
    radius,
    walls,
    clientSide,
    parts,
    columns: sides.map(({ x0, x1 }, index) => ({ nodes: input.sides[index]!, x0, x1 })),
    footLines: 0,
    hasLabels: label > 0,
    isShort: isPhone || label < LABEL_WIDTHS[0]!,
    nameSize: nameSizeOf(radius, input.maxNameLength),
    labelLetters: (label || LABEL_WIDTHS[0]! * 2) / CHAR_WIDTH_EM,
  };
}

/** Returns the font size for a name inside a node, or undefined if it does not fit. */
export function nameSizeOf(radius: number, nameLength: number): number | undefined {
  return radius < MIN_NAMED_RADIUS ? undefined : nameSizeIn(radius * 1.75, nameLength, radius * 0.7);
}

/** Returns the best layout that fits, preferring labels and then larger nodes. */
function findBestLayout(zones: readonly Zone[], input: GroupInput): Placed {
  const max = Math.round(input.isPhone ? 20 : input.textSize * 2);
  const candidates = [
    ...LABEL_WIDTHS.flatMap((label) =>
      [1, 2, 3].flatMap((rows) => candidatesByRadius(max, MIN_LABELED_RADIUS, { label, rows })),
    ),
    ...candidatesByRadius(max, MIN_RADIUS + 1, { label: 0, rows: Infinity }),
  ];
  for (const candidate of candidates) {
    // In this layout, labels never include the node's name, so the name must fit inside the node's circle. Skip a
    // labeled layout if its circles are too small for that.
    if (candidate.label > 0 && nameSizeOf(candidate.radius, input.maxNameLength) === undefined) continue;
    const placed = placeZones(zones, candidate, input, false);
    if (placed !== undefined) return placed;
  }
  return placeZones(zones, { radius: MIN_RADIUS, label: 0, rows: Infinity }, input, true)!;
}

function candidatesByRadius(
  from: number,
  to: number,
  candidate: Omit<LayoutCandidate, "radius">,
): LayoutCandidate[] {
  return Array.from({ length: from - to + 1 }, (_, index) => ({ ...candidate, radius: from - index }));
}

function placeZones(
  zones: readonly Zone[],
  candidate: LayoutCandidate,
  input: GroupInput,
  force: boolean,
): Placed | undefined {
  const placed: Placed = {
    ...candidate,
    points: [],
    labelSides: [],
    clientSide: clientSideOf(candidate, input),
    parts: [],
  };
  const fit = zones.every((zone) => {
    const max = zone.cells.length;
    for (let rows = 1; rows <= Math.min(max, candidate.rows); rows++) {
      // If `force` is set, no layout fits and nodes are allowed to overlap. Allow that only from √n rows on, for n
      // systems, so that the systems form a roughly square grid instead of one crowded row.
      const found = placeRows(zone, rows, candidate, input, force && rows >= Math.sqrt(max));
      if (found === undefined) continue;
      found.forEach((cell) => add(cell, placed));
      return true;
    }
    return false;
  });
  return fit ? placed : undefined;
}

function clientSideOf({ radius, label }: LayoutCandidate, { isPhone, textSize }: GroupInput): number {
  return label > 0 ? (isPhone ? 30 : Math.round(textSize * 2.6)) : Math.min(textSize * 1.4, radius * 1.8);
}

interface PlacedCell {
  readonly parts: GroupLayout["parts"];
  readonly points: ReadonlyMap<number, Point>;
  readonly labelSides: ReadonlyMap<number, LabelSide>;
}

function add({ parts, points, labelSides }: PlacedCell, placed: Placed): void {
  placed.parts.push(...parts);
  for (const [node, point] of points) placed.points[node] = point;
  for (const [node, side] of labelSides) placed.labelSides[node] = side;
}

/** Lays out cells in rows of equal height, with widths weighted by node count. */
function placeRows(
  zone: Zone,
  rows: number,
  candidate: LayoutCandidate,
  input: GroupInput,
  force: boolean,
): PlacedCell[] | undefined {
  const { cells, x0, x1, y0, y1 } = zone;
  const inRow = Math.ceil(cells.length / rows);
  const height = (y1 - y0) / Math.ceil(cells.length / inRow);
  const placed: PlacedCell[] = [];
  for (let first = 0; first < cells.length; first += inRow) {
    const row = cells.slice(first, first + inRow);
    const strips = row.map(({ clients }) =>
      layoutClientStrip(
        clients,
        height,
        clientSideOf(candidate, input),
        candidate.label > 0,
        input.textSize,
        force,
      ),
    );
    const fixed = strips.reduce((sum, strip) => sum + (strip?.width ?? Infinity), 0);
    const weights = row.map(({ system }) => (system === undefined ? 0 : system.nodes.length + BASE_WEIGHT));
    const total = weights.reduce((sum, weight) => sum + weight, 0);
    const free = Math.max(0, x1 - x0 - fixed);
    let x = x0;
    for (const [index, cell] of row.entries()) {
      const strip = strips[index];
      if (strip === undefined) return undefined;
      const spare = total === 0 ? free / row.length : (free * weights[index]!) / total;
      const box = { x0: x, x1: x + strip.width + spare, y0: y0 + (first / inRow) * height, height };
      const isRight = index === row.length - 1 && zone.isLast && !(zone.isFirst && index === 0);
      const found = placeCell(cell, strip, { ...box, isRight }, candidate, input, force);
      if (found === undefined) return undefined;
      placed.push(found);
      x = box.x1;
    }
  }
  return placed;
}

interface Box {
  readonly x0: number;
  readonly x1: number;
  readonly y0: number;
  readonly height: number;
  /** Whether the clients are on the right. */
  readonly isRight: boolean;
}

function placeCell(
  { system, clients }: Cell,
  strip: ClientStrip,
  { x0, x1, y0, height, isRight }: Box,
  candidate: LayoutCandidate,
  input: GroupInput,
  force: boolean,
): PlacedCell | undefined {
  const points = placeClients(strip, isRight ? x1 - strip.width : x0, y0, height);
  const parts = clients.map((part) => ({ ...part, width: strip.width }));
  if (system === undefined) return { parts, points, labelSides: new Map() };
  const column = {
    nodes: system.nodes,
    x0: isRight ? x0 : x0 + strip.width,
    x1: isRight ? x1 - strip.width : x1,
  };
  const titleHeight = input.textSize * TITLE;
  const found = placeNodes(
    column,
    height - titleHeight - (candidate.label > 0 ? BOTTOM_MARGIN_PX : 0),
    candidate,
    input,
    force,
  );
  if (found === undefined) return undefined;
  const labelSides = new Map<number, LabelSide>();
  system.nodes.forEach((node, index) => {
    const { x, y } = found.points[index]!;
    points.set(node, { x, y: y + y0 + titleHeight });
    labelSides.set(node, found.labelSides[index]!);
  });
  return { parts: [{ ...system, width: column.x1 - column.x0 }, ...parts], points, labelSides };
}

type Column = TopologyLayout["columns"][number];

function placeNodes(
  column: Column,
  height: number,
  { radius, label }: LayoutCandidate,
  { textSize, isPhone }: GroupInput,
  force: boolean,
): Placement | undefined {
  if (label > 0) {
    const constraints: RingConstraints = {
      height,
      radius,
      textSize,
      isPhone,
      slack: 0,
      labelHeight: textSize * 1.6 + 19,
    };
    const labelWidth = label * textSize;
    const inner = { ...column, x0: column.x0 + SIDE_MARGIN_PX, x1: column.x1 - SIDE_MARGIN_PX };
    const found =
      layoutWithSideLabels(inner, column, constraints, labelWidth) ??
      layoutWithStackedLabels(column, column, constraints, labelWidth, false);
    return found === undefined || isCrowded(found.points, radius) ? undefined : found;
  }
  const points = evenRing(column, height, radius);
  const isNarrow = Math.min(height, column.x1 - column.x0) < radius * 2;
  if (!force && (isNarrow || isCrowded(points, radius + 2))) return undefined;
  return { points, labelSides: points.map(() => "above") };
}
