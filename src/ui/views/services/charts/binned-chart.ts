import type { TimeBins } from "../../charts/time-bins.ts";
import { cacheLoad } from "../data/cache-load.ts";
import { cacheRowsOf } from "./cache-rows.ts";
import type { CallGroup } from "../data/call-graph.ts";
import { binSpan, loadBins } from "../data/load-bins.ts";
import { loadRowsOf, type LoadRow, type Peaks } from "./load-rows.ts";
import { queueLoad } from "../data/queue-load.ts";
import { queueRowsOf } from "./queue-rows.ts";
import { RATE_WINDOW_US, type ChartedGauge, type RunLoad } from "../data/run-load.ts";
import { clientsOf, servicePoint } from "../data/service-point.ts";
import { streamLoad } from "../data/stream-load.ts";
import { streamRowsOf } from "./stream-rows.ts";

export type RowValues = ReadonlyMap<string, ReturnType<LoadRow["says"]>>;

/** A system's binned time series. It is built incrementally as the run progresses, and each bin is computed once. */
export interface Chart {
  readonly bins: TimeBins;
  /** Number of bins computed so far. */
  readonly length: number;
  /** Computes the bins that end at or before `computedUs`. */
  extend(computedUs: number): void;
  rows(): readonly LoadRow[];
  /**
   * Returns each row's values at a sample, by row ID. Rates and peaks cover `RATE_WINDOW_US`, like rates elsewhere in the UI.
   * Gauges are unknown if the sample is stale.
   */
  valuesAt(row: number, isStale?: boolean): RowValues;
}

export function createLoadChart(load: RunLoad, group: CallGroup, untilUs: number, isCounted: boolean): Chart {
  if (group.kind === "cache")
    return createBinnedChart(load, group, untilUs, (row, us) => cacheLoad(load, group, row, us), cacheRowsOf);
  if (group.kind === "queue")
    return createBinnedChart(load, group, untilUs, (row, us) => queueLoad(load, group, row, us), queueRowsOf);
  if (group.kind === "stream")
    return createBinnedChart(
      load,
      group,
      untilUs,
      (row, us) => streamLoad(load, group, row, us),
      streamRowsOf,
    );
  const clients = clientsOf(load, group.name);
  const hasTimeout = clients.every((one) => load.hasTimeout(one));
  return createBinnedChart(
    load,
    group,
    untilUs,
    (row, us) => servicePoint(load, group.name, row, us),
    (points, peaks) => loadRowsOf(points, peaks, { hasClients: clients.length > 0, hasTimeout, isCounted }),
  );
}

function createBinnedChart<T>(
  load: RunLoad,
  { nodes }: CallGroup,
  untilUs: number,
  at: (row: number, meanUs: number) => T,
  rowsOf: (all: readonly T[], peaks: Peaks) => readonly LoadRow[],
): Chart {
  const bins = loadBins(untilUs);
  const all: T[] = [];
  const peaks: Peaks["byBin"][number][] = [];
  const isReplicated = nodes.length > 1;
  const peaksAt = (row: number, spanUs: number): Peaks["byBin"][number] => {
    const of = (measure: ChartedGauge): number => load.peakOf(measure, nodes, row, spanUs);
    return {
      queued: of("queued"),
      "consumer-lag": of("consumer-lag"),
      age: of("age"),
      entries: of("entries"),
    };
  };
  return {
    bins,
    get length() {
      return all.length;
    },
    extend(computedUs) {
      while (all.length < bins.count) {
        const [fromUs, toUs] = binSpan(bins, all.length);
        if (toUs > computedUs || load.rowAt(toUs) === load.rowAt(fromUs)) break;
        all.push(at(load.rowAt(toUs), toUs - fromUs));
        peaks.push(peaksAt(load.rowAt(toUs), toUs - fromUs));
      }
    },
    rows: () => rowsOf(all, { byBin: peaks, isReplicated }),
    // The set of rows depends on the whole run, so append the sample to the existing bins.
    valuesAt: (row, isStale = false) => {
      const rows = rowsOf([...all, at(row, RATE_WINDOW_US)], {
        byBin: [...peaks, peaksAt(row, RATE_WINDOW_US)],
        isReplicated,
      });
      return new Map(
        rows.map(({ id, says, isLevel }) => {
          const [strong, more] = says(all.length);
          return [id, [isStale && isLevel === true ? "–" : strong, more]];
        }),
      );
    },
  };
}
