import { formatInteger, formatMean } from "../../../shared/format/time.ts";
import { gaugeRow, type LoadRow, type Peaks } from "./load-rows.ts";
import { queueFullScale, type QueueLoad } from "../data/queue-load.ts";

/** Returns the chart rows for a queue. */
export function queueRowsOf(all: readonly QueueLoad[], peaks: Peaks): readonly LoadRow[] {
  const valuesOf = (what: (now: QueueLoad) => number): readonly number[] => all.map(what);
  const arrived = valuesOf((now) => now.arrived);
  const done = valuesOf((now) => now.acknowledged);
  const waiting = valuesOf((now) => now.waiting);
  const ages = valuesOf((now) => now.ageUs);
  const redeliveries = valuesOf((now) => now.redelivered);
  const rejectedOrDropped = valuesOf((now) => now.refused + now.dropped);
  const length = gaugeRow("waiting", "queued", waiting, peaks);
  const longest = Math.max(0, ...peaks.byBin.map(({ queued }) => queued));
  const bound = all.map(({ replicaRoom: room }) =>
    queueFullScale({ room }, longest).isBound ? room : undefined,
  );
  const text = (values: readonly number[], bin: number): string => formatMean(values[bin] ?? 0);
  return [
    {
      id: "arrived",
      title: "arrivals",
      detail: "per second",
      shapes: [
        { look: "flow", values: arrived },
        { look: "outline", values: done },
      ],
      says: (bin) => [text(arrived, bin), `${text(done, bin)} done`],
    },
    {
      ...length,
      shapes: [...length.shapes, { look: "limit", values: bound, label: "limit" }],
      says(bin) {
        const [current, peak] = length.says(bin);
        // The per-replica peak label is longer and leaves no space for the in-flight count.
        return [current, peaks.isReplicated ? peak : `${peak}, ${formatInteger(all[bin]?.out ?? 0)} out`];
      },
    },
    gaugeRow("age", "age", ages, peaks),
    {
      id: "again",
      title: "redelivered",
      detail: "per second",
      shapes: [{ look: "again", values: redeliveries }],
      says: (bin) => [text(redeliveries, bin), `${formatInteger(all[bin]?.dead ?? 0)} dead-lettered`],
    },
    {
      id: "away",
      title: "rejected",
      detail: "per second",
      shapes: [{ look: "flow", values: rejectedOrDropped }],
      says: (bin) => [text(rejectedOrDropped, bin), ""],
    },
  ];
}
