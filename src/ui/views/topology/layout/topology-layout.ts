import { CHAR_WIDTH_EM } from "../../../shared/components/fit-text.ts";
import {
  largeClusterRadius,
  layoutWithSideLabels,
  layoutWithStackedLabels,
  type Placement,
  type RingConstraints,
} from "./ring-layout.ts";

/** A position in the topology view, in pixels. */

export interface Point {
  readonly x: number;
  readonly y: number;
}

export type LabelSide = "left" | "right" | "above" | "below";

/**
 * A vertical band that separates two sides of a network partition. It extends down from the top and ends above any
 * bridge nodes (nodes that can reach more than one side).
 */
export interface Wall {
  readonly x: number;
  readonly halfWidth: number;
  readonly y1: number;
}

export interface Column {
  readonly nodes: readonly number[];
  readonly x0: number;
  readonly x1: number;
}

export interface TopologyLayout {
  /** Positions by node ID. */
  readonly points: readonly Point[];
  readonly radius: number;
  /**
   * For each node ID, the side of the node on which its label is drawn. The side is chosen to avoid the node's links.
   */
  readonly labelSides: readonly LabelSide[];
  readonly walls: readonly Wall[];
  /**
   * One column per side of the network partition, from left to right. Without a partition, there is a single column.
   */
  readonly columns: readonly Column[];
  /** Number of caption lines below the drawing. It is 0 unless there is a partition. */
  readonly footLines: number;
  /** Whether node labels, including their rows of log entries, fit. `isShort` is set if only abbreviated labels fit. */
  readonly hasLabels: boolean;
  readonly isShort: boolean;
  /**
   * Font size of the name inside each replica's circle. Undefined if the names do not fit there and are shown in the
   * text next to each circle instead.
   */
  readonly nameSize: number | undefined;
  /** Maximum name length in a label. */
  readonly labelLetters: number;
  /** Side length of a client's square. */
  readonly clientSide: number;
}

export interface TopologyInput {
  readonly replicas: readonly number[];
  readonly clients: readonly number[];
  /** Sets of replicas that can reach each other. Without a partition, there is one set. */
  readonly sides: readonly (readonly number[])[];
  /**
   * Bridge nodes: replicas that can reach more than one side of the partition. They are drawn below the wall that
   * separates the sides.
   */
  readonly bridges: readonly number[];
  /**
   * The clients that the network partition lists:
   *
   * - `first` holds those that are grouped with the replicas in `sides[0]`. They are drawn on the left.
   * - `others` holds those in any other group. They are drawn on the right.
   *
   * Clients that the partition does not list alternate between left and right.
   */
  readonly clientsOf: { readonly first: ReadonlySet<number>; readonly others: ReadonlySet<number> };
  readonly width: number;
  readonly height: number;
  readonly isPhone: boolean;
  /** Label font size, in pixels. The whole layout scales with it. */
  readonly textSize: number;
  /** Length of the longest replica name. */
  readonly maxNameLength: number;
}

/** Height of a caption line below a partitioned drawing, as a multiple of the font size. */
export const FOOT_LINE = 1.35;
/**
 * Label widths, as multiples of the font size. `NAME_WIDTHS` lists the widths to try if labels must include node names.
 */
const LONG_LABEL = 7.8;
const SHORT_LABEL = 5;
const NAME_WIDTHS = [12, 11, 10, 9, LONG_LABEL, 6.5];
/** Height of the name line in a label, as a multiple of the font size. */
export const NAME_LINE = 1.25;
/**
 * Width of the one-line caption below each side of a partition, as a multiple of the font size. `FOOT_WIDTH_NAMED`
 * applies if the caption also names nodes that can reach several sides.
 */
const FOOT_WIDTH = 13;
const FOOT_WIDTH_NAMED = 18;

export function layoutTopology(input: TopologyInput): TopologyLayout {
  const { replicas, clients, width, isPhone, textSize } = input;
  const margin = clients.length === 0 ? 16 : isPhone ? 60 : textSize * 8.4;
  const sides = input.sides.length > 0 ? input.sides : [replicas];
  const { columns, bridge } = columnsOf(sides, input.bridges, margin, width - margin);
  const footLines = isPhone || columns.length < 2 ? 0 : footLinesOf(columns, bridge, input);
  const height = input.height - footLines * textSize * FOOT_LINE;
  const clientColumns = clientColumnsOf(input);
  const rowHeight = height / Math.max(1, ...clientColumns.map(({ length }) => length));
  const clientSide = Math.max(4, Math.min(isPhone ? 30 : Math.round(textSize * 2.6), rowHeight - 4));
  const all = bridge === undefined ? columns : [...columns, bridge];
  const radius = nodeRadius(all, height, isPhone ? 20 : textSize * 2);
  const hasLabels = radius >= 14;
  const nameSize = nameSizeIn(radius * 1.75, input.maxNameLength, radius * 0.7);
  const labelHeight = textSize * (nameSize === undefined ? 1.6 + NAME_LINE : 1.6) + 19;
  const slack = clients.length === 0 ? 0 : margin * 0.08;
  const constraints: RingConstraints = { height, radius, textSize, isPhone, slack, labelHeight };
  const place = (labelWidth: number, force: boolean): Placement | undefined =>
    placeColumns(columns, bridge, constraints, labelWidth * textSize, force);
  const widest = nameSize === undefined ? input.maxNameLength * CHAR_WIDTH_EM : 0;
  const widths = [
    ...NAME_WIDTHS.filter((one) => one < widest + 1.5),
    ...(isPhone || nameSize === undefined ? [] : [LONG_LABEL]),
  ];
  const fitting = widths.find((labelWidth) => place(labelWidth, false) !== undefined);
  const labelWidth = fitting ?? SHORT_LABEL;
  const { points, labelSides } = place(labelWidth, fitting === undefined)!;
  const end = Math.min(height - 4, ...input.bridges.map((node) => points[node]!.y - radius - textSize));
  const walls = wallsBetween(columns, isPhone, end);
  placeClients(clientColumns, width, height, isPhone ? 28 : textSize * 4, clientSide, points);
  const isShort = isPhone || labelWidth < LONG_LABEL;
  const labelLetters = labelWidth / CHAR_WIDTH_EM;
  const labels = { labelSides, hasLabels, isShort, nameSize, labelLetters };
  return { points, radius, walls, columns, footLines, clientSide, ...labels };
}

function footLinesOf(
  columns: readonly Column[],
  bridge: Column | undefined,
  { width, textSize }: TopologyInput,
): number {
  const xs = [0, ...columns.slice(1).map(({ x0 }, index) => (columns[index]!.x1 + x0) / 2), width];
  const narrowest = Math.min(...xs.slice(1).map((x, index) => x - xs[index]!));
  return narrowest < textSize * (bridge === undefined ? FOOT_WIDTH : FOOT_WIDTH_NAMED) ? 2 : 1;
}

/** Lays out all columns with the given label width. Returns undefined if they do not fit, unless `force` is set. */
function placeColumns(
  columns: readonly Column[],
  bridge: Column | undefined,
  constraints: RingConstraints,
  labelWidth: number,
  force: boolean,
): Placement | undefined {
  const placement: Placement = { points: [], labelSides: [] };
  const last = columns.length - 1;
  for (const [place, column] of columns.entries()) {
    const edges = {
      x0: column.x0 - (place === 0 ? constraints.slack : -14),
      x1: column.x1 + (place === last ? constraints.slack : -14),
    };
    const found =
      layoutWithSideLabels(column, edges, constraints, labelWidth) ??
      layoutWithStackedLabels(column, edges, constraints, labelWidth, force);
    if (found === undefined) return undefined;
    put(column, found, placement);
  }
  if (bridge === undefined) return placement;
  const found = layoutBridges(bridge, constraints, labelWidth, force);
  if (found !== undefined) put(bridge, found, placement);
  return found && placement;
}

function put({ nodes }: Column, found: Placement, placement: Placement): void {
  nodes.forEach((node, index) => {
    placement.points[node] = found.points[index]!;
    placement.labelSides[node] = found.labelSides[index]!;
  });
}

/**
 * Maximum number of bridge nodes (nodes that can reach more than one side of a partition) drawn in a row. Any more form
 * a ring.
 */
const MAX_BRIDGES_IN_ROW = 3;
/**
 * Fraction of the view's height that is reserved at the top for the vertical band that marks a network partition. It
 * applies when so many nodes can reach both sides that they are arranged in a circle. That circle gets the remaining
 * height, below the band.
 */
const WALL_FRACTION = 0.3;

/**
 * Lays out the bridge nodes (nodes that can reach more than one side of a partition) below the wall that separates the
 * sides. A few form a row with labels underneath, and more form a ring.
 */
function layoutBridges(
  column: Column,
  constraints: RingConstraints,
  labelWidth: number,
  force: boolean,
): Placement | undefined {
  const { height, radius, labelHeight } = constraints;
  const { nodes, x0, x1 } = column;
  if (nodes.length > MAX_BRIDGES_IN_ROW) {
    const ring = { ...constraints, height: height * (1 - WALL_FRACTION) };
    const found =
      layoutWithSideLabels(column, column, ring, labelWidth) ??
      layoutWithStackedLabels(column, column, ring, labelWidth, force);
    const lower = ({ x, y }: Point): Point => ({ x, y: y + height * WALL_FRACTION });
    return found && { ...found, points: found.points.map(lower) };
  }
  const spacing = (x1 - x0) / nodes.length;
  if (spacing < labelWidth && !force) return undefined;
  const y = height - radius - labelHeight;
  return {
    points: nodes.map((_, index) => ({ x: x0 + spacing * (index + 0.5), y })),
    labelSides: nodes.map(() => "below"),
  };
}

/**
 * Returns a column for each side of the network partition, with widths weighted by node count. Nodes that can reach
 * more than one side get an extra column in the middle.
 */
function columnsOf(
  sides: readonly (readonly number[])[],
  bridges: readonly number[],
  left: number,
  right: number,
): { readonly columns: readonly Column[]; readonly bridge: Column | undefined } {
  const middle = bridges.length === 0 ? -1 : Math.ceil(sides.length / 2);
  const groups = middle === -1 ? sides : [...sides.slice(0, middle), bridges, ...sides.slice(middle)];
  const total = groups.reduce((sum, group) => sum + group.length + 1, 0);
  let x = left;
  const all = groups.map((nodes): Column => {
    const x0 = x;
    x += ((right - left) * (nodes.length + 1)) / total;
    return { nodes, x0, x1: x };
  });
  return { columns: all.filter((_, index) => index !== middle), bridge: all[middle] };
}

function nodeRadius(columns: readonly Column[], height: number, maxRadius: number): number {
  const largest = Math.max(
    1,
    ...columns.map(({ nodes, x0, x1 }) => nodes.length / Math.max(1, (x1 - x0) / 400)),
  );
  const crowded = (height * 0.95) / (largest + 1.5);
  return Math.max(
    5,
    Math.min(maxRadius, height / 9, crowded, ...columns.map((column) => largeClusterRadius(column, height))),
  );
}

/** Splits clients into left and right columns by partition side, alternating those that have no side. */
function clientColumnsOf({ clients, clientsOf }: TopologyInput): readonly (readonly number[])[] {
  const isLeft = (client: number, index: number): boolean =>
    clientsOf.first.has(client) || (!clientsOf.others.has(client) && index % 2 === 0);
  return [clients.filter(isLeft), clients.filter((client, index) => !isLeft(client, index))];
}

function placeClients(
  columns: readonly (readonly number[])[],
  width: number,
  height: number,
  inset: number,
  side: number,
  points: Point[],
): void {
  columns.forEach((column, right) => {
    column.forEach((client, index) => {
      const x = right === 1 ? width - inset : inset;
      const rowHeight = height / column.length;
      // Shift the square slightly above the center of its row to leave space for its label.
      points[client] = {
        x,
        y: rowHeight * (index + 0.5) - Math.min(14, Math.max(0, (rowHeight - side) / 2)),
      };
    });
  });
}

/** Returns the walls that mark a network partition, one midway between each pair of adjacent columns. */
function wallsBetween(columns: readonly Column[], isPhone: boolean, y1: number): Wall[] {
  return columns.slice(1).map(({ x0 }, index) => ({
    x: (columns[index]!.x1 + x0) / 2,
    halfWidth: isPhone ? 6 : 8,
    y1,
  }));
}

/** Names up to this length, such as `n1` or `c12`, stay legible at a smaller size. */
const SHORT = 3;
const MIN_SHORT_PX = 9;
const MIN_PX = 11;

/**
 * Returns the font size, in pixels, at which names fit in `width`, capped at `maxSize`. Returns undefined if the
 * longest name would be illegible, in which case all names are drawn outside their nodes.
 */
export function nameSizeIn(width: number, nameLength: number, maxSize: number): number | undefined {
  const size = Math.min(Math.max(MIN_SHORT_PX, maxSize), width / (Math.max(1, nameLength) * CHAR_WIDTH_EM));
  return size >= (nameLength <= SHORT ? MIN_SHORT_PX : MIN_PX) ? size : undefined;
}
