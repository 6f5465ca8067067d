/** The `study` section. The settings, faults and requirements in it are validated when the study is planned. */
import * as z from "zod";
import { wholeNumber } from "../../runtime/index.ts";

/** Every candidate is compared with every other. */
const MAX_ENTRIES = 200;
export const MAX_STUDY_SEEDS = 10_000;

const label = z.string().min(1).max(60);
const description = z.string().min(1).max(300).optional();
const settings = z.record(z.string().min(1), z.unknown());
const texts = z
  .union([z.string().min(1), z.array(z.string().min(1))])
  .transform((value) => [value].flat())
  .prefault([]);

function entries<Entry extends z.ZodType>(entry: Entry, noun: string) {
  return z.record(label, entry).refine((all) => {
    const count = Object.keys(all).length;
    return count > 0 && count <= MAX_ENTRIES;
  }, `a study must have between 1 and ${MAX_ENTRIES} ${noun}`);
}

const candidate = z.looseObject({
  description: description.describe("The design in one sentence."),
  with: settings
    .optional()
    .describe("The design's settings, by parameter name or path. They can also be written without `with`."),
});

const conditions = {
  with: settings
    .optional()
    .describe("The environment: settings such as the load, by parameter name or path."),
  faults: z
    .array(settings)
    .optional()
    .describe("The stimulus: faults in addition to those of the scenario, in the same syntax."),
};

const criteria = {
  require: texts.describe("Conditions that a design must meet, such as `metric(latency p99) < 200ms`."),
  minimize: texts.describe("Metrics without a limit for which lower is better, such as `cost`."),
  maximize: texts.describe("Metrics without a limit for which higher is better, such as `availability`."),
};

const qualityScenario = z.strictObject({
  description: description.describe("The situation in one sentence."),
  ...conditions,
  overrides: z
    .record(label, z.strictObject(conditions))
    .optional()
    .describe(
      "By candidate, replacements for `with` and `faults`, for a design whose parts have other names.",
    ),
  ...criteria,
});

export const studySchema = z.strictObject({
  question: description.describe("The decision to be made."),
  candidates: entries(candidate, "candidates")
    .prefault({ "as written": {} })
    .describe("The designs to compare, by name. Default: only the scenario as it is written."),
  scenarios: entries(qualityScenario, "scenarios")
    .prefault({ normal: {} })
    .describe(
      "The quality scenarios, by name. Each also has the study's own `require`, `minimize` and `maximize`. Default: one without changes.",
    ),
  ...criteria,
  sensitivity: texts.describe("Numeric settings whose effect is measured, by parameter name or path."),
  decision: label
    .optional()
    .describe("The chosen candidate. `lightcone study` then fails unless it meets every requirement."),
  cell: description.describe(
    "Set by the link to one of the study's runs. The study then refuses to start, because that run's settings would apply to every candidate.",
  ),
  seeds: wholeNumber(1, MAX_STUDY_SEEDS).prefault(10).describe("Runs per candidate and quality scenario."),
});
