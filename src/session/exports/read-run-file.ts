import type * as z from "zod";
import { err, ok, isRecord, type InputError, type Result } from "../../base/index.ts";
import { findJsonLocation, parseJsonText, type Value } from "../../history/index.ts";
import type { SavedRun } from "../api.ts";
import { savedRunSchema } from "./saved-run-schema.ts";

/** The current file format version. Older versions are upgraded by `MIGRATIONS`. */
const CURRENT_VERSION = 1;

/** `MIGRATIONS[v - 1]` upgrades version v to version v + 1. */
const MIGRATIONS: readonly ((json: JsonObject) => JsonObject)[] = [];

type JsonObject = Readonly<Record<string, unknown>>;

/** Maximum number of errors to report. */
const MAX_ERRORS = 20;

/** Returns whether the text looks like a saved run, regardless of key order and even if it is malformed. */
export function isRunFile(text: string): boolean {
  // Test with a regex first to avoid parsing a large trace. An embedded saved run does not match, because its quotes
  // are escaped.
  if (!/^\s*\{/.test(text) || !/"lightcone"\s*:\s*"run"/.test(text)) return false;
  try {
    const json: unknown = JSON.parse(stripBom(text));
    return isRecord(json) && json["lightcone"] === "run";
  } catch {
    return true;
  }
}

/** Parses a `.run.json` file. Returns a restorable run or errors with source locations, and never throws. */
export function readRunFile(text: string, file: string): Result<SavedRun, InputError[]> {
  const json = parseJsonText(stripBom(text), file);
  if (!json.ok) return err([json.error]);
  return readSavedRun(json.value, (path) => ({ file, ...findJsonLocation(text, path) }));
}

type LocateFn = (path: readonly PropertyKey[]) => Pick<InputError, "file" | "line" | "column">;

export function readSavedRun(json: Value, locate: LocateFn): Result<SavedRun, InputError[]> {
  const migrated = migrateToCurrent(json, locate);
  if (!migrated.ok) return err([migrated.error]);
  const checked = savedRunSchema.safeParse(migrated.value);
  if (!checked.success)
    return err(checked.error.issues.slice(0, MAX_ERRORS).map((issue) => toInputError(issue, locate)));
  const { page: _page, ...saved } = checked.data;
  return ok(saved);
}

function migrateToCurrent(json: Value, locate: LocateFn): Result<JsonObject, InputError> {
  if (!isRecord(json) || json["lightcone"] !== "run") {
    const accepted = ['{"lightcone": "run", "version": 1, …}'];
    return err({ ...locate([]), problem: "this is not a run that Lightcone saved", accepted });
  }
  const { version } = json;
  if (typeof version !== "number" || !Number.isInteger(version) || version < 1)
    return err({ ...locate(["version"]), problem: "the file version must be an integer of at least 1" });
  if (version > CURRENT_VERSION) {
    const problem = `this run was saved by a newer Lightcone: its file has version ${version}, but this Lightcone reads up to version ${CURRENT_VERSION}`;
    return err({ ...locate(["version"]), problem });
  }
  return ok(MIGRATIONS.slice(version - 1).reduce((older, migrate) => migrate(older), json as JsonObject));
}

function toInputError({ path, message }: z.core.$ZodIssue, locate: LocateFn): InputError {
  const where = path.length === 0 ? "" : `${path.map(String).join(".")}: `;
  return {
    ...locate(path),
    problem: `${where}${message.replace(/^[A-Z]/, (letter) => letter.toLowerCase())}`,
  };
}

/** Strips the byte order mark that some editors write. */
function stripBom(text: string): string {
  return text.replace(/^\ufeff/, "");
}
