import { parseFigureMetric, type Figure, type Param } from "../../scenario/index.ts";
import { CONFIDENCE } from "../experiment.ts";
import { addRow, createCell, summarizeCell } from "./cell.ts";
import { countCombinations, planSweep, type SweepJob, type SweepRow, type Variations } from "./sweep.ts";

/** The runs behind a key figure that is a curve or a heat map. */
export interface FigureSweep {
  readonly vary: Variations;
  readonly metrics: readonly string[];
  /** The label of each metric, if the figure sets one. */
  readonly labels: readonly (string | undefined)[];
  readonly seeds: number;
  /** The first seed of every point comes first, so that the figure is complete early and then refines. */
  readonly jobs: readonly SweepJob[];
}

/** The mean of a metric over the runs of one point, with its confidence interval. */
export interface PointEstimate {
  readonly value?: number;
  readonly low?: number;
  readonly high?: number;
}

export function planFigureSweep(
  figure: Figure,
  params: readonly Pick<Param, "name" | "path">[],
): FigureSweep {
  const { seeds = 1 } = figure;
  const lines = (figure.metrics ?? []).map(parseFigureMetric);
  const [metrics, labels] = [lines.map(({ metric }) => metric), lines.map(({ label }) => label)];
  const vary = Object.entries(figure.vary ?? {}).map(
    ([name, values]) => [params.find((param) => param.name === name)!.path, values.map(String)] as const,
  );
  const jobs = planSweep(
    vary,
    Array.from({ length: seeds }, (_, index) => String(index + 1)),
  );
  return { vary, metrics, labels, seeds, jobs: jobs.sort((a, b) => (a.index % seeds) - (b.index % seeds)) };
}

/** Returns the estimates by metric and then by point. The last parameter varies fastest. */
export function estimateFigure(
  { vary, metrics, seeds }: FigureSweep,
  rows: readonly SweepRow[],
): PointEstimate[][] {
  const columns = metrics.map((name) => ({ kind: "metric", name }) as const);
  const cells = Array.from({ length: countCombinations(vary) }, () => createCell(columns));
  for (const row of rows) addRow(cells[Math.floor(row.index / seeds)]!, row);
  const summaries = cells.map((cell) => summarizeCell(cell, CONFIDENCE));
  return metrics.map((name) => summaries.map((summary) => summary.metrics[name] ?? {}));
}
