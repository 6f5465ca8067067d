import { select, zoom, zoomIdentity, zoomTransform, type D3ZoomEvent, type ZoomTransform } from "d3";

export interface ZoomControls {
  scaleBy(factor: number): void;
  fit(): void;
}

/** Parts that have their own drag gesture: wiring, moving a node and drawing a partition. */
const DRAGGABLE = "[data-group], .edit-handle, .partitioning";

/** Pans an element by dragging, and zooms it with Ctrl+wheel or a pinch, until `signal` is aborted. */
export function attachZoom(
  element: HTMLDivElement,
  onChange: (transform: ZoomTransform) => void,
  signal: AbortSignal,
): ZoomControls {
  const selection = select(element);
  const behavior = zoom<HTMLDivElement, unknown>()
    .scaleExtent([0.5, 16])
    .clickDistance(4)
    .filter((event: MouseEvent | TouchEvent) => {
      if (event.type === "wheel") return event.ctrlKey;
      if (event.shiftKey || (event.target as Element).closest(DRAGGABLE) !== null) return false;
      // One finger scrolls the page, unless the drawing is zoomed in.
      return "touches" in event
        ? event.touches.length > 1 || zoomTransform(element).k > 1
        : event.button === 0;
    })
    .wheelDelta((event: WheelEvent) => Math.max(-0.5, Math.min(0.5, -event.deltaY * 0.02)))
    .on("zoom", ({ transform }: D3ZoomEvent<HTMLDivElement, unknown>) => onChange(transform));
  const fit = (): void => behavior.transform(selection, zoomIdentity);
  selection.call(behavior).on("dblclick.zoom", null);
  fit();
  // Keyboard users pan by moving the focus.
  const reveal = ({ target }: FocusEvent): void => {
    const [part, view] = [(target as Element).getBoundingClientRect(), element.getBoundingClientRect()];
    const [x, y] = [part.x + part.width / 2 - view.x, part.y + part.height / 2 - view.y];
    if (x >= 0 && x <= view.width && y >= 0 && y <= view.height) return;
    const { k } = zoomTransform(element);
    behavior.translateBy(selection, (view.width / 2 - x) / k, (view.height / 2 - y) / k);
  };
  element.addEventListener("focusin", reveal, { signal });
  signal.addEventListener("abort", () => selection.on(".zoom", null));
  return { scaleBy: (factor) => behavior.scaleBy(selection, factor), fit };
}
