import { useRef, useState, type PointerEvent } from "react";
import { clamp } from "../../../base/index.ts";
import { hoverOn, selectOn, useSide, type Side } from "../../run/state/sides.ts";
import { scrollLanes } from "./lanes.ts";
import { pickEvent, pickLane, readoutAt, setReadout } from "./readout.ts";
import type { Scene } from "./scene.ts";
import {
  currentTimeWindow,
  maxWindowUs,
  panBy,
  pinchWindow,
  showWindow,
  zoomBy,
  type TimeWindow,
} from "./view.ts";
import { useWheel } from "../../shared/browser/use-wheel.ts";
import { CLICK_PX } from "../../shared/browser/pointer.ts";
import type { Point } from "../../shared/components/glyphs.ts";

/** A drag selection narrower than this many pixels is ignored as accidental. */
const MIN_AREA_PX = 6;

/** The range being selected by dragging, in pixels from the left of the canvas. */
export interface Area {
  readonly left: number;
  readonly width: number;
}

/** State between a press and its release. */
interface Gesture {
  readonly fingers: Map<number, Point>;
  moved: number;
  /** X coordinate where a drag selection started. */
  areaFrom?: number;
  pinch?: { readonly window: TimeWindow; readonly at: number; readonly distance: number };
}

type Handler = (event: PointerEvent<HTMLCanvasElement>) => void;

export interface Gestures {
  readonly area: Area | undefined;
  readonly handlers: Readonly<
    Record<"onPointerDown" | "onPointerMove" | "onPointerUp" | "onPointerCancel" | "onPointerLeave", Handler>
  >;
}

/**
 * Handles pointer and wheel input. Dragging pans, pinching and the wheel zoom, Shift+drag zooms to a range, and a click
 * selects.
 */
export function useGestures(
  canvas: { readonly current: HTMLCanvasElement | null },
  scene: { readonly current: Scene | undefined },
  setPointer: (place: Point | undefined) => void,
  isPhone: boolean,
): Gestures {
  const side = useSide();
  const [area, setArea] = useState<Area>();
  const gesture = useRef<Gesture>({ fingers: new Map(), moved: 0 });
  useWheel(canvas, ({ x, panPx, scrollPx, factor }, event) => {
    event.preventDefault();
    if (panPx !== undefined) return panBy(panPx / 600, isPhone);
    // Over the lane names, the wheel scrolls the lanes instead of zooming.
    const now = scene.current;
    if (now !== undefined && x < now.plot.left && scrollLanes(now.overflow, scrollPx)) return;
    zoomBy(factor, isPhone, now?.x.invert(x) ?? currentTimeWindow(isPhone).toUs);
  });

  const onPointerDown: Handler = (event) => {
    if (event.pointerType === "mouse" && event.button > 1) return;
    event.currentTarget.setPointerCapture(event.pointerId);
    setPointer(undefined);
    const { fingers } = gesture.current;
    const position = pointerPosition(event);
    fingers.set(event.pointerId, position);
    if (fingers.size === 1) {
      gesture.current = { fingers, moved: 0, ...(event.shiftKey ? { areaFrom: position.x } : {}) };
    } else beginPinch(gesture.current, scene.current);
  };
  const onPointerMove: Handler = (event) => {
    const now = gesture.current;
    const position = pointerPosition(event);
    const before = now.fingers.get(event.pointerId);
    if (before === undefined) {
      setPointer(position);
      if (scene.current !== undefined) pointAt(side, scene.current, position, isPhone);
      return;
    }
    now.fingers.set(event.pointerId, position);
    now.moved += Math.abs(position.x - before.x) + Math.abs(position.y - before.y);
    if (scene.current === undefined || now.moved <= CLICK_PX) return;
    if (now.pinch !== undefined) movePinch(now, scene.current);
    else if (now.areaFrom !== undefined) setArea(areaBetween(scene.current, now.areaFrom, position.x));
    else {
      const { left, right } = scene.current.plot;
      panBy((before.x - position.x) / (right - left), isPhone);
      scrollLanes(scene.current.overflow, before.y - position.y);
    }
  };
  const end = (event: PointerEvent, isDone: boolean): void => {
    const now = gesture.current;
    const position = pointerPosition(event);
    if (!now.fingers.delete(event.pointerId)) return;
    if (isDone && now.pinch === undefined) finish(now, position);
    setArea(undefined);
    // End the pinch as soon as one finger lifts. Moving the remaining finger then pans the diagram, and lifting that
    // finger does not count as a click.
    delete now.pinch;
    delete now.areaFrom;
  };
  const finish = (now: Gesture, position: Point): void => {
    if (scene.current === undefined) return;
    if (now.moved <= CLICK_PX) selectAt(side, scene.current, position, isPhone);
    else if (now.areaFrom !== undefined)
      showArea(scene.current, areaBetween(scene.current, now.areaFrom, position.x));
  };
  return {
    area,
    handlers: {
      onPointerDown,
      onPointerMove,
      onPointerUp: (event) => end(event, true),
      onPointerCancel: (event) => end(event, false),
      onPointerLeave: () => {
        setPointer(undefined);
        hoverOn(side, -1);
        setReadout("");
      },
    },
  };
}

/** Updates the hovered event and the readout. Called when the pointer moves or the diagram changes under it. */
export function pointAt(side: Side, scene: Scene, { x, y }: Point, isPhone: boolean): void {
  hoverOn(side, pickEvent(scene, x, y, isPhone ? 22 : 12));
  setReadout(readoutAt(scene, x, y));
}

/** Selects the clicked event, or the node of a clicked lane label. A click elsewhere clears the selection. */
function selectAt(side: Side, scene: Scene, { x, y }: Point, isPhone: boolean): void {
  const event = pickEvent(scene, x, y, isPhone ? 22 : 12);
  const lane = x < scene.plot.left || x > scene.plot.right ? pickLane(scene, y) : undefined;
  if (event >= 0) selectOn(side, { kind: "event", event });
  else selectOn(side, lane === undefined ? { kind: "none" } : { kind: "node", node: lane.node });
}

function beginPinch(gesture: Gesture, scene: Scene | undefined): void {
  if (scene === undefined) return;
  const window = { fromUs: scene.fromUs, toUs: scene.toUs };
  gesture.pinch = { window, ...spread(gesture, scene) };
  gesture.moved = Infinity;
}

function movePinch(gesture: Gesture, scene: Scene): void {
  const { pinch } = gesture;
  if (pinch === undefined || gesture.fingers.size < 2) return;
  showWindow(pinchWindow(pinch.window, pinch, spread(gesture, scene), maxWindowUs()));
}

/** Returns the midpoint of two fingers and the distance between them, as fractions of the plot width. */
function spread({ fingers }: Gesture, { plot }: Scene): { at: number; distance: number } {
  const [a, b] = [...fingers.values()] as [Point, Point];
  const width = plot.right - plot.left;
  return {
    at: ((a.x + b.x) / 2 - plot.left) / width,
    distance: Math.max(8, Math.hypot(a.x - b.x, a.y - b.y)) / width,
  };
}

function areaBetween({ plot }: Scene, a: number, b: number): Area {
  const [left, right] = [
    clamp(Math.min(a, b), plot.left, plot.right),
    clamp(Math.max(a, b), plot.left, plot.right),
  ];
  return { left, width: right - left };
}

function showArea(scene: Scene, { left, width }: Area): void {
  if (width < MIN_AREA_PX) return;
  showWindow({ fromUs: scene.x.invert(left), toUs: scene.x.invert(left + width) });
}

function pointerPosition(event: PointerEvent): Point {
  const box = event.currentTarget.getBoundingClientRect();
  return { x: event.clientX - box.left, y: event.clientY - box.top };
}
