import { Option, type Command } from "commander";
import type { InputError } from "../../../base/index.ts";
import {
  asMetricErrors,
  CONFIDENCE,
  provenanceOf,
  readCombination,
  Sensitivity,
  withMetrics,
  type Factor,
  type SensitivityPlan,
  type SensitivityResult,
} from "../../../experiments/index.ts";
import { unitOfMetric } from "../../../scenario/index.ts";
import { conduct } from "../../execution/run-experiment.ts";
import { startUp } from "../../cancellation.ts";
import { EXIT, type ExitCode } from "../../exit-code.ts";
import { factorsFor, factorsOption, readWallTime } from "../../options/experiment-options.ts";
import { metricOption } from "../../options/metric-option.ts";
import { confidenceOption, wholeNumber, workersOption } from "../../options/precision-options.ts";
import { printInputErrors, printJson, tell } from "../../output/print.ts";
import { describeSensitivity } from "./format-sensitivity.ts";
import { settingsOption, type Settings } from "../../options/settings.ts";
import { readSource } from "../../input/sweep-source.ts";

interface SensitivityOptions {
  readonly vary: readonly Factor[];
  readonly set: Settings;
  readonly metric: readonly string[];
  readonly trajectories: number;
  readonly samples: number;
  readonly seeds: number;
  readonly confidence?: number;
  readonly timeLimit?: string;
  readonly workers: number;
  readonly json?: boolean;
}

export function addSensitivity(program: Command, exit: (code: ExitCode) => void): void {
  program
    .command("sensitivity")
    .description("tell which settings matter for the metrics of a scenario, and which of them interact")
    .argument("<file>", "a scenario or run file, or a name from `lightcone list`")
    .addOption(factorsOption())
    .addOption(settingsOption())
    .addOption(metricOption())
    .option(
      "--trajectories <n>",
      "Morris screening: base points from which each setting takes each of its levels",
      wholeNumber(10_000),
      50,
    )
    .addOption(
      new Option("--samples <n>", "Sobol indices: base points for the shares of the variance; 0 for none")
        .argParser(wholeNumber(1_000_000, 0))
        .default(128),
    )
    .option("--seeds <n>", "runs to average at each point", wholeNumber(100_000), 1)
    .addOption(confidenceOption())
    .option("--time-limit <duration>", "wall time limit; prints the partial result when it is reached")
    .addOption(workersOption())
    .option("--json", "print one JSON object")
    .action(async (file: string, options: SensitivityOptions) => exit(await sensitivity(file, options)));
}

async function sensitivity(name: string, options: SensitivityOptions): Promise<ExitCode> {
  const {
    json = false,
    metric,
    set,
    workers,
    vary,
    trajectories,
    samples,
    seeds,
    confidence = CONFIDENCE,
  } = options;
  const source = await startUp(() =>
    withMetrics(readSource(name, set, { varied: vary.map(({ path }) => path) }), metric),
  );
  if (!source.ok) return printInputErrors(asMetricErrors(source.error, metric), json);
  const factors = await startUp(() => factorsFor(source.value, vary));
  if (!factors.ok) return printInputErrors(asMetricErrors(factors.error, metric), json);
  const scenario = await startUp(() => readCombination(source.value, []));
  if (!scenario.ok) return printInputErrors(asMetricErrors(scenario.error, metric), json);
  const forMs = readWallTime(options.timeLimit);
  if (!forMs.ok) return printInputErrors([forMs.error], json);
  const metrics = metric.length > 0 ? metric : scenario.value.metrics.map(({ text }) => text);
  if (metrics.length === 0) return printInputErrors([noMetric], json);
  const plan: SensitivityPlan = {
    factors: factors.value,
    metrics,
    trajectories,
    points: samples,
    seeds,
    confidence,
  };
  const search = new Sensitivity(plan);
  const conducted = await conduct(search, source.value, { workers, forMs: forMs.value });
  const { errors, ended, wallMs, missedFaultRuns } = conducted;
  if (errors !== undefined) return printInputErrors(errors, json);
  const result = search.result();
  const { title } = scenario.value;
  if (json)
    printJson({
      title,
      ...provenanceOf(source.value, set),
      factors: plan.factors,
      confidence,
      units: { metrics: Object.fromEntries(metrics.map((one) => [one, unitOfMetric(one) || "number"])) },
      ...result,
      missedFaultRuns,
      ...(ended === undefined ? {} : { ended }),
      wallMs,
    });
  else tell(describeSensitivity(scenario.value, plan, result, conducted), false);
  return ended === undefined && isConclusive(result) ? EXIT.valid : EXIT.unknown;
}

function isConclusive({ stoppedEarly, metrics }: SensitivityResult): boolean {
  return (
    stoppedEarly === 0 &&
    Object.values(metrics).every(
      ({ effects, inconclusive }) =>
        inconclusive === undefined &&
        effects.every(({ verdict, decidesExclusion }) => verdict !== "inconclusive" && !decidesExclusion),
    )
  );
}

const noMetric: InputError = {
  file: "--metric",
  line: 0,
  column: 0,
  problem: "the scenario names no metrics",
  accepted: ['--metric "latency p99"'],
};
