import type { Lane } from "../lanes.ts";
import { coneParts, visiblePhases } from "../visible-phases.ts";
import { font, seenX, type Scene } from "../scene.ts";

const HEIGHT = 2;
/** Opacity of the term strips. It is below 1 so that roles stay more prominent than terms. */
const OPACITY = 0.8;
/** Minimum lane heights, in pixels, for drawing term strips and term numbers. */
const MIN_LANE_HEIGHT = 14;
const MIN_NUMBERED_LANE_HEIGHT = 30;

/**
 * Draws a node's election terms as a colored strip below its lane. Colors repeat every five terms. A notch and the term
 * number mark the start of each term.
 */
export function drawTerms(scene: Scene, lane: Lane): void {
  if (lane.height < MIN_LANE_HEIGHT) return;
  const { palette, plot } = scene;
  const top = Math.round(lane.y + Math.min(palette.lane, lane.height * 0.75) / 2) + 1;
  const limit = seenX(scene);
  let numberEndX = -Infinity;
  for (const { term, startUs, endUs } of visibleTerms(scene, lane)) {
    if (term <= 0) continue;
    for (const [fromUs, toUs, isFaded] of coneParts(scene, lane.node, startUs, endUs)) {
      const [from, to] = [Math.max(plot.left, scene.x(fromUs)), Math.min(limit, scene.x(toUs))];
      scene.context.globalAlpha = OPACITY * (isFaded ? palette.fade : 1);
      if (to > from) drawStrip(scene, term, from, to, top);
    }
    scene.context.globalAlpha = 1;
    const [x0, x1] = [Math.max(plot.left, scene.x(startUs)), Math.min(limit, scene.x(endUs))];
    if (x1 <= x0) continue;
    drawNotch(scene, x0, top);
    if (lane.height >= MIN_NUMBERED_LANE_HEIGHT && x0 > numberEndX)
      numberEndX = drawTermNumber(scene, term, x0, x1, top);
  }
}

function drawStrip({ context, palette }: Scene, term: number, x0: number, x1: number, top: number): void {
  context.fillStyle = palette.terms[(term - 1) % palette.terms.length]!;
  context.fillRect(x0, top, x1 - x0, HEIGHT);
}

function drawNotch({ context, palette }: Scene, x: number, top: number): void {
  context.fillStyle = palette.ink3;
  context.fillRect(Math.round(x), top, 1, HEIGHT + 2);
}

/** Draws a term's number if it fits within the term. Returns the x coordinate of its right end. */
function drawTermNumber(scene: Scene, term: number, x0: number, x1: number, top: number): number {
  const { context, palette, textSize } = scene;
  context.font = font(scene);
  const text = String(term);
  const { width } = context.measureText(text);
  if (width + 6 > x1 - x0) return x0;
  context.textAlign = "left";
  context.fillStyle = palette.ink3;
  context.fillText(text, x0 + 4, top + HEIGHT + textSize - 1);
  return x0 + width + 4;
}

/** Returns the visible intervals of a lane, one per term. */
function visibleTerms(scene: Scene, lane: Lane): { term: number; startUs: number; endUs: number }[] {
  const terms: { term: number; startUs: number; endUs: number }[] = [];
  for (const { phase, startUs, endUs } of visiblePhases(scene, lane.node)) {
    const last = terms[terms.length - 1];
    const term = phase?.term ?? 0;
    if (last?.term === term) last.endUs = endUs;
    else terms.push({ term, startUs, endUs });
  }
  return terms;
}
