import { useEffect, useState, type ReactNode } from "react";
import { applyBuilderEdit } from "./edits.ts";
import { connect } from "./wiring.ts";

/** A connection being dragged from a component to the pointer, in viewport pixels. */
interface Wire {
  readonly from: string;
  readonly to: string | undefined;
  readonly x0: number;
  readonly y0: number;
  readonly x1: number;
  readonly y1: number;
}

/** Minimum drag distance in pixels. Shorter movements count as a click. */
const MIN_DRAG_DISTANCE = 8;

/**
 * Lets the user connect components in the topology view by dragging with the mouse. The inspector has equivalent
 * buttons.
 */
export function DragWire(): ReactNode {
  const [wire, setWire] = useState<Wire>();
  useEffect(() => followDrags(setWire), []);
  if (wire === undefined) return null;
  const { from, to, x0, y0, x1, y1 } = wire;
  const bend = (x1 - x0) / 2;
  return (
    <svg className="drag-wire" aria-hidden="true">
      <circle cx={x0} cy={y0} r="4.5" />
      <path d={`M${x0} ${y0}C${x0 + bend} ${y0} ${x1 - bend} ${y1} ${x1} ${y1}`} />
      <text x={x1} y={y1 - 14} className="mid tb halo">
        {to === undefined ? `${from} calls …` : `release: ${from} calls ${to}`}
      </text>
    </svg>
  );
}

function followDrags(show: (wire: Wire | undefined) => void): () => void {
  let wire: Wire | undefined;
  const down = ({ target, clientX: x, clientY: y, pointerType, button }: PointerEvent): void => {
    const from = groupAt(target);
    // Touch drags scroll the page.
    if (from === undefined || pointerType === "touch" || button !== 0) return;
    wire = { from, to: undefined, x0: x, y0: y, x1: x, y1: y };
  };
  const drag = (event: PointerEvent): void => {
    if (wire === undefined) return;
    const { target, clientX: x1, clientY: y1 } = event;
    const over = groupAt(target);
    wire = { ...wire, x1, y1, to: over === wire.from ? undefined : over };
    if (Math.hypot(x1 - wire.x0, y1 - wire.y0) >= MIN_DRAG_DISTANCE) show(wire);
  };
  const up = (): void => {
    const done = wire;
    wire = undefined;
    show(undefined);
    if (done?.to === undefined) return;
    const { from, to } = done;
    void applyBuilderEdit("add", (data) => connect(data, from, to), `${from} calls ${to}`);
  };
  const preventSelection = (event: Event): void => {
    if (wire !== undefined) event.preventDefault();
  };
  const controller = new AbortController();
  const { signal } = controller;
  addEventListener("pointerdown", down, { signal });
  addEventListener("pointermove", drag, { signal });
  addEventListener("pointerup", up, { signal });
  addEventListener("selectstart", preventSelection, { signal });
  return () => controller.abort();
}

/** Returns the name of the component under the pointer. */
function groupAt(target: EventTarget | null): string | undefined {
  const found = target instanceof Element ? target.closest("[data-group]") : null;
  return found instanceof SVGElement ? found.dataset["group"] : undefined;
}
