import { addToGroup } from "../../../../base/index.ts";
import { layersOf, type CallGroup } from "../../../../session/index.ts";
import type { Box, GraphViewport } from "./graph-layout.ts";

/** Layout of one group in the call graph: a name, a bar, and lines of text. */
export interface Card {
  readonly group: CallGroup;
  readonly box: Box;
  readonly bar: Box;
  /**
   * Number of text lines that fit below `bar`, the area that holds the card's graphic (such as traffic bars or a row of
   * nodes).
   */
  readonly lines: number;
}

interface Point {
  readonly x: number;
  readonly y: number;
}

/** The route of a call edge, which passes between the cards. */
export interface CallLine {
  readonly from: string;
  readonly to: string;
  readonly points: readonly Point[];
}

export interface CardLayout {
  readonly cards: readonly Card[];
  readonly lines: readonly CallLine[];
  /** Font size. It may be reduced to fit many cards. */
  readonly textSize: number;
}

/** The line height. It and the following dimensions are multiples of the font size. */
export const LINE = 1.3;
const MIN_WIDTH = 6.2;
const MAX_WIDTH = 17;
const MIN_HEIGHT = 4.1;
const MAX_HEIGHT = 8;
const MAX_BAR_HEIGHT = 3;
const CARD_GAP = 2;
/** Space for the edges that are routed under a band (a horizontal row of card columns). */
const CHANNEL = 0.8;
/**
 * Edges run in parallel tracks (lanes) so that they do not overlap. These are the number of lanes and their spacing.
 */
const LANES = 3;
const LANE = 0.17;

const SIZES = [1, 0.9, 0.8, 0.7];
const MAX_BANDS = 6;

/**
 * Lays out cards in columns, with callers to the left of their callees. Columns that do not fit the width wrap into
 * further horizontal bands, like lines of text.
 */
export function layoutCards(groups: readonly CallGroup[], viewport: GraphViewport): CardLayout {
  const edges = edgesOf(groups);
  const layerOf = layersOf(
    groups.map(({ name }) => name),
    edges,
  );
  const layers: CallGroup[][] = [];
  for (const group of groups) (layers[layerOf.get(group.name)!] ??= []).push(group);
  const grid = gridOf(layers.filter(Boolean), viewport);
  const cards = cardsOf(grid, viewport);
  return { cards, lines: linesOf(edges, cards, grid, viewport), textSize: grid.textSize };
}

interface Edge {
  readonly from: string;
  readonly to: string;
}

/** Returns the call edges, with load balancers as intermediate nodes. */
function edgesOf(groups: readonly CallGroup[]): readonly Edge[] {
  const edges = new Map<string, Edge>();
  for (const { name, calls, through } of groups) {
    for (const to of calls) {
      const balancer = through.get(to);
      const route = balancer === undefined ? [name, to] : [name, balancer, to];
      route.slice(1).forEach((next, index) => {
        const edge = { from: route[index]!, to: next };
        edges.set(JSON.stringify(edge), edge);
      });
    }
  }
  return Array.from(edges.values());
}

interface Grid {
  readonly columns: readonly (readonly CallGroup[])[];
  readonly bands: number;
  /**
   * Number of columns of cards that are placed side by side. Further columns wrap into another horizontal band below,
   * like lines of text.
   */
  readonly columnsPerBand: number;
  readonly textSize: number;
}

/**
 * Returns a grid that fits all cards. Columns that exceed the width wrap into further horizontal bands, like lines of
 * text. Prefers the largest font size, and then the fewest bands.
 */
function gridOf(layers: readonly (readonly CallGroup[])[], { width, height, textSize }: GraphViewport): Grid {
  let grid: Grid | undefined;
  for (const size of SIZES.map((part) => part * textSize)) {
    for (let bands = 1; bands <= MAX_BANDS; bands++) {
      const maxPerColumn = Math.floor((height / bands - CHANNEL * size) / (MIN_HEIGHT * size));
      if (maxPerColumn < 1) break;
      const columns = layers.flatMap((layer) => chunksOf(layer, maxPerColumn));
      const columnsPerBand = Math.ceil(columns.length / bands);
      grid = { columns, bands, columnsPerBand, textSize: size };
      if (width - marginOf(width) * 2 >= columnsPerBand * (MIN_WIDTH + CARD_GAP) * size) return grid;
    }
  }
  return grid ?? { columns: layers, bands: 1, columnsPerBand: layers.length, textSize };
}

const marginOf = (width: number): number => (width < 440 ? 8 : 24);

/**
 * Splits the groups at one depth of the call graph into columns of roughly equal length, each with at most
 * `maxPerColumn` groups.
 */
function chunksOf(layer: readonly CallGroup[], maxPerColumn: number): CallGroup[][] {
  const each = Math.ceil(layer.length / Math.ceil(layer.length / maxPerColumn));
  return Array.from({ length: Math.ceil(layer.length / each) }, (_, index) =>
    layer.slice(index * each, (index + 1) * each),
  );
}

function cardsOf(
  { columns, bands, columnsPerBand, textSize: size }: Grid,
  { width, height }: GraphViewport,
): Card[] {
  const margin = marginOf(width);
  const gap = CARD_GAP * size;
  // If the columns of cards wrap onto several rows, leave space on the left for the edges that lead to the first column
  // of a row.
  const left = margin + (bands > 1 ? gap : 0);
  const pitch = (width - margin - left + gap) / columnsPerBand;
  const band = height / bands;
  return columns.flatMap((column, index) => {
    const x0 = left + (index % columnsPerBand) * pitch;
    const x1 = x0 + Math.min(MAX_WIDTH * size, pitch - gap);
    const rowHeight = (band - CHANNEL * size) / column.length;
    const cardHeight = Math.min(MAX_HEIGHT * size, rowHeight - 0.2 * size);
    return column.map((group, row): Card => {
      const y0 = Math.floor(index / columnsPerBand) * band + rowHeight * (row + 0.5) - cardHeight / 2;
      const lines = Math.max(1, Math.min(3, Math.floor((cardHeight / size - 2.6) / LINE)));
      const barY0 = y0 + 1.5 * size;
      const barY1 = Math.min(barY0 + MAX_BAR_HEIGHT * size, y0 + cardHeight - (lines * LINE + 0.2) * size);
      return {
        group,
        box: { x0, x1, y0, y1: y0 + cardHeight },
        bar: { x0, x1, y0: barY0, y1: barY1 },
        lines,
      };
    });
  });
}

function linesOf(
  edges: readonly Edge[],
  cards: readonly Card[],
  { columns, bands, columnsPerBand, textSize: size }: Grid,
  { height }: GraphViewport,
): CallLine[] {
  const cardOf = new Map(cards.map((card) => [card.group.name, card]));
  const columnOf = new Map(columns.flatMap((column, index) => column.map(({ name }) => [name, index])));
  const lanes = lanesOf(edges);
  return edges.flatMap(({ from, to }): CallLine[] => {
    const [a, b] = [cardOf.get(from), cardOf.get(to)];
    if (a === undefined || b === undefined) return [];
    const lane = lanes.get(to)! * LANE * size;
    const [start, end] = [
      { x: a.bar.x1 + 3, y: (a.bar.y0 + a.bar.y1) / 2 },
      { x: b.bar.x0 - 3, y: (b.bar.y0 + b.bar.y1) / 2 },
    ];
    const turnX = b.box.x0 - size + lane;
    const [column, next] = [columnOf.get(from)!, columnOf.get(to)!];
    const isAdjacent = next === column + 1 && next % columnsPerBand > 0;
    if (isAdjacent)
      return [{ from, to, points: [start, { x: turnX, y: start.y }, { x: turnX, y: end.y }, end] }];
    const leaveX = a.box.x1 + 0.5 * size + lane;
    const underY = (Math.floor(column / columnsPerBand) + 1) * (height / bands) - (CHANNEL / 2) * size + lane;
    const route = [
      { x: leaveX, y: start.y },
      { x: leaveX, y: underY },
      { x: turnX, y: underY },
      { x: turnX, y: end.y },
    ];
    return [{ from, to, points: [start, ...route, end] }];
  });
}

/**
 * Assigns each callee an offset of -1, 0, or 1, which shifts its incoming edges sideways so that they do not overlap
 * other edges. Callees with the same set of callers get the same offset, so their edges merge.
 */
function lanesOf(edges: readonly Edge[]): ReadonlyMap<string, number> {
  const callers = new Map<string, string[]>();
  for (const { from, to } of edges) addToGroup(callers, to, from);
  const sets = Array.from(new Set(Array.from(callers.values(), (names) => JSON.stringify(names))));
  return new Map(
    Array.from(callers, ([to, names]) => [to, (sets.indexOf(JSON.stringify(names)) % LANES) - 1]),
  );
}
