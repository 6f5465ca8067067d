import type { ConceptText, FigureVariant } from "virtual:concepts";
import { resultKey } from "../../../experiments/index.ts";
import {
  faultMarksOf,
  figureOf,
  historyOf,
  timeSeriesOf,
  type FaultMark,
  type History,
  type RunSoFar,
  type TimeSeries,
} from "../../../session/index.ts";
import { computeRun } from "../../run/engine/compute-run.ts";
import type { Engine } from "../../run/engine/engine.ts";
import { storeResult, type ResultTable } from "../../run/worker-pool/result-cache.ts";
import { scenarioFile } from "../../shared/catalog/scenarios.ts";

/** The key figure of one run, as the props of its chart. */
export type VariantFigure = { readonly faults: readonly FaultMark[] } & (
  | History
  | (TimeSeries & { readonly fromUs: number; readonly untilUs: number })
);

/** Returns the figure of one of a concept's runs. It simulates the run only if `table` lacks the figure. */
export async function loadVariantFigure(
  { name, set }: FigureVariant,
  { figureSettings = [] }: Pick<ConceptText, "figureSettings">,
  table: ResultTable,
  startEngine: () => Engine,
): Promise<VariantFigure> {
  const { file, text } = (await scenarioFile(name))!;
  const source = { file, text, set: [...set, ...figureSettings] };
  const key = resultKey(source);
  if (table.has(key)) return table.get(key) as VariantFigure;
  const engine = startEngine();
  let run: RunSoFar | undefined;
  for await (run of computeRun(engine, source));
  // Evaluating a run under load takes about as long as simulating it, and only a history marks violations.
  const isHistory = run !== undefined && figureOf(run.info).kind === "history";
  const report = await engine.send(async (api) => (isHistory ? api.evaluate() : { checks: [] }));
  engine.stop();
  if (run?.done !== true || report === undefined) throw new Error("the simulation was interrupted");
  const figure = figureOf(run.info);
  const { from: fromUs = 0, to = Infinity } = figure;
  const { untilUs } = run.info;
  const chart = isHistory
    ? historyOf(run, figure, untilUs, report.checks)
    : { ...timeSeriesOf({ ...run, checks: [] }, figure, untilUs), fromUs, untilUs: Math.min(to, untilUs) };
  storeResult(table, key, { ...chart, faults: faultMarksOf(run) });
  return table.get(key) as VariantFigure;
}
