import { createStore } from "zustand";
import { runName, type RunInfo } from "../../../session/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import type { Side } from "../../run/state/sides.ts";
import { arrange, type Drawing } from "./arrange.ts";
import { element, escapeText, svgDocument, type SvgImage } from "../../../base/index.ts";
import { comparedPlayhead } from "../../run/state/difference-store.ts";
import { useCompared } from "../../run/state/run-store.ts";
import { copySvg } from "./copy-svg.ts";
import { drawDiagram } from "../diagram/drawing/draw.ts";
import { readPalette } from "../diagram/drawing/palette.ts";
import { sceneOf } from "../diagram/build-scene.ts";
import { SvgContext, SvgPath } from "./svg-context.ts";

export type ImageSubject = "topology" | "diagram";
export type ImageFormat = "svg" | "png";

export interface ImageFile {
  readonly name: string;
  readonly content: Blob;
}

/** The run to export and the current UI layout. */
export interface ExportSource {
  readonly side: Side;
  readonly isPhone: boolean;
}

/** Margin around the drawing, and space below it for the caption. */
const MARGIN_PX = 16;
const CAPTION_PX = 24;
/** ID prefixes that prevent collisions between two runs in one image. */
const PREFIXES = ["a-", "b-"] as const;

/** Exports a view as an image in the current theme. Returns undefined if the view is not displayed. */
export async function exportImage(
  subject: ImageSubject,
  format: ImageFormat,
  { side, isPhone }: ExportSource,
): Promise<ImageFile | undefined> {
  const sides = sidesToExport(side);
  const canvases = document.querySelectorAll(".space-time canvas");
  const drawings =
    subject === "topology"
      ? topologies(sides.length)
      : sides.flatMap((one, at) => renderDiagramSvg(one, canvases[at], isPhone, PREFIXES[at]!) ?? []);
  const style = { fill: token("ink-2"), style: `font: 600 12px ${token("sans")}` };
  const drawing = arrange(drawings, sideNames(sides), subject === "topology" ? "row" : "column", style);
  const { info } = side.run.getState();
  if (drawing === undefined || info === undefined) return undefined;
  const { timeUs } = side.playhead.getState();
  // The branches and seeds of two compared runs already appear above their drawings.
  const caption = drawings.length > 1 ? `${info.title}, ${formatSeconds(timeUs)} s` : captionOf(info, timeUs);
  const image = addFrame(drawing, caption);
  const svg = (styles?: string): string => svgDocument(image, styles);
  const content = format === "png" ? await toPng(svg, image) : new Blob([svg()], { type: "image/svg+xml" });
  return { name: `${runName(info.fileName, info.seed)}.${subject}.${format}`, content };
}

/** Renders the displayed topology views, with run A first. */
function topologies(maxCount: number): Drawing[] {
  const shown = [...document.querySelectorAll("svg.topology-drawing")].slice(0, maxCount);
  return shown.flatMap((topology, index) => copySvg(topology, PREFIXES[index]) ?? []);
}

/** Returns a caption with the scenario, seed, branch and time, which are enough to reproduce the image. */
function captionOf({ title, seed, branch, branches }: RunInfo, timeUs: number): string {
  const name = branch === 0 ? undefined : branches.find(({ id }) => id === branch)?.name;
  return [title, `seed ${seed}`, name, `${formatSeconds(timeUs)} s`]
    .filter((part) => part !== undefined)
    .join(", ");
}

function addFrame({ width, height, body }: Drawing, caption: string): SvgImage {
  const [left, baseline] = [String(MARGIN_PX), String(Math.ceil(height) + MARGIN_PX + CAPTION_PX)];
  const style = `font: 400 12px ${token("sans")}`;
  const line = element("text", { x: left, y: baseline, fill: token("ink-3"), style }, escapeText(caption));
  return {
    width: Math.ceil(width) + 2 * MARGIN_PX,
    height: Math.ceil(height) + 2 * MARGIN_PX + CAPTION_PX,
    background: token("paper"),
    title: caption,
    body: `<g transform="translate(${MARGIN_PX} ${MARGIN_PX})">${body}</g>\n${line}`,
  };
}

function token(name: string): string {
  return getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();
}

/**
 * Returns the runs to include in the image: the current run and, during a comparison, the run that it is compared with.
 * Both are positioned at the current playback time.
 */
function sidesToExport(page: Side): readonly Side[] {
  if (useCompared.getState().info === undefined) return [page];
  const other: Side = {
    isMain: false,
    run: useCompared,
    playhead: createStore(comparedPlayhead),
    selection: createStore(() => ({ selection: { kind: "none" } as const, hovered: -1 })),
  };
  return [page, other];
}

/** Returns a label for each run, such as `A main, seed 42`. */
function sideNames(sides: readonly Side[]): string[] {
  return sides.map(({ run }, index) => {
    const { info } = run.getState();
    const branch = info?.branches.find(({ id }) => id === info.branch)?.name ?? "";
    return `${index === 0 ? "A" : "B"} ${branch}, seed ${info?.seed ?? ""}`;
  });
}

/** Image pixels per CSS pixel, so that the image stays sharp on a projector and in print. */
const SCALE = 2;

/** Rasterizes an SVG to PNG. Embeds the UI font first, because an SVG image cannot load external fonts. */
async function toPng(
  svg: (styles: string) => string,
  size: { readonly width: number; readonly height: number },
): Promise<Blob> {
  const image = new Image();
  image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg(await fontFaces()))}`;
  await image.decode();
  const canvas = document.createElement("canvas");
  canvas.width = size.width * SCALE;
  canvas.height = size.height * SCALE;
  const context = canvas.getContext("2d");
  if (context === null) throw new Error("this browser does not support canvas drawing");
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  return new Promise((resolve, reject) => {
    canvas.toBlob((blob) => (blob === null ? reject(new Error("the image is too large")) : resolve(blob)));
  });
}

/**
 * Returns a `@font-face` rule with the UI font as a data URL. Returns an empty string if the font is unavailable, so a
 * fallback font is used.
 */
async function fontFaces(): Promise<string> {
  const rule = [...document.styleSheets]
    .flatMap(facesOf)
    .find((face) => /^["']?Inter\b/.test(face.style.getPropertyValue("font-family")));
  const url = rule?.style.getPropertyValue("src").match(/url\("?([^")]+)"?\)/)?.[1];
  if (rule === undefined || url === undefined) return "";
  try {
    const file = await fetch(new URL(url, rule.parentStyleSheet?.href ?? location.href));
    const data = btoa(
      Array.from(new Uint8Array(await file.arrayBuffer()), (byte) => String.fromCharCode(byte)).join(""),
    );
    return `@font-face{font-family:Inter;font-weight:100 900;src:url(data:font/woff2;base64,${data})}`;
  } catch {
    return "";
  }
}

function facesOf(sheet: CSSStyleSheet): CSSFontFaceRule[] {
  try {
    return [...sheet.cssRules].filter((rule) => rule instanceof CSSFontFaceRule);
  } catch {
    // Style sheets injected by browser extensions are not readable.
    return [];
  }
}

/** Image size in pixels if the diagram is not on screen. */
const DEFAULT_SIZE = { width: 1_200, height: 420 };

/**
 * Renders a run's space-time diagram as SVG by running the canvas drawing code against a recording context.
 *
 * @param canvas - The on-screen canvas, if any, which determines the size.
 * @param prefix - Prefix for all element IDs.
 */
function renderDiagramSvg(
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
