import { useState, type ReactNode } from "react";
import type { ConceptText } from "virtual:concepts";
import {
  faultMarksOf,
  figureOf,
  timeSeriesOf,
  type Series,
  type TimeSeries,
} from "../../../session/index.ts";
import { runHash } from "../../shared/navigation/route.ts";
import { Button, OutlineButton } from "../../shared/components/controls.tsx";
import { TimeSeriesChart } from "../../views/charts/kit/time-series-chart.tsx";
import { RunFigure } from "../../views/charts/run-figure.tsx";
import { useVariantRun, type VariantRun } from "./use-variant-run.ts";

interface Props extends Pick<ConceptText, "variants" | "figureSettings"> {
  /** The caption. */
  readonly children: ReactNode;
}

/** Shows the key figure of the run without the pattern, or of the run with it. */
export function ConceptFigure({ variants, figureSettings, children }: Props): ReactNode {
  const [shown, setShown] = useState<0 | 1>(0);
  const [attempt, setAttempt] = useState(0);
  const runs = [
    { ...variants[0], ...useVariantRun(variants[0], figureSettings, attempt) },
    { ...variants[1], ...useVariantRun(variants[1], figureSettings, attempt) },
  ] as const;
  const { name, set, result } = variants[shown];
  const error = runs[0].error ?? runs[1].error;
  const isBusy = error === undefined && runs.some(({ checks }) => checks === undefined);
  const progress = runs.reduce(
    (sum, { run }) => sum + (run ? run.computedUs / (run.info.figure?.to ?? run.info.untilUs) : 0),
    0,
  );
  return (
    <figure className="concept-figure">
      <header>
        <fieldset className="concept-switch segments" aria-label="Run to show">
          {([0, 1] as const).map((index) => (
            <Button key={index} aria-pressed={index === shown} onClick={() => setShown(index)}>
              {variants[index].label}
            </Button>
          ))}
        </fieldset>
        <a href={runHash({ name, set })}>
          Open this run<span aria-hidden="true"> ›</span>
        </a>
      </header>
      <p className="concept-result" aria-live="polite">
        {result}
      </p>
      <div className="concept-drawing">
        {isBusy && (
          <label className="concept-progress">
            Simulating both runs: {Math.min(99, Math.floor((100 * progress) / runs.length))}%
            <progress max={runs.length} value={progress} />
          </label>
        )}
        {error === undefined ? (
          <Drawing runs={runs} shown={shown} />
        ) : (
          <div className="concept-status" role="alert">
            The runs could not be computed: {error}
            <OutlineButton onClick={() => setAttempt(attempt + 1)}>Try again</OutlineButton>
          </div>
        )}
      </div>
      <figcaption>{children}</figcaption>
    </figure>
  );
}

type LabeledRun = VariantRun & { readonly label: string };

function Drawing(props: {
  readonly runs: readonly [LabeledRun, LabeledRun];
  readonly shown: 0 | 1;
}): ReactNode {
  const { runs, shown } = props;
  const { run, checks, label } = runs[shown];
  const other = runs[1 - shown]!;
  if (run === undefined) return <div className="concept-status" />;
  const figure = figureOf(run.info);
  const chart = chartOf(runs[shown]);
  const otherChart = chartOf(other);
  const [line, ...moreLines] = linesOf(chart);
  const [otherLine] = linesOf(otherChart);
  const isSameAxis = chart?.timesUs.join() === otherChart?.timesUs.join() && chart?.unit === otherChart?.unit;
  if (chart === undefined || line === undefined || moreLines.length > 0 || !isSameAxis)
    return <RunFigure {...{ run, figure, checks }} seenUs={run.computedUs} />;
  const series: Series[] = [
    ...chart.series.filter((one) => one !== line),
    { label: other.label, values: otherLine?.values ?? [], tone: "muted", dash: "dashed" },
    { label, values: line.values, ...(shown === 0 ? { tone: "fault" } : { tone: "ok", area: {} }) },
  ];
  return (
    <TimeSeriesChart
      {...chart}
      series={series}
      faults={faultMarksOf(run)}
      fromUs={figure.from}
      untilUs={figure.to}
    />
  );
}

/** Returns undefined if the run has not started, or if its figure is a history. */
function chartOf({ run, checks }: VariantRun): TimeSeries | undefined {
  const figure = run && figureOf(run.info);
  return run && figure?.kind === "time-series"
    ? timeSeriesOf({ ...run, checks }, figure, run.computedUs)
    : undefined;
}

function linesOf(chart: TimeSeries | undefined): Series[] {
  return chart?.series.filter(({ isLimit }) => isLimit !== true) ?? [];
}
