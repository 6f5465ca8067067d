import { densityOpacity, drawDensity } from "./draw-density.ts";
import { drawDisconnects, drawFaults } from "./draw-faults.ts";
import { drawAxis, drawLaneNames, drawTimeLabels } from "./draw-labels.ts";
import { drawLanes } from "./draw-lanes.ts";
import { drawMessages } from "./draw-messages.ts";
import { drawOperations } from "./draw-operations.ts";
import { drawTimestamps } from "./draw-timestamps.ts";
import { font, seenX, visibleRecords, type Scene } from "../scene.ts";
import { strokeDashes, strokeLine } from "./strokes.ts";

/**
 * Draws the whole diagram, back to front. The cost depends on the number of pixels, not on the length of the run.
 * Returns false if the frame ran out of time and the caller must draw again.
 *
 * Image export calls this with its own context, so drawing code must use only this subset of the canvas API:
 * - Methods: `clearRect`, `fillRect`, `strokeRect`, `beginPath`, `moveTo`, `lineTo`, `rect`, `arc`, `closePath`,
 *   `stroke` and `fill` (both also with a path), `clip`, `save`, `restore`, `fillText`, `measureText`, `setLineDash`.
 * - Properties: `fillStyle`, `strokeStyle`, `lineWidth`, `globalAlpha`, `font`, `textAlign`.
 * - Paths, created by `scene.newPath` (default: `Path2D`): `moveTo`, `lineTo`, `rect`, `arc`, `closePath`.
 * - Fill patterns from the palette only.
 */
export function drawDiagram(scene: Scene, width: number, height: number): boolean {
  const { context, plot } = scene;
  context.clearRect(0, 0, width, height);
  drawAxis(scene);
  context.save();
  context.beginPath();
  if (scene.overflow === undefined) context.rect(plot.left, 0, plot.right - plot.left + 8, height);
  else context.rect(plot.left, plot.top, plot.right - plot.left + 8, plot.bottom - plot.top);
  context.clip();
  drawDensity(scene);
  drawFaults(scene);
  drawLanes(scene);
  drawMessages(scene);
  drawDisconnects(scene);
  drawOperations(scene);
  drawDifference(scene);
  addTimerHitTargets(scene);
  const isFinished = drawTimestamps(scene);
  drawUnplayed(scene);
  drawMatches(scene);
  ring(scene, scene.hovered, 1.5);
  ring(scene, scene.selected, 2.5);
  drawPlayhead(scene);
  context.restore();
  drawLaneNames(scene);
  drawScrollBar(scene);
  drawTimeLabels(scene);
  return isFinished && scene.isUnfinished !== true;
}

/** Draws a scroll indicator to the left of the lane names. */
function drawScrollBar({ context, palette, plot, overflow }: Scene): void {
  if (overflow === undefined) return;
  const visibleHeight = plot.bottom - plot.top;
  const visibleFraction = visibleHeight / (visibleHeight + overflow.above + overflow.below);
  context.fillStyle = palette.ink3;
  context.fillRect(0, plot.top + overflow.above * visibleFraction, 2, visibleHeight * visibleFraction);
}

/** Registers hit targets for timer and disk events, which have no line but can be selected. */
function addTimerHitTargets(scene: Scene): void {
  if (densityOpacity(scene) === 1) return;
  const { columns } = scene.data;
  const [first, last] = visibleRecords(scene);
  for (let record = first; record <= last; record++) {
    const lane = scene.laneOf[columns.node[record]!];
    const isPoint = columns.peer[record] === columns.node[record];
    if (lane !== undefined && isPoint)
      scene.hits.push({ x: scene.x(columns.timeUs[record]!), y: lane.y, event: record });
  }
}

/** Fades the part of the diagram after the playhead, which has content if the user has rewound. */
function drawUnplayed(scene: Scene): void {
  const { context, palette, plot } = scene;
  const x = Math.max(plot.left, scene.x(scene.nowUs));
  if (x >= plot.right) return;
  context.globalAlpha = 0.45;
  context.fillStyle = palette.paper;
  context.fillRect(x, plot.top, plot.right - x + 8, plot.bottom - plot.top);
  context.globalAlpha = 1;
  drawNotPlayed(scene);
}

/** Writes "not played yet" in the empty area to the right of the furthest time that playback has reached. */
function drawNotPlayed(scene: Scene): void {
  const { context, palette, plot } = scene;
  const x = Math.max(plot.left, scene.x(scene.seenUs)) + 12;
  context.font = font(scene);
  if (plot.right - x < context.measureText("not played yet").width + 12) return;
  context.fillStyle = palette.ink3;
  context.textAlign = "left";
  context.fillText("not played yet", x, plot.bottom - 6);
}

function ring(scene: Scene, event: number, width: number): void {
  const { context, palette, data, plot } = scene;
  if (event < 0 || event >= data.columns.length) return;
  const x = scene.x(data.columns.timeUs[event]!);
  const target = scene.hits.find((hit) => hit.event === event);
  const y = target?.y ?? scene.laneOf[data.columns.node[event]!]?.y;
  if (x < plot.left || x > plot.right || y === undefined) return;
  context.strokeStyle = palette.accent;
  if (width > 2) strokeDashes(context, [1, 3], [x, plot.top], [x, plot.bottom]);
  context.lineWidth = width;
  context.beginPath();
  context.arc(target?.x ?? x, y, 9, 0, 2 * Math.PI);
  context.stroke();
}

function drawPlayhead(scene: Scene): void {
  const { context, palette, plot } = scene;
  const x = scene.x(scene.nowUs);
  if (x < plot.left - 1 || x > plot.right + 1) return;
  context.strokeStyle = palette.ink;
  context.lineWidth = palette.line;
  strokeLine(context, [x, plot.top], [x, plot.bottom]);
}

const HEIGHT = 5;

/** Marks search matches along the bottom edge, at most one per pixel. */
function drawMatches(scene: Scene): void {
  if (scene.search === undefined) return;
  const { context, palette, plot, data, search, seenEvent } = scene;
  const end = Math.min(seenEvent, data.columns.lastAt(scene.toUs)) + 1;
  context.fillStyle = palette.accent;
  let event = search.next(data.columns.lastAt(scene.fromUs - 1) + 1, end);
  while (event >= 0) {
    const x = Math.round(scene.x(data.columns.timeUs[event]!));
    context.fillRect(x - 0.5, plot.bottom - HEIGHT, 1.5, HEIGHT);
    const nextPixel = data.columns.lastAt(scene.x.invert(x + 1)) + 1;
    event = search.next(Math.max(event + 1, nextPixel), end);
  }
}

/**
 * During a comparison, a double line below a node's lane marks where the node's events differ between the two runs.
 * These are its offset from the lane and the gap between its two lines, in pixels.
 */
const LINE_OFFSET = 7;
const LINE_GAP = 3;

/**
 * Marks differences from the compared run: a vertical line where the runs diverge, and a double line below each lane
 * from its first differing event. Only the played part is marked.
 */
function drawDifference(scene: Scene): void {
  const { context, palette, plot, difference } = scene;
  if (difference === undefined || difference.atUs > scene.seenUs) return;
  context.strokeStyle = palette.runB;
  context.lineWidth = 1;
  const x = Math.round(scene.x(difference.atUs));
  if (x >= plot.left && x <= plot.right)
    for (const at of [x - 1.5, x + 1.5]) strokeLine(context, [at, plot.top], [at, plot.bottom]);
  for (const { node, y, height } of scene.lanes) {
    const from = Math.max(plot.left, scene.x(difference.lanesFromUs[node] ?? Infinity));
    const to = seenX(scene);
    if (from >= to) continue;
    const top = Math.round(y + Math.min(LINE_OFFSET, height * 0.3)) + 0.5;
    for (const line of [top, top + LINE_GAP]) strokeLine(context, [from, line], [to, line]);
  }
}

/**
 * Coalesces redraws. A change made during an animation frame, as in playback, is drawn in that frame to stay in sync
 * with the surrounding text. Other changes are drawn in the next frame.
 */
export class DrawScheduler {
  readonly #paint: () => void;
  #request = 0;
  #isDue = false;
  #isStopped = false;

  constructor(paint: () => void) {
    this.#paint = paint;
  }

  draw(): void {
    cancelAnimationFrame(this.#request);
    this.#request = 0;
    this.#isDue = false;
    if (!this.#isStopped) this.#paint();
  }

  drawInNextFrame(): void {
    if (this.#request === 0 && !this.#isDue) this.#request = requestAnimationFrame(() => this.draw());
  }

  /** Schedules a draw in a microtask, after the caller has finished its updates. */
  drawInCurrentFrame(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    queueMicrotask(() => this.draw());
  }

  stop(): void {
    this.#isStopped = true;
    cancelAnimationFrame(this.#request);
  }
}
