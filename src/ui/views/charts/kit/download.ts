import { saveFile, saveText } from "../../../shared/browser/save-file.ts";
import { element, escapeText, svgDocument } from "../../../../base/index.ts";
import { copySvg } from "../../image-export/copy-svg.ts";

/** A chart's data, with the column names in the first row. */
export type Rows = readonly (readonly (string | number | undefined)[])[];

export async function downloadCsv(title: string, rows: Rows): Promise<void> {
  const { csvFormatRows } = await import("d3-dsv");
  const text = csvFormatRows(rows.map((row) => row.map((cell) => String(cell ?? ""))));
  saveText(`${fileNameOf(title)}.csv`, `${text}\n`);
}

/** Saves a chart as a self-contained SVG file with its title, in the current colors. */
export function downloadSvg(title: string, svg: SVGSVGElement): void {
  const { width, height, body } = copySvg(svg)!;
  const { color, fontFamily, fontSize } = getComputedStyle(svg);
  const titleHeight = 2 * Number.parseFloat(fontSize);
  const heading = element(
    "text",
    { y: "-4", fill: color, style: `font: 600 ${fontSize} ${fontFamily}` },
    escapeText(title),
  );
  const text = svgDocument({
    title,
    width: width + 16,
    height: height + titleHeight + 8,
    background: getComputedStyle(document.documentElement).backgroundColor,
    body: `<g transform="translate(8 ${titleHeight})">${heading}${body}</g>`,
  });
  saveFile(`${fileNameOf(title)}.svg`, new Blob([text], { type: "image/svg+xml" }));
}

function fileNameOf(title: string): string {
  return (title.toLowerCase().match(/[a-z0-9]+/g) ?? ["chart"]).join("-");
}
