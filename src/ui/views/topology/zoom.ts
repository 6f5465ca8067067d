import { select, zoom, zoomIdentity, zoomTransform, type D3ZoomEvent, type ZoomTransform } from "d3";

export interface ZoomControls {
  scaleBy(factor: number): void;
  fit(): void;
  /** Centers a group of the call graph at a readable size, unless it is readable and in view already. */
  reveal(group: string): void;
}

/** Parts that have their own drag gesture: wiring, moving a node and drawing a partition. */
const DRAGGABLE = "[data-group], .edit-handle, .partitioning";

const MIN_READABLE_SCALE = 0.75;

/** Pans an element by dragging, and zooms it with Ctrl+wheel or a pinch, until `signal` is aborted. */
export function attachZoom(
  element: HTMLDivElement,
  onChange: (transform: ZoomTransform) => void,
  signal: AbortSignal,
): ZoomControls {
  const selection = select(element);
  const behavior = zoom<HTMLDivElement, unknown>()
    .scaleExtent([0.5, 32])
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
  /** Centers a part that is out of view. Unless `factor` is 1, zooms in on it too. */
  const show = (target: Element, factor: number): void => {
    const [part, view] = [target.getBoundingClientRect(), element.getBoundingClientRect()];
    const [x, y] = [part.x + part.width / 2 - view.x, part.y + part.height / 2 - view.y];
    if (factor === 1 && x >= 0 && x <= view.width && y >= 0 && y <= view.height) return;
    const { k } = zoomTransform(element);
    behavior.translateBy(selection, (view.width / 2 - x) / k, (view.height / 2 - y) / k);
    behavior.scaleBy(selection, factor);
  };
  const reveal = (group: string): void => {
    const mark = element.querySelector<SVGGElement>(`[data-group="${CSS.escape(group)}"]`);
    const scale = mark?.getCTM()?.a ?? 1;
    if (mark !== null) show(mark, scale < MIN_READABLE_SCALE ? 1 / scale : 1);
  };
  // Keyboard users pan by moving the focus.
  element.addEventListener("focusin", ({ target }) => show(target as Element, 1), { signal });
  signal.addEventListener("abort", () => selection.on(".zoom", null));
  return { scaleBy: (factor) => behavior.scaleBy(selection, factor), fit, reveal };
}
