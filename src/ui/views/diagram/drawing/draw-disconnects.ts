import { EventKind } from "../../../../session/index.ts";
import { densityOpacity } from "./draw-density.ts";
import type { Scene } from "../scene.ts";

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
  const last = Math.min(scene.seenEvent, columns.lastAt(scene.toUs));
  context.globalAlpha = opacity;
  context.strokeStyle = palette.fault;
  for (let record = columns.lastAt(scene.fromUs - 1) + 1; record <= last; record++) {
    if (columns.kind[record] !== EventKind.disconnect) continue;
    const lane = scene.laneOf[columns.node[record]!];
    if (lane === undefined) continue;
    const x = scene.x(columns.timeUs[record]!);
    context.lineWidth = Math.max(2, palette.line);
    context.beginPath();
    context.moveTo(x, lane.y - 6);
    context.lineTo(x, lane.y + 6);
    context.stroke();
    scene.hits.push({ x, y: lane.y, event: record });
    drawNotification(scene, record, x, lane.y);
  }
  context.globalAlpha = 1;
}

function drawNotification(
  { context, data: { columns }, laneOf, x }: Scene,
  record: number,
  x1: number,
  y1: number,
): void {
  const cause = columns.cause[record]!;
  const peer = laneOf[columns.peer[record]!];
  if (peer === undefined || cause >= columns.length || columns.node[cause] === columns.node[record]) return;
  context.lineWidth = 1;
  context.setLineDash([1, 3]);
  context.beginPath();
  context.moveTo(x(columns.timeUs[cause]!), peer.y);
  context.lineTo(x1, y1);
  context.stroke();
  context.setLineDash([]);
}
