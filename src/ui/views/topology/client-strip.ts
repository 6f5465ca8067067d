import { CHAR_WIDTH_EM } from "../../shared/components/fit-text.ts";
import type { GroupPart } from "./group-zones.ts";
import type { Point } from "./layout/topology-layout.ts";

/**
 * Layout of the clients next to one system. Groups are stacked vertically, each as a grid of squares under its name.
 */
export interface ClientStrip {
  readonly width: number;
  readonly groups: readonly { readonly nodes: readonly number[]; readonly columns: number }[];
  /** Side length of a square, in pixels. */
  readonly side: number;
  /** Width and height of the grid cell for one client, which holds the client's square icon and its label. */
  readonly pitch: Point;
  /** Height of a group's title. */
  readonly title: number;
}

/** Width and height of the label under a square, as multiples of the font size. */
const LABEL_WIDTH = 8;
const LABEL_HEIGHT = 3.2;
const TITLE = 1.5;
/** Gap between unlabeled squares, in pixels. */
const GAP_PX = 6;
/**
 * Maximum number of characters of a client group's name that the layout reserves space for. A name beyond this length
 * is truncated.
 */
const MAX_NAME_LENGTH = 12;

/** Lays out client groups in a strip. Returns undefined if they do not fit the height, unless `force` is set. */
export function layoutClientStrip(
  groups: readonly GroupPart[],
  height: number,
  side: number,
  hasLabels: boolean,
  textSize: number,
  force: boolean,
): ClientStrip | undefined {
  if (groups.length === 0) return { width: 0, groups: [], side, pitch: { x: 0, y: 0 }, title: 0 };
  const title = textSize * TITLE;
  const pitch = hasLabels
    ? { x: textSize * LABEL_WIDTH, y: side + textSize * LABEL_HEIGHT }
    : { x: side + GAP_PX, y: side + GAP_PX };
  const maxColumns = Math.max(...groups.map(({ nodes }) => nodes.length));
  const heightWith = (columns: number): number =>
    groups.reduce((sum, { nodes }) => sum + title + Math.ceil(nodes.length / columns) * pitch.y, 0);
  let columns = 1;
  while (columns < maxColumns && heightWith(columns) > height) columns++;
  if (heightWith(columns) > height && !force) return undefined;
  const nameLength = Math.min(MAX_NAME_LENGTH, Math.max(...groups.map(({ group }) => group.name.length)));
  return {
    width: Math.max(columns * pitch.x, nameLength * textSize * CHAR_WIDTH_EM) + GAP_PX * 2,
    groups: groups.map(({ nodes }) => ({ nodes, columns: Math.min(columns, nodes.length) })),
    side,
    pitch,
    title,
  };
}

/** Returns the center of each client's square, by node ID. The groups are centered vertically in the strip. */
export function placeClients(
  { groups, side, pitch, title, width }: ClientStrip,
  x0: number,
  y0: number,
  height: number,
): Map<number, Point> {
  const rowsOf = (nodes: readonly number[], columns: number): number => Math.ceil(nodes.length / columns);
  const needed = groups.reduce(
    (sum, { nodes, columns }) => sum + title + rowsOf(nodes, columns) * pitch.y,
    0,
  );
  const points = new Map<number, Point>();
  let y = y0 + Math.max(0, (height - needed) / 2);
  for (const { nodes, columns } of groups) {
    y += title;
    const left = x0 + (width - columns * pitch.x) / 2;
    nodes.forEach((node, index) => {
      const [row, column] = [Math.floor(index / columns), index % columns];
      points.set(node, { x: left + pitch.x * (column + 0.5), y: y + side / 2 + pitch.y * row });
    });
    y += rowsOf(nodes, columns) * pitch.y;
  }
  return points;
}

const MAX_LABEL_LINES = 4;

/** The sizes that determine how much space there is for the labels below the clients' square icons, in pixels. */
interface LabelSpace {
  readonly side: number;
  /** Height of the topology view. */
  readonly height: number;
  readonly line: number;
  /** Height of the name above each square, or 0 if names are inside the squares. */
  readonly above: number;
}

/**
 * Returns the number of label lines that fit below each client. If any client has no space for a label, returns 0 for
 * all clients.
 */
export function countLabelLines(
  points: readonly (Point | undefined)[],
  { side, height, line, above }: LabelSpace,
): readonly number[] {
  const counts = points.map((point) => {
    if (point === undefined) return MAX_LABEL_LINES;
    const linesUntil = (y: number): number => Math.floor((y - point.y - side / 2) / line);
    const below = points.flatMap((other) =>
      other !== undefined && other.y > point.y && Math.abs(other.x - point.x) < (side + 2 * above) * 2
        ? [linesUntil(other.y - side / 2 - above)]
        : [],
    );
    return Math.min(MAX_LABEL_LINES, Math.max(2, linesUntil(height)), ...below);
  });
  return counts.some((count) => count < 1) ? counts.map(() => 0) : counts;
}
