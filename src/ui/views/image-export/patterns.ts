import type { Patterns } from "../diagram/drawing/palette.ts";
import { element } from "../../../base/index.ts";

/**
 * Creates the diagram's fill patterns as SVG definitions. IDs are derived from the parameters, so each pattern is
 * defined once.
 */
export class SvgPatterns implements Patterns {
  readonly #definitions = new Map<string, string>();
  readonly #prefix: string;

  /** @param prefix - Prefix for all element IDs. */
  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /** Defines a pattern of lines that rise to the right, `pitch` pixels apart along the tile's edge. */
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
