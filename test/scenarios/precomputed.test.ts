/**
 * Computes the results that the web app shows without simulating, and compares them with the files in `precomputed/`.
 * It runs the pages' own code. After an intentional change, run `npm run precompute`.
 *
 * Computing everything takes minutes, so only THOROUGH=1 does. Otherwise, the test computes the results that a file
 * lacks and a sample of those that it has. If one of the sample differs, run `THOROUGH=1 npm run precompute`.
 */
import { readdirSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { concepts, readConcept } from "virtual:concepts";
import { outages, readOutage } from "virtual:outages";
import { expect, test } from "vitest";
import type { Result } from "../../src/base/index.ts";
import {
  createExperimentWorker,
  DEFAULT_MITIGATION_SEEDS,
  fixedExperiment,
  FUZZ_JOBS,
  Fuzzer,
  MitigationComparison,
  mitigationJobs,
  planFigureSweep,
  runExperiment,
  scenarioJobs,
  Study,
  studyJobs,
  type RareResult,
} from "../../src/experiments/index.ts";
import { createSession, type RunChart } from "../../src/session/index.ts";
import { conceptCharts } from "../../src/ui/pages/concept/concept-charts.ts";
import { readValues } from "../../src/ui/pages/form-experiments/fields.ts";
import { rareEventFields, runRareEvent } from "../../src/ui/pages/form-experiments/run-rare-event.ts";
import { replaysOf } from "../../src/ui/views/charts/outage-replay.ts";
import { parseSweepPlan } from "../../src/ui/pages/sweep/form/parse-plan.ts";
import { runOptimization } from "../../src/ui/pages/sweep/optimize/run-optimization.ts";
import { runSensitivityAnalysis } from "../../src/ui/pages/sweep/sensitivity/run-sensitivity.ts";
import { SweepRuns } from "../../src/ui/pages/sweep/sweep-runs.ts";
import { searchThreshold } from "../../src/ui/pages/threshold/search-threshold.ts";
import type { Engine } from "../../src/ui/run/engine/engine.ts";
import { openResultTable, type ResultTable } from "../../src/ui/run/worker-pool/result-cache.ts";
import { loadRunSource } from "../../src/ui/run/worker-pool/run-source.ts";
import type { WorkerPool } from "../../src/ui/run/worker-pool/worker-pool.ts";
import { findScenario } from "../../src/ui/shared/catalog/scenarios.ts";
import { EXPERIMENT_TOOLS } from "../../src/ui/shared/catalog/tools.ts";
import { variantCharts } from "../../src/ui/views/charts/stored-charts.ts";
import { countIn, parseSweepUrl, parseThresholdUrl } from "../../src/ui/views/experiments/experiment-urls.ts";
import { isThorough } from "../thorough.ts";
import { toModule } from "./precomputed-module.ts";
import { createInlineWorkerPool } from "../ui/pages/sweep/inline-worker-pool.ts";

const worker = createExperimentWorker(() => 0);
const ignore = (): void => {};

/** The examples, by the name of the table that their jobs fill. Those of the other tools take no noticeable time. */
const EXAMPLES: Readonly<Record<string, (pool: WorkerPool) => Promise<unknown>>> = {
  async "run-split-vote"(pool) {
    const sweep = await exampleOf("Sweep");
    const plan = { vary: parseSweepPlan(sweep.url.vary, 1)!, seeds: sweep.url.seeds! };
    const { source, columns } = unwrap(worker.prepareSweep(sweep.source, plan.vary, []));
    const jobs = new SweepRuns(plan, columns).remainingJobs();
    await runExperiment(fixedExperiment(jobs), pool.executor(scenarioJobs(source)));

    const sensitivity = await exampleOf("Sensitivity analysis");
    const failure = await runSensitivityAnalysis(pool, sensitivity.source, sensitivity.url.vary, [], 1, ignore);

    const optimization = await exampleOf("Optimization");
    const { vary, constraint = "", cost = "" } = optimization.url;
    const problem = { vary: parseSweepPlan(vary, 1)!, constraint, cost };
    return failure ?? runOptimization(pool, optimization.source, problem, ignore);
  },
  async "run-stall-tolerance"(pool) {
    const { source, url, query } = await exampleOf("Recovery threshold");
    const plan = unwrap(worker.planLoadSearch(source, parseThresholdUrl(url.of, query).range));
    return searchThreshold(pool, source, plan, ignore);
  },
  async "mitigation-retry-storm"(pool) {
    const { source, url } = await exampleOf("Mitigations");
    const options = { seeds: DEFAULT_MITIGATION_SEEDS, diagnosedSeed: findScenario(url.of)!.seed };
    return runExperiment(new MitigationComparison(options), pool.executor(mitigationJobs(source)));
  },
  async "rare-event"(pool) {
    const { source, url, query } = await exampleOf("Rare events");
    const fields = unwrap(rareEventFields({ gauges: worker.findRareGauges(source) }, url));
    const values = readValues(fields, query);
    let result: RareResult | undefined;
    await runRareEvent(pool, source, values, (state) => (result = state.result ?? result));
    // The search starts estimates ahead. With a higher limit, it would start some that have no stored result.
    expect(result).toMatchObject({ isPrecise: true, estimates: Number(values["maxRuns"]) });
  },
  async fuzz(pool) {
    const { source, query } = await exampleOf("Fuzz");
    const { target } = unwrap(worker.readFuzzTarget(source));
    const fuzzer = new Fuzzer({ target, seed: "1", keepsGoing: true, runs: countIn(query, "runs")! });
    await runExperiment(fuzzer, pool.executor(FUZZ_JOBS));
    return fuzzer.result().failures.length > 0 ? undefined : "the example finds no failure";
  },
  ...Object.fromEntries(
    readdirSync("scenarios/studies").map((file) => [
      `study-${basename(file, ".yaml")}`,
      async (pool: WorkerPool) => {
        const { source } = unwrap(await loadRunSource({ of: `studies/${basename(file, ".yaml")}` }));
        await runExperiment(new Study(), pool.executor(studyJobs(source)));
      },
    ]),
  ),
};

/** Returns the scenarios whose text matches a pattern, by the name of their table. */
const scenariosMatching = (pattern: RegExp, prefix: string): Map<string, string> =>
  new Map(
    readdirSync("scenarios", { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".yaml") && pattern.test(readFileSync(`scenarios/${file}`, "utf8")))
      .map((file) => [`${prefix}-${basename(file, ".yaml")}`, file.replace(/\.yaml$/, "").replaceAll("\\", "/")]),
  );

/** The scenarios whose key figure is a curve or a heat map. An example can share the table. */
const SWEEP_FIGURES = scenariosMatching(/kind: (curve|heat-map)/, "run");
const VARIANT_FIGURES = scenariosMatching(/^ +variants:/m, "variants");

const JOB_TABLES = [...new Set([...Object.keys(EXAMPLES), ...SWEEP_FIGURES.keys()])];

test.each(JOB_TABLES)("precomputed/%s.js is up to date", async (name) => {
  const table = await openSample(name);
  const pool = createInlineWorkerPool([worker], async (opened) => {
    expect(opened).toBe(name);
    return table;
  });
  expect(await EXAMPLES[name]?.(pool)).toBeUndefined();
  if (SWEEP_FIGURES.has(name)) await runSweepFigure(pool, SWEEP_FIGURES.get(name)!);
  await expectFile(name, table);
});

test.each(concepts.map(({ name }) => name))("precomputed/concept-%s.js is up to date", async (name) => {
  const table = await openSample(`concept-${name}`);
  const text = (await readConcept(name))!;
  for await (const chart of conceptCharts(text, table, startInlineEngine)) expectData(chart);
  await expectFile(`concept-${name}`, table);
});

test.each(outages.map(({ name }) => name))("precomputed/outage-%s.js is up to date", async (name) => {
  const table = await openSample(`outage-${name}`);
  for await (const replay of replaysOf((await readOutage(name))!, table, startInlineEngine)) expect(replay).toBeDefined();
  await expectFile(`outage-${name}`, table);
});

test.each([...VARIANT_FIGURES])("precomputed/%s.js is up to date", async (name, scenario) => {
  const table = await openSample(name);
  const { source } = unwrap(await loadRunSource({ of: scenario }));
  const info = unwrap(await createSession(() => 0).open(source));
  const charts = variantCharts(info, source.text, startInlineEngine, async (opened) => {
    expect(opened).toBe(name);
    return table;
  });
  for await (const chart of charts) expectData(chart);
  await expectFile(name, table);
});

function expectData(chart: RunChart): void {
  expect(chart).toBeDefined();
  if ("series" in chart) expect(chart.series.flatMap(({ values }) => values).some((value) => value !== undefined), "the chart has values").toBe(true);
}

test("precomputed/ has no other files", () => {
  const names = [...JOB_TABLES, ...VARIANT_FIGURES.keys(), ...concepts.map(({ name }) => `concept-${name}`), ...outages.map(({ name }) => `outage-${name}`)];
  expect(readdirSync("precomputed").filter((file) => !names.includes(file.replace(/\.js$/, "")))).toEqual([]);
});

/** A table that reports which of its results were used. */
interface Sample extends ResultTable {
  readonly used: Set<string>;
}

const SAMPLING_INTERVAL = 32;

/** Returns the stored results. The first that is requested is missing, because it can be a plan, and so are some others. */
async function openSample(name: string): Promise<Sample> {
  const table = new Map(isThorough ? [] : await openResultTable(name));
  const used = new Set<string>();
  const has = (key: string): boolean => {
    if (!used.has(key) && used.size % SAMPLING_INTERVAL === 0) table.delete(key);
    used.add(key);
    return table.get(key) !== undefined;
  };
  return Object.assign(table, { used, has });
}

async function exampleOf(title: string) {
  const { example } = EXPERIMENT_TOOLS.find((tool) => tool.title === title)!;
  const [, of = "", query = ""] = /^#\/[\w-]+\/([^?]+)\?(.*)$/.exec(example)!;
  const url = parseSweepUrl(of, query);
  return { url, query, source: unwrap(await loadRunSource(url)).source };
}

async function runSweepFigure(pool: WorkerPool, scenario: string): Promise<void> {
  const opened = await createSession(() => 0).open(unwrap(await loadRunSource({ of: scenario })).source);
  const { file, text, figure, params } = unwrap(opened);
  const { vary, metrics, jobs } = planFigureSweep(figure!, params);
  const { source } = unwrap(worker.prepareSweep({ file, text, set: [] }, vary, metrics));
  await runExperiment(fixedExperiment([jobs]), pool.executor(scenarioJobs(source)));
}

function startInlineEngine(): Engine {
  const session = createSession(() => 0);
  return { send: (request) => request(session), stop: ignore };
}

function unwrap<T>(result: Result<T, unknown>): T {
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value;
}

async function expectFile(name: string, table: Sample): Promise<void> {
  const entries = Array.from(table.used).sort().map((key) => [key, table.get(key)] as const);
  await expect(toModule(entries), "run `npm run precompute`").toMatchFileSnapshot(`../../precomputed/${name}.js`);
}
