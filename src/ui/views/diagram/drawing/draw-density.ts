import type { Family } from "../../../shared/components/glyphs.ts";
import { cachedDensity, type Density } from "../density.ts";
import { columnUs, seenX, timeColumns, visibleRecords, type Scene, type TimeColumns } from "../scene.ts";
import { addCross } from "./strokes.ts";
import { clamp } from "../../../../base/index.ts";

/**
 * Up to this many visible trace records are drawn individually. Above it, the diagram fades into the density view,
 * which takes over completely at twice this count.
 */
const MAX_INDIVIDUAL_RECORDS = 800;
/** Drawing order. Rare families are drawn over common ones. */
const FAMILIES: readonly Family[] = ["append", "other", "client", "vote", "timer"];
/** Number of intensity levels. Adjacent columns with the same level are drawn as one rectangle. */
const STEPS = 8;
/** Messages per pixel at which the shading between two lanes reaches full intensity. */
const FULL_INTENSITY_COUNT = 256;

/** Returns the opacity of the density view, in [0, 1]. It cross-fades with the individual lines as the user zooms. */
export function densityOpacity(scene: Scene): number {
  const [first, last] = visibleRecords(scene);
  return clamp((last - first + 1) / MAX_INDIVIDUAL_RECORDS - 1, 0, 1);
}

/**
 * Draws the zoomed-out view: traffic between lanes as shading, activity on each lane as a histogram, and dropped
 * messages as crosses. All are exact counts of played events.
 */
export function drawDensity(scene: Scene): void {
  const fraction = densityOpacity(scene);
  if (fraction === 0) return;
  const { data, info, lanes, cone, isHidden } = scene;
  const columns = timeColumns(data.columns, scene, columnUs(scene));
  const query = { classes: data.classes, info, lanes, columns, cone, isHidden };
  const density = cachedDensity(data, query, scene.seenEvent);
  const edges = edgesOf(scene, columns);
  const all = { density, edges, widthPx: widthPxOf(scene, columns), fraction };
  for (const family of FAMILIES) drawFlows(scene, all, family);
  drawHistograms(scene, all);
  drawLosses(scene, density, edges, fraction);
  scene.context.globalAlpha = 1;
}

/** Returns the x coordinates of the column edges, rounded so that adjacent columns have no gaps or overlaps. */
export function edgesOf(scene: Scene, { edgesUs }: TimeColumns): Float64Array {
  const limit = Math.ceil(seenX(scene));
  return edgesUs.map((us) => Math.min(limit, Math.max(scene.plot.left, Math.round(scene.x(us)))));
}

/** Returns the unrounded column width in pixels, used to convert counts to densities. */
export function widthPxOf({ x }: Scene, { widthUs }: TimeColumns): number {
  return x(widthUs) - x(0);
}

/** Counts and column geometry for one render. */
interface Columns {
  readonly density: Density;
  readonly edges: Float64Array;
  readonly widthPx: number;
  readonly fraction: number;
}

function drawFlows(scene: Scene, { density, edges, widthPx, fraction }: Columns, family: Family): void {
  const flow = density.flows.get(family);
  if (flow === undefined) return;
  const { context, palette, lanes } = scene;
  const count = edges.length - 1;
  context.fillStyle = palette.flows[family];
  for (const [counts, opacity] of [
    [flow.faded, fraction * palette.fade],
    [flow.bright, fraction],
  ] as const) {
    for (let gap = 0; gap + 1 < lanes.length; gap++) {
      const [top, bottom] = [lanes[gap]!.y, lanes[gap + 1]!.y];
      // Convert messages per pixel to a shading level on a logarithmic scale. The factor of 4 tunes the scale so that
      // one message per ten pixels is visible and hundreds per pixel are still distinguishable.
      const styleOf = (column: number): number =>
        stepOf((counts[gap * count + column]! / widthPx) * 4, FULL_INTENSITY_COUNT * 4, STEPS);
      drawRuns(edges, styleOf, (x, width, step) => {
        context.globalAlpha = opacity * weightOf(family, step);
        context.fillRect(x, top, width, bottom - top);
      });
    }
  }
}

/**
 * Returns the opacity of the shading for one category of messages, such as `append` or `vote`. Some categories are
 * filled with a pattern that is mostly transparent already, so they get a higher opacity.
 */
function weightOf(family: Family, step: number): number {
  const isSolid = family === "append" || family === "other";
  return (isSolid ? 0.04 : 0.25) + (isSolid ? 0.34 : 0.5) * (step / STEPS);
}

function drawHistograms(scene: Scene, { density, edges, widthPx, fraction }: Columns): void {
  const { context, palette, lanes } = scene;
  const count = edges.length - 1;
  context.fillStyle = palette.ink2;
  context.globalAlpha = 0.4 * fraction;
  lanes.forEach((lane, index) => {
    if (lane.isClient) return;
    const maxHeight = Math.min(
      12,
      (index === 0 ? lane.y - scene.plot.top : lane.y - lanes[index - 1]!.y) * 0.45,
    );
    const baseline = Math.round(lane.y - Math.min(palette.lane / 2, maxHeight / 2));
    const heightOf = (column: number): number =>
      stepOf(density.events[index * count + column]! / widthPx, FULL_INTENSITY_COUNT, Math.floor(maxHeight));
    drawRuns(edges, heightOf, (x, width, height) => context.fillRect(x, baseline - height, width, height));
  });
}

/** Distance from the destination lane at which a dropped message ends, in pixels. */
const LANE_OFFSET = 6;
const CROSS = 2.5;

/**
 * Marks dropped messages in the zoomed-out view, with one mark per lane and time column. An isolated mark is an ×.
 * Where the × marks would overlap, each is replaced by a vertical line whose length grows with the number of drops.
 */
function drawLosses(scene: Scene, density: Density, edges: Float64Array, opacity: number): void {
  const { context, palette, lanes } = scene;
  context.globalAlpha = opacity;
  context.strokeStyle = palette.fault;
  context.lineWidth = 1;
  context.beginPath();
  lanes.forEach((lane, index) => {
    const neighbor = scene.lanes[index + 1] ?? scene.lanes[index - 1];
    const pitch = neighbor === undefined ? LANE_OFFSET * 3 : Math.abs(neighbor.y - scene.lanes[index]!.y);
    const before = Math.min(LANE_OFFSET, pitch * 0.4);
    markLosses(scene, density.lostFromAbove, index, edges, lane.y - before);
    markLosses(scene, density.lostFromBelow, index, edges, lane.y + before);
  });
  context.stroke();
}

function markLosses(scene: Scene, lost: Uint32Array, lane: number, edges: Float64Array, y: number): void {
  const { context } = scene;
  const count = edges.length - 1;
  const at = lane * count;
  let lastX = -Infinity;
  for (let column = 0; column < count; column++) {
    if (lost[at + column] === 0) continue;
    const x = (edges[column]! + edges[column + 1]!) / 2;
    const next = nextLoss(lost, at, column + 1, Math.min(count, column + 8));
    const nextX = next < 0 ? Infinity : (edges[next]! + edges[next + 1]!) / 2;
    if (Math.min(x - lastX, nextX - x) > CROSS * 2) addCross(context, x, y, CROSS);
    else {
      const half = Math.min(CROSS, 0.5 + Math.log2(1 + lost[at + column]!) / 2);
      context.moveTo(x, y - half);
      context.lineTo(x, y + half);
    }
    lastX = x;
  }
}

function nextLoss(lost: Uint32Array, at: number, from: number, end: number): number {
  for (let column = from; column < end; column++) if (lost[at + column]! > 0) return column;
  return -1;
}

/**
 * Draws each run of adjacent columns with the same style in one call.
 *
 * @param edges - Column edges in pixels, one more than the number of columns.
 * @param styleOf - Returns a column's style as a number, or 0 to draw nothing.
 */
export function drawRuns(
  edges: Float64Array,
  styleOf: (column: number) => number,
  draw: (x: number, width: number, look: number) => void,
): void {
  const count = edges.length - 1;
  let start = 0;
  let style = 0;
  for (let column = 0; column <= count; column++) {
    const current = column < count ? styleOf(column) : 0;
    if (current === style) continue;
    const width = edges[column]! - edges[start]!;
    if (style !== 0 && width > 0) draw(edges[start]!, width, style);
    start = column;
    style = current;
  }
}

/**
 * Maps a rate to a level from 1 to `steps` on a logarithmic scale that saturates at `full`. Returns 0 for a rate of 0.
 */
export function stepOf(rate: number, full: number, steps: number): number {
  if (rate <= 0) return 0;
  return Math.max(1, Math.min(steps, Math.ceil((steps * Math.log2(1 + rate)) / Math.log2(1 + full))));
}
