import { styleOfRole } from "../../common/role-style.ts";
import type { NodePhase } from "../../../../session/index.ts";
import type { Lane } from "../lanes.ts";
import { font, visibleSpan, type Scene } from "../scene.ts";
import { countLeading } from "../../../../base/index.ts";
import { strokeLine } from "./strokes.ts";

/**
 * Draws lanes by role: thick for leaders, hatched for candidates, and thin for others. Crashed and paused nodes are hatched in the
 * fault color. A node on which its controller runs no process has no line.
 */
export function drawLanes(scene: Scene): void {
  const { context, palette, plot } = scene;
  context.lineWidth = 1;
  context.strokeStyle = palette.hair;
  for (const { y } of scene.lanes) strokeLine(context, [plot.left, y], [plot.right, y]);
  for (const lane of scene.lanes) {
    if (lane.isClient) continue;
    drawTerms(scene, lane);
    for (const { phase, startUs, endUs } of visiblePhases(scene, lane.node))
      drawInCone(scene, lane, [startUs, endUs], 1, (x0, x1) => strokeLane(scene, lane, phase, x0, x1));
  }
}

function strokeLane(scene: Scene, lane: Lane, phase: NodePhase | undefined, x0: number, x1: number): void {
  const { context, palette } = scene;
  if (phase?.status === "stopped") return;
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
    strokeLine(context, [x0, y], [x1, y]);
  }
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
  const { context, palette } = scene;
  const top = Math.round(lane.y + Math.min(palette.lane, lane.height * 0.75) / 2) + 1;

  let numberEndX = -Infinity;
  for (const { term, startUs, endUs } of visibleTerms(scene, lane)) {
    if (term <= 0) continue;
    context.fillStyle = palette.terms[(term - 1) % palette.terms.length]!;
    drawInCone(scene, lane, [startUs, endUs], OPACITY, (from, to) =>
      context.fillRect(from, top, to - from, HEIGHT),
    );
    const [x0, x1] = visibleSpan(scene, startUs, endUs);
    if (x1 <= x0) continue;
    context.fillStyle = palette.ink3;
    context.fillRect(Math.round(x0), top, 1, HEIGHT + 2);
    if (lane.height >= MIN_NUMBERED_LANE_HEIGHT && x0 > numberEndX)
      numberEndX = drawTermNumber(scene, term, x0, x1, top);
  }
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
 * Draws a time range of a lane. If an event is selected, the range is drawn in three parts: the event's causal past, the
 * time concurrent with it, which is faded, and its causal future.
 */
function drawInCone(
  scene: Scene,
  { node }: Lane,
  [fromUs, toUs]: readonly [number, number],
  opacity: number,
  draw: (x0: number, x1: number) => void,
): void {
  const { context, palette, cone, data } = scene;
  const part = (startUs: number, endUs: number, alpha: number): void => {
    const [x0, x1] = visibleSpan(scene, Math.max(fromUs, startUs), Math.min(toUs, endUs));
    context.globalAlpha = alpha;
    if (x1 > x0) draw(x0, x1);
    context.globalAlpha = 1;
  };
  if (cone === undefined) return part(fromUs, toUs, opacity);
  const [past, future] = [cone.past[node] ?? -1, cone.future[node] ?? Infinity];
  const pastUs = past < 0 ? fromUs : data.columns.timeUs[past]!;
  const futureUs = future > scene.seenEvent ? toUs : data.columns.timeUs[future]!;
  part(fromUs, pastUs, opacity);
  part(pastUs, futureUs, opacity * palette.fade);
  part(futureUs, toUs, opacity);
}
