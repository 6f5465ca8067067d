import type { ConceptText } from "virtual:concepts";
import type { RunChart } from "../../../session/index.ts";
import type { Engine } from "../../run/engine/engine.ts";
import type { ResultTable } from "../../run/worker-pool/result-cache.ts";
import { scenarioFile } from "../../shared/catalog/scenarios.ts";
import { storedChart } from "../../views/charts/stored-charts.ts";

/** Yields the charts of a concept's runs. It simulates a run only if `table` lacks its chart. */
export async function* conceptCharts(
  { variants, figureSettings = [] }: ConceptText,
  table: ResultTable,
  getEngine: () => Engine,
): AsyncGenerator<RunChart> {
  for (const { name, set } of variants) {
    const { file, text } = (await scenarioFile(name))!;
    yield storedChart(table, getEngine, { file, text, set: [...set, ...figureSettings] });
  }
}
