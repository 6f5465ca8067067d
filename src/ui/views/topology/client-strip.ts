import { LETTER } from "../../shared/components/short-name.ts";
import type { GroupPart } from "./group-zones.ts";
import type { Point } from "./layout/stage-layout.ts";

/** The clients beside one system: groups below each other, each a few squares under its name. */
export interface ClientStrip {
  readonly width: number;
  readonly groups: readonly { readonly nodes: readonly number[]; readonly columns: number }[];
  /** Of a square, px. */
  readonly side: number;
  /** Of a square with what stands under it. */
  readonly pitch: Point;
  /** Of a group's name. */
  readonly title: number;
}

/** Width and lines of the words under a square, in sizes of their text. */
const WORDS = 8;
const WORD_LINES = 3.2;
const TITLE = 1.5;
/** Between squares without words, px. */
const APART = 6;
/** Longer names are shortened. */
const MOST_LETTERS = 12;

/** Undefined where they do not fit below each other with these squares. */
export function stripOf(
  groups: readonly GroupPart[],
  height: number,
  side: number,
  hasWords: boolean,
  textSize: number,
  must: boolean,
): ClientStrip | undefined {
  if (groups.length === 0) return { width: 0, groups: [], side, pitch: { x: 0, y: 0 }, title: 0 };
  const title = textSize * TITLE;
  const pitch = hasWords
    ? { x: textSize * WORDS, y: side + textSize * WORD_LINES }
    : { x: side + APART, y: side + APART };
  const most = Math.max(...groups.map(({ nodes }) => nodes.length));
  const heightWith = (columns: number): number =>
    groups.reduce((sum, { nodes }) => sum + title + Math.ceil(nodes.length / columns) * pitch.y, 0);
  let columns = 1;
  while (columns < most && heightWith(columns) > height) columns++;
  if (heightWith(columns) > height && !must) return undefined;
  const letters = Math.min(MOST_LETTERS, Math.max(...groups.map(({ group }) => group.name.length)));
  return {
    width: Math.max(columns * pitch.x, letters * textSize * LETTER) + APART * 2,
    groups: groups.map(({ nodes }) => ({ nodes, columns: Math.min(columns, nodes.length) })),
    side,
    pitch,
    title,
  };
}

/** The squares' middles, by node: in the middle of the strip's height. */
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

/** Sizes in px. */
interface LabelSpace {
  readonly side: number;
  /** Height of the stage. */
  readonly height: number;
  readonly line: number;
  /** Height of a name above each square; 0 if names are inside the squares. */
  readonly above: number;
}

/** Returns the number of label lines that fit below each client. If one client has space for none, no client gets a label. */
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
