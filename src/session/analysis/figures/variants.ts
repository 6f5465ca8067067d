/** Builds the figure of one run, and overlays the figures of its variants: runs with other settings. */
import type { Figure } from "../../../scenario/index.ts";
import type { FaultMark, History, Series, TimeSeries } from "./figure-data.ts";
import { annotationMarks } from "./annotations.ts";
import { historyOf } from "./history.ts";
import type { RunSoFar } from "./run-series.ts";
import { faultMarksOf, intervalOf, timeSeriesOf } from "./time-series.ts";

/** The figure of one run, as the props of its chart. */
export type RunChart = { readonly faults: readonly FaultMark[] } & (
  | History
  | (TimeSeries & { readonly fromUs: number; readonly untilUs: number })
);

/** The label and look of a variant's line. The line is empty until the variant has a chart. */
export interface VariantLine extends Omit<Series, "values"> {
  readonly chart: RunChart | undefined;
}

/** Returns a figure whose time axis ends at `endUs` at the latest, or undefined if it would start then or later. */
export function figureUntil({ info }: RunSoFar, figure: Figure, endUs: number): Figure | undefined {
  if (endUs <= (figure.from ?? 0)) return undefined;
  // A history leaves out a bar that starts at `to`, but an operation that starts at `endUs` belongs in the figure.
  const to = Math.min(figure.to ?? Infinity, figure.kind === "history" ? endUs + 1 : endUs);
  return { ...figure, to, interval: intervalOf(info, figure) };
}

/** Computes a history or a time series. Results after `seenUs` are left out. */
export function runChartOf(run: RunSoFar, figure: Figure, seenUs: number): RunChart {
  const faults = faultMarksOf(run).filter(({ fromUs }) => fromUs <= (figure.to ?? Infinity));
  if (figure.kind === "history") return { ...historyOf(run, figure, seenUs, run.checks), faults };
  const { from = 0, to = Infinity } = figure;
  const untilUs = Math.min(to, run.info.untilUs);
  const marks = [...faults, ...annotationMarks(run, figure, seenUs)];
  return { ...timeSeriesOf(run, figure, seenUs), fromUs: from < untilUs ? from : 0, untilUs, faults: marks };
}

/**
 * Replaces the line of a chart with one line per variant, each no longer than the line that it replaces. Returns the
 * chart unchanged unless it has a single line and the variants fit its axes.
 */
export function overlayVariants(chart: RunChart, variants: readonly VariantLine[]): RunChart {
  if ("lanes" in chart) return chart;
  const [own, ...others] = chart.series.filter(isLine);
  if (own === undefined || others.length > 0) return chart;
  const lines: Series[] = [];
  for (const { chart: other, ...look } of variants) {
    if (other !== undefined && ("lanes" in other || !hasSameAxes(chart, other))) return chart;
    const values = other?.series.find(isLine)?.values.slice(0, own.values.length) ?? [];
    lines.push({ ...look, values, ...(own.isStepped === true && { isStepped: true }) });
  }
  return { ...chart, series: [...lines, ...chart.series.filter((one) => one !== own)] };
}

/**
 * Returns the lines of the `variants` that a scenario declares. The open run is shaded. It takes the place of the variant
 * that has its settings, or else gets a line of its own.
 *
 * @param others - The charts of the variants that have finished, in their order.
 */
export function declaredVariants(
  { info }: RunSoFar,
  chart: RunChart,
  others: readonly RunChart[],
): VariantLine[] {
  const lines = (info.figure?.variants ?? []).map(({ name }, index) => ({
    label: name,
    chart: others[index],
  }));
  const same = (info.variantSettings ?? []).findIndex((set) => keyOf(set) === keyOf(info.set));
  const own = { label: lines[same]?.label ?? "This run", chart, area: {} };
  return same < 0 ? [...lines, own] : lines.with(same, own);
}

const keyOf = (set: RunSoFar["info"]["set"]): string => JSON.stringify(set.map(String).sort());

const isLine = ({ isLimit }: Series): boolean => isLimit !== true;

/** Points are evenly spaced, so the first two determine the rest. The runs may differ in length. */
function hasSameAxes(a: TimeSeries, b: TimeSeries): boolean {
  return a.unit === b.unit && a.timesUs[0] === b.timesUs[0] && a.timesUs[1] === b.timesUs[1];
}
