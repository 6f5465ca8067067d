import { expect, test } from "vitest";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import {
  formatSystemLabels,
  formatWholePercent,
} from "../../../../src/ui/views/services/data/system-labels.ts";
import { RunLoad } from "../../../../src/session/analysis/load/run-load.ts";
import { loadInfo, samplesOf } from "../../../session/analysis/load/load-info.ts";

const ROWS = 100;

/**
 * Returns the load of a run with one system whose counters grow by `rates` per second and whose gauges are constant.
 */
function loadWith(
  kind: "cache" | "queue" | "stream",
  rates: Readonly<Record<string, number>>,
  levels: Readonly<Record<string, number>>,
): RunLoad {
  const info = loadInfo([
    { name: "it", kind },
    { name: "people", kind: "clients", calls: ["it"] },
  ]);
  const data = new RunData(info);
  const valueOf = (_: number, name: string, row: number): number =>
    levels[name] ?? ((rates[name] ?? 0) * (row + 1)) / 10;
  data.samples!.append(samplesOf(info, ROWS, valueOf));
  const load = new RunLoad(info, data);
  load.extend();
  return load;
}

const wordsOf = (load: RunLoad): string => formatSystemLabels(load, load.groups[0]!, ROWS - 1).join(", ");

test("shows a cache's hit ratio, including stale hits", () => {
  const load = loadWith("cache", { hits: 80, stale: 10, misses: 10 }, { entries: 5, limit: 10 });
  expect(wordsOf(load)).toBe("90% hit ratio, 10 misses/s, 10 stale hits/s");
});

test("shows 100% and 0% only for exact values", () => {
  expect([1, 0.999, 0.5, 0.001, 0, undefined].map(formatWholePercent)).toEqual([
    "100%",
    "> 99%",
    "50%",
    "< 1%",
    "0%",
    "–",
  ]);
});

test("shows a queue's length, oldest message age and dead letters", () => {
  const levels = {
    "queue-length": 12,
    queued: 12,
    "in-flight-deliveries": 3,
    age: 2_500_000,
    "dead-letters": 1,
    limit: 50,
  };
  const load = loadWith("queue", { offered: 20, redelivered: 4 }, levels);
  expect(wordsOf(load)).toBe("12 queued, oldest: 2.5 s, 3 in flight, 1 dead-lettered, 4/s redelivered");
});

test("shows the lag of a stream's slowest consumer group", () => {
  const load = loadWith("stream", { offered: 100, rebalances: 1 }, { "consumer-lag": 700, age: 7_000_000 });
  expect(wordsOf(load)).toBe("consumer lag 700, 10 rebalances, oldest: 7 s");
});
