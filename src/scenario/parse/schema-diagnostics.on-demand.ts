import type * as whole from "./schema-diagnostics.ts";
import type { Problem } from "./diagnostic.ts";

let words: typeof whole | undefined;

/** Returns a placeholder diagnostic, which is used until `loadDocumentProblems` has loaded the real messages. */
const unsaid = (path: Problem["path"]): Problem => ({ path, problem: "something is wrong here" });

/** See `schema-diagnostics.ts`, which the web app's engine loads only when a scenario fails to parse. */
export const toProblems: typeof whole.toProblems = (issues, prefix, data) =>
  words?.toProblems(issues, prefix, data) ?? [unsaid(prefix)];

export const unknownKey: typeof whole.unknownKey = (path, data) =>
  words?.unknownKey(path, data) ?? unsaid(path);

export const missing: typeof whole.missing = (path) => words?.missing(path) ?? unsaid(path);

export const findMeant: typeof whole.findMeant = (...args) => words?.findMeant(...args);

export const loadDocumentProblems: typeof whole.loadDocumentProblems = async () => {
  if (words !== undefined) return false;
  words = await import("./schema-diagnostics.ts");
  return true;
};
