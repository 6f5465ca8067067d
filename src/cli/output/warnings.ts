import type { Command } from "commander";
import {
  combinationAt,
  conditionSettings,
  countCombinations,
  factorValue,
  metricsSetting,
  parseSearchCondition,
  parseCost,
  parseFactorValues,
  parseValueList,
  parseVariant,
} from "../../experiments/index.ts";
import { metricWarningsOf, warningsOf, type WarningOptions } from "../../scenario/index.ts";
import { formatWarnings, withoutNumbers } from "./abridge.ts";
import { startUp } from "../cancellation.ts";
import { readScenarioText } from "../input/open-scenario.ts";
import { printLine } from "./print.ts";
import { parseVaried, type Settings } from "../options/settings.ts";

/** Commands that inject faults of their own. */
const FAULT_SEARCHES = ["fuzz", "model-check"];
const COMMANDS = [
  ...FAULT_SEARCHES,
  "run",
  "compare",
  "sweep",
  "threshold",
  "mitigate",
  "sensitivity",
  "optimize",
  "rare-event",
  "export",
  "capacity",
  "check-determinism",
];
const MAX_VARIANTS = 64;

/**
 * Adds a hook that prints the scenario's warnings to stderr before an experiment command starts.
 *
 * With `--vary`, the scenario runs with several combinations of values:
 *
 * - A warning about a misleading metric is printed if it applies to any combination, because that combination's results
 *   are affected.
 * - Other warnings are printed only if they apply to all combinations. For example, a setting that is unused in one
 *   combination may matter in another.
 */
export function addWarnings(command: Command): void {
  if (!COMMANDS.includes(command.name())) return;
  const varied: string[] = [];
  command.on("option:vary", (text: string) => varied.push(text));
  command.hook("preAction", async () => {
    const {
      set = [],
      seeds,
      precision,
      metric = [],
      constraint,
      minimize,
      condition = constraint,
    } = command.opts<{
      set?: Settings;
      seeds?: number;
      precision?: number;
      metric?: string[];
      constraint?: string;
      minimize?: string;
      condition?: string;
    }>();
    // Commands such as `threshold` and `optimize` add settings to the scenario so that each run evaluates `--condition`
    // or `--constraint`. Add the same settings before computing the warnings. Otherwise, a setting that matters only to
    // the condition would be reported as having no effect.
    const measured = condition === undefined ? [] : conditionSettings(parseSearchCondition(condition));
    const file = command.args[0]!;
    // A single run prints its own warnings.
    if (command.name() === "run" && (seeds ?? precision) === undefined) return;
    const warnings = await startUp(() => {
      const variants = variantsOf(varied).map((variant) => [...set, ...variant, ...measured]);
      const paths = varied.map((text) => parseVaried(text)[0]);
      const cost = minimize === undefined ? undefined : parseCost(minimize, paths);
      const metrics = cost?.ok && cost.value.kind === "metric" ? [cost.value.metric] : metric;
      return warningsOfVariants(file, variants, metrics, {
        addsFaults: FAULT_SEARCHES.includes(command.name()),
        isEndless: command.name() === "rare-event",
        recordsLeast: command.name() !== "export" && command.name() !== "check-determinism",
      });
    });
    for (const line of formatWarnings(warnings)) printLine(line, true);
  });
}

/**
 * Returns combinations of the values in the `--vary` options. If there are more than `MAX_VARIANTS`, returns an evenly
 * spaced sample. The sample includes the combination of all first values and the combination of all last values.
 */
function variantsOf(varied: readonly string[]): Settings[] {
  const choices = varied.map(parseVaried).map(([path, text]) => {
    const [factor, list] = [parseFactorValues(path, text), parseValueList(text)];
    const ends =
      factor.ok && factor.value.kind === "range"
        ? [0, 1].map((end) => factorValue(factor.value, end))
        : undefined;
    return [path, ends ?? (list.ok ? list.value : [text])] as const;
  });
  const total = countCombinations(choices);
  const count = Math.min(total, MAX_VARIANTS);
  return Array.from({ length: count }, (_, index) =>
    combinationAt(choices, count === 1 ? 0 : Math.round((index * (total - 1)) / (count - 1))),
  );
}

/**
 * Returns the warnings for a scenario that is run in several variants, one for each combination of `--vary` values.
 *
 * - A warning about a misleading metric is returned if it applies to any variant.
 * - Any other warning is returned only if it applies to all variants.
 *
 * Skips invalid variants, which the command itself reports.
 */
function warningsOfVariants(
  name: string,
  variants: readonly Settings[],
  metrics: readonly string[],
  options: WarningOptions,
): readonly string[] {
  const source = readScenarioText(name);
  if (!source.ok) return [];
  let common: readonly string[] | undefined;
  const metricWarnings: string[] = [];
  for (const set of variants) {
    const parse = (all: Settings) =>
      parseVariant({ text: source.value.text, file: source.value.file, set: [] }, all);
    const plain = parse(set);
    const scenario =
      plain.ok && metrics.length > 0 ? parse([...set, metricsSetting(plain.value, metrics)]) : plain;
    if (!scenario.ok) continue;
    metricWarnings.push(...metricWarningsOf(scenario.value));
    if (common?.length === 0) continue;
    const own = warningsOf(scenario.value, options);
    const shapes = new Set(own.map(withoutNumbers));
    common = common?.filter((warning) => shapes.has(withoutNumbers(warning))) ?? own;
  }
  return Array.from(new Set([...(common ?? []), ...metricWarnings]));
}
