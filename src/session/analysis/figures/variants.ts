/** Draws the `variants` of a key figure: runs with other settings, on the axes of the open run. */
import type { Figure } from "../../../scenario/index.ts";
import type { Series, TimeSeries } from "./figure-data.ts";
import { intervalFor, type RunSoFar } from "./run-series.ts";
import { timeSeriesOf } from "./time-series.ts";

/**
 * Returns a chart with one line per variant. The open run is shaded. It takes the place of the variant that has its
 * settings, or else gets a line of its own.
 *
 * @param others - The runs of the variants, in their order. The line of a missing run is empty.
 */
export function overlayVariants(
  run: RunSoFar,
  others: readonly RunSoFar[],
  figure: Figure,
  seenUs: number,
): TimeSeries {
  const { from = 0, to = Infinity, interval = intervalFor(Math.min(to, run.info.untilUs) - from) } = figure;
  const chartOf = (one: RunSoFar): TimeSeries => timeSeriesOf(one, { ...figure, interval }, seenUs);
  const valuesOf = ({ series }: TimeSeries): Series["values"] =>
    series.find(({ isLimit }) => isLimit !== true)!.values;
  const chart = chartOf(run);
  const lines: Series[] = figure.variants!.map(({ name }, index) => ({
    label: name,
    values:
      others[index] === undefined ? [] : valuesOf(chartOf(others[index])).slice(0, chart.timesUs.length),
  }));
  const same = (run.info.variantSettings ?? []).findIndex(
    (set) => JSON.stringify(set) === JSON.stringify(run.info.set),
  );
  const own = { label: lines[same]?.label ?? "This run", values: valuesOf(chart), area: {} };
  const limits = chart.series.filter(({ isLimit }) => isLimit === true);
  return { ...chart, series: [...(same < 0 ? [...lines, own] : lines.with(same, own)), ...limits] };
}
