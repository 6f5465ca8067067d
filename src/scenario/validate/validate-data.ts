import { checkNames } from "./names.ts";
import type { ParseOptions } from "../parse/parse-scenario.ts";
import type { ScenarioData, ValueParser } from "../parse/yaml-text.ts";
import { type SectionParser, type Validated, buildScenario } from "../parse/parse-data.ts";

/** Validates a scenario's data. The result includes the scenario only if there are no diagnostics. */
export function validateScenarioData(
  yaml: ScenarioData,
  options: ParseOptions,
  parseValue: ValueParser,
  parseSection?: SectionParser,
): Validated {
  return buildScenario({ ...yaml, parseValue }, options, checkNames, parseSection);
}
