import { isDrop } from "../../../session/index.ts";
import { densityOpacity } from "./drawing/draw-density.ts";
import type { Lane } from "./lanes.ts";
import { hitAt, type Scene } from "./scene.ts";

/** Maximum vertical distance, in pixels, at which the pointer picks a lane. */
const LANE_REACH = 14;

/**
 * Returns the event at a point, or -1 if none is within `maxDistance` pixels. In the density view, where events are not
 * drawn individually, returns the lane's event nearest in time.
 */
export function pickEvent(scene: Scene, x: number, y: number, maxDistance: number): number {
  const hit = hitAt(scene.hits, x, y, maxDistance);
  if (hit >= 0 || densityOpacity(scene) < 0.5) return hit;
  const lane = pickLane(scene, y);
  if (lane === undefined || x < scene.plot.left || x > scene.plot.right) return -1;
  const { data, seenEvent } = scene;
  const at = Math.min(seenEvent, data.columns.lastAt(scene.x.invert(x)));
  const near = [data.lanes.previous(lane.node, at + 1), data.lanes.next(lane.node, at)].filter(
    (event) => event >= 0 && event <= seenEvent && isPickable(scene, event),
  );
  const distanceTo = (event: number): number => Math.abs(scene.x(data.columns.timeUs[event]!) - x);
  return (
    near
      .filter((event) => distanceTo(event) <= maxDistance)
      .sort((a, b) => distanceTo(a) - distanceTo(b))[0] ?? -1
  );
}

function isPickable({ data, isHidden }: Scene, event: number): boolean {
  return !isDrop(data.columns.kind[event]!) && isHidden?.[data.columns.tag[event]!] !== true;
}

/** Returns the lane nearest to `y`, if it is within `LANE_REACH`. */
export function pickLane(scene: Scene, y: number): Lane | undefined {
  let best: Lane | undefined;
  for (const lane of scene.lanes) {
    const distance = Math.abs(lane.y - y);
    if (distance <= LANE_REACH && (best === undefined || distance < Math.abs(best.y - y))) best = lane;
  }
  return best;
}
