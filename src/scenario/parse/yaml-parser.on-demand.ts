import { loadApplySettings } from "../settings/apply-settings.ts";
import type * as whole from "./yaml-parser.ts";

let parser: typeof whole | undefined;

/** Lazy proxy for `yaml-parser.ts`. The web app loads the parser when it first receives a scenario as unparsed text. */
export const parseDocument = ((...args: Parameters<typeof whole.parseDocument>) =>
  parser!.parseDocument(...args)) as typeof whole.parseDocument;

export const parseYaml: typeof whole.parseYaml = (text, file) => parser!.parseYaml(text, file);

export const migrateScenario: typeof whole.migrateScenario = (yaml) => parser!.migrateScenario(yaml);

export const explainOldNames: typeof whole.explainOldNames = (errors, yaml) =>
  parser!.explainOldNames(errors, yaml);

export const hasYamlParser: typeof whole.hasYamlParser = () => parser !== undefined;

export const loadYamlParser: typeof whole.loadYamlParser = async () => {
  if (parser !== undefined) return false;
  [parser] = await Promise.all([import("./yaml-parser.ts"), loadApplySettings()]);
  return true;
};
