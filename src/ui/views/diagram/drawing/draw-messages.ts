import type { Family, Point } from "../../../shared/components/glyphs.ts";
import {
  flightOf,
  flightsAt,
  EventKind,
  isDrop,
  isMessage,
  isFlightInCone,
  type Flight,
} from "../../../../session/index.ts";
import { densityOpacity } from "./draw-density.ts";
import { wallHeights } from "../lanes.ts";
import { seenX, visibleRecords, type Scene } from "../scene.ts";
import { addCross } from "./strokes.ts";

/**
 * Limit on how many of the messages still in flight at the window's right edge are drawn. The most recently sent
 * messages take priority.
 */
const MAX_IN_FLIGHT = 400;

/**
 * Number of messages drawn per batch. This is a trade-off: a large batch makes paths that are slow to fill, but every
 * additional batch has to set the canvas state again for each style.
 */
const BATCH_SIZE = 128;

/** Paths with the same style, drawn with one stroke. */
interface Batch {
  readonly lines: Path2D;
  readonly filled: Path2D;
  readonly hollow: Path2D;
  readonly crosses: Path2D;
}

/**
 * Draws each message that overlaps the window, from its send to its delivery, its drop, or the end of the played range.
 */
export function drawMessages(scene: Scene): void {
  const opacity = 1 - densityOpacity(scene);
  if (opacity === 0) return;
  const { columns } = scene.data;
  const [first, last] = visibleRecords(scene);
  // Start with the messages that are still in flight at the window's right edge or at the end of the played range.
  const flights = [...flightsAt(scene.data, last, MAX_IN_FLIGHT).newest];
  for (let record = last; record >= first; record--) {
    if (isMessage(columns.kind[record]!)) flights.push(flightOf(columns, record));
  }
  const drawn = new Set<string>();
  for (let start = 0; start < flights.length; start += BATCH_SIZE) {
    const batches = new Map<string, Batch>();
    for (const flight of flights.slice(start, start + BATCH_SIZE)) addFlight(scene, batches, flight, drawn);
    for (const [key, batch] of batches) strokeBatch(scene, key, batch, opacity);
  }
}

/**
 * Adds a message's line and end symbol to the canvas paths in `batches`, which has one entry per drawing style. `drawn`
 * tracks the lines added so far, so that duplicates on the same pixels are skipped.
 */
function addFlight(scene: Scene, batches: Map<string, Batch>, flight: Flight, drawn: Set<string>): void {
  const from = scene.laneOf[flight.from];
  const to = scene.laneOf[flight.to];
  const tag = scene.info.tags[flight.tag];
  if (from === undefined || to === undefined || tag === undefined || from === to) return;
  if (scene.isHidden?.[flight.tag] === true) return;
  const { cone, data } = scene;
  const isFaded =
    cone !== undefined && (flight.record < 0 || !isFlightInCone(cone, data.columns, flight.record));
  const style = `${tag.family} ${isFaded ? "faded" : ""}`;
  const x0 = scene.x(flight.sentUs);
  const x1 = scene.x(flight.endUs);
  const end = endOf(scene, flight, from.y, to.y);
  const limit = seenX(scene);
  const head = x1 > limit + 0.01 ? clip(x0, from.y, x1, to.y, limit) : undefined;
  const isDropped =
    isDrop(flight.endKind) && (head === undefined || (head.y - end.y) * Math.sign(to.y - from.y) >= 0);
  const stop = isDropped ? end : (head ?? { x: x1, y: to.y });
  const start = clipLineStart(scene.plot.left, { x: x0, y: from.y }, stop);
  if (head === undefined && flight.record >= 0)
    scene.hits.push({ x: stop.x, y: stop.y, event: flight.record });
  const pixels = [start.x, start.y, stop.x, stop.y].map(Math.round).join();
  const lineKey = `${style} ${tag.reply} ${isDropped} ${pixels}`;
  if (drawn.has(lineKey)) return;
  drawn.add(lineKey);
  const path = scene.newPath ?? ((): Path2D => new Path2D());
  const batch = batches.get(style) ?? { lines: path(), filled: path(), hollow: path(), crosses: path() };
  batches.set(style, batch);
  batch.lines.moveTo(start.x, start.y);
  batch.lines.lineTo(stop.x, stop.y);
  const glyphRadius = Math.max(3, scene.palette.line * 1.6) + (scene.isPhone ? 0.5 : 0.4);
  const radius = glyphRadius + (head === undefined ? 0 : 0.75);
  if (isDropped) addCross(batch.crosses, stop.x, stop.y, 3);
  else addGlyph(tag.reply ? batch.hollow : batch.filled, tag.family, stop, radius);
}

/** Common period of all dash patterns, in pixels. */
const DASH_PERIOD = 20;

/**
 * Clips the start of a line near the left edge. A message may have been sent long before the window, and drawing
 * thousands of offscreen dashes takes seconds. Skips whole dash periods so that the visible dashes do not shift.
 */
export function clipLineStart(left: number, from: Point, to: Point): Point {
  if (from.x >= left || to.x <= from.x) return from;
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const hidden = Math.min(length, (length * (left - from.x)) / (to.x - from.x));
  const fraction = (Math.floor(hidden / DASH_PERIOD) * DASH_PERIOD) / length;
  return { x: from.x + (to.x - from.x) * fraction, y: from.y + (to.y - from.y) * fraction };
}

/**
 * Returns the end point of a message's line. A dropped message ends just short of its destination lane, or at the strip
 * that marks the network partition that blocked it.
 */
function endOf(scene: Scene, flight: Flight, y0: number, y1: number): { x: number; y: number } {
  const x0 = scene.x(flight.sentUs);
  const x1 = scene.x(flight.endUs);
  if (!isDrop(flight.endKind) || flight.endKind === EventKind.dropDown) return { x: x1, y: y1 };
  const wall = flight.endKind === EventKind.dropCut ? wallBetween(scene, flight, y0, y1) : undefined;
  const y = wall ?? y1 - Math.sign(y1 - y0) * Math.min(9, Math.abs(y1 - y0) / 2);
  const fraction = y1 === y0 ? 1 : (y - y0) / (y1 - y0);
  return { x: x0 + (x1 - x0) * fraction, y };
}

function wallBetween(scene: Scene, flight: Flight, y0: number, y1: number): number | undefined {
  const down = Math.sign(y1 - y0);
  const crossed = wallsOf(scene).flatMap(({ startUs, endUs, heights }) =>
    startUs > flight.endUs || endUs < flight.sentUs
      ? []
      : heights.filter((y) => (y - y0) * down > 0 && (y1 - y) * down > 0),
  );
  if (crossed.length === 0) return undefined;
  return (down > 0 ? Math.min(...crossed) : Math.max(...crossed)) - down * 8;
}

interface Wall {
  readonly startUs: number;
  readonly endUs: number;
  readonly heights: readonly number[];
}

const walls = new WeakMap<Scene, readonly Wall[]>();

/**
 * Returns the walls (the strips drawn between the sides of a network partition) that a visible message may hit. Cached
 * per render.
 */
function wallsOf(scene: Scene): readonly Wall[] {
  let cached = walls.get(scene);
  if (cached === undefined) {
    const { longestFlightUs, faults } = scene.data;
    cached = faults.spans.flatMap(({ groups, startUs, endUs = Infinity }) =>
      groups === undefined || startUs > scene.toUs + longestFlightUs || endUs < scene.fromUs - longestFlightUs
        ? []
        : [{ startUs, endUs, heights: wallHeights(scene.lanes, groups) }],
    );
    walls.set(scene, cached);
  }
  return cached;
}

function strokeBatch(scene: Scene, key: string, batch: Batch, opacity: number): void {
  const { context, palette } = scene;
  const [family, faded] = key.split(" ");
  const color = palette.families[family as Family];
  context.globalAlpha = opacity * (faded === "faded" ? palette.fade : 1);
  context.lineWidth = palette.line;
  context.strokeStyle = color;
  context.setLineDash(family === "vote" ? [7, 3] : family === "client" ? [2, 2] : []);
  context.stroke(batch.lines);
  context.setLineDash([]);
  context.fillStyle = color;
  context.fill(batch.filled);
  context.fillStyle = palette.paper;
  context.fill(batch.hollow);
  context.stroke(batch.hollow);
  context.strokeStyle = palette.fault;
  context.lineWidth = Math.max(2, palette.line);
  context.stroke(batch.crosses);
  context.globalAlpha = 1;
}

function addGlyph(path: Path2D, family: Family, { x, y }: Point, radius: number): void {
  if (family === "vote") {
    const r = radius * 1.3;
    path.moveTo(x, y - r);
    path.lineTo(x + r, y);
    path.lineTo(x, y + r);
    path.lineTo(x - r, y);
    path.closePath();
  } else if (family === "client") path.rect(x - radius, y - radius, radius * 2, radius * 2);
  else {
    path.moveTo(x + radius, y);
    path.arc(x, y, radius, 0, 2 * Math.PI);
  }
}

/** Returns the point on a message's line at the given `x`. */
function clip(x0: number, y0: number, x1: number, y1: number, x: number): { x: number; y: number } {
  const fraction = x1 === x0 ? 1 : Math.max(0, (x - x0) / (x1 - x0));
  return { x: x0 + (x1 - x0) * fraction, y: y0 + (y1 - y0) * fraction };
}
