import { expect, test } from "vitest";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { createLoadChart } from "../../../../src/ui/views/services/charts/binned-chart.ts";
import { RunLoad } from "../../../../src/session/analysis/load/run-load.ts";
import { loadInfo, samplesOf } from "../../../session/analysis/load/load-info.ts";

const info = loadInfo([
  { name: "shop", kind: "service" },
  { name: "people", kind: "clients", calls: ["shop"] },
]);

/** 100 requests per second, each with a latency of 50 ms. */
function value(_: number, name: string, row: number): number {
  const seconds = (row + 1) / 10;
  if (name === "residence-time") return 5e6 * seconds;
  return ["offered", "arrived", "served", "departed"].includes(name) ? 100 * seconds : 0;
}

function chartFrom(valueOf: typeof value, isCounted: boolean): ReturnType<typeof createLoadChart> {
  const data = new RunData(info);
  data.samples!.append(samplesOf(info, 100, valueOf));
  const load = new RunLoad(info, data);
  load.extend();
  const chart = createLoadChart(
    load,
    load.groups.find(({ name }) => name === "shop")!,
    10_000_000,
    isCounted,
  );
  chart.extend(10_000_000);
  return chart;
}

test("shows and labels the mean latency if individual responses are not recorded", () => {
  const timesOf = (isCounted: boolean) =>
    chartFrom(value, isCounted)
      .rows()
      .find(({ id }) => id === "latency")!;
  const { detail, format } = timesOf(true);
  expect([detail, ...format(99)]).toEqual(["mean", "50 ms", ""]);
  expect(timesOf(false).detail).toBe("p50, p99");
});

test("shows 3 s means at the playhead and counts the attempts of completed requests", () => {
  // 100 requests per second, each completing after 3 attempts, and a burst of 60 arrivals in the last sample.
  const perSample: Record<string, number> = {
    offered: 30,
    started: 10,
    unknown: 10,
    "completed-attempts": 30,
  };
  const chart = chartFrom(
    (_, name, row) => (perSample[name] ?? 0) * (row + 1) + (name === "offered" && row === 99 ? 60 : 0),
    false,
  );
  expect(chart.rows()[0]!.format(99)[0]).toBe("900/s");
  expect(chart.valuesAt(99).get("offered")![0]).toBe("320/s");
  expect(chart.valuesAt(99).get("attempts")![0]).toBe("3.0 per request");
});
