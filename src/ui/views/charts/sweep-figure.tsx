import { useState, type ReactNode } from "react";
import { capitalize, pluralize } from "../../../base/index.ts";
import {
  estimateFigure,
  fixedExperiment,
  planFigureSweep,
  runExperiment,
  scenarioJobs,
  type FigureSweep,
  type PreparedSweep,
  type SweepRow,
} from "../../../experiments/index.ts";
import { displayUnitOf, type Figure, type RunInfo } from "../../../session/index.ts";
import { CurveChart } from "./kit/curve-chart.tsx";
import { HeatMap } from "./kit/heat-map.tsx";
import { heatScale } from "./kit/heat-scale.ts";
import { formatValue } from "./kit/labels.ts";
import { axisPositions, extendAxis, isNumericAxis, needsLogScale } from "./kit/parameter-axis.ts";
import { useExperiment } from "../../run/worker-pool/use-experiment.ts";

interface Props {
  readonly figure: Figure;
  readonly info: RunInfo;
  /** Whether to draw only the axes. The runs start anyway, so that they are ready when needed. */
  readonly isHidden: boolean;
}

/** Draws a key figure that varies parameters. The run's own values are selected until the user selects others. */
export function SweepFigure({ figure, info, isHidden }: Props): ReactNode {
  const paramOf = (name: string) => info.params.find((param) => param.name === name)!;
  const axes = Object.entries(figure.vary!).map(
    ([name, values]) => [name, extendAxis(values.map(String), paramOf(name).value)] as const,
  );
  const sweep = planFigureSweep({ ...figure, vary: Object.fromEntries(axes) }, info.params);
  const { rows, units, error } = useRows(info, sweep);
  const [picked, setPicked] = useState<{ readonly info: RunInfo; readonly at: readonly number[] }>();
  const [x, y] = axes.map(([name, values], index) => {
    const { label = name, value } = paramOf(name);
    // The parameter's label names the key of a value such as `{ delay: 5ms }`.
    const labels = values.map((text) => text.replace(/^\{\s*\w+: ([^,{}]+?)\s*\}$/, "$1"));
    const selected = picked?.info === info ? picked.at[index]! : values.indexOf(value);
    return { title: capitalize(label), labels, selected };
  });
  if (error !== undefined) return <p role="alert">The figure cannot be computed: {error}</p>;
  const { metrics, seeds, jobs } = sweep;
  const isProportion = units?.[metrics[0]!] === "1 or 0";
  const isPercent = isProportion || displayUnitOf(metrics[0]!, 0).suffix === "%";
  const unit = isProportion
    ? "% of runs"
    : (units?.[metrics[0]!]?.replace("per s", "req/s").replace(/^$/, isPercent ? "%" : "total") ?? "");
  const title = figure.title ?? capitalize(metrics.join(", "));
  const estimates = estimateFigure(sweep, isHidden ? [] : rows);
  const format = (value: number): string => formatValue(isPercent ? 100 * value : value);
  const textOf = (value: number | undefined): string => (value === undefined ? "–" : format(value));
  const band = y === undefined && seeds > 1 ? "; band: 95% confidence interval" : "";
  const note = isHidden
    ? "The results appear after your prediction."
    : rows.length < jobs.length
      ? `Simulating: ${rows.length} of ${jobs.length} runs`
      : `${pluralize(seeds, "run")} per point${band}`;
  const onSelect = (...at: number[]): void => setPicked({ info, at });
  if (y !== undefined) {
    const values = estimates[0]!.map(({ value }) => value);
    const cellAt = (column: number, row: number) => {
      const value = values[column * y.labels.length + row];
      const place = `${x!.title} ${x!.labels[column]}, ${y.title} ${y.labels[row]}`;
      const text = isProportion && seeds === 1 && value !== undefined ? ["no", "yes"][value]! : textOf(value);
      return { value, text, description: `${place}: ${textOf(value)} ${unit}` };
    };
    return (
      <HeatMap
        {...{ title, unit, note, cellAt, format, onSelect }}
        columns={x!}
        rows={y}
        scale={heatScale(
          values.filter((value) => value !== undefined),
          isProportion,
        )}
        selected={x!.selected < 0 || y.selected < 0 ? undefined : [x!.selected, y.selected]}
      />
    );
  }
  const { labels, selected } = x!;
  const series = estimates.map((points, index) => ({
    label: sweep.labels[index] ?? capitalize(metrics[index]!.replace(/ (from|to) .*/, "")),
    ...(index === 0 && { tone: "blue" as const }),
    values: points.map(({ value }) => value),
    low: points.map(({ low }) => low),
    high: points.map(({ high }) => high),
  }));
  const readings = series.map(({ label, values }) => `${label} ${textOf(values[selected])} ${unit}`);
  const axisTitle = needsLogScale(labels) ? `${x!.title} (log scale)` : x!.title;
  return (
    <CurveChart
      {...{ title, unit, note, series, format, selected, onSelect }}
      x={{ title: axisTitle, labels, positions: axisPositions(labels) }}
      isContinuous={isNumericAxis(labels)}
      limits={Object.entries(isHidden ? {} : (figure.limits ?? {})).map(([label, value]) => ({
        label,
        value: isPercent ? value / 100 : value,
      }))}
      top={isProportion ? 1 : undefined}
      description={selected < 0 ? "none" : `${labels[selected]}: ${readings.join(", ")}`}
    />
  );
}

interface Results {
  readonly rows: readonly SweepRow[];
  readonly units?: PreparedSweep["units"];
  readonly error?: string | undefined;
}

/** Runs a figure's jobs in workers. Changing a parameter that the figure varies does not run them again. */
function useRows({ file, text, params, set, isEdited, seed }: RunInfo, sweep: FigureSweep): Results {
  const isVaried = (name: string): boolean =>
    sweep.vary.some(([path]) => path === (params.find((param) => param.name === name)?.path ?? name));
  const settings = isEdited ? text : [seed, set.filter(([name]) => !isVaried(name))];
  const { results, error } = useExperiment<Results>(
    ["figure", file, sweep.vary, sweep.metrics, settings],
    { rows: [] },
    async (pool, onProgress) => {
      const prepared = await pool.call((api) =>
        api.prepareSweep({ file, text, set: [] }, sweep.vary, sweep.metrics),
      );
      if (!prepared.ok) return prepared.error.errors[0]!.problem;
      let rows: readonly SweepRow[] = [];
      onProgress({ rows, units: prepared.value.units });
      await runExperiment(fixedExperiment([sweep.jobs]), pool.executor(scenarioJobs(prepared.value.source)), {
        signal: pool.signal,
        onProgress: (_, added) => onProgress({ rows: (rows = [...rows, ...added]) }),
      });
      return undefined;
    },
  );
  return { ...results, error };
}
