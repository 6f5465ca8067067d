import { saveFile, saveText } from "../../../shared/browser/save-file.ts";

/** A chart's data, with the column names in the first row. */
export type Rows = readonly (readonly (string | number | undefined)[])[];

export async function downloadCsv(title: string, rows: Rows): Promise<void> {
  const { csvFormatRows } = await import("d3-dsv");
  const text = csvFormatRows(rows.map((row) => row.map((cell) => String(cell ?? ""))));
  saveText(`${fileNameOf(title)}.csv`, `${text}\n`);
}

/** The file has no style sheet, so these computed properties are copied into it. */
const PROPERTIES = [
  "fill",
  "fill-opacity",
  "stroke",
  "stroke-width",
  "stroke-dasharray",
  "stroke-linecap",
  "stroke-linejoin",
  "paint-order",
  "font-family",
  "font-size",
  "font-weight",
  "text-anchor",
];

/** Saves a chart as a self-contained SVG file with its title, in the current colors. */
export function downloadSvg(title: string, svg: SVGSVGElement): void {
  const copy = svg.cloneNode(true) as SVGSVGElement;
  const copies = copy.querySelectorAll("*");
  for (const [index, element] of svg.querySelectorAll("*").entries()) {
    const style = getComputedStyle(element);
    for (const name of PROPERTIES)
      // Some browsers expand `url(#id)` to the address of the page.
      copies[index]!.setAttribute(
        name,
        style.getPropertyValue(name).replace(/^url\("?[^#]*(#[^")]*).*/, "url($1)"),
      );
  }
  for (const element of copy.querySelectorAll(".plot-head, .plot-cursor, .plot-target")) element.remove();
  const { width, height } = svg.getBoundingClientRect();
  const { color, fontFamily, fontSize } = getComputedStyle(svg);
  const titleHeight = 2 * Number.parseFloat(fontSize);
  const create = (tag: string, attributes: Record<string, string | number>): Element => {
    const element = document.createElementNS(svg.namespaceURI, tag);
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
    return element;
  };
  const box = { x: -8, y: -titleHeight, width: width + 16, height: height + titleHeight + 8 };
  const file = create("svg", { viewBox: Object.values(box).join(" "), width: box.width, height: box.height });
  const font = { "font-family": fontFamily, "font-size": fontSize, "font-weight": 600 };
  const heading = create("text", { y: -4, fill: color, ...font });
  heading.textContent = title;
  const paper = getComputedStyle(document.documentElement).backgroundColor;
  file.append(create("rect", { ...box, fill: paper }), heading, ...copy.childNodes);
  const text = new XMLSerializer().serializeToString(file);
  saveFile(`${fileNameOf(title)}.svg`, new Blob([text], { type: "image/svg+xml" }));
}

function fileNameOf(title: string): string {
  return (title.toLowerCase().match(/[a-z0-9]+/g) ?? ["chart"]).join("-");
}
