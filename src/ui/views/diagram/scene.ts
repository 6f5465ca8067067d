import type { ScaleLinear } from "d3";
import type { Columns, LightCone, RunData, RunInfo } from "../../../session/index.ts";
import type { Lane, LaneOverflow } from "./lanes.ts";
import type { Palette } from "./drawing/palette.ts";
import type { Search } from "./filter/search.ts";

/** All inputs for one render of the diagram. Rebuilt for each render. */
export interface Scene {
  readonly context: CanvasRenderingContext2D;
  readonly palette: Palette;
  readonly info: RunInfo;
  readonly data: RunData;
  readonly lanes: readonly Lane[];
  readonly laneOf: readonly (Lane | undefined)[];
  /** Set if the lanes overflow the plot. */
  readonly overflow?: LaneOverflow | undefined;
  /** Scale from time to pixels. */
  readonly x: ScaleLinear<number, number>;
  readonly plot: Readonly<Record<"left" | "right" | "top" | "bottom", number>>;
  readonly fromUs: number;
  readonly toUs: number;
  /** Playhead position. `seenUs` and `seenEvent` are the furthest point played; nothing later is drawn. */
  readonly nowUs: number;
  readonly event: number;
  readonly seenUs: number;
  readonly seenEvent: number;
  readonly selected: number;
  readonly hovered: number;
  readonly cone: LightCone | undefined;
  readonly textSize: number;
  readonly isPhone: boolean;
  /** Whether the user has hidden each message tag. */
  readonly isHidden?: readonly boolean[] | undefined;
  /** Current search, whose matches are marked. */
  readonly search?: Search | undefined;
  /** Returns the logical timestamp that labels an event. */
  readonly timestampOf?: ((event: number) => string) | undefined;
  /** Indexes of the operations to highlight because they form the witness of a violation. */
  readonly witness?: ReadonlySet<number>;
  /** Time at which the compared run diverges, overall and per node. */
  readonly difference?: { readonly atUs: number; readonly lanesFromUs: readonly number[] } | undefined;
  /**
   * Whether the search results, the logical timestamps, or the selected event's causal past and future are still being
   * computed. If so, the diagram must be drawn again in another frame.
   */
  readonly isUnfinished?: boolean;
  /** Creates a path that `context` can stroke. A context other than a canvas supplies its own implementation. */
  readonly newPath?: () => Path2D;
  /** Positions of the drawn events, for hit testing. */
  readonly hits: Hit[];
}

export interface Hit {
  readonly x: number;
  readonly y: number;
  readonly event: number;
}

/** Returns the indexes of the first and last trace records that are in the time window and have been played. */
export function visibleRecords({
  data: { columns },
  fromUs,
  toUs,
  seenEvent,
}: Scene): readonly [first: number, last: number] {
  return [columns.lastAt(fromUs - 1) + 1, Math.min(seenEvent, columns.lastAt(toUs))];
}

/** Returns the x coordinates of the visible, played part of a time range. If there is none, `x1 <= x0`. */
export function visibleSpan(scene: Scene, fromUs: number, toUs: number): readonly [x0: number, x1: number] {
  return [Math.max(scene.plot.left, scene.x(fromUs)), Math.min(seenX(scene), scene.x(toUs))];
}

/** Maximum number of cells (lanes × columns) that can be drawn within one frame. */
const MAX_CELLS = 12_000;

/**
 * The zoomed-out view counts events in narrow time columns. Returns the minimum duration of a column: the time that two
 * pixels cover, or more if there are many lanes.
 */
export function columnUs({ fromUs, toUs, plot, lanes }: Scene): number {
  const widthPx = plot.right - plot.left;
  return ((toUs - fromUs) / widthPx) * Math.max(2, (lanes.length * widthPx) / MAX_CELLS);
}

/**
 * Returns the x coordinate where drawing ends: the latest time that playback has reached so far, or the right edge of
 * the plot if that comes first.
 */
export function seenX(scene: Scene): number {
  return Math.min(scene.plot.right, scene.x(scene.seenUs));
}

/**
 * The labels to the right of the plot show each node's state at one point in time. Returns that time:
 *
 * - If the playhead is in the visible time range, the playhead's time.
 * - Otherwise, the end of the visible range, but no later than playback has reached so far.
 */
export function stateLabelTime(scene: Scene): { event: number; atUs: number; isNow: boolean } {
  const { fromUs, toUs, nowUs, event, seenUs } = scene;
  if (nowUs >= fromUs && nowUs <= toUs) return { event, atUs: nowUs, isNow: true };
  return { event: visibleRecords(scene)[1], atUs: Math.min(toUs, seenUs), isNow: false };
}

export function font(scene: Scene, isBold = false): string {
  return `${isBold ? 600 : 400} ${scene.textSize}px ${scene.palette.sans}`;
}

/**
 * Time buckets, a few pixels wide, in which records are counted when there are too many to draw.
 *
 * The columns lie on a fixed grid that starts at 0, and their width is a power of two. As a result, their edges are
 * whole microseconds, and panning can reuse the counts of columns that stay visible.
 */
export interface TimeColumns {
  readonly widthUs: number;
  readonly count: number;
  /** Start of each column, followed by the end of the last one. */
  readonly edgesUs: Float64Array;
  /**
   * For each time in `edgesUs`, the number of trace records before that time. Column i holds the records with indexes
   * in [`bounds[i]`, `bounds[i + 1]`).
   */
  readonly bounds: Uint32Array;
}

/**
 * Divides the visible time window into buckets of equal duration, up to the latest time that playback has reached. Each
 * bucket is at least `minWidthUs` wide and less than twice that.
 *
 * @param columns - The run's trace records.
 */
export function timeColumns(
  columns: Columns,
  window: Pick<Scene, "fromUs" | "toUs" | "seenUs" | "seenEvent">,
  minWidthUs: number,
): TimeColumns {
  const widthUs = columnWidthUs(minWidthUs);
  const first = Math.floor(Math.max(0, window.fromUs) / widthUs);
  const last = Math.floor(Math.min(window.toUs, window.seenUs) / widthUs);
  const count = Math.max(0, last - first + 1);
  const edgesUs = new Float64Array(count + 1).map((_, index) => (first + index) * widthUs);
  // Timestamps are whole microseconds, so the last record before an edge is at or before `us - 1`. A record exactly on
  // the edge belongs to the later column.
  const bounds = new Uint32Array(edgesUs.map((us) => Math.min(window.seenEvent, columns.lastAt(us - 1)) + 1));
  return { widthUs, count, edgesUs, bounds };
}

/** Returns the smallest power-of-two column width that is at least `minWidthUs`. */
export function columnWidthUs(minWidthUs: number): number {
  return Math.max(1, 2 ** Math.ceil(Math.log2(minWidthUs)));
}
