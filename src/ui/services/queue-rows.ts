import { formatTime } from "../../base/index.ts";
import { countText, formatMean } from "../format/time.ts";
import type { LoadRow } from "./load-rows.ts";
import { fullAt, type QueueLoad } from "./queue-load.ts";

/** The rows of a queue's chart. */
export function queueRowsOf(all: readonly QueueLoad[]): readonly LoadRow[] {
  const valuesOf = (what: (now: QueueLoad) => number): readonly number[] => all.map(what);
  const arrived = valuesOf((now) => now.arrived);
  const done = valuesOf((now) => now.acknowledged);
  const waiting = valuesOf((now) => now.waiting);
  const ages = valuesOf((now) => now.ageUs);
  const again = valuesOf((now) => now.redelivered);
  const away = valuesOf((now) => now.refused + now.dropped);
  const longest = waiting.reduce((most, count) => Math.max(most, count), 0);
  const bound = all.map((now) => (fullAt(now, longest).isBound ? now.room : undefined));
  const text = (values: readonly number[], bin: number): string => formatMean(values[bin] ?? 0);
  return [
    {
      id: "arrived",
      title: "arrive",
      detail: "a second",
      shapes: [
        { look: "flow", values: arrived },
        { look: "outline", values: done },
      ],
      says: (bin) => [text(arrived, bin), `${text(done, bin)} done`],
    },
    {
      id: "waiting",
      title: "waiting",
      detail: "messages",
      shapes: [
        { look: "flow", values: waiting },
        { look: "limit", values: bound, label: "room" },
      ],
      says: (bin) => [text(waiting, bin), `${countText(all[bin]?.out ?? 0)} out`],
    },
    {
      id: "age",
      title: "age",
      detail: "of the oldest",
      shapes: [{ look: "line", values: ages }],
      says: (bin) => [ages[bin] ? formatTime(ages[bin]) : "–", ""],
    },
    {
      id: "again",
      title: "delivered again",
      detail: "a second",
      shapes: [{ look: "again", values: again }],
      says: (bin) => [text(again, bin), `${countText(all[bin]?.dead ?? 0)} given up`],
    },
    {
      id: "away",
      title: "turned away",
      detail: "a second",
      shapes: [{ look: "flow", values: away }],
      says: (bin) => [text(away, bin), ""],
    },
  ];
}
