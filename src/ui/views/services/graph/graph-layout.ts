import type { CallGroup } from "../../../../session/index.ts";

export interface Box {
  readonly x0: number;
  readonly y0: number;
  readonly x1: number;
  readonly y1: number;
}

/** Layout of a client group and its flows to and from the system that it calls. */
export interface ClientLoopLayout {
  readonly clients: CallGroup;
  readonly target: string;
  /**
   * The area in which requests and responses are drawn as bands. It extends from the left edge of the drawing to the
   * left edge of the called system, and lies between the upper and lower labels.
   */
  readonly box: Box;
}

/** Layout of the clients on the left, the system that they call, and its backing store. */
export interface CallLoopLayout {
  readonly loop: ClientLoopLayout;
  /** Bounding boxes by system name. A store's box encloses the ring of its nodes. */
  readonly systems: ReadonlyMap<string, Box>;
  /** A system that does not fit in the drawing and is shown as a line of text instead. */
  readonly listed: CallGroup | undefined;
  /**
   * Traffic is drawn as bands whose width is proportional to the request rate. This is the width of the band for the
   * highest rate, in pixels.
   */
  readonly maxFlowWidth: number;
}

export interface GraphViewport {
  readonly width: number;
  readonly height: number;
  readonly textSize: number;
}

/**
 * Minimum width of the request-response loop with its labels. It and the store dimensions below are multiples of the
 * font size.
 */
const MIN_LOOP_WIDTH = 17;
const STORE_WIDTH = 6.6;
const STORE_LABEL_HEIGHT = 5.2;
const STORE_GAP = 2.4;
const MARGIN_PX = 24;

/**
 * Lays out one client group, one system, and an optional store. The layout does not depend on traffic. Returns
 * undefined for any other topology.
 */
export function layoutCallLoop(
  groups: readonly CallGroup[],
  viewport: GraphViewport,
): CallLoopLayout | undefined {
  const chain = chainOf(groups);
  if (chain === undefined) return undefined;
  const { clients, target, store } = chain;
  const { width, textSize } = viewport;
  const margin = width < textSize * 37 ? textSize * 0.7 : MARGIN_PX;
  const systemWidth = Math.min(250, Math.max(textSize * 9.5, width * 0.27));
  const storeWidth = store === undefined ? 0 : textSize * (STORE_WIDTH + STORE_GAP);
  const isShort = width - 2 * margin - systemWidth - storeWidth < textSize * MIN_LOOP_WIDTH;
  const listed = isShort ? store : undefined;
  const height = viewport.height - (listed === undefined ? 0 : textSize * 2.4);
  const [above, below] = [textSize * 2.9, textSize * 1.7];
  const maxFlowWidth = Math.min(54, Math.max(6, (height - above - below) * 0.3));
  const x1 = width - margin - (listed === undefined ? storeWidth : 0);
  const box = { x0: x1 - systemWidth, x1, y0: above, y1: above + maxFlowWidth };
  const systems = new Map([[target.name, box]]);
  if (store !== undefined && listed === undefined)
    systems.set(store.name, storeBox(box, viewport, width - margin));
  const loop = { x0: margin, x1: box.x0, y0: above, y1: height - below };
  return { loop: { clients, target: target.name, box: loop }, systems, listed, maxFlowWidth };
}

interface Chain {
  readonly clients: CallGroup;
  readonly target: CallGroup;
  readonly store: CallGroup | undefined;
}

function chainOf(groups: readonly CallGroup[]): Chain | undefined {
  const [clients, ...others] = groups.filter(({ kind }) => kind === "clients");
  const systems = groups.filter(({ kind }) => kind !== "clients" && kind !== "load-balancer");
  const target = systems.find(
    ({ name, kind }) => name === clients?.calls[0] && (kind === "service" || kind === "store"),
  );
  if (clients === undefined || target === undefined || others.length > 0 || systems.length > 2)
    return undefined;
  const store = systems.find((system) => system !== target);
  const isChain = store === undefined || (store.kind === "store" && target.calls.includes(store.name));
  return isChain ? { clients, target, store } : undefined;
}

/**
 * Returns the store's bounding box, vertically centered on the box of the system that calls the store. The store moves
 * up if its labels would not fit below it.
 */
function storeBox({ y0, y1 }: Box, { height, textSize }: GraphViewport, x1: number): Box {
  const free = height - STORE_LABEL_HEIGHT * textSize;
  const half = Math.max(textSize, Math.min(textSize * 2.5, height * 0.28, free / 2 - textSize * 0.6));
  const middle = Math.max(Math.min((y0 + y1) / 2, free - half), half + textSize * 0.6);
  return { x0: x1 - textSize * STORE_WIDTH, x1, y0: middle - half, y1: middle + half };
}
