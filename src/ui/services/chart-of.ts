import type { TimeBins } from "../charts/time-bins.ts";
import { cacheLoad } from "./cache-load.ts";
import { cacheRowsOf } from "./cache-rows.ts";
import type { CallGroup } from "./call-graph.ts";
import { binSpan, loadBins } from "./load-bins.ts";
import { loadRowsOf, type LoadRow } from "./load-rows.ts";
import { queueLoad } from "./queue-load.ts";
import { queueRowsOf } from "./queue-rows.ts";
import { MEAN_US, type RunLoad } from "./run-load.ts";
import { clientsOf, servicePoint } from "./service-point.ts";
import { streamLoad } from "./stream-load.ts";
import { streamRowsOf } from "./stream-rows.ts";

export type RowValues = ReadonlyMap<string, ReturnType<LoadRow["says"]>>;

/** What a system did over the run's time, bin by bin. It grows with the run, and each bin is counted once. */
export interface Chart {
  readonly bins: TimeBins;
  /** Bins that are counted. */
  readonly length: number;
  /** Counts the bins that are over by `computedUs`. */
  extend(computedUs: number): void;
  rows(): readonly LoadRow[];
  /** The values of each row at a sample, by row id. Rates are means over `MEAN_US`, as everywhere else on the screen. */
  valuesAt(row: number): RowValues;
}

export function chartOf(load: RunLoad, group: CallGroup, untilUs: number, isCounted: boolean): Chart {
  if (group.kind === "cache")
    return binned(load, untilUs, (row, us) => cacheLoad(load, group, row, us), cacheRowsOf);
  if (group.kind === "queue")
    return binned(load, untilUs, (row, us) => queueLoad(load, group, row, us), queueRowsOf);
  if (group.kind === "stream")
    return binned(load, untilUs, (row, us) => streamLoad(load, group, row, us), streamRowsOf);
  const clients = clientsOf(load, group.name);
  const hasTimeout = clients.every((one) => load.hasTimeout(one));
  return binned(
    load,
    untilUs,
    (row, us) => servicePoint(load, group.name, row, us),
    (points) => loadRowsOf(points, { hasClients: clients.length > 0, hasTimeout, isCounted }),
  );
}

function binned<T>(
  load: RunLoad,
  untilUs: number,
  at: (row: number, meanUs: number) => T,
  rowsOf: (all: readonly T[]) => readonly LoadRow[],
): Chart {
  const bins = loadBins(untilUs);
  const all: T[] = [];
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
      }
    },
    rows: () => rowsOf(all),
    // Which rows exist depends on the whole run, so the sample is appended to it.
    valuesAt: (row) =>
      new Map(rowsOf([...all, at(row, MEAN_US)]).map(({ id, says }) => [id, says(all.length)])),
  };
}
