import { useMemo, type ReactNode } from "react";
import { formatTime, percentile } from "../../../../base/index.ts";
import {
  hasValidResponse,
  BIN_US,
  clientsOf,
  type Operation,
  type CallGroup,
  type RunLoad,
} from "../../../../session/index.ts";
import { runNow, useRun } from "../../../run/state/run-store.ts";
import { select } from "../../../run/state/selection-store.ts";
import { BinSlider, useKnownBins } from "./bin-slider.tsx";
import { formatCovered } from "../data/load-labels.ts";
import { LatencyGrid, rowAt, rowOf } from "./latency-grid.ts";
import { LatencyPlot } from "./latency-plot.tsx";
import { binSpan, loadBins } from "../data/load-bins.ts";

interface Props {
  readonly load: RunLoad;
  readonly group: CallGroup;
}

/** Shows the latency distribution of a service's clients over time. Clicking a cell selects an operation from it. */
export function LatencyChart({ load, group: { name: service } }: Props): ReactNode {
  const untilUs = useRun((state) => state.info?.untilUs ?? 0);
  const { grid, clients } = useMemo(() => {
    const [bins, callers] = [loadBins(untilUs), clientsOf(load, service)];
    return { grid: new LatencyGrid(load, callers, bins), clients: callers };
  }, [load, service, untilUs]);
  const { bins } = grid;
  const known = useKnownBins(load, bins, untilUs);
  grid.extend(known.computedUs);
  const shown = Math.min(known.seen, grid.responses.length);
  const latencyStats = (bin: number): readonly string[] => {
    const [from, to] = binSpan(bins, bin).map((us) => Math.round(us / BIN_US));
    const all = clients.flatMap(({ name }) => load.latencies(name).between(from!, to!)).sort((a, b) => a - b);
    if (all.length === 0) return ["no responses"];
    const formatPercentile = (fraction: number): string => formatTime(percentile(all, fraction));
    return [
      `p50 ${formatPercentile(0.5)}`,
      `p99 ${formatPercentile(0.99)}`,
      formatCovered(all.length / (all.length + (grid.failed[bin] ?? 0))),
    ];
  };
  const describe = (bin: number): string =>
    `${latencyStats(bin).join(", ")}, ${grid.failed[bin] ?? 0} without a response`;
  const ids = clients.flatMap(({ nodes }) => nodes);
  return (
    <BinSlider
      label={`Latencies of ${service}`}
      {...{ bins, untilUs, shown, describe }}
      onChoose={(bin, height) => {
        const [low, high] = grid.span(shown);
        const row = height === undefined ? undefined : rowAt(height, low, high);
        selectFirstOperation(ids, bin * bins.widthUs, (bin + 1) * bins.widthUs, (operation) => {
          if (row === undefined) return true;
          return row > high
            ? !hasValidResponse(operation)
            : hasValidResponse(operation) && rowOf(operation.completeUs - operation.invokeUs) === row;
        });
      }}
    >
      {(bin, area) => (
        <LatencyPlot {...{ grid, shown, statistics: shown === 0 ? [] : latencyStats(bin), ...area }} />
      )}
    </BinSlider>
  );
}

/** Selects the first matching operation of the given clients that completed within the time range. */
function selectFirstOperation(
  clients: readonly number[],
  fromUs: number,
  toUs: number,
  isWanted: (operation: Operation) => boolean,
): void {
  const { data } = runNow();
  if (data === undefined) return;
  const { keyEvents, operations } = data;
  const end = keyEvents.rankAfter("operation", toUs);
  for (let rank = keyEvents.rankAfter("operation", fromUs); rank < end; rank++) {
    const operation = operations.all[keyEvents.valueAt("operation", rank)]!;
    if (!clients.includes(operation.node) || !isWanted(operation)) continue;
    select({ kind: "operation", index: operation.index });
    return;
  }
}
