import { basename } from "node:path";
import { element, escapeText, formatPercent, shorten, svgDocument } from "../../../base/index.ts";
import { formatThousands } from "../../output/print.ts";

/** One series of the chart: the hit ratio, from 0 to 1, for each capacity. */
export interface HitRatios {
  readonly name: string;
  readonly ratios: readonly number[];
}

/** Position and size of the plot area, in pixels. The margins hold the labels. */
const PLOT = { left: 56, top: 56, width: 560, height: 360 };
const SIZE = { width: 820, height: 470 };
const LABEL_WIDTH = 60;
/** Height of a legend row and length of its line sample, in pixels. */
const LEGEND = { height: 18, line: 24 };

/**
 * Series colors for light and dark backgrounds, each with a contrast ratio of at least 4.5:1. Additional series reuse
 * the colors with dashed lines.
 */
const COLORS = [
  ["#0072b2", "#56a8e4"],
  ["#a84300", "#f59a62"],
  ["#00704f", "#45cfa4"],
  ["#8e3a74", "#e0a0c8"],
  ["#1d1c19", "#eceae4"],
  ["#6b6200", "#e6dc62"],
] as const;

/**
 * Renders hit ratio by cache capacity, on a logarithmic axis, as an SVG document that follows the viewer's light or
 * dark color scheme.
 */
export function hitRatioChart(
  file: string,
  capacities: readonly number[],
  lines: readonly HitRatios[],
): string {
  const name = shorten(basename(file));
  const highest = Math.max(0.1, Math.ceil(10 * Math.max(...lines.flatMap(({ ratios }) => ratios))) / 10);
  const [first, last] = [Math.log(capacities[0]!), Math.log(capacities.at(-1)!)];
  const x = capacities.map((size) =>
    first === last ? PLOT.width / 2 : (PLOT.width * (Math.log(size) - first)) / (last - first),
  );
  const y = (ratio: number): number => PLOT.height * (1 - ratio / highest);
  const drawn = lines.map((line, index) => {
    const points = line.ratios.map((ratio, at) => [x[at]!, y(ratio)] as const);
    return drawLine(line.name, index, points, rankOf(line, lines));
  });
  return svgDocument(
    {
      ...SIZE,
      background: "#fcfbf8",
      title: `Hit ratio over cache size for ${name}. ${altText(capacities, lines)}`,
      body: [
        text(PLOT.left, 26, `Hit ratio over cache size: ${name}`, "title"),
        `<g transform="translate(${PLOT.left} ${PLOT.top})">`,
        ...gridLines(highest, y),
        ...sizeLabels(capacities, x),
        text(PLOT.width / 2, PLOT.height + 42, "entries", "size"),
        ...drawn,
        "</g>",
      ].join("\n"),
    },
    styles(),
  );
}

/** Returns alternative text for the chart, naming the best policy for each capacity. */
function altText(capacities: readonly number[], lines: readonly HitRatios[]): string {
  const best = capacities.map((size, at) => {
    const top = lines.reduce((one, other) => (other.ratios[at]! > one.ratios[at]! ? other : one));
    return `${formatThousands(size)}: ${top.name}, ${formatPercent(top.ratios[at]!, 0)}`;
  });
  return `The best policy by number of entries: ${best.join("; ")}.`;
}

/** Returns the x-axis labels, omitting any that would overlap the previous one. */
function sizeLabels(capacities: readonly number[], x: readonly number[]): string[] {
  let nextFreeX = -Infinity;
  return capacities.flatMap((size, at) => {
    if (x[at]! < nextFreeX) return [];
    nextFreeX = x[at]! + LABEL_WIDTH;
    return [text(x[at]!, PLOT.height + 20, formatThousands(size), "size")];
  });
}

function gridLines(highest: number, y: (ratio: number) => number): string[] {
  const step = highest > 0.5 ? 0.2 : 0.1;
  const count = Math.floor(highest / step + 0.001);
  return Array.from({ length: count + 1 }, (_, index) => index * step).flatMap((ratio) => [
    `<path class="grid" d="M0 ${round(y(ratio))}H${PLOT.width}"/>`,
    text(-8, y(ratio) + 4, formatPercent(ratio, 0), "ratio"),
  ]);
}

/** Returns the legend row of a series. Series with higher hit ratios come first. */
function rankOf(line: HitRatios, lines: readonly HitRatios[]): number {
  const height = ({ ratios }: HitRatios): number => ratios.reduce((sum, ratio) => sum + ratio, 0);
  return lines.toSorted((one, other) => height(other) - height(one)).indexOf(line);
}

function drawLine(
  name: string,
  index: number,
  points: readonly (readonly [x: number, y: number])[],
  row: number,
): string {
  const coordinates = points.map(([x, y]) => `${round(x)} ${round(y)}`);
  const [legendX, legendY] = [PLOT.width + 20, row * LEGEND.height];
  return [
    `<g class="c${index % COLORS.length}${index < COLORS.length ? "" : " again"}">`,
    `<path d="M${coordinates.join("L")}M${legendX} ${legendY}h${LEGEND.line}"/>`,
    ...points.map(([x, y]) => `<circle cx="${round(x)}" cy="${round(y)}" r="2.5"/>`),
    text(legendX + LEGEND.line + 6, legendY + 4, name, "name"),
    "</g>",
  ].join("");
}

function styles(): string {
  const scheme = (at: 0 | 1, titleColor: string, textColor: string, grid: string): string =>
    [
      `text{fill:${textColor}}.title{fill:${titleColor}}.grid{stroke:${grid}}`,
      ...COLORS.map(
        (color, index) =>
          `.c${index}{stroke:${color[at]}}.c${index} text,.c${index} circle{fill:${color[at]}}`,
      ),
    ].join("");
  return [
    "text{font:12px system-ui,sans-serif;stroke:none}.title{font-size:15px;font-weight:600}",
    ".size{text-anchor:middle}.ratio{text-anchor:end}path{fill:none;stroke-width:1.75}circle{stroke:none}",
    ".grid{stroke-width:1}.again{stroke-dasharray:6 3}",
    scheme(0, "#1d1c19", "#55524a", "#e4e0d7"),
    `@media(prefers-color-scheme:dark){svg>rect{fill:#141416}${scheme(1, "#eceae4", "#b6b2a9", "#2c2c30")}}`,
  ].join("");
}

function text(x: number, y: number, content: string, name: string): string {
  return element("text", { x: String(round(x)), y: String(round(y)), class: name }, escapeText(content));
}

function round(px: number): number {
  return Math.round(10 * px) / 10;
}
