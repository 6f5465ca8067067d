import { formatMean } from "../../../shared/format/time.ts";
import { hitRatio, formatWholePercent, readsOf, type CacheLoad } from "../data/cache-load.ts";
import { gaugeRow, type LoadRow, type Peaks } from "./load-rows.ts";

/** Returns the chart rows for a cache. */
export function cacheRowsOf(all: readonly CacheLoad[], peaks: Peaks): readonly LoadRow[] {
  const reads = all.map(readsOf);
  const ratio = all.map(hitRatio);
  const text = (values: readonly number[], bin: number): string => formatMean(values[bin] ?? 0);
  const misses = all.map((now) => now.misses);
  const row = (id: "stale" | "evicted"): LoadRow => {
    const values = all.map((now) => now[id]);
    return {
      id,
      title: id,
      detail: "per second",
      shapes: [{ look: "flow", values }],
      says: (bin) => [text(values, bin), ""],
    };
  };
  return [
    {
      id: "hit-ratio",
      title: "hit ratio",
      detail: "of all reads",
      shapes: [{ look: "line", values: ratio }],
      top: 1,
      says: (bin) => [formatWholePercent(ratio[bin]), ""],
    },
    {
      id: "misses",
      title: "misses",
      detail: "per second",
      shapes: [
        { look: "flow", values: misses },
        { look: "outline", values: reads },
      ],
      says: (bin) => [text(misses, bin), `of ${text(reads, bin)} reads`],
    },
    row("stale"),
    row("evicted"),
    gaugeRow(
      "entries",
      "entries",
      all.map((now) => now.entries),
      peaks,
    ),
  ];
}
