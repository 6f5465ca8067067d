export { parseDocument } from "yaml";
export { explainOldNames, migrateScenario } from "../migrate/migrate.ts";
export { parseYaml } from "./parse-yaml.ts";

/** Has the parser loaded; false when it was, as here. The page's engine begins with `yaml-parser.on-demand.ts`. */
export const loadYamlParser = (): Promise<boolean> => Promise.resolve(false);

export const hasYamlParser = (): boolean => true;
