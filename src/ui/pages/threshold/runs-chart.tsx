import { scaleLinear } from "d3";
import { useState, type ReactNode } from "react";
import { CONFIDENCE, proportionInterval } from "../../../experiments/index.ts";
import { CurveChart } from "../../views/charts/kit/curve-chart.tsx";
import { TextButton } from "../../shared/components/controls.tsx";
import { formatRequestRate, formatTestedLoad } from "./threshold-labels.ts";
import { columnsNear, runColumns } from "./chart-data.ts";
import type { ThresholdSearchState, ThresholdRun } from "./search-threshold.ts";

const MAX_POINTS = 24;

interface Props {
  readonly searchState: ThresholdSearchState;
  readonly onOpen: (run: ThresholdRun) => void;
}

/** Plots the fraction of runs that recover at the loads near the threshold. */
export function RunsChart({ searchState, onOpen }: Props): ReactNode {
  const columns = columnsNear(runColumns(searchState.runs), searchState.result?.point, MAX_POINTS);
  const [selectedLoad, setSelectedLoad] = useState<number>();
  if (columns.length === 0) return null;
  const selected = columns.findIndex(({ at }) => at === selectedLoad);
  const column = columns[selected];
  const toPosition = scaleLinear([columns[0]!.at, columns.at(-1)!.at], [0, 1]);
  const estimates = columns.map(({ recovered, conclusive }) =>
    proportionInterval(recovered, conclusive, CONFIDENCE),
  );
  const percent = (field: "value" | "low" | "high") => estimates.map((one) => one && 100 * one[field]);
  const { safe, point } = searchState.result ?? {};
  const markers = (
    [
      ["Safe load", safe?.value],
      ["Half recover at", point],
    ] as const
  ).flatMap(([name, load]) =>
    load === undefined || load < columns[0]!.at || load > columns.at(-1)!.at
      ? []
      : { label: `${name} ${formatRequestRate(load)}`, position: toPosition(load) },
  );
  const description =
    column === undefined
      ? "Select a point to open its runs."
      : `${formatTestedLoad(column.at)} req/s: ${column.recovered} of ${column.runs.length} runs recover.`;
  const examples = OUTCOMES.flatMap(([didHold, text]) => {
    const run = column?.runs.find((one) => one.didHold === didHold);
    return run === undefined ? [] : { run, text };
  });
  return (
    <>
      <CurveChart
        title="Runs that recover"
        unit="%"
        note="Band: 95% confidence interval. Hollow: some runs were inconclusive."
        height={260}
        x={{
          title: "Request rate (req/s)",
          labels: columns.map(({ at }) => formatTestedLoad(at)),
          positions: columns.map(({ at }) => toPosition(at)),
        }}
        isContinuous
        series={[
          {
            label: "Recover",
            tone: "ok",
            values: percent("value"),
            low: percent("low"),
            high: percent("high"),
          },
        ]}
        states={columns.map(({ runs, conclusive }) =>
          conclusive === 0 ? "none" : conclusive < runs.length ? "partial" : undefined,
        )}
        top={100}
        onSelect={(index) => setSelectedLoad(columns[index]!.at)}
        {...{ markers, selected, description }}
      />
      <p className="actions second">
        {description}
        {examples.map(({ run, text }) => (
          <TextButton key={text} onClick={() => onOpen(run)}>
            Open a run that {text}
          </TextButton>
        ))}
      </p>
    </>
  );
}

const OUTCOMES = [
  [true, "recovers"],
  [false, "does not recover"],
  [undefined, "is inconclusive"],
] as const;
