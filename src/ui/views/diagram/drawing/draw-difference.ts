import { seenX, type Scene } from "../scene.ts";

/** Offset of the double line below a lane, and the gap between its two lines, in pixels. */
const LINE_OFFSET = 7;
const LINE_GAP = 3;

/**
 * Marks differences from the compared run: a vertical line where the runs diverge, and a double line below each lane
 * from its first differing event. Only the played part is marked.
 */
export function drawDifference(scene: Scene): void {
  const { context, palette, plot, difference } = scene;
  if (difference === undefined || difference.atUs > scene.seenUs) return;
  context.strokeStyle = palette.runB;
  context.lineWidth = 1;
  const x = Math.round(scene.x(difference.atUs));
  if (x >= plot.left && x <= plot.right) for (const side of [-1.5, 1.5]) vertical(scene, x + side);
  for (const { node, y, height } of scene.lanes) {
    const from = Math.max(plot.left, scene.x(difference.lanesFromUs[node] ?? Infinity));
    const to = seenX(scene);
    if (from >= to) continue;
    const top = Math.round(y + Math.min(LINE_OFFSET, height * 0.3)) + 0.5;
    for (const line of [top, top + LINE_GAP]) {
      context.beginPath();
      context.moveTo(from, line);
      context.lineTo(to, line);
      context.stroke();
    }
  }
}

function vertical({ context, plot }: Scene, x: number): void {
  context.beginPath();
  context.moveTo(x, plot.top);
  context.lineTo(x, plot.bottom);
  context.stroke();
}
