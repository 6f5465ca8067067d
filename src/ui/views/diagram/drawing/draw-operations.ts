import { drawOutcomes } from "./draw-outcomes.ts";
import {
  formatClientOperation,
  Operations,
  outcomeAt,
  type Operation,
  type Outcome,
} from "../../../../session/index.ts";
import type { Lane } from "../lanes.ts";
import { columnUs, font, timeColumns, visibleSpan, type Scene, type TimeColumns } from "../scene.ts";
import { addCross, strokeLine } from "./strokes.ts";

const HEIGHT = 9;
/** Padding, in pixels, between an operation's bar and the outline that marks it as part of a violation's witness. */
const RING = 3;
/** With more visible operations than this, a lane shows counts per time column. */
const MAX_OPERATIONS = 160;
/**
 * To find a client's first visible operation, `firstVisibleIndex` scans backward in time. It stops after this many
 * consecutive operations that end before the window. It cannot stop at the first one, because a client can have several
 * operations in flight, and an older one may still overlap the window.
 */
const LOOK_BACK = 32;

/** Draws client operations as bars: solid for ok, hollow for fail, dashed for unknown. */
export function drawOperations(scene: Scene): void {
  let columns: TimeColumns | undefined;
  for (const lane of scene.lanes) {
    if (!lane.isClient) continue;
    const list = scene.data.operations.ofNode(lane.node);
    const end = Operations.countUntil(list, Math.min(scene.seenEvent, scene.data.columns.lastAt(scene.toUs)));
    const first = firstVisibleIndex(scene, list, end);
    if (end - first > MAX_OPERATIONS)
      drawOutcomes(scene, lane, (columns ??= timeColumns(scene.data.columns, scene, columnUs(scene))));
    else
      for (let index = first; index < end; index++)
        drawOperation(scene, lane, list[index]!, list[index + 1], index + 1 < end);
  }
}

/**
 * Returns the index of the first operation that overlaps the visible time window, by scanning backward from index
 * `end`.
 *
 * The scan stops once the range exceeds `MAX_OPERATIONS`, and returns the index that it has reached. The caller then
 * draws counts instead of individual bars, so the exact index is not needed.
 */
function firstVisibleIndex(scene: Scene, list: readonly Operation[], end: number): number {
  let first = end;
  for (let index = end - 1; index >= 0 && first - index <= LOOK_BACK; index--) {
    if (list[index]!.completeUs >= scene.fromUs) first = index;
    if (end - first > MAX_OPERATIONS) break;
  }
  return first;
}

/** Returns the x coordinates of a bar's ends, clamped to the plot. */
function endsOf(scene: Scene, operation: Operation): readonly [x0: number, x1: number] {
  const isOpen = outcomeAt(operation, scene.seenEvent) === "open";
  return visibleSpan(scene, operation.invokeUs, isOpen ? scene.seenUs : operation.completeUs);
}

function drawOperation(
  scene: Scene,
  lane: Lane,
  operation: Operation,
  next: Operation | undefined,
  isNextDrawn: boolean,
): void {
  const { context, plot } = scene;
  const seen = outcomeAt(operation, scene.seenEvent);
  const [x0, x1] = endsOf(scene, operation);
  if (x1 <= x0) return;
  // Skip a bar that is covered by the next one, which happens when concurrent operations start on the same pixel.
  const [nextX0, nextX1] = isNextDrawn ? endsOf(scene, next!) : [Infinity, 0];
  const isCovered = nextX0 - x0 < 0.5 && nextX1 >= x1;
  const outcome = isCovered ? seen : drawBar(scene, operation, [x0, x1], lane.y);
  if (scene.witness?.has(operation.index) === true) ringBar(scene, x0, x1, lane.y);
  scene.hits.push({ x: x0, y: lane.y, event: operation.invokeEvent });
  if (seen !== "open") scene.hits.push({ x: x1, y: lane.y, event: operation.completeEvent });
  const free = next === undefined ? plot.right : Math.min(plot.right, scene.x(next.invokeUs));
  const space = free - x0 - 8;
  // Measuring text is slow, so skip it if no label can fit.
  if (scene.isPhone || space < scene.textSize * 3 || !hasSpaceForLabel(scene, lane)) return;
  context.font = font(scene);
  const text = formatClientOperation(operation, outcome);
  if (context.measureText(text).width > space) return;
  context.fillStyle = scene.palette.ink2;
  context.textAlign = "left";
  const offset = HEIGHT / 2 + (scene.witness?.has(operation.index) === true ? RING : 0);
  context.fillText(text, x0, lane.isUnder ? lane.y + offset + scene.textSize : lane.y - offset - 4);
}

/**
 * Draws an operation's bar and returns the outcome to use in its label.
 *
 * After a rewind, the playhead can split the bar. The left part then shows the outcome known at the playhead, and the
 * right part shows the outcome at the furthest time played.
 */
function drawBar(
  scene: Scene,
  operation: Operation,
  [x0, x1]: readonly [number, number],
  y: number,
): Outcome {
  const seen = outcomeAt(operation, scene.seenEvent);
  const now = outcomeAt(operation, scene.event);
  const isAhead = operation.invokeEvent > scene.event;
  const nowX = Math.min(x1, Math.max(x0, scene.x(scene.nowUs)));
  if (now === seen || isAhead) {
    strokeBar(scene, x0, x1, y, seen);
    return seen;
  }
  if (x1 > nowX) strokeBar(scene, nowX, x1, y, seen);
  if (nowX > x0) strokeBar(scene, x0, nowX, y, now);
  return now;
}

/** Returns whether a label fits between a lane and the adjacent lane's bar or the edge of the plot. */
function hasSpaceForLabel({ lanes, plot, textSize }: Scene, lane: Lane): boolean {
  const neighbor = lanes[lanes.indexOf(lane) + (lane.isUnder ? 1 : -1)];
  const edge = lane.isUnder ? plot.bottom : plot.top;
  const space = neighbor === undefined ? Math.abs(edge - lane.y) : Math.abs(neighbor.y - lane.y) - HEIGHT / 2;
  return space >= textSize + HEIGHT / 2 + 3;
}

function strokeBar(scene: Scene, x0: number, x1: number, y: number, outcome: Outcome): void {
  const { context, palette } = scene;
  const top = y - HEIGHT / 2;
  context.lineWidth = 1;
  context.setLineDash([]);
  if (outcome === "ok") {
    context.fillStyle = palette.ok;
    context.fillRect(x0, top, Math.max(1.5, x1 - x0), HEIGHT);
    context.strokeStyle = palette.paper;
    context.lineWidth = 1.5;
    if (x1 - x0 > 14) strokeLine(context, [x1 - 10, y], [x1 - 8, y + 2], [x1 - 4, y - 3]);
    return;
  }
  context.fillStyle = palette.paper;
  context.fillRect(x0, top, x1 - x0, HEIGHT);
  context.strokeStyle = outcome === "fail" ? palette.fail : outcome === "info" ? palette.info : palette.ink;
  if (outcome !== "fail") context.setLineDash([3, 2]);
  context.beginPath();
  context.moveTo(x1, top);
  context.lineTo(x0, top);
  context.lineTo(x0, top + HEIGHT);
  context.lineTo(x1, top + HEIGHT);
  if (outcome === "fail") context.closePath();
  context.stroke();
  context.setLineDash([]);
  if (outcome === "fail" && x1 - x0 > 12) {
    context.lineWidth = 1.5;
    context.beginPath();
    addCross(context, x1 - 7, y, 2.5);
    context.stroke();
  }
  if (outcome === "info" && x1 - x0 > 12) {
    context.fillStyle = palette.info;
    context.font = font(scene, true);
    context.textAlign = "center";
    context.fillText("?", x1 - 7, y + 4);
  }
}

/**
 * Outlines the bar of an operation that belongs to a violation's witness. Violations are always marked with a solid
 * line.
 */
function ringBar({ context, palette }: Scene, x0: number, x1: number, y: number): void {
  context.strokeStyle = palette.fault;
  context.lineWidth = 2;
  context.setLineDash([]);
  context.strokeRect(x0 - RING, y - HEIGHT / 2 - RING, Math.max(1.5, x1 - x0) + 2 * RING, HEIGHT + 2 * RING);
}
