import type * as whole from "./json-schema.ts";

let schema: typeof whole | undefined;

/** As in `json-schema.ts`, which the page's engine has behind this as soon as a document names a path that it does not have itself. */
export const schemasAt: typeof whole.schemasAt = (path, data) => schema?.schemasAt(path, data) ?? [];
export const keysAt: typeof whole.keysAt = (path, data) => schema?.keysAt(path, data) ?? [];
export const knownPaths: typeof whole.knownPaths = (data) => schema?.knownPaths(data) ?? [];

export const loadJsonSchema: typeof whole.loadJsonSchema = async () => {
  if (schema !== undefined) return false;
  schema = await import("./json-schema.ts");
  return true;
};
export const documentJsonSchema: typeof whole.documentJsonSchema = () => schema!.documentJsonSchema();
