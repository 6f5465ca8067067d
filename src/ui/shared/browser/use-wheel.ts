import { useEffect, useEffectEvent, type RefObject } from "react";

/**
 * Wheel deltas that zoom by a factor of 2, for a mouse wheel and for a touchpad pinch. Browsers report a pinch as wheel
 * events with Ctrl set and with smaller deltas.
 */
const WHEEL_OCTAVE = 240;
const PINCH_OCTAVE = 60;
const LINE_PX = 16;

interface Wheel {
  /** The pointer's distance from the element's left edge, in pixels. */
  readonly x: number;
  /** Set for horizontal scrolling and for Shift+wheel. */
  readonly panPx: number | undefined;
  readonly scrollPx: number;
  /** The zoom that the vertical scrolling stands for. A factor greater than 1 zooms in. */
  readonly factor: number;
}

/** Adds a native wheel listener, because React's listeners are passive and cannot call `preventDefault`. */
export function useWheel(
  ref: RefObject<HTMLElement | null>,
  onWheel: (wheel: Wheel, event: WheelEvent) => void,
): void {
  const handle = useEffectEvent((event: WheelEvent): void => {
    const unit = event.deltaMode === WheelEvent.DOM_DELTA_LINE ? LINE_PX : 1;
    const [deltaX, scrollPx] = [event.deltaX * unit, event.deltaY * unit];
    const panPx = event.shiftKey || Math.abs(deltaX) > Math.abs(scrollPx) ? deltaX || scrollPx : undefined;
    const x = event.clientX - ref.current!.getBoundingClientRect().left;
    const factor = 2 ** (-scrollPx / (event.ctrlKey ? PINCH_OCTAVE : WHEEL_OCTAVE));
    onWheel({ x, panPx, scrollPx, factor }, event);
  });
  useEffect(() => {
    const element = ref.current;
    const listener = (event: WheelEvent): void => handle(event);
    element?.addEventListener("wheel", listener, { passive: false });
    return () => element?.removeEventListener("wheel", listener);
  }, [ref]);
}
