import { formatMean } from "../../../shared/format/time.ts";
import { gaugeRow, type LoadRow, type Peaks } from "./load-rows.ts";
import type { StreamLoad } from "../data/stream-load.ts";

/** Returns the chart rows for a stream. */
export function streamRowsOf(all: readonly StreamLoad[], peaks: Peaks): readonly LoadRow[] {
  const valuesOf = (what: keyof StreamLoad): readonly number[] => all.map((now) => now[what]);
  const text = (what: keyof StreamLoad, bin: number): string => formatMean(all[bin]?.[what] ?? 0);
  return [
    {
      id: "arrived",
      title: "arrivals",
      detail: "per second",
      shapes: [
        { look: "flow", values: valuesOf("arrived") },
        { look: "outline", values: valuesOf("processed") },
      ],
      says: (bin) => [text("arrived", bin), `${text("processed", bin)} processed`],
    },
    gaugeRow("behind", "consumer-lag", valuesOf("lag"), peaks),
    gaugeRow("age", "age", valuesOf("ageUs"), peaks),
    {
      id: "again",
      title: "redelivered",
      detail: "per second",
      shapes: [{ look: "again", values: valuesOf("redelivered") }],
      says: (bin) => [text("redelivered", bin), ""],
    },
    {
      id: "rebalances",
      title: "rebalances",
      detail: "so far",
      shapes: [{ look: "line", values: valuesOf("rebalances") }],
      says: (bin) => [text("rebalances", bin), ""],
    },
  ];
}
