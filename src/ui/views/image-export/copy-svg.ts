import { element, escapeText } from "../../../base/index.ts";
import type { Drawing } from "./arrange.ts";

/** Inherited SVG properties, which are written only where they differ from the parent's. */
const INHERITED = [
  "fill",
  "fill-opacity",
  "stroke",
  "stroke-width",
  "stroke-dasharray",
  "stroke-linecap",
  "stroke-linejoin",
  "stroke-opacity",
  "paint-order",
  "font-family",
  "font-size",
  "font-weight",
  "font-style",
  "letter-spacing",
  "text-anchor",
  "font-variant-numeric",
];

/** Attributes that mean nothing outside the page. */
const PAGE_ATTRIBUTE = /^(class|style|id|role|tabindex|opacity|aria-.*|data-.*)$/;
/** Definitions, which are copied where they are used, and the marks that follow the playhead or the pointer. */
const OMITTED = "defs, pattern, .plot-head, .plot-cursor";
const SHAPES = "path, line, rect, circle, ellipse, polygon, polyline";

type Styles = Readonly<Record<string, string>>;

/**
 * Copies a drawing on the page with its computed styles inlined. Returns undefined if it is not displayed.
 *
 * @param prefix - Prefix for all element IDs.
 */
export function copySvg(svg: Element, prefix = ""): Drawing | undefined {
  const { width, height } = svg.getBoundingClientRect();
  if (width === 0 || height === 0) return undefined;
  const patterns = new Map<string, string>();
  // Some browsers expand `url(#id)` to the address of the page.
  const withPatterns = (paint: string): string =>
    paint.replace(/url\("?[^"#]*#([^")]+)"?\)/, (_, id: string) => {
      const pattern = document.getElementById(id);
      if (pattern !== null)
        patterns.set(
          id,
          element("pattern", { id: prefix + id, ...attributesOf(pattern) }, contentOf(pattern, {})),
        );
      return `url(#${prefix}${id})`;
    });
  const contentOf = (from: Element, styles: Styles): string =>
    Array.from(from.childNodes, (child) =>
      child instanceof Element ? copyOf(child, styles) : escapeText(child.textContent ?? ""),
    ).join("");
  const copyOf = (from: Element, parentStyles: Styles): string => {
    const computed = getComputedStyle(from);
    const { display, visibility, opacity, transform, fill, stroke } = computed;
    if (from.matches(OMITTED) || display === "none" || visibility === "hidden" || opacity === "0") return "";
    const styles = Object.fromEntries(
      INHERITED.map((name) => [name, withPatterns(computed.getPropertyValue(name))]),
    );
    const content = contentOf(from, styles);
    // A shape without paint is a hit target.
    if (from.matches(SHAPES) ? isTransparent(fill) && isTransparent(stroke) : content === "") return "";
    const attributes = {
      ...(transform !== "none" && { transform }),
      ...attributesOf(from),
      ...Object.fromEntries(Object.entries(styles).filter(([name, value]) => value !== parentStyles[name])),
      ...(opacity !== "1" && { opacity }),
    };
    return element(from.localName, attributes, content);
  };
  const shapes = contentOf(svg, {});
  const edge = `<clipPath id="${prefix}edge"><path d="M0 0h${width}v${height}h${-width}z"/></clipPath>`;
  const defs = `<defs>${edge}${[...patterns.values()].join("")}</defs>`;
  return { width, height, body: `${defs}\n<g clip-path="url(#${prefix}edge)">${shapes}</g>` };
}

function attributesOf({ attributes }: Element): Styles {
  const own = [...attributes].filter(({ name }) => !PAGE_ATTRIBUTE.test(name) && !INHERITED.includes(name));
  return Object.fromEntries(own.map(({ name, value }) => [name, value]));
}

function isTransparent(paint: string): boolean {
  return paint === "none" || paint === "transparent" || /^rgba\(.*, 0\)$/.test(paint);
}
