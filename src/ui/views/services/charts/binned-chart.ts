import {
  cacheLoad,
  hitRatio,
  readsOf,
  queueLoad,
  streamLoad,
  RATE_WINDOW_US,
  clientsOf,
  servicePoint,
  type TimeBins,
  type CacheLoad,
  type QueueLoad,
  type StreamLoad,
  type CallGroup,
  type ChartedGauge,
  type RunLoad,
} from "../../../../session/index.ts";
import { formatWholePercent, queueFullScale } from "../data/system-labels.ts";
import { binSpan, loadBins } from "../data/load-bins.ts";
import { gaugeRow, loadRowsOf, type LoadRow, type Peaks } from "./load-rows.ts";
import { formatInteger, formatRate } from "../../../shared/format/time.ts";

export type RowValues = ReadonlyMap<string, ReturnType<LoadRow["format"]>>;

/** A system's binned time series. It is built incrementally as the run progresses, and each bin is computed once. */
export interface Chart {
  readonly bins: TimeBins;
  /** Number of bins computed so far. */
  readonly length: number;
  /** Computes the bins that end at or before `computedUs`. */
  extend(computedUs: number): void;
  rows(): readonly LoadRow[];
  /**
   * Returns the formatted value of each charted quantity at one metrics sample, keyed by `LoadRow.id`. Rates and peaks
   * cover `RATE_WINDOW_US`, like rates elsewhere in the UI.
   *
   * @param row - Index of the metrics sample.
   * @param isStale - Whether a node has crashed, paused, or come back up since the sample was taken. If so, gauges are
   *   shown as unknown.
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
  return createBinnedChart(
    load,
    group,
    untilUs,
    (row, us) => servicePoint(load, group.name, row, us),
    (points, peaks) => loadRowsOf(points, peaks, { hasClients: clients.length > 0, isCounted }),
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
    // Format the metrics sample at index `row` by treating it as an extra point at the end of the series. `rowsOf`
    // needs the whole series, because it decides from all points which quantities to show. This way, the values match
    // the chart's own quantities and formatting.
    valuesAt: (row, isStale = false) => {
      const rows = rowsOf([...all, at(row, RATE_WINDOW_US)], {
        byBin: [...peaks, peaksAt(row, RATE_WINDOW_US)],
        isReplicated,
      });
      return new Map(
        rows.map(({ id, format, isGauge }) => {
          const [primary, secondary] = format(all.length);
          return [id, [isStale && isGauge === true ? "–" : primary, secondary]];
        }),
      );
    },
  };
}

/** Returns the chart rows for a stream. */
function streamRowsOf(all: readonly StreamLoad[], peaks: Peaks): readonly LoadRow[] {
  const valuesOf = (field: keyof StreamLoad): readonly number[] => all.map((now) => now[field]);
  const text = (field: keyof StreamLoad, bin: number): string => formatRate(all[bin]?.[field] ?? 0);
  return [
    {
      id: "arrived",
      title: "arrivals",
      detail: "per second",
      shapes: [
        { variant: "flow", values: valuesOf("arrived") },
        { variant: "outline", values: valuesOf("processed") },
      ],
      format: (bin) => [text("arrived", bin), `processed ${text("processed", bin)}`],
    },
    gaugeRow("consumer-lag", valuesOf("lag"), peaks),
    gaugeRow("age", valuesOf("ageUs"), peaks),
    {
      id: "retries",
      title: "redelivered",
      detail: "per second",
      shapes: [{ variant: "retries", values: valuesOf("redelivered") }],
      format: (bin) => [text("redelivered", bin), ""],
    },
    {
      id: "rebalances",
      title: "rebalances",
      detail: "total",
      shapes: [{ variant: "line", values: valuesOf("rebalances") }],
      format: (bin) => [formatInteger(all[bin]?.rebalances ?? 0), ""],
    },
  ];
}

/** Returns the chart rows for a cache. */
function cacheRowsOf(all: readonly CacheLoad[], peaks: Peaks): readonly LoadRow[] {
  const reads = all.map(readsOf);
  const ratio = all.map(hitRatio);
  const text = (values: readonly number[], bin: number): string => formatRate(values[bin] ?? 0);
  const misses = all.map((now) => now.misses);
  const row = (id: "stale" | "evicted", title: string): LoadRow => {
    const values = all.map((now) => now[id]);
    return {
      id,
      title,
      detail: "per second",
      shapes: [{ variant: "flow", values }],
      format: (bin) => [text(values, bin), ""],
    };
  };
  return [
    {
      id: "hit-ratio",
      title: "hit ratio",
      detail: "of all reads",
      shapes: [{ variant: "line", values: ratio }],
      top: 1,
      format: (bin) => [formatWholePercent(ratio[bin]), ""],
    },
    {
      id: "misses",
      title: "misses",
      detail: "per second",
      shapes: [
        { variant: "flow", values: misses },
        { variant: "outline", values: reads },
      ],
      format: (bin) => [text(misses, bin), `reads ${text(reads, bin)}`],
    },
    row("stale", "stale hits"),
    row("evicted", "evictions"),
    gaugeRow(
      "entries",
      all.map((now) => now.entries),
      peaks,
    ),
  ];
}

/** Returns the chart rows for a queue. */
function queueRowsOf(all: readonly QueueLoad[], peaks: Peaks): readonly LoadRow[] {
  const valuesOf = (field: (now: QueueLoad) => number): readonly number[] => all.map(field);
  const arrived = valuesOf((now) => now.arrived);
  const acknowledged = valuesOf((now) => now.acknowledged);
  const waiting = valuesOf((now) => now.waiting);
  const inFlight = valuesOf((now) => now.out);
  const ages = valuesOf((now) => now.ageUs);
  const redeliveries = valuesOf((now) => now.redelivered);
  const rejectedOrDropped = valuesOf((now) => now.rejected + now.dropped);
  const length = gaugeRow("queued", waiting, peaks);
  const longest = Math.max(0, ...peaks.byBin.map(({ queued }) => queued));
  const bound = all.map(({ replicaCapacity: capacity }) =>
    queueFullScale({ capacity }, longest).isBound ? capacity : undefined,
  );
  const text = (values: readonly number[], bin: number): string => formatRate(values[bin] ?? 0);
  return [
    {
      id: "arrived",
      title: "arrivals",
      detail: "per second",
      shapes: [
        { variant: "flow", values: arrived },
        { variant: "outline", values: acknowledged },
      ],
      format: (bin) => [text(arrived, bin), `acked ${text(acknowledged, bin)}`],
    },
    {
      ...length,
      shapes: [...length.shapes, { variant: "limit", values: bound, label: "limit" }],
    },
    {
      id: "in-flight",
      title: "in flight",
      detail: "unacked",
      shapes: [{ variant: "line", values: inFlight }],
      isGauge: true,
      format: (bin) => [formatInteger(inFlight[bin] ?? 0), ""],
    },
    gaugeRow("age", ages, peaks),
    {
      id: "retries",
      title: "redelivered",
      detail: "per second",
      shapes: [{ variant: "retries", values: redeliveries }],
      format: (bin) => [text(redeliveries, bin), `${formatInteger(all[bin]?.dead ?? 0)} dead-lettered`],
    },
    {
      id: "rejected",
      title: "rejected",
      detail: "or dropped",
      shapes: [{ variant: "flow", values: rejectedOrDropped }],
      format: (bin) => [text(rejectedOrDropped, bin), ""],
    },
  ];
}
