import { useState, type ReactNode } from "react";
import { formatTime, pluralize } from "../../../base/index.ts";
import {
  BIN_US,
  faultMarksOf,
  hasLoad,
  isMeasured,
  latencyGridOf,
  loadOf,
  standardCharts,
  timeSeriesOf,
  type RunSoFar,
} from "../../../session/index.ts";
import { goToEvent, pauseAt } from "../../run/state/player.ts";
import { useRun } from "../../run/state/run-store.ts";
import { select, useSelection } from "../../run/state/selection-store.ts";
import { useSide } from "../../run/state/sides.ts";
import { HeatMap } from "./kit/heat-map.tsx";
import { heatScale } from "./kit/heat-scale.ts";
import { formatValue } from "./kit/labels.ts";
import { TimeSeriesChart } from "./kit/time-series-chart.tsx";
import { useTraceCharts, type Chart } from "./trace-charts.ts";
import { useRunSoFar, useSeenUs } from "./use-run-so-far.ts";
import { Button, Select, ToolButton } from "../../shared/components/controls.tsx";
import { DataTable } from "../../shared/components/data-table.tsx";
import "./charts.css";

const DEFAULT_CHARTS = 3;

/** Shows three charts of the run, and the others on request. They describe the selected system, if there is one. */
export function Charts(): ReactNode {
  const run = useRunSoFar();
  return run && <RunCharts run={run} />;
}

function RunCharts({ run }: { readonly run: RunSoFar }): ReactNode {
  const { info, data } = run;
  const [isExpanded, setExpanded] = useState(false);
  const [isTable, setTable] = useState(false);
  const { playhead } = useSide();
  const seenUs = useSeenUs(BIN_US);
  const systems = loadOf(info, data).groups.filter(isMeasured);
  const selection = useSelection((state) => state.selection);
  const selected = systems.find(({ name, nodes }) =>
    selection.kind === "group"
      ? name === selection.name
      : selection.kind === "node" && nodes.includes(selection.node),
  );
  const isLoad = systems.length > 0 || (hasLoad(info) && (data.samples !== undefined || !info.isCounted));
  const congested = useRun((state) => state.report?.diagnosis?.path[0]);
  const traced = useTraceCharts(isExpanded || !isLoad);
  const { main = [], more = [] } = isLoad ? standardCharts(run, selected, congested) : {};
  const all: readonly Chart[] = [
    ...main.map((spec) => timeSeriesOf(run, spec, seenUs)),
    // A further chart is left out if it stays at zero, such as that of the pools of a service without any.
    ...(isExpanded ? more : [])
      .filter((spec) => timeSeriesOf(run, spec, Infinity).series.some(({ values }) => values.some(Boolean)))
      .map((spec) => timeSeriesOf(run, spec, seenUs)),
    ...(traced ?? []).map((one) => (systems.length > 0 ? { ...one, title: `${one.title}, all nodes` } : one)),
  ];
  const charts = isExpanded ? all : all.slice(0, DEFAULT_CHARTS);
  if (charts.length === 0)
    return (
      <p className="table-empty">
        {traced ? "This run has recorded no messages or operations." : "Counting…"}
      </p>
    );
  const common = { faults: faultMarksOf(run), untilUs: info.untilUs, playhead, onSeek: pauseAt };
  return (
    <div className={isExpanded ? "charts expanded" : "charts"}>
      <div className="charts-tools">
        {systems.length > 0 && (
          <Select
            aria-label="System to chart"
            value={selected?.name ?? ""}
            options={[["", "All clients"], ...systems.map(({ name }) => name)]}
            onChange={(name) => select(name === "" ? { kind: "none" } : { kind: "group", name })}
          />
        )}
        {isExpanded && (
          <ToolButton aria-pressed={isTable} onClick={() => setTable(!isTable)}>
            As a table
          </ToolButton>
        )}
        <ToolButton aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
          {isExpanded ? "Fewer charts" : "More charts"}
        </ToolButton>
      </div>
      <div className="charts-grid">
        {charts.map((chart) =>
          isTable && isExpanded ? (
            <ChartTable key={chart.title} {...chart} />
          ) : (
            <TimeSeriesChart key={chart.title} {...chart} {...common} />
          ),
        )}
        {isExpanded && isLoad && !info.isCounted && !isTable && <LatencyDistribution {...{ run, seenUs }} />}
      </div>
    </div>
  );
}

/** Counts the operations by completion time and latency. Selecting a cell goes to its first operation. */
function LatencyDistribution({
  run,
  seenUs,
}: {
  readonly run: RunSoFar;
  readonly seenUs: number;
}): ReactNode {
  const [selected, setSelected] = useState<readonly [number, number]>();
  const { timesUs, boundsUs, cells } = latencyGridOf(run, seenUs);
  const times = timesUs.map((us) => String(us / 1e6));
  const latencies = boundsUs.map((us) =>
    us === Infinity ? "Failed" : formatTime(Number(us.toPrecision(2))),
  );
  const cellAt = (column: number, row: number) => {
    const value = cells[column]?.[row]?.length ?? 0;
    const description = `${times[column]} s, ${latencies[row]}: ${pluralize(value, "operation")}`;
    return value === 0 ? undefined : { value, text: String(value), description };
  };
  const onSelect = (column: number, row: number): void => {
    const { completeEvent, index } = cells[column]![row]![0]!;
    setSelected([column, row]);
    goToEvent(completeEvent, { kind: "operation", index });
  };
  const counts = cells.flat().flatMap(({ length }) => length || []);
  return (
    <HeatMap
      title="Latency distribution at clients"
      unit="operations"
      columns={{ title: "Time (s)", labels: times, tickEvery: times.length > 60 ? 20 : 10 }}
      rows={{ title: "Latency", labels: latencies }}
      scale={heatScale(counts, false)}
      format={formatValue}
      selected={selected && cellAt(...selected) && selected}
      {...{ cellAt, onSelect }}
    />
  );
}

/** Shows a chart's data with one row per point. The time seeks, as a click on the chart does. */
function ChartTable({ title, unit, timesUs, series, onPick }: Chart): ReactNode {
  const shown = timesUs.slice(0, Math.max(...series.map(({ values }) => values.length)));
  const pick = (point: number): void => {
    pauseAt(timesUs[point]!);
    onPick?.(point);
  };
  return (
    <div className="table-scroll">
      <DataTable
        caption={unit === "" ? title : `${title} (${unit})`}
        columns={["Time (s)", ...series.map(({ label }) => label)].map((label) => [label, "number"])}
      >
        {shown.map((timeUs, point) => (
          <tr key={timeUs}>
            <td className="number">
              <Button className="row-button" onClick={() => pick(point)}>
                {timeUs / 1e6}
              </Button>
            </td>
            {series.map(({ label, values }) => (
              <td key={label} className="number">
                {values[point] === undefined ? "–" : formatValue(values[point])}
              </td>
            ))}
          </tr>
        ))}
      </DataTable>
    </div>
  );
}
