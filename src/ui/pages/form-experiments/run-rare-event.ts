import { ok, type Result } from "../../../base/index.ts";
import {
  MAX_RARE_COUNT,
  MAX_RARE_LEVEL,
  RARE_DEFAULTS,
  RARE_EVENT_JOBS,
  RareSearch,
  runExperiment,
  type RareEventQuery,
  type RareResult,
} from "../../../experiments/index.ts";
import type { ScenarioRef } from "../../run/worker-pool/run-source.ts";
import type { WorkerPool } from "../../run/worker-pool/worker-pool.ts";
import type { SweepScenario } from "../../views/experiments/use-sweep-scenario.ts";
import { formatFormErrors, type Field, type Values } from "./fields.ts";
import { commandLine } from "../../views/experiments/command-line.ts";

type Source = SweepScenario["from"]["source"];

const percentages = (...values: number[]): NonNullable<Field["choices"]> =>
  values.map((value) => [String(value), `${value}%`]);

export function rareEventFields(
  { gauges }: Pick<SweepScenario, "gauges">,
  { seed = "" }: ScenarioRef,
): Result<readonly Field[], string> {
  if (!gauges.ok) return gauges;
  const { baseline, splits, precision, maxRuns } = RARE_DEFAULTS;
  const count = { range: [1, MAX_RARE_COUNT], isRequired: true, isAdvanced: true } as const;
  return ok<readonly Field[]>([
    {
      name: "gauge",
      label: "Gauge",
      alias: "--gauge",
      initial: gauges.value[0]!,
      isRequired: true,
      suggestions: gauges.value,
      hint: "One gauge or a sum, such as queue-length + active.",
    },
    {
      name: "threshold",
      label: "Threshold",
      alias: "--threshold",
      initial: "20",
      isRequired: true,
      range: [1, MAX_RARE_LEVEL],
      hint: "The value that defines the rare event.",
    },
    {
      name: "baseline",
      label: "Baseline",
      alias: "--baseline",
      initial: String(baseline),
      isRequired: true,
      range: [0, MAX_RARE_LEVEL],
      hint: "At or below this value, the system has recovered.",
    },
    { name: "splits", label: "Splits per level", alias: "--splits", initial: String(splits), ...count },
    { name: "maxRuns", label: "Max estimates", alias: "--max-runs", initial: String(maxRuns), ...count },
    {
      name: "precision",
      label: "Precision",
      initial: String(100 * precision),
      choices: percentages(50, 25, 10, 5, 2),
      isAdvanced: true,
    },
    {
      name: "confidence",
      label: "Confidence level",
      initial: "95",
      choices: percentages(90, 95, 99),
      isAdvanced: true,
    },
    {
      name: "baseSeed",
      label: "Seed",
      alias: "--seed",
      initial: seed,
      placeholder: "The scenario's",
      isAdvanced: true,
    },
  ]);
}

interface RareOptions {
  readonly query: RareEventQuery;
  readonly limits: Readonly<Record<"confidence" | "precision" | "maxEstimates", number>>;
}

export function parseRareOptions(values: Values): RareOptions {
  const number = (name: string): number => Number(values[name]);
  const seed = values["baseSeed"]!.trim();
  return {
    query: {
      gauge: values["gauge"]!.trim(),
      threshold: number("threshold"),
      baseline: number("baseline"),
      splits: number("splits"),
      ...(seed === "" ? {} : { seed }),
    },
    limits: {
      confidence: number("confidence") / 100,
      precision: number("precision") / 100,
      maxEstimates: number("maxRuns"),
    },
  };
}

export function rareEventCommand(source: Source, values: Values): string {
  const { query, limits } = parseRareOptions(values);
  const unlessDefault = (
    flag: string,
    value: string | number,
    initial: string | number,
  ): [string, string][] => (value === initial ? [] : [[flag, String(value)]]);
  return commandLine("rare-event", source, [
    ["--gauge", query.gauge],
    ["--threshold", String(query.threshold)],
    ...unlessDefault("--baseline", query.baseline, RARE_DEFAULTS.baseline),
    ...unlessDefault("--splits", query.splits, RARE_DEFAULTS.splits),
    ...unlessDefault("--max-runs", limits.maxEstimates, RARE_DEFAULTS.maxRuns),
    ...unlessDefault("--precision", `${values["precision"]!}%`, `${100 * RARE_DEFAULTS.precision}%`),
    ...unlessDefault("--confidence", `${values["confidence"]!}%`, "95%"),
    ...unlessDefault("--seed", query.seed ?? "", ""),
  ]);
}

export interface RareEventState {
  readonly runs: number;
  readonly expected: number;
  readonly result?: RareResult;
  /** The text of a scenario that reproduces the event along `result.path`. */
  readonly example?: string;
}

/** Runs the same search as `lightcone rare-event`. Resolves to an error message if the input is invalid. */
export async function runRareEvent(
  pool: WorkerPool,
  source: Source,
  values: Values,
  onProgress: (patch: Partial<RareEventState>) => void,
): Promise<string | undefined> {
  const { query, limits } = parseRareOptions(values);
  const setup = await pool.call((api) => api.prepareRare(source, query));
  if (!setup.ok) return formatFormErrors(setup.error);
  const search = new RareSearch(setup.value, limits);
  const report = (): void => onProgress({ ...search.progress, result: search.result() });
  onProgress(search.progress);
  await runExperiment(search, pool.executor(RARE_EVENT_JOBS), { signal: pool.signal, onProgress: report });
  if (pool.signal.aborted) return undefined;
  report();
  const { path } = search.result();
  if (path !== undefined)
    onProgress({ example: await pool.call((api) => api.rareScenarioText(setup.value, path)) });
  return undefined;
}
