import { drawDiagram } from "../diagram/drawing/draw.ts";
import { readPalette } from "../diagram/drawing/palette.ts";
import { sceneOf } from "../diagram/build-scene.ts";
import type { Side } from "../../run/state/sides.ts";
import type { Drawing } from "./arrange.ts";
import { SvgContext, SvgPath } from "./svg-context.ts";
import { element } from "../../../base/index.ts";

/** Image size in pixels if the diagram is not on screen. */
const DEFAULT_SIZE = { width: 1_200, height: 420 };

/**
 * Renders a run's space-time diagram as SVG by running the canvas drawing code against a recording context.
 *
 * @param canvas - The on-screen canvas, if any, which determines the size.
 * @param prefix - Prefix for all element IDs.
 */
export function renderDiagramSvg(
  side: Side,
  canvas: Element | undefined,
  isPhone: boolean,
  prefix: string,
): Drawing | undefined {
  const box = canvas?.getBoundingClientRect();
  const { width, height } = box === undefined || box.width === 0 || box.height === 0 ? DEFAULT_SIZE : box;
  const measure = textMeasure();
  const recorder = new SvgContext(measure, prefix);
  const patterns: string[] = [];
  const palette = readPalette((pitch, draw) => {
    const [id, size, tile] = [`${prefix}pattern-${patterns.length}`, String(pitch), new SvgContext(measure)];
    draw(asCanvas(tile));
    patterns.push(
      element("pattern", { id, width: size, height: size, patternUnits: "userSpaceOnUse" }, tile.toSvg()),
    );
    return `url(#${id})`;
  });
  const scene = sceneOf({ context: asCanvas(recorder), palette, width, height, isPhone }, side);
  if (scene === undefined) return undefined;
  drawDiagram({ ...scene, newPath: () => new SvgPath() as unknown as Path2D }, width, height);
  return { width, height, body: `<defs>${patterns.join("")}</defs>\n${recorder.toSvg()}` };
}

/** `SvgContext` implements the subset of the canvas API that `drawDiagram` documents. */
const asCanvas = (context: SvgContext): CanvasRenderingContext2D =>
  context as unknown as CanvasRenderingContext2D;

function textMeasure(): (text: string, font: string) => number {
  const context = document.createElement("canvas").getContext("2d");
  return (text, font) => {
    if (context === null) return text.length * 7;
    context.font = font;
    return context.measureText(text).width;
  };
}
