/** Looks up the charts of runs in a result table. This module is loaded on demand. */
import { resultKey } from "../../../experiments/index.ts";
import {
  intervalOf,
  type Figure,
  type RunChart,
  type RunInfo,
  type ScenarioSource,
} from "../../../session/index.ts";
import type { Engine } from "../../run/engine/engine.ts";
import { openResultTable, storeResult, type ResultTable } from "../../run/worker-pool/result-cache.ts";
import { computeChart } from "./variant-charts.ts";

/** Returns the chart of a run. It simulates the run only if `table` lacks the chart. */
export async function storedChart(
  table: ResultTable,
  getEngine: () => Engine,
  source: ScenarioSource,
  figure?: Figure,
): Promise<RunChart> {
  const key = resultKey({ ...source, figure });
  if (!table.has(key)) storeResult(table, key, await computeChart(getEngine(), source, figure));
  return table.get(key) as RunChart;
}

/** Yields the charts of the `variants` of a run's key figure. `text` is the scenario to which their settings apply. */
export async function* variantCharts(
  info: RunInfo,
  text: string,
  getEngine: () => Engine,
  openTable = openResultTable,
): AsyncGenerator<RunChart> {
  const { file, seed, variantSettings = [] } = info;
  const axes = info.figure && { ...info.figure, interval: intervalOf(info, info.figure) };
  const table = await openTable(`variants-${file.replaceAll(/^.*\/|\.yaml$/g, "")}`);
  for (const set of variantSettings) yield storedChart(table, getEngine, { file, seed, text, set }, axes);
}
