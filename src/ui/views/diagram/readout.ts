import { least } from "d3";
import { create } from "zustand";
import { axisDigits, formatInteger, formatSeconds } from "../../shared/format/time.ts";
import { EventKind, isDrop, isMessage } from "../../../session/index.ts";
import { densityOpacity } from "./drawing/draw-density.ts";
import { columnUs, columnWidthUs, type Scene } from "./scene.ts";
import type { Lane } from "./lanes.ts";
import { pluralize } from "../../../base/index.ts";

/** Maximum number of event kinds listed by name. The others appear only in the total. */
const MAX_NAMES = 3;

/** Event counts for the time column under the pointer. Empty when events are drawn individually. */
export const useReadout = create<{ readonly text: string }>(() => ({ text: "" }));

export function setReadout(text: string): void {
  if (useReadout.getState().text !== text) useReadout.setState({ text });
}

/**
 * Returns the readout for a point, such as `n2 from 393.2 to 393.3 s: 152 events, 120 AppendEntries, 32 timers; 3
 * dropped`.
 */
export function readoutAt(scene: Scene, x: number, y: number): string {
  const lane = pickLane(scene, y);
  const { plot, data } = scene;
  const atUs = scene.x.invert(x);
  if (lane === undefined || densityOpacity(scene) < 0.5 || x < plot.left || x > plot.right) return "";
  const widthUs = columnWidthUs(columnUs(scene));
  const fromUs = Math.floor(atUs / widthUs) * widthUs;
  if (fromUs > scene.seenUs) return "";
  const bound = (us: number): number => Math.min(scene.seenEvent, data.columns.lastAt(us - 1)) + 1;
  const counts = countsOf(scene, lane.node, bound(fromUs), bound(fromUs + widthUs));
  const digits = Math.min(6, axisDigits(widthUs) + 1);
  const when = `${lane.name} from ${formatSeconds(fromUs, digits)} to ${formatSeconds(fromUs + widthUs, digits)} s`;
  return `${when}: ${formatCounts(counts)}`;
}

interface Counts {
  readonly byName: ReadonlyMap<string, number>;
  readonly events: number;
  readonly dropped: number;
}

function countsOf({ data, info, isHidden }: Scene, node: number, from: number, end: number): Counts {
  const { classes } = data;
  const before = new Uint32Array(classes.list.length);
  classes.countsBefore(from, before);
  const after = before.slice();
  classes.moveCounts(after, from, end);
  const byName = new Map<string, number>();
  let [events, dropped] = [0, 0];
  classes.list.forEach(({ kind, node: at, tag }, id) => {
    const count = after[id]! - before[id]!;
    if (at !== node || count === 0 || (isMessage(kind) && isHidden?.[tag] === true)) return;
    if (isDrop(kind)) {
      dropped += count;
      return;
    }
    events += count;
    const name = nameOf(kind, info.tags[tag]?.name ?? "");
    byName.set(name, (byName.get(name) ?? 0) + count);
  });
  return { byName, events, dropped };
}

function nameOf(kind: number, tag: string): string {
  if (kind === EventKind.timer) return "timers";
  if (kind === EventKind.disk) return "disk syncs";
  if (kind === EventKind.io) return "disk I/O";
  if (kind === EventKind.disconnect) return "disconnects";
  return kind === EventKind.start ? "starts" : tag;
}

function formatCounts({ byName, events, dropped }: Counts): string {
  const names = [...byName].sort((a, b) => b[1] - a[1]).slice(0, MAX_NAMES);
  const parts = [
    pluralize(events, "event"),
    ...names.map(([name, count]) => `${formatInteger(count)} ${name}`),
  ];
  return parts.join(", ") + (dropped === 0 ? "" : `; ${formatInteger(dropped)} dropped`);
}

/** Maximum vertical distance, in pixels, at which the pointer picks a lane. */
const LANE_REACH = 14;

/**
 * Returns the event at a point, or -1 if none is within `maxDistance` pixels. In the density view, where events are not
 * drawn individually, returns the lane's event nearest in time.
 */
export function pickEvent(scene: Scene, x: number, y: number, maxDistance: number): number {
  const hit = nearest(scene.hits, (one) => Math.hypot(one.x - x, one.y - y), maxDistance);
  if (hit !== undefined || densityOpacity(scene) < 0.5) return hit?.event ?? -1;
  const lane = pickLane(scene, y);
  if (lane === undefined || x < scene.plot.left || x > scene.plot.right) return -1;
  const { data, seenEvent } = scene;
  const at = Math.min(seenEvent, data.columns.lastAt(scene.x.invert(x)));
  const near = [data.lanes.previous(lane.node, at + 1), data.lanes.next(lane.node, at)].filter(
    (event) => event >= 0 && event <= seenEvent && isPickable(scene, event),
  );
  const distanceTo = (event: number): number => Math.abs(scene.x(data.columns.timeUs[event]!) - x);
  return nearest(near, distanceTo, maxDistance) ?? -1;
}

function isPickable({ data, isHidden }: Scene, event: number): boolean {
  return !isDrop(data.columns.kind[event]!) && isHidden?.[data.columns.tag[event]!] !== true;
}

/** Returns the lane nearest to `y`, if it is within `LANE_REACH`. */
export function pickLane(scene: Scene, y: number): Lane | undefined {
  return nearest(scene.lanes, (lane) => Math.abs(lane.y - y), LANE_REACH);
}

function nearest<T>(
  items: readonly T[],
  distanceTo: (item: T) => number,
  maxDistance: number,
): T | undefined {
  const item = least(items, distanceTo);
  return item !== undefined && distanceTo(item) <= maxDistance ? item : undefined;
}
