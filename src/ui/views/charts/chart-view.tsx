import { useState, type KeyboardEvent, type ReactNode } from "react";
import { formatSeconds } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import type { Chart } from "./chart.ts";
import { Plot } from "./plot.tsx";
import { binOf, type TimeBins } from "../../../session/index.ts";

interface Props {
  readonly chart: Chart;
  readonly bins: TimeBins;
  readonly shown: number;
}

/** Shows a chart with a readout of one bin. A click or Enter navigates to the event behind that bin. */
export function ChartView({ chart, bins, shown }: Props): ReactNode {
  const [activeBin, setActiveBin] = useState(-1);
  const untilUs = useRun((state) => state.info?.untilUs ?? 0);
  const nowBin = usePlayhead((state) => binOf(bins, state.timeUs));
  const bin = Math.min(activeBin >= 0 ? activeBin : nowBin, Math.max(0, shown - 1));
  const goToBin = (at: number): void => {
    if (at >= shown || !chart.goTo(at)) announce("No such event in this interval");
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const delta = { ArrowLeft: -1, ArrowRight: 1, PageUp: -10, PageDown: 10 }[event.key];
    if (delta !== undefined) {
      event.preventDefault();
      setActiveBin(Math.min(Math.max(0, bin + delta), Math.max(0, shown - 1)));
    } else if (event.key === "Enter") {
      event.preventDefault();
      goToBin(bin);
    }
  };
  return (
    <figure className="chart">
      <figcaption>
        <span className="chart-title">{chart.title}</span>
        <Readout chart={chart} bins={bins} bin={bin} shown={shown} />
      </figcaption>
      {/* A native input cannot draw a curve, so this is an ARIA slider. Arrow keys move between bins. */}
      <div
        className="chart-plot"
        // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
        role="slider"
        tabIndex={0}
        aria-label={`${chart.title}: events`}
        aria-valuemin={0}
        aria-valuemax={bins.count - 1}
        aria-valuenow={bin}
        aria-valuetext={valueText(chart, bins, bin)}
        onKeyDown={onKeyDown}
        onBlur={() => setActiveBin(-1)}
        onClick={() => activeBin >= 0 && goToBin(activeBin)}
      >
        <Plot
          chart={chart}
          bins={bins}
          untilUs={untilUs}
          shown={shown}
          activeBin={activeBin}
          onPoint={setActiveBin}
        />
      </div>
    </figure>
  );
}

/** Legend that also shows the value of each series at the given bin. */
function Readout({ chart, bins, bin, shown }: Props & { readonly bin: number }): ReactNode {
  return (
    <span className="chart-readout">
      <span className="quiet">{formatSeconds(bin * bins.widthUs, 2)}</span>
      {chart.series.map(({ label, color, dash, values }) => {
        const value = bin < shown ? (values[bin] ?? null) : null;
        return (
          <span key={label} className="chart-value">
            <svg width="18" height="8" aria-hidden="true">
              <path
                d="M0 4h18"
                style={{ stroke: `var(${color})` }}
                strokeWidth="1.75"
                strokeDasharray={dash?.join(" ")}
              />
            </svg>
            {label} <b>{value === null ? "–" : chart.formatValue(value)}</b>
          </span>
        );
      })}
      {chart.note !== undefined && bin < shown && <span>{chart.note(bin)}</span>}
    </span>
  );
}

function valueText(chart: Chart, { widthUs }: TimeBins, bin: number): string {
  const values = chart.series.map(({ label, values: all }) => {
    const value = all[bin] ?? null;
    return `${label} ${value === null ? "none" : chart.formatValue(value)}`;
  });
  const note = chart.note?.(bin) ?? "";
  return `${formatSeconds(bin * widthUs, 2)} s: ${[...values, note].filter(Boolean).join(", ")}`;
}
