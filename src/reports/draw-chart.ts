/** Draws the chart of a run as a standalone SVG file. The web app's charts measure the page, so they need a browser. */
import { area, curveLinear, curveStepAfter, scaleLinear, scaleSymlog, type ScaleLinear } from "d3";
import { formatNumber, groupDigits } from "../base/index.ts";
import {
  BAR_TONES,
  DASH_ARRAYS,
  lineStyleOf,
  type FaultMark,
  type History,
  type RunChart,
  type Series,
  type TimeSeries,
} from "../session/index.ts";
import { box, figureSvg, fill, stroke, text, widthOf } from "./svg.ts";

const WIDTH = 720;
const RIGHT = WIDTH - 24;
const TOP = 58;
const PLOT_HEIGHT = 170;
const LANE_HEIGHT = 44;
const LINE_HEIGHT = 18;
/** A limit above this multiple of the largest value is not drawn, because it would flatten the lines. */
const MAX_LIMIT_RATIO = 6;

type TimeUnit = readonly [name: string, us: number];
type Scale = ScaleLinear<number, number>;

/** The marks of a chart, and the legend that goes below its time axis. */
interface Plot {
  readonly x: Scale;
  readonly bottom: number;
  readonly marks: readonly string[];
  readonly legend: readonly { readonly label: string; readonly draw: (x: number, y: number) => string }[];
}

/**
 * Returns an SVG document that follows the reader's light or dark scheme.
 *
 * @param timeUnit - The name and length in microseconds of the unit of the time axis. Default: chosen by its range.
 */
export function drawChart(chart: RunChart, timeUnit?: TimeUnit): string {
  const { x, bottom, marks, legend } = "lanes" in chart ? plotHistory(chart) : plotSeries(chart);
  const title = "lanes" in chart ? chart.title : `${chart.title} (${chart.unit})`;
  let [left, y] = [16, bottom + 2.4 * LINE_HEIGHT];
  const keys = legend.flatMap(({ label, draw }) => {
    const width = 44 + widthOf(label);
    if (left + width > WIDTH) [left, y] = [16, y + LINE_HEIGHT];
    left += width;
    return [draw(left - width, y - 4), text(left - width + 28, y, label)];
  });
  const body = [text(16, 24, title, "title"), ...drawFaults(chart.faults, x, bottom), ...marks];
  return figureSvg(title, WIDTH, y + 14, [...body, ...drawTimeAxis(x, bottom, timeUnit), ...keys]);
}

function plotSeries(chart: TimeSeries & { readonly fromUs: number; readonly untilUs: number }): Plot {
  const { timesUs, limits = [], top = 0 } = chart;
  const all: Series[] = [
    ...chart.series.flatMap((one, index) => {
      const styled = { ...one, ...lineStyleOf(one, index) };
      return one.substitute
        ? [styled, { ...one.substitute, tone: styled.tone, dash: "dotted" as const }]
        : styled;
    }),
    ...limits.map(({ label, value }) => ({ label, values: timesUs.map(() => value), isLimit: true })),
  ].filter(({ values }) => values.some((value) => value !== undefined));
  const peak = Math.max(top, ...all.filter(({ isLimit }) => isLimit !== true).map(peakOf));
  const series = all.filter(
    (one) => peak === 0 || chart.isLogarithmic || peakOf(one) <= MAX_LIMIT_RATIO * peak,
  );
  const high = Math.max(peak, ...series.map(peakOf)) || 1;
  const bottom = TOP + PLOT_HEIGHT;
  const linear = scaleLinear([0, high], [bottom, TOP]).nice(4);
  const decades = Array.from({ length: Math.max(1, Math.ceil(Math.log10(high)) + 1) }, (_, at) => 10 ** at);
  const y = chart.isLogarithmic ? scaleSymlog([0, decades.at(-1)!], [bottom, TOP]) : linear;
  const ticks = (chart.isLogarithmic ? [0, ...decades] : linear.ticks(4)).map((value) => ({
    at: y(value),
    label: value >= 1_000 ? groupDigits(value) : formatNumber(value),
  }));
  const left = 24 + Math.max(...ticks.map(({ label }) => widthOf(label)));
  const x = scaleLinear([chart.fromUs, chart.untilUs], [left, RIGHT]).clamp(true);
  const lines = series.flatMap((one, index) => {
    const { tone, dash } = lineStyleOf(one, index);
    const shape = area<number>()
      .curve(one.isStepped === true ? curveStepAfter : curveLinear)
      .defined((at) => one.values[at] !== undefined)
      .x((at) => x(timesUs[at]!))
      .y0((at) => y(one.area?.from?.[at] ?? 0))
      .y1((at) => y(one.values[at]!))
      .digits(1);
    const points = Array.from(one.values.keys());
    return [
      ...(one.area === undefined ? [] : [fill(one.area.tone ?? tone, shape(points) ?? "", 0.2)]),
      stroke(tone, shape.lineY1().digits(1)(points) ?? "", 2, DASH_ARRAYS[dash]),
    ];
  });
  return {
    x,
    bottom,
    marks: [
      ...ticks.flatMap(({ at, label }) => [rule(left, at), text(left - 8, at + 4, label, "end")]),
      ...lines,
    ],
    legend: series.map((one, index) => {
      const { tone, dash } = lineStyleOf(one, index);
      return { label: one.label, draw: (at, row) => stroke(tone, `M${at} ${row}h22`, 2, DASH_ARRAYS[dash]) };
    }),
  };
}

export function peakOf({ values }: Series): number {
  return Math.max(0, ...values.map((value = 0) => value));
}

const BAR_LABELS = {
  ok: "Succeeded",
  violation: "Violation",
  pending: "Outcome unknown",
  failed: "Failed",
} as const;

function plotHistory({ fromUs, toUs, lanes, messages }: History): Plot {
  const left = 28 + Math.max(0, ...lanes.map(({ name }) => widthOf(name)));
  const x = scaleLinear([fromUs, toUs], [left, RIGHT]).clamp(true);
  const yOf = (lane: number): number => TOP + (lane + 0.65) * LANE_HEIGHT;
  const marks = lanes.flatMap(({ name, bars }, lane) => {
    const y = yOf(lane);
    const shown = bars.filter((bar) => bar.fromUs <= toUs);
    // A violation keeps its label where labels collide.
    const labels = shown
      .toSorted((a, b) => Number(b.kind === "violation") - Number(a.kind === "violation"))
      .map((bar) => ({ label: bar.label, at: (x(bar.fromUs) + x(bar.toUs) - widthOf(bar.label)) / 2 }));
    return [
      text(left - 10, y + 4, name, "end"),
      rule(left, y),
      ...shown.map((bar) =>
        fill(
          BAR_TONES[bar.kind],
          box(x(bar.fromUs), y - 5, Math.max(4, x(bar.toUs) - x(bar.fromUs)), 10),
          0.9,
        ),
      ),
      ...placeLabels(labels, left, y - 10),
    ];
  });
  const arrows = messages.map(({ from, to, isViolation }) =>
    stroke(
      isViolation ? "fault" : "blue",
      `M${x(from.timeUs)} ${yOf(from.lane)}L${x(to.timeUs)} ${yOf(to.lane)}`,
      1,
    ),
  );
  const legend = (Object.keys(BAR_LABELS) as (keyof typeof BAR_LABELS)[])
    .filter((kind) =>
      lanes.some(({ bars }) => bars.some((bar) => bar.kind === kind && bar.operation !== undefined)),
    )
    .map((kind) => ({
      label: BAR_LABELS[kind],
      draw: (at: number, row: number) => fill(BAR_TONES[kind], box(at, row - 5, 22, 10), 0.9),
    }));
  return { x, bottom: TOP + lanes.length * LANE_HEIGHT + 6, marks: [...arrows, ...marks], legend };
}

function drawFaults(faults: readonly FaultMark[], x: Scale, bottom: number): string[] {
  const [startUs = 0, endUs = 0] = x.domain();
  const shown = faults.filter(({ fromUs, toUs }) => fromUs <= endUs && toUs >= startUs);
  const boxes = shown.map(({ fromUs, toUs }) =>
    box(x(fromUs), TOP - 6, Math.max(2, x(toUs) - x(fromUs)), bottom - TOP + 6),
  );
  // Faults that start close together share a label, so that the first one does not seem to cause the whole band.
  const groups: { readonly names: Set<string>; readonly at: number }[] = [];
  const labelOf = ({ names }: (typeof groups)[number]): string =>
    names.size > 3 ? `${names.size} kinds of faults` : [...names].join(", ");
  for (const { label, fromUs } of shown
    .filter((one) => one.label !== "")
    .sort((a, b) => a.fromUs - b.fromUs)) {
    const last = groups.at(-1);
    if (last !== undefined && x(fromUs) < last.at + widthOf(labelOf(last)) + 6) last.names.add(label);
    else groups.push({ names: new Set([label]), at: x(fromUs) });
  }
  const labels = groups.map((group) => ({ label: labelOf(group), at: group.at }));
  return shown.length === 0
    ? []
    : [fill("fault", [...new Set(boxes)].join(""), 0.13), ...placeLabels(labels, 16, TOP - 11)];
}

function drawTimeAxis(x: Scale, bottom: number, timeUnit: TimeUnit | undefined): string[] {
  const [fromUs = 0, toUs = 0] = x.domain();
  const [unit, unitUs] = timeUnit ?? (toUs >= 6e8 ? ["min", 6e7] : toUs >= 1e6 ? ["s", 1e6] : ["ms", 1e3]);
  return scaleLinear([fromUs / unitUs, toUs / unitUs], [0, 1])
    .ticks(7)
    .flatMap((tick) => [
      stroke("muted", `M${x(tick * unitUs).toFixed(1)} ${bottom}v4`, 1),
      text(x(tick * unitUs), bottom + LINE_HEIGHT, `${tick} ${unit}`, "middle"),
    ]);
}

/** Draws labels that start near their `at`, and omits each one that would overlap an earlier one. */
function placeLabels(labels: readonly { label: string; at: number }[], left: number, y: number): string[] {
  const taken: (readonly [from: number, to: number])[] = [];
  return labels.flatMap(({ label, at }) => {
    const from = Math.max(left, Math.min(at, WIDTH - 8 - widthOf(label)));
    const to = from + widthOf(label) + 6;
    if (label === "" || taken.some(([start, end]) => from < end && start < to)) return [];
    taken.push([from, to]);
    return text(from, y, label);
  });
}

function rule(left: number, y: number): string {
  return stroke("muted", `M${left} ${y.toFixed(1)}H${RIGHT}`, 0.4);
}
