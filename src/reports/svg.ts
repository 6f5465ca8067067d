/** The marks and the frame that the figures of reports share. */
import { element, escapeText, svgDocument } from "../base/index.ts";
import { TONE_COLORS, type Tone } from "../session/index.ts";

/** A generous estimate for the 12 px font. */
const CHARACTER_WIDTH = 6.6;
const BACKGROUND = ["#fcfbf8", "#141416"] as const;

/** Returns an SVG document that follows the reader's light or dark scheme. Sizes are in pixels. */
export function figureSvg(title: string, width: number, height: number, marks: readonly string[]): string {
  const colors = (scheme: 0 | 1): string =>
    Object.entries(TONE_COLORS)
      .map(([tone, values]) => `.${tone}{color:${values[scheme]}}`)
      .join("") + `text{fill:${TONE_COLORS.ink[scheme]}}svg>rect,.paper{fill:${BACKGROUND[scheme]}}`;
  const styles = [
    "text{font:12px system-ui,sans-serif}.title{font-size:14px}.title,.strong{font-weight:600}.quiet{opacity:.7}",
    ".middle{text-anchor:middle}.end{text-anchor:end}path{stroke-linecap:round;stroke-linejoin:round}",
    `${colors(0)}@media(prefers-color-scheme:dark){${colors(1)}}`,
  ];
  const size = { width: Math.ceil(width), height: Math.ceil(height) };
  return svgDocument({ ...size, background: BACKGROUND[0], title, body: marks.join("\n") }, styles.join(""));
}

export function widthOf(label: string): number {
  return Math.ceil(label.length * CHARACTER_WIDTH);
}

/** Breaks a label after spaces and hyphens into lines of at most `width` pixels. An ellipsis marks what is cut off. */
export function wrap(label: string, width: number, maxLines: number): string[] {
  const length = Math.max(2, Math.floor(width / CHARACTER_WIDTH));
  const pattern = new RegExp(`(?! )(?:.{1,${length}}(?:$|(?= )|(?<=-))|.{${length}})`, "gu");
  const lines = Array.from(label.matchAll(pattern));
  return lines
    .slice(0, maxLines)
    .map(({ 0: line, index }, at) =>
      at === maxLines - 1 && lines.length > maxLines ? `${label.slice(index, index + length - 1)}…` : line,
    );
}

/** @param className - Any of `title`, `strong`, `quiet`, `middle` and `end`. */
export function text(x: number, y: number, content: string, className?: string): string {
  const position = { x: x.toFixed(1), y: y.toFixed(1) };
  return element("text", { ...position, ...(className && { class: className }) }, escapeText(content));
}

/** Returns the path of a rectangle. */
export function box(x: number, y: number, width: number, height: number): string {
  return `M${x.toFixed(1)} ${y.toFixed(1)}h${width.toFixed(1)}v${height}h-${width.toFixed(1)}z`;
}

export function fill(tone: Tone, d: string, opacity: number): string {
  return element("path", { class: tone, fill: "currentColor", opacity: String(opacity), d });
}

/** Covers a shape with the background color. */
export function erase(d: string): string {
  return element("path", { class: "paper", d });
}

export function stroke(tone: Tone, d: string, width: number, dash = "none"): string {
  const style = { "stroke-width": String(width), "stroke-dasharray": dash };
  return element("path", { class: tone, fill: "none", stroke: "currentColor", ...style, d });
}
