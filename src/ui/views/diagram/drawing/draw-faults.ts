import { EventKind, isInstant, type FaultSpan } from "../../../../session/index.ts";
import { wallHeights } from "../lanes.ts";
import { visibleRecords, visibleSpan, type Scene } from "../scene.ts";
import { densityOpacity } from "./draw-density.ts";
import { strokeDashes, strokeLine } from "./strokes.ts";

const WALL_HEIGHT = 10;
/** With more faults than this, each gets a tick at the top edge instead of a full-height line. */
const MAX_LINES = 16;

/** Fault kinds that get no band above the lane, because the lane itself is drawn as crashed or paused. */
const STOPPING_FAULTS: readonly string[] = ["crash", "pause"];
const BAND_HEIGHT = 4;

/**
 * Draws faults:
 *
 * - A partition is a hatched strip (a "wall") between the lanes of its sides.
 * - Any other lasting fault, such as a delay, packet loss, or a link cut, is a band above the affected lanes. If it
 *   names no node, the band runs along the top edge.
 * - A dashed line marks the start of every fault.
 */
export function drawFaults(scene: Scene): void {
  const spans = visibleFaults(scene);
  const isCrowded = spans.length > MAX_LINES;
  let lastX = -Infinity;
  for (const span of spans) {
    const x = scene.x(span.startUs);
    if (span.groups !== undefined) drawWalls(scene, span);
    else if (!isInstant(span) && !STOPPING_FAULTS.includes(span.kind)) drawBand(scene, span);
    if (x < scene.plot.left || x > scene.plot.right || x - lastX < 1) continue;
    drawStart(scene, x, span.kind, isCrowded);
    lastX = x;
  }
}

/** Returns the faults that overlap the visible time window, except those that playback has not reached yet. */
export function visibleFaults(scene: Scene): FaultSpan[] {
  return scene.data.faults.spans.filter(
    (span) =>
      span.event <= scene.seenEvent && span.startUs <= scene.toUs && endOf(scene, span) >= scene.fromUs,
  );
}

function drawWalls(scene: Scene, span: FaultSpan): void {
  const { context, palette } = scene;
  const [x0, x1] = visibleSpan(scene, span.startUs, endOf(scene, span));
  if (x1 <= x0) return;
  for (const y of wallHeights(scene.lanes, span.groups ?? [])) {
    const top = Math.round(y - WALL_HEIGHT / 2);
    context.globalAlpha = 0.55;
    context.fillStyle = palette.faultHatch;
    context.fillRect(x0, top, x1 - x0, WALL_HEIGHT);
    context.globalAlpha = 1;
    context.fillStyle = palette.fault;
    context.fillRect(x0, top, x1 - x0, 1);
    context.fillRect(x0, top + WALL_HEIGHT - 1, x1 - x0, 1);
  }
}

function drawBand(scene: Scene, span: FaultSpan): void {
  const { context, palette, plot } = scene;
  const [x0, x1] = visibleSpan(scene, span.startUs, endOf(scene, span));
  if (x1 <= x0) return;
  const tops =
    span.nodes.length === 0
      ? [plot.top]
      : span.nodes.flatMap((node) => {
          const lane = scene.laneOf[node];
          return lane === undefined
            ? []
            : [lane.y - Math.min(palette.lane, lane.height) / 2 - BAND_HEIGHT - 1];
        });
  for (const top of tops) {
    context.fillStyle = palette.faultHatch;
    context.fillRect(x0, top, x1 - x0, BAND_HEIGHT);
    context.fillStyle = palette.fault;
    context.fillRect(x0, top, x1 - x0, 1);
  }
}

function drawStart(scene: Scene, x: number, kind: string, isCrowded: boolean): void {
  const { context, palette, plot } = scene;
  context.strokeStyle = kind === "operation" ? palette.ink3 : palette.fault;
  const at = Math.round(x) + 0.5;
  if (isCrowded) strokeDashes(context, [], [at, plot.top - 3], [at, plot.top + 3]);
  else strokeDashes(context, [3, 3], [at, plot.top], [at, plot.bottom]);
}

function endOf(scene: Scene, span: FaultSpan): number {
  if (isInstant(span)) return span.startUs;
  return span.endEvent !== undefined && span.endEvent <= scene.seenEvent ? span.endUs! : scene.seenUs;
}

/**
 * Draws each disconnect as a bar across the lane of the notified node, with a dotted line from the peer that closed the
 * connection. The line is omitted if the node detected the disconnect itself, through a refused connection or a
 * timeout.
 */
export function drawDisconnects(scene: Scene): void {
  const opacity = 1 - densityOpacity(scene);
  if (opacity === 0) return;
  const { context, palette } = scene;
  const { columns } = scene.data;
  const [first, last] = visibleRecords(scene);
  context.globalAlpha = opacity;
  context.strokeStyle = palette.fault;
  for (let record = first; record <= last; record++) {
    if (columns.kind[record] !== EventKind.disconnect) continue;
    const lane = scene.laneOf[columns.node[record]!];
    if (lane === undefined) continue;
    const x = scene.x(columns.timeUs[record]!);
    context.lineWidth = Math.max(2, palette.line);
    strokeLine(context, [x, lane.y - 6], [x, lane.y + 6]);
    scene.hits.push({ x, y: lane.y, event: record });
    const cause = columns.causeOf(record);
    const peer = scene.laneOf[columns.peer[record]!];
    if (peer !== undefined && cause < columns.length && columns.node[cause] !== columns.node[record])
      strokeDashes(context, [1, 3], [scene.x(columns.timeUs[cause]!), peer.y], [x, lane.y]);
  }
  context.globalAlpha = 1;
}
