import { element, escapeText } from "../../../base/index.ts";

/** An SVG fragment and its size in pixels. */
export interface Drawing {
  readonly width: number;
  readonly height: number;
  readonly body: string;
}

/** Space above each drawing for its name, and the gap between drawings. */
const NAME_PX = 24;
const GAP_PX = 16;

/** Arranges drawings in a row or column with their names. A single drawing is returned unchanged. */
export function arrange(
  drawings: readonly Drawing[],
  names: readonly string[],
  direction: "row" | "column",
  nameStyle: Readonly<Record<string, string>>,
): Drawing | undefined {
  if (drawings.length < 2) return drawings[0];
  let [x, y, width, height] = [0, 0, 0, 0];
  const bodies = drawings.map((drawing, index) => {
    const name = element("text", { x: "0", y: "14", ...nameStyle }, escapeText(names[index] ?? ""));
    const body = `<g transform="translate(${x} ${y})">${name}<g transform="translate(0 ${NAME_PX})">${drawing.body}</g></g>`;
    width = Math.max(width, x + drawing.width);
    height = Math.max(height, y + NAME_PX + drawing.height);
    if (direction === "row") x = width + GAP_PX;
    else y = height + GAP_PX;
    return body;
  });
  return { width, height, body: bodies.join("\n") };
}
