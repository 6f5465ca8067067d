import { existsSync, readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { parseDocument } from "yaml";

/**
 * The directory of the built-in scenarios. Both this file and its bundle in `dist/node` are two levels below the
 * package root.
 */
export const scenarioFolder = fileURLToPath(new URL("../../scenarios", import.meta.url));

export interface ListedScenario {
  /** The name that `run` accepts, such as `consensus/first-election`. */
  readonly name: string;
  readonly title: string;
  readonly summary: string;
}

/** Returns the built-in scenarios, sorted by name. */
export function listScenarios(): ListedScenario[] {
  if (!existsSync(scenarioFolder)) return [];
  return readdirSync(scenarioFolder, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".yaml"))
    .map((file) => file.replaceAll("\\", "/"))
    .sort()
    .map(readMetadata);
}

function readMetadata(file: string): ListedScenario {
  const document = parseDocument(readFileSync(`${scenarioFolder}/${file}`, "utf8"));
  const name = file.slice(0, -".yaml".length);
  const stringField = (key: string): string | undefined => {
    const value: unknown = document.get(key);
    return typeof value === "string" ? value : undefined;
  };
  return { name, title: stringField("title") ?? name, summary: stringField("summary") ?? "" };
}
