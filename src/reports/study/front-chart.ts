/** The figure of a study: its candidates by two criteria. */
import { scaleLinear } from "d3";
import { isBinary, paretoFront, type StudyResult } from "../../experiments/index.ts";
import { formatMetric } from "../../session/index.ts";
import { drawScatter, type ScatterPlot } from "./draw-scatter.ts";
import { columnLabel } from "./cell-text.ts";

/** Returns the indexes of the columns that can be an axis: those in which at least two candidates have a finite mean. */
export function axisColumns({ columns, candidates }: StudyResult): number[] {
  return Array.from(columns.keys()).filter(
    (at) =>
      !isBinary(columns[at]!) && candidates.filter(({ outcomes }) => isPlotted(outcomes[at]!)).length > 1,
  );
}

function isPlotted({
  estimate,
  isLowerBound,
}: StudyResult["candidates"][number]["outcomes"][number]): boolean {
  return Number.isFinite(estimate?.value) && !isLowerBound;
}

/** Returns the two columns that show the most candidates and, among those, the strongest conflict. */
export function defaultAxes(result: StudyResult): readonly [x: number, y: number] | undefined {
  const { columns, candidates } = result;
  const isDistinct = (at: number): boolean =>
    candidates.some(({ outcomes }) => outcomes[at]!.versusBest?.order === "worse");
  const isMissed = (at: number): boolean =>
    candidates.some(({ outcomes }) => outcomes[at]!.status === "missed");
  const usable = axisColumns(result).slice(0, MAX_AXES);
  let best: { readonly axes: readonly [number, number]; readonly score: number } | undefined;
  for (const x of usable)
    for (const y of usable) {
      if (columns[x]!.metric === columns[y]!.metric && columns[x]!.scenario === columns[y]!.scenario)
        continue;
      const points = pointsOf(result, x, y);
      const front = paretoFront(points, { x: columns[x]!.isHigherBetter, y: columns[y]!.isHigherBetter });
      const conflict = isDistinct(x) && isDistinct(y) ? new Set(front.map((point) => point.x)).size : 0;
      const score =
        points.length * (candidates.length + 1) +
        conflict +
        (columns[x]!.metric!.includes("cost") ? 0.5 : 0) +
        (isMissed(y) ? 0.25 : 0);
      if (points.length > 1 && score > (best?.score ?? 0)) best = { axes: [x, y], score };
    }
  return best?.axes;
}

/** The number of columns among which the default axes are chosen. */
const MAX_AXES = 30;

function pointsOf({ candidates }: StudyResult, x: number, y: number) {
  return candidates.flatMap(({ outcomes }, cell) =>
    isPlotted(outcomes[x]!) && isPlotted(outcomes[y]!)
      ? { cell, x: outcomes[x]!.estimate!.value, y: outcomes[y]!.estimate!.value }
      : [],
  );
}

/**
 * Draws the candidates by two criteria, with their confidence intervals and the required limits.
 *
 * @param width - In pixels.
 */
export function drawFront(
  result: StudyResult,
  axes: readonly [x: number, y: number],
  width?: number,
): { readonly svg: string; readonly title: string; readonly caption: string } {
  const { columns, candidates } = result;
  const shown = pointsOf(result, ...axes).map(({ cell }) => candidates[cell]!);
  const [x, y] = axes.map((at): ScatterPlot["x"] => {
    const column = columns[at]!;
    const highs = shown.map(({ outcomes }) => outcomes[at]!.estimate!.high ?? outcomes[at]!.estimate!.value);
    const lows = shown.map(({ outcomes }) => outcomes[at]!.estimate!.low ?? outcomes[at]!.estimate!.value);
    const max = Math.max(...highs);
    const limit = column.limit !== undefined && column.limit <= 3 * max ? column.limit : undefined;
    // Availabilities differ only near 100%.
    const min = max <= 1 && Math.min(...lows) > 0.5 ? Math.min(...lows, limit ?? 1) : 0;
    const high = Math.max(max, limit ?? 0) || 1;
    return {
      title: columnLabel(result, column, column.metric),
      direction: `${column.isHigherBetter ? "higher" : "lower"} is better`,
      domain: scaleLinear([min === high ? 0 : min, high], [0, 1])
        .nice(4)
        .domain() as [number, number],
      format: (value) => formatMetric(column.metric!, value),
      limit,
    };
  });
  const title = "Candidates by two criteria";
  const points = shown.map(({ name, outcomes, dominatedBy, verdict }): ScatterPlot["points"][number] => ({
    label: name,
    x: outcomes[axes[0]]!.estimate!,
    y: outcomes[axes[1]]!.estimate!,
    isHollow: dominatedBy.length > 0,
    tone: verdict === "invalid" ? "fault" : "blue",
    isSquare: verdict === "invalid",
  }));
  const omitted = candidates.filter((one) => !shown.includes(one)).map(({ name }) => `"${name}"`);
  const caption = [
    "Filled marks are on the Pareto front of all criteria. Squares miss a requirement. Bars are confidence intervals, and dashed lines are limits.",
    ...(omitted.length === 0 ? [] : [`Without a finite value: ${omitted.join(", ")}.`]),
  ].join(" ");
  return {
    svg: drawScatter({ title, x: x!, y: y!, points }, width),
    title: `${x!.title}, ${x!.direction}; ${y!.title}, ${y!.direction}`,
    caption,
  };
}
