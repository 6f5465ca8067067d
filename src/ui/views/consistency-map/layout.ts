import { least } from "d3";
import { MAP_EDGES, MAP_MODELS, strongerOf, weakerOf, type MapModel } from "../../../checkers/index.ts";

/**
 * Layout of the consistency map. Transactional models are on the left and single-operation models on the right, each
 * below the models that imply it. Rows and columns are chosen by hand so that no edge crosses another edge or a model.
 * The edges come from `MAP_EDGES`.
 */

export interface PlacedModel {
  readonly model: MapModel;
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

type Point = readonly [x: number, y: number];
/** A cubic Bézier curve: start point, two control points, end point. */
export type Curve = readonly [Point, Point, Point, Point];

export interface PlacedEdge {
  readonly stronger: string;
  readonly weaker: string;
  readonly curves: readonly Curve[];
}

export interface MapLayout {
  readonly width: number;
  readonly height: number;
  /**
   * The x coordinate at which the map's right part begins. That part holds the models for single operations, and the
   * left part holds the models for transactions.
   */
  readonly objectsFrom: number;
  readonly models: readonly PlacedModel[];
  readonly edges: readonly PlacedEdge[];
}

export interface MapMeasures {
  readonly width: number;
  /** Distance between the tops of adjacent rows. Greater than `modelHeight`. */
  readonly pitch: number;
  readonly modelHeight: number;
  readonly widthOf: (model: MapModel) => number;
}

/**
 * Grid position of a model's center. `column` ranges from 0 to 1 within the model's half of the map (transactions or
 * single operations).
 */
const GRID_POSITIONS: Readonly<Record<string, { readonly row: number; readonly column: number }>> = {
  "transactions.serializable": { row: 1, column: 0.5 },
  "transactions.snapshot-isolation": { row: 2, column: 0 },
  "transactions.repeatable-read": { row: 2, column: 1 },
  "transactions.prefix": { row: 3, column: 1 },
  "transactions.causal": { row: 4, column: 1 },
  "transactions.read-atomic": { row: 5, column: 0.5 },
  "transactions.read-committed": { row: 6, column: 0.5 },
  "transactions.read-uncommitted": { row: 7, column: 0.5 },
  linearizable: { row: 1, column: 0.5 },
  sequential: { row: 2, column: 0.5 },
  "causal-convergence": { row: 3, column: 0 },
  "causal-memory": { row: 3, column: 1 },
  causal: { row: 4, column: 0.4 },
  pram: { row: 4, column: 1 },
  "writes-follow-reads": { row: 5, column: 0 },
  "read-your-writes": { row: 5, column: 1 },
  "monotonic-writes": { row: 6, column: 1 },
  "monotonic-reads": { row: 7, column: 1 },
  convergence: { row: 7, column: 0 },
};
const STRONGEST = "transactions.strict-serializable";
const ROWS = 8;

/**
 * Margins on both sides of the map's right half, which holds the non-transactional models such as linearizability.
 * Edges between nonadjacent rows run through these margins.
 */
const LEFT_LANES = 24;
const RIGHT_LANES = 36;
const BETWEEN_SIDES = 24;
const BETWEEN_COLUMNS = 20;
/**
 * Maximum map width at `DEFAULT_MODEL_HEIGHT`. The limit scales with the font size. On a wider map, the models would be
 * too far apart to look related.
 */
const MAX_WIDTH = 1_040;
const DEFAULT_MODEL_HEIGHT = 32;
/** Fraction of the spare width given to the transaction side. */
const TRANSACTION_WIDTH_FRACTION = 0.4;

/** Returns the minimum width at which no models overlap. */
export function minMapWidth(widthOf: MapMeasures["widthOf"]): number {
  const { transactions, objects } = columnWidths(widthOf);
  const columns = [...transactions, ...objects].reduce((sum, width) => sum + width, 0);
  return columns + 2 * BETWEEN_COLUMNS + BETWEEN_SIDES + LEFT_LANES + RIGHT_LANES;
}

export function layoutMap(measures: MapMeasures): MapLayout {
  const { pitch, modelHeight, widthOf } = measures;
  const widths = columnWidths(widthOf);
  const minWidth = minMapWidth(widthOf);
  const width = Math.max(
    minWidth,
    Math.min(measures.width, MAX_WIDTH * (modelHeight / DEFAULT_MODEL_HEIGHT)),
  );
  const [first, second] = widths.transactions;
  const transactionsEnd = first + BETWEEN_COLUMNS + second + (width - minWidth) * TRANSACTION_WIDTH_FRACTION;
  const objectsFrom = transactionsEnd + BETWEEN_SIDES;
  const columnCenter = ({ id, family }: MapModel, column: number): number => {
    if (id === STRONGEST) return transactionsEnd;
    const isLeft = family === "transactions";
    const [from, end] = isLeft ? [0, transactionsEnd] : [objectsFrom + LEFT_LANES, width - RIGHT_LANES];
    const [left, right] = isLeft ? widths.transactions : widths.objects;
    return from + left / 2 + column * (end - from - (left + right) / 2);
  };
  const models = MAP_MODELS.map((model): PlacedModel => {
    const { row, column } = GRID_POSITIONS[model.id] ?? { row: 0, column: 0 };
    const modelWidth = widthOf(model);
    const left = columnCenter(model, column) - modelWidth / 2;
    return { model, left, top: row * pitch, width: modelWidth, height: modelHeight };
  });
  const lanes = lanesOf(models, objectsFrom, width);
  const edges = MAP_EDGES.map(({ stronger, weaker }) => {
    const lane = lanes[`${stronger} ${weaker}`];
    return { stronger, weaker, curves: curvesOf(find(models, stronger), find(models, weaker), pitch, lane) };
  });
  return { width, height: (ROWS - 1) * pitch + modelHeight, objectsFrom, models, edges };
}

/** Converts an edge to SVG path data. */
export function pathOf(curves: readonly Curve[]): string {
  return curves.map(([from, a, b, to]) => `M${from.join(" ")}C${[a, b, to].flat().join(" ")}`).join("");
}

type Columns = readonly [first: number, last: number];

/** Returns the minimum widths of the first and last column on each side. */
function columnWidths(widthOf: MapMeasures["widthOf"]): {
  readonly transactions: Columns;
  readonly objects: Columns;
} {
  const widest = (isTransactions: boolean, column: number): number =>
    Math.max(
      ...MAP_MODELS.filter(
        ({ id, family }) =>
          (family === "transactions") === isTransactions && GRID_POSITIONS[id]?.column === column,
      ).map(widthOf),
    );
  return {
    transactions: [widest(true, 0), widest(true, 1)],
    objects: [widest(false, 0), widest(false, 1)],
  };
}

function find(models: readonly PlacedModel[], id: string): PlacedModel {
  return models.find(({ model }) => model.id === id)!;
}

const LATE_BENDING_EDGE = "causal-convergence monotonic-reads";

/**
 * An edge between models in nonadjacent rows has to go around the models in between, so it runs along a vertical track.
 * Returns the x coordinate of each such edge's track, keyed by the IDs of the edge's two models.
 */
function lanesOf(
  models: readonly PlacedModel[],
  from: number,
  end: number,
): Readonly<Record<string, number>> {
  const before = find(models, "writes-follow-reads");
  const after = find(models, "read-your-writes");
  const atomic = find(models, "transactions.read-atomic");
  return {
    [`${STRONGEST} transactions.prefix`]: from - BETWEEN_SIDES + 12,
    "transactions.repeatable-read transactions.read-atomic": atomic.left + atomic.width / 2,
    [LATE_BENDING_EDGE]: from + 6,
    "causal monotonic-writes": (before.left + before.width + after.left) / 2,
    "pram monotonic-writes": end - RIGHT_LANES / 2,
    "pram monotonic-reads": end - 2,
  };
}

/** Returns the downward curves from the bottom center of one model to the top center of another. */
function curvesOf(from: PlacedModel, to: PlacedModel, pitch: number, lane: number | undefined): Curve[] {
  const start: Point = [from.left + from.width / 2, from.top + from.height];
  const end: Point = [to.left + to.width / 2, to.top];
  if (lane === undefined) return [verticalCurve(start, end)];
  const gap = pitch - from.height;
  // An edge that skips rows has three parts: it curves sideways to x = `lane`, runs straight down past the models in
  // between, and curves back to its target.
  //
  // The first curve normally has to reach `lane` before the next row, to avoid the model there. The edge from causal
  // convergence to monotonic reads (`LATE_BENDING_EDGE`) has no model in its way in that row, so its curve can be one
  // row taller.
  const bendOffset = `${from.model.id} ${to.model.id}` === LATE_BENDING_EDGE ? pitch : 0;
  const into: Point = [lane, start[1] + gap + bendOffset];
  const outOf: Point = [lane, end[1] - gap];
  return [verticalCurve(start, into), verticalCurve(into, outOf), verticalCurve(outOf, end)];
}

function verticalCurve(start: Point, end: Point): Curve {
  const middle = (start[1] + end[1]) / 2;
  return [start, [start[0], middle], [end[0], middle], end];
}

/** A direction on the map. Up is stronger and down is weaker. */
export type MapDirection = "up" | "down" | "left" | "right";

/** Returns the adjacent model in a direction, or undefined at the edge of the map. */
export function nextModel(layout: MapLayout, id: string, direction: MapDirection): string | undefined {
  const from = layout.models.find(({ model }) => model.id === id);
  if (from === undefined) return undefined;
  const neighborIds = direction === "down" ? weakerOf(id) : direction === "up" ? strongerOf(id) : [];
  const others = layout.models.filter(({ model }) => neighborIds.includes(model.id));
  const [dx, dy] = [
    (to: PlacedModel) => middleOf(to) - middleOf(from),
    (to: PlacedModel) => to.top - from.top,
  ];
  const isAhead = (to: PlacedModel): boolean =>
    ({ up: -dy(to), down: dy(to), left: -dx(to), right: dx(to) })[direction] > 0;
  const candidates = others.length > 0 ? others : layout.models.filter(isAhead);
  // Vertical offsets weigh more, to favor the nearest row.
  return least(candidates, (to) => Math.abs(dx(to)) + 8 * Math.abs(dy(to)))?.model.id;
}

function middleOf({ left, width }: PlacedModel): number {
  return left + width / 2;
}
