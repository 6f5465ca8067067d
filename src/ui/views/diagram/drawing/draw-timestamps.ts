import { isDrop } from "../../../../session/index.ts";
import { densityOpacity } from "./draw-density.ts";
import type { Lane } from "../lanes.ts";
import { font, visibleRecords, type Scene } from "../scene.ts";

/** With more visible events than this, only the selected event is labeled. */
const MAX_EVENTS = 600;
/** Gap between two labels, in pixels. */
const GAP = 6;
/** Offset from an event to its label, in pixels. */
const LABEL_OFFSET = 5;
/**
 * Offset from the selected event to its label, in pixels. It places the label outside the ring that marks the
 * selection.
 */
const RING = 13;
/** Time budget per frame for computing vector timestamps. The rest are drawn in a later frame. */
const BUDGET_MS = 6;

/**
 * Labels events with their logical timestamps if few enough are visible, skipping labels that would overlap. Always
 * labels the selected event.
 *
 * Returns false if labeling took longer than `BUDGET_MS` and stopped early. The caller should then draw another frame.
 */
export function drawTimestamps(scene: Scene): boolean {
  if (scene.timestampOf === undefined) return true;
  scene.context.font = font(scene);
  scene.context.textAlign = "left";
  const selected = drawSelected(scene);
  return densityOpacity(scene) > 0 || drawOthers(scene, selected);
}

/** Extent of the selected event's label. */
interface LabelExtent {
  readonly node: number;
  readonly from: number;
  readonly to: number;
}

function drawSelected(scene: Scene): LabelExtent | undefined {
  const { selected, data, plot } = scene;
  const atUs = data.columns.timeUs[selected];
  if (selected < 0 || atUs === undefined || atUs < scene.fromUs || atUs > scene.toUs) return undefined;
  const lane = laneOf(scene, selected);
  const text = scene.timestampOf?.(selected) ?? "";
  if (lane === undefined || text === "") return undefined;
  const { width } = scene.context.measureText(text);
  const at = scene.x(atUs);
  const from = at + RING + width < plot.right ? at + RING : Math.max(plot.left, at - RING - width);
  putLabel(scene, text, [from, width], lane.y - 5, true);
  return { node: lane.node, from, to: from + width };
}

function drawOthers(scene: Scene, selected: LabelExtent | undefined): boolean {
  const { data, plot } = scene;
  const { columns } = data;
  const [first, last] = visibleRecords(scene);
  if (last - first > MAX_EVENTS) return true;
  const ends = new Map<number, number>();
  const endMs = performance.now() + BUDGET_MS;
  for (let event = first; event <= last; event++) {
    const lane = laneOf(scene, event);
    const at = scene.x(columns.timeUs[event]!);
    if (event === scene.selected || lane === undefined) continue;
    const free = (ends.get(lane.node) ?? plot.left) + GAP;
    if (at + LABEL_OFFSET < free) continue;
    if (performance.now() > endMs) return false;
    const text = scene.timestampOf?.(event) ?? "";
    const { width } = scene.context.measureText(text);
    // Near the right edge of the plot, put the label to the left of its event. Omitting it would leave the newest
    // event, which the inspector describes, without a label.
    const from = at + LABEL_OFFSET + width <= plot.right ? at + LABEL_OFFSET : at - LABEL_OFFSET - width;
    const isTaken =
      selected?.node === lane.node && from < selected.to + GAP && from + width > selected.from - GAP;
    if (text === "" || isTaken || from < free) continue;
    ends.set(lane.node, from + width);
    putLabel(scene, text, [from, width], lane.y - 5, false);
  }
  return true;
}

/** Returns the lane on which an event is labeled, if any. */
function laneOf(scene: Scene, event: number): Lane | undefined {
  const { columns } = scene.data;
  const lane = scene.laneOf[columns.node[event]!];
  return isDrop(columns.kind[event]!) || lane === undefined || lane.height < scene.textSize
    ? undefined
    : lane;
}

/** Draws a label on an opaque background so that no band or line obscures its digits. */
function putLabel(
  { context, palette, textSize }: Scene,
  text: string,
  [x, width]: readonly [number, number],
  y: number,
  isSelected: boolean,
): void {
  context.fillStyle = palette.paper;
  context.fillRect(x - 2, y - textSize + 1, width + 4, textSize + 2);
  context.fillStyle = isSelected ? palette.accent : palette.ink2;
  context.fillText(text, x, y);
}
