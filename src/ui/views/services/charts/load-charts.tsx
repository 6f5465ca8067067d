import { useMemo, useState, type ReactNode } from "react";
import { formatInteger } from "../../../shared/format/time.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { select, useSelection } from "../../../run/state/selection-store.ts";
import { BinSlider, useKnownBins } from "./bin-slider.tsx";
import { abridgeGroups, MAX_SHOWN_GROUPS } from "../data/shown-groups.ts";
import { isMeasured, type CallGroup, type RunLoad } from "../../../../session/index.ts";
import { createLoadChart, type RowValues } from "./binned-chart.ts";
import { LatencyChart } from "./latency-chart.tsx";
import { LoadPlot } from "./load-plot.tsx";
import { useLoad } from "../data/use-load.ts";
import "./load-charts.css";

/** Shows a system's load and performance over time as stacked charts with a shared time axis. */
export function LoadCharts({ onMore }: { readonly onMore: () => void }): ReactNode {
  const now = useLoad();
  const chosen = useSelection(({ selection }) =>
    selection.kind === "group"
      ? selection.name
      : selection.kind === "node"
        ? (now?.load.groups.find(({ nodes }) => nodes.includes(selection.node))?.name ?? "")
        : "",
  );
  const isMetricsOnly = useRun((state) => state.info?.isCounted) === true;
  const [isLatency, setLatency] = useState(false);
  if (now === undefined) return null;
  const services = now.load.groups.filter(isMeasured);
  const service = services.find(({ name }) => name === chosen) ?? services[0]!;
  // A metrics-only run does not record individual responses.
  const hasClients =
    !isMetricsOnly &&
    now.load.groups.some(({ kind, calls }) => kind === "clients" && calls.includes(service.name));
  const Chart = isLatency && hasClients ? LatencyChart : Rows;
  return (
    <div className="load-charts">
      {services.length > 1 && <Services services={services} shown={service} />}
      <Chart key={service.name} load={now.load} group={service} />
      {hasClients && (
        <button
          type="button"
          className="small load-latency"
          aria-pressed={isLatency}
          onClick={() => setLatency(!isLatency)}
        >
          Latencies
        </button>
      )}
      <button type="button" className="small load-more" onClick={onMore}>
        More charts
      </button>
    </div>
  );
}

function Services({
  services,
  shown,
}: {
  readonly services: readonly CallGroup[];
  readonly shown: CallGroup;
}): ReactNode {
  return (
    <fieldset className="load-services" aria-label="System">
      {abridgeGroups(services, shown.name).map(({ name }) => (
        <button
          key={name}
          type="button"
          className="small"
          aria-pressed={name === shown.name}
          onClick={() => select({ kind: "group", name })}
        >
          {name}
        </button>
      ))}
      {services.length > MAX_SHOWN_GROUPS && (
        <span className="quiet">and {formatInteger(services.length - MAX_SHOWN_GROUPS)} more</span>
      )}
    </fieldset>
  );
}

interface RowsProps {
  readonly load: RunLoad;
  readonly group: CallGroup;
}

function Rows({ load, group }: RowsProps): ReactNode {
  const untilUs = useRun((state) => state.info?.untilUs ?? 0);
  const isMetricsOnly = useRun((state) => state.info?.isCounted) === true;
  const chart = useMemo(
    () => createLoadChart(load, group, untilUs, isMetricsOnly),
    [load, group, untilUs, isMetricsOnly],
  );
  const { bins } = chart;
  const known = useKnownBins(load, bins, untilUs);
  chart.extend(known.computedUs);
  const shown = Math.min(known.seen, chart.length);
  // `chart` is mutated in place, so its identity does not change when it grows. `shown`, the number of visible bins, is
  // a dependency only so that the rows are recomputed when it changes.
  // oxlint-disable-next-line react/exhaustive-deps
  const rows = useMemo(() => chart.rows(), [chart, shown]);
  const { row = -1, timeUs = 0 } = useLoad() ?? {};
  const now = chart.valuesAt(row, load.isStale(group.nodes, timeUs));
  const valuesOf = (bin: number, isPointed: boolean): RowValues =>
    isPointed ? new Map(rows.map(({ id, format }) => [id, format(bin)])) : now;
  const describe = (bin: number, isPointed: boolean): string => {
    const values = valuesOf(bin, isPointed);
    return rows
      .map(({ id, title }) => `${title} ${(values.get(id) ?? []).filter(Boolean).join(", ")}`)
      .join("; ");
  };
  return (
    <BinSlider label={`${group.name} over time`} {...{ bins, untilUs, shown, describe }}>
      {(bin, area, isPointed) => (
        <LoadPlot {...{ rows, bins, shown, ...area }} values={valuesOf(bin, isPointed)} />
      )}
    </BinSlider>
  );
}
