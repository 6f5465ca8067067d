/** Reads the record in a result file. Result files are untrusted input. */
import { existsSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { parquetMetadata } from "hyparquet";
import { z } from "zod";
import { err, ok, type InputError, type Result } from "../../../base/index.ts";
import { isRunFile, readTraceFile, traceFormatOf } from "../../../session/index.ts";
import { readInput } from "../../files.ts";
import { hashInput } from "../../input/hash-input.ts";
import type { ResultDigest } from "../../results/result-digest.ts";
import {
  DATA_COMMANDS,
  RECORDED_FLAGS,
  RECORDED_SWITCHES,
  SCENARIO_COMMANDS,
  sidecarOf,
} from "../../results/result-record.ts";

/** Text that is safe to print to a terminal. */
const printable = z.string().regex(/^\P{C}+$/u);

const flags = z.array(
  z.string().refine(isAllowedFlag, {
    error: ({ input }) => `the flag ${String(input)} is not allowed in a result file`,
  }),
);

const scenarioRerun = z.object({
  command: z.enum(SCENARIO_COMMANDS),
  flags,
  plugins: z
    .array(z.object({ file: printable, sha256: z.string(), programs: z.array(printable) }))
    .default([]),
  file: z.string().min(1),
  text: z.string(),
});

const dataRerun = z.object({
  command: z.enum(DATA_COMMANDS),
  flags,
  inputs: z.array(z.object({ file: z.string().regex(/^\P{Cc}+$/u), sha256: z.hash("sha256") })).min(1),
});

const recordSchema = z.object({
  engine: printable,
  rerun: z.discriminatedUnion("command", [scenarioRerun, dataRerun]),
  digest: z.hash("sha256").nullish(),
  sha256: z.hash("sha256").optional(),
});

export type ScenarioRerun = z.infer<typeof scenarioRerun>;

export interface Recorded extends Pick<z.infer<typeof recordSchema>, "engine" | "rerun"> {
  /** One digest per result, or undefined for a result without one. Only `check` has several results, one per history. */
  readonly digests: readonly (ResultDigest | undefined)[];
  /** The number of lines of `check` output that have no record, such as those for unreadable histories. */
  readonly unrecorded: number;
  /** Whether the file still has the hash in its sidecar. Undefined if no hash was recorded. */
  readonly isIntact: boolean | undefined;
}

/**
 * A flag that takes a value must include it. Otherwise it would consume the `--` that follows the flags, and a recorded
 * file name such as `--report=x` would become a flag.
 */
function isAllowedFlag(flag: string): boolean {
  const name = flag.split("=", 1)[0]!;
  return RECORDED_FLAGS.includes(name) && RECORDED_SWITCHES.includes(name) === (name === flag);
}

/**
 * Reads the recorded command and its input from a result file, or from the sidecar metadata file next to it. The value
 * is undefined for a file that is not a result.
 */
export function readRecord(name: string): Result<Recorded | undefined, readonly InputError[]> {
  const sidecar = sidecarOf(name);
  const file = sidecar ?? name;
  const fail = (problem: string): Result<never, InputError[]> => err([{ file, line: 0, column: 0, problem }]);
  if (sidecar !== undefined && !existsSync(sidecar) && !existsSync(name))
    return err([{ file: name, line: 0, column: 0, problem: "there is no such file" }]);
  if (sidecar !== undefined && !existsSync(sidecar))
    return fail(
      `there is no such file; rerun requires this metadata file, which was written next to ${name}. CSV from standard output or from the web app cannot be rerun`,
    );
  const bytes = readInput(file);
  if (!bytes.ok) return bytes;
  const isParquet = file.endsWith(".parquet");
  const values = parseValues(bytes.value, isParquet);
  if (!values.some(hasRecord)) {
    const problem =
      sidecar !== undefined || isParquet
        ? "the file is damaged or was not written by Lightcone"
        : explainMissingRecord(new TextDecoder().decode(bytes.value), file);
    return problem === undefined ? ok(undefined) : fail(problem);
  }
  if (values.includes(undefined))
    return fail(`line ${values.indexOf(undefined) + 1} is not valid JSON; the file may be truncated`);
  const parsed = z.array(recordSchema).safeParse(values.filter(hasRecord));
  if (!parsed.success) {
    const { path, message } = parsed.error.issues[0]!;
    return fail(`invalid record at ${path.slice(1).join(".")}: ${message}`);
  }
  const rerun = joinReruns(parsed.data.map((record) => record.rerun));
  if (rerun === undefined)
    return fail("the file has the results of several commands; save each in its own file");
  const digests = parsed.data.map(({ digest }) => digest);
  const { engine, sha256 } = parsed.data[0]!;
  const isIntact =
    sidecar === undefined || sha256 === undefined
      ? undefined
      : isDeepStrictEqual(hashInput(name), ok(sha256));
  return ok({ engine, rerun, digests, unrecorded: values.length - digests.length, isIntact });
}

/** Returns the format of a saved run, or of an export that embeds one. */
export function readExportFormat(file: string): string | undefined {
  const bytes = readInput(file);
  if (!bytes.ok) return undefined;
  const text = new TextDecoder().decode(bytes.value);
  return isRunFile(text) ? "run" : traceFormatOf(text);
}

/** Joins the records that one `check` command printed. Returns undefined if they cannot come from one command. */
function joinReruns(reruns: readonly Recorded["rerun"][]): Recorded["rerun"] | undefined {
  const first = reruns[0]!;
  if (reruns.length === 1) return first;
  if (first.command !== "check" || first.flags.includes("--compare")) return undefined;
  const inputs = [];
  for (const rerun of reruns) {
    if (rerun.command !== "check" || !isDeepStrictEqual(rerun.flags, first.flags)) return undefined;
    inputs.push(...rerun.inputs);
  }
  return { ...first, inputs };
}

/**
 * Returns the reason why a file that has no `rerun` record cannot be rerun. Returns undefined if the file may be a
 * scenario, saved run or trace, which needs no record because `lightcone run` opens it directly.
 */
function explainMissingRecord(text: string, file: string): string | undefined {
  if (text.trim() === "") return "the file is empty";
  if (/\.ya?ml$/.test(file) || isRunFile(text) || readTraceFile(text, file) !== undefined) return undefined;
  if (/^(?:.*,)?seed,fingerprint,/.test(text))
    return "CSV from standard output has no record of how it was computed; write it with --out, or save the --json output";
  if (!/^\s*\{\s*"/.test(text)) return undefined;
  // `check` prints one line of JSON for each history.
  const data = parseJson(text) ?? parseJson(text.split("\n", 1)[0]!);
  if (data === undefined) return "the file is not valid JSON; it may be truncated";
  return Object.hasOwn(data, "lightcone")
    ? undefined
    : "the file has no record of how it was computed. The output of validate, or of a command that ended without a result, cannot be rerun";
}

function parseJson(text: string): object | undefined {
  try {
    return JSON.parse(text) as object;
  } catch {
    return undefined;
  }
}

/** Returns the JSON values in the file: one, or one per line. A malformed value is undefined. */
function parseValues(bytes: Uint8Array, isParquet: boolean): unknown[] {
  const text = isParquet ? parquetRecord(bytes) : new TextDecoder().decode(bytes);
  const whole = parseJson(text);
  if (whole !== undefined) return [whole];
  // Other large files, such as truncated shards, are not worth parsing line by line.
  return text.startsWith("{") && parseJson(text.split("\n", 1)[0]!) !== undefined
    ? text.trimEnd().split("\n").map(parseJson)
    : [];
}

function parquetRecord(bytes: Uint8Array): string {
  try {
    const metadata = parquetMetadata(new Uint8Array(bytes).buffer).key_value_metadata;
    return metadata?.find(({ key }) => key === "lightcone")?.value ?? "";
  } catch {
    return "";
  }
}

function hasRecord(value: unknown): boolean {
  return typeof value === "object" && value !== null && Object.hasOwn(value, "rerun");
}
