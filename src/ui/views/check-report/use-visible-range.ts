import { useEffect, useRef, useState, type PointerEvent, type RefObject } from "react";
import type { Axis, AxisRange } from "./axis.ts";
import { panRange, zoomRange } from "./axis-range.ts";

/** Maximum pointer movement, in pixels, that still counts as a click. */
const CLICK_PX = 4;
/**
 * Wheel deltas that zoom by a factor of 2, for a mouse wheel and for a touchpad pinch. Browsers report a pinch as wheel
 * events with Ctrl set and with smaller deltas.
 */
const WHEEL_OCTAVE = 240;
const PINCH_OCTAVE = 60;
const LINE_PX = 16;

export interface Plot {
  readonly left: number;
  readonly width: number;
}

export interface VisibleRangeControls {
  readonly shown: AxisRange;
  readonly show: (change: (shown: AxisRange) => AxisRange) => void;
  readonly handlers: Readonly<
    Record<
      "onPointerDown" | "onPointerMove" | "onPointerUp" | "onPointerCancel",
      (event: PointerEvent) => void
    >
  >;
}

/**
 * Tracks the visible range of the axis and handles gestures. Dragging pans and pinching zooms. Horizontal scrolling
 * pans. Vertical scrolling zooms if Ctrl is held or the chart has focus, and otherwise scrolls the page.
 */
export function useVisibleRange(
  axis: Axis,
  plot: Plot,
  element: RefObject<HTMLElement | null>,
): VisibleRangeControls {
  const [state, setState] = useState({ axis, shown: axis.witness });
  const shown = state.axis === axis ? state.shown : axis.witness;
  const show = (change: (shown: AxisRange) => AxisRange): void =>
    setState((before) => ({ axis, shown: change(before.axis === axis ? before.shown : axis.witness) }));
  const latest = useRef({ show, plot, shown, axis });
  useEffect(() => {
    latest.current = { show, plot, shown, axis };
  });
  const pointers = useRef(new Map<number, number>());
  const moved = useRef(0);
  useWheel(element, latest);

  const onPointerDown = (event: PointerEvent): void => {
    if (event.pointerType === "mouse" && event.button !== 0) return;
    pointers.current.set(event.pointerId, event.clientX);
    moved.current = 0;
  };
  const onPointerMove = (event: PointerEvent): void => {
    const before = pointers.current.get(event.pointerId);
    if (before === undefined) return;
    moved.current += Math.abs(event.clientX - before);
    if (moved.current <= CLICK_PX) return;
    // Capture only after a drag starts. Otherwise a click on an operation would target the whole chart.
    event.currentTarget.setPointerCapture(event.pointerId);
    const other = Array.from(pointers.current).find(([id]) => id !== event.pointerId)?.[1];
    pointers.current.set(event.pointerId, event.clientX);
    const unit = (shown.to - shown.from) / plot.width;
    if (other === undefined) {
      const by = (before - event.clientX) * unit;
      show((range) => panRange(range, by, axis.whole));
    } else {
      const factor = Math.max(8, Math.abs(event.clientX - other)) / Math.max(8, Math.abs(before - other));
      const at = shown.from + (other - leftOf(event.currentTarget) - plot.left) * unit;
      show((range) => zoomRange(range, factor, at, axis.whole));
    }
  };
  const onEnd = (event: PointerEvent): void => void pointers.current.delete(event.pointerId);
  return {
    shown,
    show,
    handlers: { onPointerDown, onPointerMove, onPointerUp: onEnd, onPointerCancel: onEnd },
  };
}

interface LatestState extends Pick<VisibleRangeControls, "show" | "shown"> {
  readonly plot: Plot;
  readonly axis: Axis;
}

/** Adds a native wheel listener, because React's listeners are passive and cannot call `preventDefault`. */
function useWheel(element: RefObject<HTMLElement | null>, latest: RefObject<LatestState>): void {
  useEffect(() => {
    const drawing = element.current;
    const onWheel = (event: WheelEvent): void => {
      const { show, plot, shown, axis } = latest.current;
      const unit = event.deltaMode === WheelEvent.DOM_DELTA_LINE ? LINE_PX : 1;
      const [deltaX, deltaY] = [event.deltaX * unit, event.deltaY * unit];
      const length = shown.to - shown.from;
      if (event.shiftKey || Math.abs(deltaX) > Math.abs(deltaY)) {
        event.preventDefault();
        const by = ((deltaX === 0 ? deltaY : deltaX) / plot.width) * length;
        return show((range) => panRange(range, by, axis.whole));
      }
      const isFullyZoomedOut = length >= (axis.whole.to - axis.whole.from) * 0.999 && deltaY > 0;
      if (!event.ctrlKey && !event.metaKey && (isFullyZoomedOut || !drawing!.matches(":focus"))) return;
      event.preventDefault();
      const factor = 2 ** (-deltaY / (event.ctrlKey ? PINCH_OCTAVE : WHEEL_OCTAVE));
      const at = shown.from + ((event.clientX - leftOf(drawing!) - plot.left) / plot.width) * length;
      show((range) => zoomRange(range, factor, at, axis.whole));
    };
    drawing?.addEventListener("wheel", onWheel, { passive: false });
    return () => drawing?.removeEventListener("wheel", onWheel);
  }, [element, latest]);
}

const leftOf = (element: Element): number => element.getBoundingClientRect().left;
