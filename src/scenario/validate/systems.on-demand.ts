import type * as whole from "./systems.ts";
import { missing } from "../parse/schema-diagnostics.ts";
import { hasPath } from "../parse/source-location.ts";

let checks: typeof whole | undefined;

/** Lazy proxy for `systems.ts`. The web app loads that module when a scenario has several systems. */
export const checkSystems: typeof whole.checkSystems = (sections, nodes, yaml) => {
  if (checks !== undefined) return checks.checkSystems(sections, nodes, yaml);
  const has = (key: string): boolean => hasPath(yaml.data, [key]);
  const isShort = has("cluster") && !has("services") && !has("clients");
  return isShort ? [] : [missing(["cluster"])];
};

export const loadSystemChecks: typeof whole.loadSystemChecks = async () => {
  if (checks !== undefined) return false;
  checks = await import("./systems.ts");
  return true;
};
