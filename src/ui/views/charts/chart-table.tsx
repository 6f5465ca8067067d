import type { ReactNode } from "react";
import { formatSeconds } from "../../shared/format/time.ts";
import type { Chart } from "./chart.ts";
import type { TimeBins } from "../../../session/index.ts";

interface Props {
  readonly charts: readonly Chart[];
  readonly bins: TimeBins;
  readonly shown: number;
}

/** Shows the chart data as a table with one row per bin. Each value links to the same event as its chart point. */
export function ChartTable({ charts, bins, shown }: Props): ReactNode {
  return (
    // A scrollable region must be keyboard focusable.
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex
    <section className="table-scroll" aria-label="Charts as a table" tabIndex={0}>
      <table aria-label="Quantities over time">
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
  "on-their-way": "in flight or waiting:",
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
