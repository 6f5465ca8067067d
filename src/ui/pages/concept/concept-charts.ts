import type { ConceptText } from "virtual:concepts";
import { resultKey } from "../../../experiments/index.ts";
import type { RunChart } from "../../../session/index.ts";
import type { Engine } from "../../run/engine/engine.ts";
import { storeResult, type ResultTable } from "../../run/worker-pool/result-cache.ts";
import { scenarioFile } from "../../shared/catalog/scenarios.ts";
import { computeChart } from "../../views/charts/variant-charts.ts";

/** Yields the charts of a concept's runs. It simulates a run only if `table` lacks its chart. */
export async function* conceptCharts(
  { variants, figureSettings = [] }: ConceptText,
  table: ResultTable,
  getEngine: () => Engine,
): AsyncGenerator<RunChart> {
  for (const { name, set } of variants) {
    const { file, text } = (await scenarioFile(name))!;
    const source = { file, text, set: [...set, ...figureSettings] };
    const key = resultKey(source);
    if (!table.has(key)) storeResult(table, key, await computeChart(getEngine(), source));
    yield table.get(key) as RunChart;
  }
}
