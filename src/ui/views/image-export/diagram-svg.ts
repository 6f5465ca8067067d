import { drawDiagram } from "../diagram/drawing/draw.ts";
import { readPalette, type Patterns } from "../diagram/drawing/palette.ts";
import { sceneOf } from "../diagram/build-scene.ts";
import type { Side } from "../../run/state/sides.ts";
import type { Drawing } from "./arrange.ts";
import { SvgContext, SvgPath } from "./svg-context.ts";
import { element } from "../../../base/index.ts";

/**
 * Creates the diagram's fill patterns as SVG definitions. IDs are derived from the parameters, so each pattern is
 * defined once.
 */
class SvgPatterns implements Patterns {
  readonly #definitions = new Map<string, string>();
  readonly #prefix: string;

  /** @param prefix - Prefix for all element IDs. */
  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /**
   * Defines a fill pattern of diagonal lines that rise to the right. Adjacent lines are `pitch` pixels apart, measured
   * horizontally.
   */
  hatch(color: string, pitch: number, width: number): string {
    const lines = [-pitch, 0, pitch]
      .map((shift) => `M${shift - 1} ${pitch + 1}L${shift + pitch + 1} -1`)
      .join("");
    return this.#add(
      `hatch-${pitch}-${width}`,
      color,
      pitch,
      element("path", { d: lines, stroke: color, "stroke-width": String(width), fill: "none" }),
    );
  }

  dots(color: string, pitch: number): string {
    const d = `M0 0h1v1h-1zM${pitch / 2} ${pitch / 2}h1v1h-1z`;
    return this.#add(`dots-${pitch}`, color, pitch, element("path", { d, fill: color }));
  }

  toSvg(): string {
    return `<defs>${[...this.#definitions.values()].join("")}</defs>`;
  }

  #add(name: string, color: string, pitch: number, content: string): string {
    const id = `${this.#prefix}${name}-${color}`.replaceAll(/[^\w]+/g, "-");
    const size = String(pitch);
    const attributes = { id, width: size, height: size, patternUnits: "userSpaceOnUse" };
    this.#definitions.set(id, element("pattern", attributes, content));
    return `url(#${id})`;
  }
}

/** Image size in pixels if the diagram is not on screen. */
const DEFAULT_SIZE = { width: 1_200, height: 420 };

/** Current layout settings of the UI. */
export interface Layout {
  readonly isPhone: boolean;
  readonly textSize: number;
}

/**
 * Renders a run's space-time diagram as SVG by running the canvas drawing code against a recording context.
 *
 * @param canvas - The on-screen canvas, if any, which determines the size.
 * @param prefix - Prefix for all element IDs.
 */
export function renderDiagramSvg(
  side: Side,
  canvas: Element | undefined,
  { isPhone, textSize }: Layout,
  prefix: string,
): Drawing | undefined {
  const { width, height } = sizeOf(canvas) ?? DEFAULT_SIZE;
  const patterns = new SvgPatterns(prefix);
  const recorder = new SvgContext(textMeasure(), prefix);
  // `SvgContext` implements the subset of the canvas API that `drawDiagram` documents.
  const context = recorder as unknown as CanvasRenderingContext2D;
  const palette = readPalette(patterns);
  const scene = sceneOf({ context, palette, width, height, isPhone, textSize }, side);
  if (scene === undefined) return undefined;
  drawDiagram({ ...scene, newPath: () => new SvgPath() as unknown as Path2D }, width, height);
  return { width, height, body: `${patterns.toSvg()}\n${recorder.toSvg()}` };
}

function sizeOf(
  canvas: Element | undefined,
): { readonly width: number; readonly height: number } | undefined {
  const box = canvas?.getBoundingClientRect();
  return box === undefined || box.width === 0 || box.height === 0 ? undefined : box;
}

function textMeasure(): (text: string, font: string) => number {
  const context = document.createElement("canvas").getContext("2d");
  return (text, font) => {
    if (context === null) return text.length * 7;
    context.font = font;
    return context.measureText(text).width;
  };
}
