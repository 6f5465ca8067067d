import { useEffect, useState, type ReactNode } from "react";
import type { ConceptText } from "virtual:concepts";
import type { Series } from "../../../session/index.ts";
import { startEngine, type Engine } from "../../run/engine/engine.ts";
import { openResultTable } from "../../run/worker-pool/result-cache.ts";
import { runHash } from "../../shared/navigation/route.ts";
import { Button, OutlineButton } from "../../shared/components/controls.tsx";
import { HistoryChart } from "../../views/charts/kit/history-chart.tsx";
import { TimeSeriesChart } from "../../views/charts/kit/time-series-chart.tsx";
import { loadVariantFigure, type VariantFigure } from "./variant-figure.ts";

interface Props {
  readonly concept: string;
  readonly text: ConceptText;
  /** The caption. */
  readonly children: ReactNode;
}

/** Shows the key figure of the run without the pattern, or of the run with it. */
export function ConceptFigure({ concept, text, children }: Props): ReactNode {
  const [shown, setShown] = useState<0 | 1>(0);
  const [figures, setFigures] = useState<readonly VariantFigure[] | Error>();
  const isMissing = figures === undefined;
  useEffect(() => {
    if (!isMissing) return undefined;
    const engines: Engine[] = [];
    let show = setFigures;
    const start = (): Engine => engines[engines.push(startEngine((why) => show(new Error(why)))) - 1]!;
    openResultTable(`concept-${concept}`)
      .then((table) => Promise.all(text.variants.map((one) => loadVariantFigure(one, text, table, start))))
      .then(
        (loaded) => show(loaded),
        (error: Error) => show(error),
      );
    return () => {
      show = () => {};
      for (const engine of engines) engine.stop();
    };
  }, [concept, text, isMissing]);
  const { variants } = text;
  const { name, set, result } = variants[shown];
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
        {figures === undefined ? (
          <div className="concept-status">
            <progress aria-label="Loading both runs" />
          </div>
        ) : figures instanceof Error ? (
          <div className="concept-status" role="alert">
            The runs could not be computed: {figures.message}
            <OutlineButton onClick={() => setFigures(undefined)}>Try again</OutlineButton>
          </div>
        ) : (
          <Drawing {...{ figures, variants, shown }} />
        )}
      </div>
      <figcaption>{children}</figcaption>
    </figure>
  );
}

interface DrawingProps extends Pick<ConceptText, "variants"> {
  readonly figures: readonly VariantFigure[];
  readonly shown: number;
}

/** Draws the shown run. If that is a single line, the other run's line is drawn on the same axes. */
function Drawing({ figures, variants, shown }: DrawingProps): ReactNode {
  const [chart, other] = [figures[shown]!, figures[1 - shown]!];
  if ("lanes" in chart) return <HistoryChart {...chart} />;
  const [line, ...moreLines] = chart.series.filter(isLine);
  const isSameAxis =
    "series" in other && chart.unit === other.unit && chart.timesUs.join() === other.timesUs.join();
  if (line === undefined || moreLines.length > 0 || !isSameAxis) return <TimeSeriesChart {...chart} />;
  const { values = [] } = other.series.find(isLine) ?? {};
  const look = shown === 0 ? ({ tone: "fault" } as const) : ({ tone: "ok", area: {} } as const);
  const series: Series[] = [
    ...chart.series.filter((one) => one !== line),
    { label: variants[1 - shown]!.label, values, tone: "muted", dash: "dashed" },
    { label: variants[shown]!.label, values: line.values, ...look },
  ];
  return <TimeSeriesChart {...chart} series={series} />;
}

const isLine = ({ isLimit }: Series): boolean => isLimit !== true;
