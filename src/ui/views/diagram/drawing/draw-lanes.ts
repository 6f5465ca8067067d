import { styleOfRole } from "../../common/role-style.ts";
import type { NodePhase } from "../../../../session/index.ts";
import type { Lane } from "../lanes.ts";
import { font, seenX, type Scene } from "../scene.ts";
import { clamp, countLeading } from "../../../../base/index.ts";

/**
 * Draws lanes by role: thick for leaders, hatched for candidates, and thin for others. Stopped nodes are hatched in the
 * fault color.
 */
export function drawLanes(scene: Scene): void {
  const { context, palette, plot } = scene;
  context.lineWidth = 1;
  context.strokeStyle = palette.hair;
  for (const { y } of scene.lanes) line(context, plot.left, plot.right, y);
  for (const lane of scene.lanes) {
    if (lane.isClient) continue;
    drawTerms(scene, lane);
    drawPhases(scene, lane);
  }
}

function drawPhases(scene: Scene, lane: Lane): void {
  for (const { phase, startUs, endUs } of visiblePhases(scene, lane.node))
    drawPhase(scene, lane, phase, startUs, endUs);
}

function drawPhase(
  scene: Scene,
  lane: Lane,
  phase: NodePhase | undefined,
  fromUs: number,
  toUs: number,
): void {
  const { context } = scene;
  for (const [startUs, endUs, isFaded] of coneParts(scene, lane.node, fromUs, toUs)) {
    const x0 = Math.max(scene.plot.left, scene.x(startUs));
    const x1 = Math.min(seenX(scene), scene.x(endUs));
    if (x1 <= x0) continue;
    context.globalAlpha = isFaded ? scene.palette.fade : 1;
    strokeLane(scene, lane, phase, x0, x1);
  }
  context.globalAlpha = 1;
}

function strokeLane(scene: Scene, lane: Lane, phase: NodePhase | undefined, x0: number, x1: number): void {
  const { context, palette } = scene;
  const { y, height: pitch } = lane;
  const height = Math.min(scene.isPhone ? palette.lane - 1 : palette.lane, pitch * 0.75);
  const box = [x0, y - height / 2, x1 - x0, height] as const;
  const style = styleOfRole(phase?.role ?? "");
  if (phase?.status === "down" || phase?.status === "paused") {
    context.fillStyle = palette.paper;
    context.fillRect(...box);
    context.fillStyle = palette.faultHatch;
    context.fillRect(...box);
    context.lineWidth = 1;
    context.strokeStyle = palette.fault;
    context.setLineDash(phase.status === "paused" ? [3, 3] : []);
    context.strokeRect(...box);
    context.setLineDash([]);
  } else if (style === "leader") {
    context.fillStyle = palette.leader;
    context.fillRect(...box);
  } else if (style === "candidate") {
    context.fillStyle = palette.candidateHatch;
    context.fillRect(...box);
    context.lineWidth = 1;
    context.strokeStyle = palette.candidate;
    context.strokeRect(...box);
  } else {
    context.lineWidth = Math.min(palette.line, pitch * 0.3);
    context.strokeStyle = palette.follower;
    line(context, x0, x1, y);
  }
}

function line(context: CanvasRenderingContext2D, x0: number, x1: number, y: number): void {
  context.beginPath();
  context.moveTo(x0, y);
  context.lineTo(x1, y);
  context.stroke();
}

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
function drawTerms(scene: Scene, lane: Lane): void {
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

/**
 * Draws a term's number if it fits in the term's strip, which spans `x0` to `x1`. Returns the x coordinate at which the
 * text ends, or `x0` if nothing was drawn.
 */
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

/**
 * A node's phase (role, term, and status) during an interval. `phase` is undefined before the node's first known phase.
 */
export interface VisiblePhase {
  readonly phase: NodePhase | undefined;
  readonly startUs: number;
  readonly endUs: number;
}

/**
 * Returns a node's phases (periods with the same role, term, and status) that overlap the visible window and that
 * playback has reached. If several phases fall within one pixel, only the first is returned, so the drawing cost does
 * not grow with the run.
 */
export function visiblePhases(scene: Scene, node: number): VisiblePhase[] {
  const { nodes } = scene.data;
  const phases = nodes.phases(node);
  const last = nodes.indexAt(node, scene.seenEvent);
  if (last < 0) return [{ phase: undefined, startUs: scene.fromUs, endUs: scene.seenUs }];
  let index = Math.max(0, phaseIndexAt(phases, scene.fromUs));
  const beginUs = phases[index]!.timeUs;
  const visible: VisiblePhase[] = [];
  if (beginUs > scene.fromUs) visible.push({ phase: undefined, startUs: scene.fromUs, endUs: beginUs });
  const pixelUs = (scene.toUs - scene.fromUs) / (scene.plot.right - scene.plot.left);
  while (index <= last && phases[index]!.timeUs <= scene.toUs) {
    const phase = phases[index]!;
    const startUs = Math.max(phase.timeUs, scene.fromUs);
    const next = Math.max(index + 1, Math.min(last, phaseIndexAt(phases, startUs + pixelUs)));
    visible.push({ phase, startUs: phase.timeUs, endUs: next <= last ? phases[next]!.timeUs : scene.seenUs });
    index = next;
  }
  return visible;
}

/** Returns the index of the phase in effect at `us`, or -1 if that precedes the first phase. */
function phaseIndexAt(phases: readonly NodePhase[], us: number): number {
  return countLeading(phases.length, (index) => phases[index]!.timeUs <= us) - 1;
}

/**
 * Splits the time range from `fromUs` to `toUs` on a node's lane into `[startUs, endUs, isFaded]` parts. If an event is
 * selected, the parts are its causal past, the time concurrent with it, and its causal future. Only the concurrent part
 * is faded.
 */
function coneParts(scene: Scene, node: number, fromUs: number, toUs: number): [number, number, boolean][] {
  const { cone, data } = scene;
  if (cone === undefined) return [[fromUs, toUs, false]];
  const past = cone.past[node] ?? -1;
  const future = cone.future[node] ?? Infinity;
  const pastUs = past < 0 ? -Infinity : data.columns.timeUs[past]!;
  const futureUs = future === Infinity || future > scene.seenEvent ? Infinity : data.columns.timeUs[future]!;
  const cuts = [fromUs, clamp(pastUs, fromUs, toUs), clamp(futureUs, fromUs, toUs), toUs] as const;
  return [
    [cuts[0], cuts[1], false],
    [cuts[1], cuts[2], true],
    [cuts[2], cuts[3], false],
  ];
}
