import { useEffect, useRef, useState, type ReactNode } from "react";
import { scaleLinear } from "d3";
import { fitCanvas } from "../../shared/components/fit-canvas.ts";
import { useSize } from "../../shared/browser/use-size.ts";
import { themeKey, useTheme } from "../../shared/theme/theme-store.ts";
import { acquirePreviewEngine, previewOf, type PreviewRun } from "./preview-engine.ts";
import type { GalleryEntry } from "./entries.ts";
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
import "./preview.css";

interface Props {
  readonly entry: GalleryEntry;
  readonly isLarge?: boolean;
  /**
   * Whether to preview the period just before the lesson pauses the run to ask its question. By default, the preview
   * shows the period around the first fault.
   */
  readonly beforeQuestion?: boolean;
  /** Called when the preview is ready. If set, the preview is computed even while offscreen, as printing requires. */
  readonly onReady?: () => void;
}

/**
 * Draws an excerpt of a scenario's run, computed when it scrolls into view. It is decorative and hidden from screen
 * readers.
 */
export function Preview({ entry, isLarge = false, beforeQuestion = false, onReady }: Props): ReactNode {
  const canvas = useRef<HTMLCanvasElement>(null);
  const run = usePreview(canvas, entry, beforeQuestion, onReady);
  const { width, height } = useSize(canvas);
  const theme = useTheme(themeKey);
  const textSize = useTheme(({ isProjector }) => (isProjector ? 20 : 12));
  useEffect(() => {
    const context = canvas.current?.getContext("2d") ?? null;
    if (context === null || width === 0 || run === undefined) return;
    fitCanvas(context, width, height);
    drawPreview(context, run, { width, height, isLarge, theme, textSize });
  }, [run, width, height, theme, textSize, isLarge]);
  return (
    <canvas
      ref={canvas}
      className={`preview ${isLarge ? "large" : ""} ${run === undefined ? "" : "drawn"}`}
      aria-hidden="true"
    />
  );
}

function usePreview(
  canvas: { current: HTMLCanvasElement | null },
  entry: GalleryEntry,
  beforeQuestion: boolean,
  onReady: (() => void) | undefined,
): PreviewRun | undefined {
  const [run, setRun] = useState<PreviewRun>();
  useEffect(() => {
    const element = canvas.current;
    if (element === null) return;
    let isMounted = true;
    const release = acquirePreviewEngine();
    const loadPreview = async (): Promise<void> => {
      const preview = await previewOf(entry, beforeQuestion, () => isMounted);
      if (!isMounted) return;
      setRun(preview);
      onReady?.();
    };
    const observer = new IntersectionObserver(
      ([intersection]) => {
        if (intersection?.isIntersecting !== true) return;
        observer.disconnect();
        void loadPreview();
      },
      { rootMargin: "200px" },
    );
    if (onReady === undefined) observer.observe(element);
    else void loadPreview();
    return () => {
      isMounted = false;
      observer.disconnect();
      release();
    };
  }, [canvas, entry, beforeQuestion, onReady]);
  return run;
}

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
function drawPreview(context: CanvasRenderingContext2D, run: PreviewRun, surface: Surface): void {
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
