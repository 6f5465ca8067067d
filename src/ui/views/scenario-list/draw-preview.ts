import { scaleLinear } from "d3";
import { drawDensity } from "../diagram/drawing/draw-density.ts";
import { drawFaults } from "../diagram/drawing/draw-faults.ts";
import { drawAxis, drawLaneNames } from "../diagram/drawing/draw-labels.ts";
import { drawLanes } from "../diagram/drawing/draw-lanes.ts";
import { drawMessages } from "../diagram/drawing/draw-messages.ts";
import { drawOperations } from "../diagram/drawing/draw-operations.ts";
import { layoutLanes } from "../diagram/lanes.ts";
import { paletteFor } from "../diagram/drawing/palette.ts";
import { nameColumnWidth } from "../diagram/name-column.ts";
import type { Scene } from "../diagram/scene.ts";
import { groupsOf } from "../../run/data/groups.ts";
import type { PreviewRun } from "./preview-engine.ts";

/** Labels are abbreviated below this width, in pixels. */
const NARROW = 560;

interface Surface {
  readonly width: number;
  readonly height: number;
  /** Whether to draw names, roles, and an axis. A small preview has only marks. */
  readonly isLarge: boolean;
  /** Theme key, used to look up colors. */
  readonly theme: string;
  readonly textSize: number;
}

/** Draws a static space-time diagram of a fixed time window. */
export function drawPreview(context: CanvasRenderingContext2D, run: PreviewRun, surface: Surface): void {
  const { width, height, isLarge, textSize } = surface;
  const { info, data, fromUs, toUs } = run;
  const isNarrow = width < NARROW;
  // With several systems, leave space for system names next to the node names.
  const left =
    groupsOf(info.nodes).length > 0 || textSize > 12
      ? nameColumnWidth(info.nodes, textSize, isNarrow, width)
      : isNarrow
        ? 34
        : 44;
  const plot = isLarge
    ? {
        left,
        right: width - (isNarrow ? 7 : 11.5) * textSize,
        top: textSize + 8,
        bottom: height - textSize * 2,
      }
    : { left: 0, right: width, top: 2, bottom: height - 2 };
  const nodes = isLarge ? info.nodes : info.nodes.filter((node) => node.kind === "replica");
  const lanes = layoutLanes(
    nodes,
    data.faults.spans.find((span) => span.groups !== undefined),
    plot.top,
    plot.bottom,
  );
  const laneOf: Scene["laneOf"][number][] = [];
  for (const lane of lanes) laneOf[lane.node] = lane;
  const last = Math.min(data.columns.lastAt(toUs), data.columns.length - 1);
  const palette = paletteFor(context, surface.theme);
  const scene: Scene = {
    context,
    palette: isLarge ? palette : { ...palette, lane: 5, line: 1.1 },
    info,
    data,
    lanes,
    laneOf,
    x: scaleLinear([fromUs, toUs], [plot.left, plot.right]),
    plot,
    fromUs,
    toUs,
    nowUs: toUs,
    event: last,
    seenUs: toUs,
    seenEvent: last,
    selected: -1,
    hovered: -1,
    cone: undefined,
    textSize,
    isPhone: !isLarge || isNarrow,
    hits: [],
  };
  context.clearRect(0, 0, width, height);
  if (isLarge) drawAxis(scene);
  context.save();
  context.beginPath();
  context.rect(plot.left, 0, plot.right - plot.left, height);
  context.clip();
  drawDensity(scene);
  drawFaults(scene);
  drawLanes(scene);
  drawMessages(scene);
  if (isLarge) drawOperations(scene);
  context.restore();
  if (isLarge) drawLaneNames(scene);
}
