import type { Lane } from "../lanes.ts";
import { drawRuns, edgesOf, stepOf, widthPxOf } from "./draw-density.ts";
import type { Scene, TimeColumns } from "../scene.ts";

const HEIGHT = 9;
/** Operations per pixel at which a bar reaches full intensity. */
const FULL_INTENSITY_COUNT = 32;
const STEPS = 5;
/** Base for packing a bar's style into one number. Must exceed `HEIGHT`. */
const RADIX = 16;

/**
 * Draws a client's operations as stacked columns when there are too many for individual bars. Opacity shows the number
 * of completions. The height is split by outcome, from bottom to top: ok, failed, unknown.
 */
export function drawOutcomes(scene: Scene, lane: Lane, columns: TimeColumns): void {
  const outcomes = scene.data.operations.outcomesOf(lane.node);
  if (outcomes === undefined) return;
  const [ok, fail, info] = OUTCOMES.map((outcome) => outcomes.countBetween(outcome, columns.bounds));
  const widthPx = widthPxOf(scene, columns);
  const styleOf = (column: number): number =>
    packStyle(ok![column]!, fail![column]!, info![column]!, widthPx);
  drawRuns(edgesOf(scene, columns), styleOf, (x, width, style) => drawBar(scene, lane.y, x, width, style));
  scene.context.globalAlpha = 1;
}

const OUTCOMES = ["ok", "fail", "info"] as const;

/** Packs a column's style into one number: its intensity, and the heights in pixels of its failed and unknown parts. */
function packStyle(ok: number, fail: number, info: number, widthPx: number): number {
  const all = ok + fail + info;
  if (all === 0) return 0;
  // Give each nonzero part at least one pixel so that rare outcomes stay visible.
  const pixels = (part: number): number => (part === 0 ? 0 : Math.max(1, Math.round((part / all) * HEIGHT)));
  return (
    (stepOf(all / widthPx, FULL_INTENSITY_COUNT, STEPS) * RADIX + Math.min(HEIGHT, pixels(fail))) * RADIX +
    pixels(info)
  );
}

function drawBar(scene: Scene, y: number, x: number, width: number, style: number): void {
  const { context, palette } = scene;
  const info = style % RADIX;
  const fail = Math.min(HEIGHT - info, Math.floor(style / RADIX) % RADIX);
  const opacity = 0.35 + 0.65 * (Math.floor(style / RADIX / RADIX) / STEPS);
  const top = Math.round(y - HEIGHT / 2);
  const fill = (color: string, alpha: number, offset: number, height: number): void => {
    if (height <= 0) return;
    context.globalAlpha = alpha;
    context.fillStyle = color;
    context.fillRect(x, top + offset, width, height);
  };
  fill(palette.info, opacity, 0, info);
  fill(palette.ok, opacity, info + fail, HEIGHT - info - fail);
  fill(palette.fail, opacity * 0.5, info, fail);
}
