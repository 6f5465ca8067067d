import { scaleLinear } from "d3";
import type { SampleMean } from "../../experiments/index.ts";
import { DASH_ARRAYS, type Tone } from "../../session/index.ts";
import { figureSvg, fill, stroke, text, widthOf } from "../svg.ts";

/** Labeled estimates of two quantities. */
export interface ScatterPlot {
  readonly title: string;
  readonly x: ScatterAxis;
  readonly y: ScatterAxis;
  readonly points: readonly {
    readonly label: string;
    readonly x: SampleMean;
    readonly y: SampleMean;
    readonly tone: Tone;
    readonly isHollow: boolean;
    readonly isSquare: boolean;
  }[];
}

interface ScatterAxis {
  readonly title: string;
  /** Such as "lower is better". It is omitted if there is no space for it. */
  readonly direction: string;
  readonly domain: readonly [min: number, max: number];
  readonly format: (value: number) => string;
  readonly limit?: number | undefined;
}

/** Returns an SVG document. A label is omitted if there is no space for it. */
export function drawScatter(plot: ScatterPlot, width = 720): string {
  const [top, bottom, right] = [44, 264, width - 28];
  const y = scaleLinear(plot.y.domain, [bottom, top]);
  const left = 20 + Math.max(...y.ticks(4).map((tick) => widthOf(plot.y.format(tick))));
  const x = scaleLinear(plot.x.domain, [left + 8, right]);
  const span = (
    scale: (value: number) => number,
    { value, low = value, high = value }: SampleMean,
  ): string[] => [low, high, value].map((end) => scale(end).toFixed(1));
  const marks = plot.points.flatMap(({ tone, isHollow, isSquare, ...point }) => {
    const [[x0, x1, cx], [y0, y1, cy]] = [span(x, point.x), span(y, point.y)] as [string[], string[]];
    const shape = `M${cx!} ${cy!}${isSquare ? "m-5-5h10v10h-10z" : "m-5 0a5 5 0 1 0 10 0a5 5 0 1 0-10 0"}`;
    const bars = stroke(tone, `M${x0!} ${cy!}H${x1!}M${cx!} ${y0!}V${y1!}`, 1);
    return [bars, stroke(tone, shape, 1.5), ...(isHollow ? [] : [fill(tone, shape, 1)])];
  });
  const taken = plot.points.map((point) => ({
    left: x(point.x.value) - 6,
    y: y(point.y.value) + 4,
    width: 12,
  }));
  const labels = plot.points.flatMap(({ label, ...point }) => {
    const [cx, cy, size] = [x(point.x.value), y(point.y.value), widthOf(label)];
    const spot = [-8, 4, 17, -22, 31, -36, 45]
      .flatMap((dy) => [cx + 9, cx - 9 - size].map((start) => ({ left: start, y: cy + dy, width: size })))
      .find(
        (one) =>
          one.left > left &&
          one.left + size < width &&
          one.y > top - 14 &&
          one.y < bottom &&
          taken.every(
            (other) =>
              Math.abs(other.y - one.y) >= 12 ||
              other.left > one.left + size ||
              one.left > other.left + other.width,
          ),
      );
    if (spot === undefined) return [];
    taken.push(spot);
    const end = spot.left > cx ? spot.left - 2 : spot.left + size + 2;
    const leader =
      Math.abs(spot.y - cy) > 20
        ? [
            stroke(
              "muted",
              `M${cx.toFixed(1)} ${cy.toFixed(1)}L${end.toFixed(1)} ${(spot.y - 4).toFixed(1)}`,
              0.6,
            ),
          ]
        : [];
    return [
      ...leader,
      spot.left > cx ? text(spot.left, spot.y, label) : text(spot.left + size, spot.y, label, "end"),
    ];
  });
  const limits = [
    ...(plot.x.limit === undefined ? [] : [`M${x(plot.x.limit).toFixed(1)} ${top}V${bottom}`]),
    ...(plot.y.limit === undefined ? [] : [`M${left} ${y(plot.y.limit).toFixed(1)}H${right}`]),
  ];
  const titleOf = ({ title, direction }: ScatterAxis): string => {
    const full = `${title}, ${direction}`;
    const length = Math.floor((title.length * (width - 24)) / widthOf(title));
    if (widthOf(full) <= width - 16) return full;
    return title.length <= length ? title : `${title.slice(0, length - 1)}…`;
  };
  const body = [
    text(8, 20, titleOf(plot.y)),
    ...y
      .ticks(4)
      .flatMap((tick) => [
        stroke("muted", `M${left} ${y(tick).toFixed(1)}H${right}`, 0.4),
        text(left - 8, y(tick) + 4, plot.y.format(tick), "end"),
      ]),
    ...x
      .ticks(width < 500 ? 3 : 5)
      .flatMap((tick) => [
        stroke("muted", `M${x(tick).toFixed(1)} ${bottom}v4`, 1),
        text(x(tick), bottom + 20, plot.x.format(tick), "middle"),
      ]),
    text(width - 8, bottom + 42, titleOf(plot.x), "end"),
    ...limits.map((d) => stroke("ink", d, 1, DASH_ARRAYS.dashed)),
    ...marks,
    ...labels,
  ];
  return figureSvg(plot.title, width, bottom + 54, body);
}
