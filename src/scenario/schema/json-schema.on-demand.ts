import type * as whole from "./json-schema.ts";

let schema: typeof whole | undefined;

/**
 * Lazy proxy for `json-schema.ts`. The web app loads that module when a scenario refers to a path that is not written
 * in the scenario itself.
 */
export const schemasAt: typeof whole.schemasAt = (path, data) => schema?.schemasAt(path, data) ?? [];
export const keysAt: typeof whole.keysAt = (path, data) => schema?.keysAt(path, data) ?? [];
export const knownPaths: typeof whole.knownPaths = (data) => schema?.knownPaths(data) ?? [];

export const loadJsonSchema: typeof whole.loadJsonSchema = async () => {
  if (schema !== undefined) return false;
  schema = await import("./json-schema.ts");
  return true;
};
export const documentJsonSchema: typeof whole.documentJsonSchema = () => schema!.documentJsonSchema();
