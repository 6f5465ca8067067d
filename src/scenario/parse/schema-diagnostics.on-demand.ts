import type * as whole from "./schema-diagnostics.ts";
import type { Diagnostic } from "./diagnostic.ts";

let loaded: typeof whole | undefined;

/** Returns a placeholder diagnostic, which is used until `loadDocumentProblems` has loaded the real messages. */
const placeholder = (path: Diagnostic["path"]): Diagnostic => ({ path, problem: "invalid value" });

/** See `schema-diagnostics.ts`, which the web app's engine loads only when a scenario fails to parse. */
export const toProblems: typeof whole.toProblems = (issues, prefix, data) =>
  loaded?.toProblems(issues, prefix, data) ?? [placeholder(prefix)];

export const unknownKey: typeof whole.unknownKey = (path, data) =>
  loaded?.unknownKey(path, data) ?? placeholder(path);

export const missing: typeof whole.missing = (path) => loaded?.missing(path) ?? placeholder(path);

export const findMeant: typeof whole.findMeant = (...args) => loaded?.findMeant(...args);

export const loadDocumentProblems: typeof whole.loadDocumentProblems = async () => {
  if (loaded !== undefined) return false;
  loaded = await import("./schema-diagnostics.ts");
  return true;
};
