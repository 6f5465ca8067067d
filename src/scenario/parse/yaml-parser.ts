export { parseDocument } from "yaml";
export { explainOldNames, migrateScenario } from "../migrate/migrate.ts";
export { parseYaml } from "./parse-yaml.ts";

/**
 * Resolves to false because the parser is already loaded. The web app loads it lazily through
 * `yaml-parser.on-demand.ts`.
 */
export const loadYamlParser = (): Promise<boolean> => Promise.resolve(false);

export const hasYamlParser = (): boolean => true;
