import type { Family } from "../../../shared/components/glyphs.ts";
import { cachedDensity } from "../density-cache.ts";
import type { Density } from "../density.ts";
import { drawLosses } from "./draw-losses.ts";
import { drawRuns, stepOf } from "../runs.ts";
import { columnUs, countInWindow, seenX, type Scene } from "../scene.ts";
import { timeColumns, type TimeColumns } from "../time-columns.ts";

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
  return Math.min(1, Math.max(0, (countInWindow(scene) - MAX_INDIVIDUAL_RECORDS) / MAX_INDIVIDUAL_RECORDS));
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
  context.fillStyle = palette.flows[family] ?? palette.ink2;
  for (const [counts, opacity] of [
    [flow.faded, fraction * palette.fade],
    [flow.bright, fraction],
  ] as const) {
    for (let gap = 0; gap + 1 < lanes.length; gap++) {
      const [top, bottom] = [lanes[gap]!.y, lanes[gap + 1]!.y];
      // Scaled so that one message per ten pixels is visible and hundreds per pixel are still distinguishable.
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
 * Returns the opacity of the shading for a family's message traffic. Patterned fills are mostly transparent already, so
 * they get a higher opacity.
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
