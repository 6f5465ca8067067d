import { useEffect, useMemo, useState, type ReactNode } from "react";
import { formatPercent } from "../../../base/index.ts";
import { ChartView } from "./chart-view.tsx";
import { chartsOf, type Chart } from "./chart.ts";
import { onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { RunBins, type TimeBins } from "../../../session/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import "./charts.css";

const LoadCharts = onDemandWithoutSuspense(
  async () => (await import("../services/charts/load-charts.tsx")).LoadCharts,
);

/** Shows a run's metrics over time. A run with services shows the load charts first. */
export function Charts(): ReactNode {
  const hasServices = useRun((state) => state.data?.samples !== undefined);
  const [isLoad, setLoad] = useState(true);
  if (!hasServices) return <RunCharts />;
  return isLoad ? (
    <LoadCharts onMore={() => setLoad(false)} />
  ) : (
    <RunCharts>
      <button type="button" className="small" onClick={() => setLoad(true)}>
        Back to load charts
      </button>
    </RunCharts>
  );
}

/** Shows the charts as small multiples with a common time axis, or as one table. */
function RunCharts({ children }: { readonly children?: ReactNode }): ReactNode {
  const binned = useRunBins();
  const charts = useMemo(() => (binned === undefined ? [] : chartsOf(binned.bins)), [binned]);
  const [isTable, setTable] = useState(false);
  if (binned === undefined) return <p className="table-empty">Counting…</p>;
  const { bins, shown, progress } = binned;
  if (progress < 1)
    return <p className="table-empty">Counting the run: {formatPercent(progress, 0, Math.floor)}</p>;
  if (charts.length === 0) return <p className="table-empty">No messages and no operations yet.</p>;
  return (
    <div className="charts">
      <div className="charts-tools">
        {children}
        <span className="quiet">
          {shown === 0 ? "Play the run to fill the charts." : "Click a value to go to its event."}
        </span>
        <button type="button" className="small" aria-pressed={isTable} onClick={() => setTable(!isTable)}>
          As a table
        </button>
      </div>
      {isTable ? (
        <ChartTable charts={charts} bins={bins.bins} shown={shown} />
      ) : (
        <div className="charts-grid">
          {charts.map((chart) => (
            <ChartView key={chart.id} chart={chart} bins={bins.bins} shown={shown} />
          ))}
        </div>
      )}
    </div>
  );
}

interface BinnedRun {
  readonly bins: RunBins;
  /** Number of time bins that playback has passed completely. Later bins are hidden. */
  readonly shown: number;
  /** Fraction of the available run data that has been processed, in [0, 1]. */
  readonly progress: number;
}

/** Polling interval once the bins are up to date. */
const POLL_INTERVAL_MS = 250;
/** Time budget for one batch, so that binning does not block rendering. */
const TIME_BUDGET_MS = 8;

/** Returns the bins of the current run. Computes them incrementally and updates them as the run grows and plays. */
function useRunBins(): BinnedRun | undefined {
  const info = useRun((state) => state.info);
  const data = useRun((state) => state.data);
  const [binned, setBinned] = useState<BinnedRun>();
  useEffect(() => {
    if (info === undefined || data === undefined) return;
    const bins = new RunBins(info, data);
    let lastState = "";
    let timer = 0;
    const count = (): void => {
      const endMs = performance.now() + TIME_BUDGET_MS;
      const isDone = bins.extend(() => performance.now() > endMs);
      const { progress } = bins;
      const shown = shownBins(bins);
      const state = `${shown} ${data.columns.length} ${data.pending.length} ${progress}`;
      if (state !== lastState) setBinned({ bins, shown, progress });
      lastState = state;
      timer = window.setTimeout(count, isDone ? POLL_INTERVAL_MS : 0);
    };
    count();
    return () => clearTimeout(timer);
  }, [info, data]);
  return binned;
}

function shownBins({ bins }: RunBins): number {
  const { seenUs } = playheadNow();
  return seenUs >= (runNow().info?.untilUs ?? Infinity) ? bins.count : Math.floor(seenUs / bins.widthUs);
}

interface Props {
  readonly charts: readonly Chart[];
  readonly bins: TimeBins;
  readonly shown: number;
}

/** Shows the chart data as a table with one row per bin. Each value links to the same event as its chart point. */
function ChartTable({ charts, bins, shown }: Props): ReactNode {
  return (
    // A scrollable region must be keyboard focusable.
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex
    <section className="table-scroll" aria-label="Charts as a table" tabIndex={0}>
      <table aria-label="Metrics over time">
        <thead>
          <tr>
            <th className="number">from s</th>
            {charts.flatMap((chart) =>
              chart.series.map(({ label }) => (
                <th key={`${chart.id} ${label}`} className="number" title={chart.title}>
                  {HEADER_PREFIXES[chart.id]} {label}
                </th>
              )),
            )}
          </tr>
        </thead>
        <tbody>
          {Array.from({ length: shown }, (_, bin) => (
            <tr key={bin}>
              <td className="number">{formatSeconds(bin * bins.widthUs, 2)}</td>
              {charts.map((chart) => (
                <Values key={chart.id} chart={chart} bin={bin} />
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

/** Column header prefixes, by chart ID. */
const HEADER_PREFIXES: Readonly<Record<string, string>> = {
  latency: "latency of all completed:",
  completions: "completed",
  messages: "sent",
  "on-their-way": "in flight or queued:",
  losses: "",
  terms: "highest",
};

function Values({ chart, bin }: { readonly chart: Chart; readonly bin: number }): ReactNode {
  return chart.series.map(({ label, values }) => {
    const value = values[bin] ?? null;
    return (
      <td key={label} className="number">
        {value === null || value === 0 ? (
          <span className="quiet">{value === 0 ? "0" : "–"}</span>
        ) : (
          <button type="button" className="row-button" onClick={() => chart.goTo(bin)}>
            {chart.formatValue(value)}
          </button>
        )}
      </td>
    );
  });
}
