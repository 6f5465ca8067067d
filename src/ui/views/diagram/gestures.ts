import { useEffect, useRef, useState, type PointerEvent } from "react";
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

/** Maximum pointer movement, in pixels, that still counts as a click. */
const CLICK_PX = 4;
/** A drag selection narrower than this many pixels is ignored as accidental. */
const MIN_AREA_PX = 6;
/**
 * Wheel deltas that zoom by a factor of 2, for a mouse wheel and for a touchpad pinch. A pinch arrives as wheel events
 * with Ctrl set and with smaller deltas.
 */
const WHEEL_OCTAVE = 240;
const PINCH_OCTAVE = 60;
const LINE_PX = 16;

/** The range being selected by dragging, in pixels from the left of the canvas. */
export interface Area {
  readonly left: number;
  readonly width: number;
}

interface Finger {
  readonly x: number;
  readonly y: number;
}

/** State between a press and its release. */
interface Gesture {
  readonly fingers: Map<number, Finger>;
  moved: number;
  /** X coordinate where a drag selection started. */
  areaFrom?: number;
  pinch?: { readonly window: TimeWindow; readonly at: number; readonly distance: number };
}

/** Position of the hovering pointer on the canvas. */
export type Pointer = Finger;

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
  setPointer: (place: Pointer | undefined) => void,
  isPhone: boolean,
): Gestures {
  const side = useSide();
  const [area, setArea] = useState<Area>();
  const gesture = useRef<Gesture>({ fingers: new Map(), moved: 0 });
  useWheel(canvas, scene, isPhone);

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
      panBy(-usOf(scene.current, position.x - before.x), isPhone, false);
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
  const finish = (now: Gesture, position: Finger): void => {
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
export function pointAt(side: Side, scene: Scene, { x, y }: Finger, isPhone: boolean): void {
  hoverOn(side, pickEvent(scene, x, y, isPhone ? 22 : 12));
  setReadout(readoutAt(scene, x, y));
}

/** Selects the clicked event, or the node of a clicked lane label. A click elsewhere clears the selection. */
function selectAt(side: Side, scene: Scene, { x, y }: Finger, isPhone: boolean): void {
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
  const [a, b] = [...fingers.values()] as [Finger, Finger];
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

function usOf(scene: Scene, px: number): number {
  return (px / (scene.plot.right - scene.plot.left)) * (scene.toUs - scene.fromUs);
}

function pointerPosition(event: PointerEvent): Finger {
  const box = event.currentTarget.getBoundingClientRect();
  return { x: event.clientX - box.left, y: event.clientY - box.top };
}

/**
 * Handles wheel events:
 *
 * - Vertical scrolling zooms around the pointer. Over the lane names, it scrolls the lanes instead.
 * - Horizontal scrolling and Shift+wheel pan.
 *
 * Uses a native listener because React's listeners are passive and cannot call `preventDefault`.
 */
function useWheel(
  canvas: { readonly current: HTMLCanvasElement | null },
  scene: { readonly current: Scene | undefined },
  isPhone: boolean,
): void {
  useEffect(() => {
    const element = canvas.current;
    if (element === null) return;
    const onWheel = (event: WheelEvent): void => {
      event.preventDefault();
      const unit = event.deltaMode === WheelEvent.DOM_DELTA_LINE ? LINE_PX : 1;
      const [deltaX, deltaY] = [event.deltaX * unit, event.deltaY * unit];
      if (event.shiftKey || Math.abs(deltaX) > Math.abs(deltaY)) {
        panBy((deltaX === 0 ? deltaY : deltaX) / 600, isPhone);
        return;
      }
      const x = event.clientX - element.getBoundingClientRect().left;
      const isOverNames = scene.current !== undefined && x < scene.current.plot.left;
      if (isOverNames && scrollLanes(scene.current.overflow, deltaY)) return;
      const octave = event.ctrlKey ? PINCH_OCTAVE : WHEEL_OCTAVE;
      const at = scene.current?.x.invert(x);
      zoomBy(2 ** (-deltaY / octave), isPhone, at ?? currentTimeWindow(isPhone).toUs);
    };
    element.addEventListener("wheel", onWheel, { passive: false });
    return () => element.removeEventListener("wheel", onWheel);
  }, [canvas, scene, isPhone]);
}
