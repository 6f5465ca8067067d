import { useRef, useState, type KeyboardEvent, type PointerEvent, type RefObject } from "react";
import type { Axis, AxisRange } from "./axis.ts";
import type { DrawnOperation } from "./drawn-operations.ts";
import { useWheel } from "../../shared/browser/use-wheel.ts";
import { CLICK_PX, type PointerHandlers } from "../../shared/browser/pointer.ts";

interface VisibleRangeControls {
  readonly shown: AxisRange;
  readonly show: (change: (shown: AxisRange) => AxisRange) => void;
  readonly handlers: PointerHandlers;
}

/**
 * Tracks the visible range of the axis and handles gestures. Dragging pans and pinching zooms. Horizontal scrolling
 * pans. Vertical scrolling zooms if Ctrl is held or the chart has focus, and otherwise scrolls the page.
 */
export function useVisibleRange(
  axis: Axis,
  plot: { readonly left: number; readonly width: number },
  element: RefObject<HTMLElement | null>,
): VisibleRangeControls {
  const [state, setState] = useState({ axis, shown: axis.witness });
  const shown = state.axis === axis ? state.shown : axis.witness;
  const show = (change: (shown: AxisRange) => AxisRange): void =>
    setState((before) => ({ axis, shown: change(before.axis === axis ? before.shown : axis.witness) }));

  const pointers = useRef(new Map<number, number>());
  const moved = useRef(0);
  const length = shown.to - shown.from;
  const unit = length / plot.width;
  const positionAt = (x: number): number => shown.from + (x - plot.left) * unit;
  useWheel(element, ({ x, panPx, factor }, event) => {
    if (panPx !== undefined) {
      event.preventDefault();
      return show((range) => panRange(range, panPx * unit, axis.whole));
    }
    const isFullyZoomedOut = length >= (axis.whole.to - axis.whole.from) * 0.999 && factor < 1;
    if (!event.ctrlKey && !event.metaKey && (isFullyZoomedOut || !element.current!.matches(":focus"))) return;
    event.preventDefault();
    show((range) => zoomRange(range, factor, positionAt(x), axis.whole));
  });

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

    if (other === undefined) {
      const by = (before - event.clientX) * unit;
      show((range) => panRange(range, by, axis.whole));
    } else {
      const factor = Math.max(8, Math.abs(event.clientX - other)) / Math.max(8, Math.abs(before - other));
      const at = positionAt(other - event.currentTarget.getBoundingClientRect().left);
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

/** Shortest visible range, as a fraction of the whole axis. Zooming in further reveals nothing. */
const MIN_RANGE_FRACTION = 1e-5;

/** Zooms by `factor` around the fixed point `at`. A factor greater than 1 zooms in. */
export function zoomRange({ from, to }: AxisRange, factor: number, at: number, whole: AxisRange): AxisRange {
  const longest = whole.to - whole.from;
  const length = Math.min(longest, Math.max(longest * MIN_RANGE_FRACTION, (to - from) / factor));
  const fraction = (at - from) / (to - from);
  return clampRange({ from: at - fraction * length, to: at + (1 - fraction) * length }, whole);
}

function panRange({ from, to }: AxisRange, by: number, whole: AxisRange): AxisRange {
  return clampRange({ from: from + by, to: to + by }, whole);
}

/**
 * Returns the range unchanged if the position is inside it and not close to an edge. Otherwise, centers the range on
 * the position.
 */
function panIntoView(shown: AxisRange, position: number, whole: AxisRange): AxisRange {
  const quarter = (shown.to - shown.from) / 4;
  if (position >= shown.from + quarter / 4 && position <= shown.to - quarter / 4) return shown;
  return panRange(shown, position - (shown.from + shown.to) / 2, whole);
}

function clampRange({ from, to }: AxisRange, whole: AxisRange): AxisRange {
  const length = Math.min(to - from, whole.to - whole.from);
  const start = Math.min(Math.max(from, whole.from), whole.to - length);
  return { from: start, to: start + length };
}

interface Chart extends Pick<VisibleRangeControls, "show"> {
  readonly drawn: readonly DrawnOperation[];
  readonly axis: Axis;
  /** Index of the selected operation. */
  readonly selected: number | undefined;
  readonly onSelect: (index: number) => void;
}

export interface ChartNavigation {
  readonly select: (index: number | undefined) => void;
  readonly zoom: (factor: number) => void;
  readonly onKeyDown: (event: KeyboardEvent) => void;
}

/** Returns the button and keyboard actions for navigating a chart of operations. */
export function createChartNavigation({ drawn, axis, selected, onSelect, show }: Chart): ChartNavigation {
  const select = (index: number | undefined): void => {
    const found = drawn.find(({ operation }) => operation.index === index);
    if (found === undefined) return;
    onSelect(found.operation.index);
    show((range) => panIntoView(range, axis.positionOf(found.begin), axis.whole));
  };
  /** Zooms around the selected operation if it is visible, otherwise around the center. */
  const zoom = (factor: number): void => {
    const found = drawn.find(({ operation }) => operation.index === selected);
    const at = found === undefined ? undefined : axis.positionOf(found.begin);
    show((range) => {
      const isVisible = at !== undefined && at >= range.from && at <= range.to;
      return zoomRange(range, factor, isVisible ? at : (range.from + range.to) / 2, axis.whole);
    });
  };
  const pan = (fraction: number): void =>
    show((range) => panRange(range, (range.to - range.from) * fraction, axis.whole));
  const step = (by: number): void => {
    const position = drawn.findIndex(({ operation }) => operation.index === selected);
    select(drawn[Math.min(drawn.length - 1, Math.max(0, position + by))]?.operation.index);
  };
  const keys: Readonly<Record<string, () => void>> = {
    ArrowLeft: () => step(-1),
    ArrowRight: () => step(1),
    "+": () => zoom(1.6),
    "=": () => zoom(1.6),
    w: () => zoom(1.6),
    "-": () => zoom(1 / 1.6),
    s: () => zoom(1 / 1.6),
    a: () => pan(-0.2),
    d: () => pan(0.2),
    "0": () => show(() => axis.witness),
    f: () => show(() => axis.whole),
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const act = keys[event.key];
    if (act === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    act();
  };
  return { select, zoom, onKeyDown };
}
