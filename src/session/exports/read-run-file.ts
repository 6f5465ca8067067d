import * as z from "zod";
import {
  describeFirstErrors,
  err,
  isRecord,
  ok,
  validateSeed,
  type InputError,
  type Result,
} from "../../base/index.ts";
import { findJsonLocation, parseJsonText, type Value } from "../../history/index.ts";
import type { SavedRun } from "../api.ts";

// The JSON schema of a saved run. Sizes are bounded because files and links are untrusted.

const name = z.string().max(1_000);
const document = z.string().max(2_000_000);
const count = z.int().nonnegative();
const seed = z.string().superRefine((text, context) => {
  const message = validateSeed(text);
  if (message !== undefined) context.addIssue({ code: "custom", message });
});
const timeUs = z.number().nonnegative();

const change = z.discriminatedUnion("do", [
  z.strictObject({ do: z.literal("inject"), atUs: timeUs, yaml: document }),
  z.strictObject({ do: z.literal("fault-text"), fault: count, yaml: document }),
  z.strictObject({ do: z.literal("fault-time"), fault: count, atUs: timeUs }),
  z.strictObject({ do: z.literal("fault-mute"), fault: count, muted: z.boolean() }),
  z.strictObject({ do: z.literal("fault-delete"), fault: count }),
  z.strictObject({ do: z.literal("set"), path: name, value: document }),
  z.strictObject({ do: z.literal("variant"), name, set: z.array(z.tuple([name, document])).max(1_000) }),
  z.strictObject({ do: z.literal("seed"), seed }),
  z.strictObject({ do: z.literal("text"), text: document, usesFileSeed: z.boolean().optional() }),
]);

const branch = z.strictObject({ name, parent: count, changes: z.array(change).max(10_000) });

/**
 * Version 1 of the format of a saved run. `branches` lists the edited variants of the run, each after the branch that
 * it was derived from. Branch numbers start at 1, because 0 stands for the original run (`main`), which is not in the
 * list.
 */
export const savedRunSchema = z
  .strictObject({
    lightcone: z.literal("run"),
    version: z.literal(1),
    engine: name,
    file: name,
    text: document,
    seed,
    set: z.array(z.tuple([name, document])).max(1_000),
    branches: z.array(branch).max(10_000),
    shown: count,
    fingerprint: name.exactOptional(),
    /** Opaque view state owned by the web app. */
    page: z.unknown().optional(),
  })
  .superRefine(({ branches, shown }, context) => {
    branches.forEach(({ parent }, index) => {
      if (parent > index)
        context.addIssue({
          code: "custom",
          path: ["branches", index, "parent"],
          message: `the parent branch ${parent} must be listed before this branch`,
        });
    });
    if (shown > branches.length)
      context.addIssue({
        code: "custom",
        path: ["shown"],
        message: `"shown" is ${shown}, but must be at most ${branches.length}, the number of branches other than main`,
      });
  });

/** The current file format version. Older versions are upgraded by `MIGRATIONS`. */
const CURRENT_VERSION = 1;

/** `MIGRATIONS[v - 1]` upgrades version v to version v + 1. */
const MIGRATIONS: readonly ((json: JsonObject) => JsonObject)[] = [];

type JsonObject = Readonly<Record<string, unknown>>;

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
    return err(describeFirstErrors(checked.error.issues, (issue) => toInputError(issue, locate)));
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
