import { existsSync } from "node:fs";
import type { Command } from "commander";
import { parquetMetadata } from "hyparquet";
import { z } from "zod";
import { err, ok, shellQuote, type InputError, type Result } from "../../base/index.ts";
import { ENGINE } from "../../scenario/index.ts";
import { isRunFile, readTraceFile } from "../../session/index.ts";
import type { ExitCode } from "../exit-code.ts";
import { pipedInputs, readInput } from "../files.ts";
import { hashPlugin } from "../options/plugin-option.ts";
import { printInputErrors, printLine } from "../output/print.ts";
import { RECORDED_COMMANDS, RECORDED_FLAGS, sidecarOf } from "../results/result-record.ts";

/** Text that is safe to print to a terminal. */
const printable = z.string().regex(/^\P{C}+$/u);

const recordSchema = z.object({
  engine: z.string(),
  rerun: z.object({
    command: z.enum(RECORDED_COMMANDS),
    flags: z.array(
      z.string().refine((flag) => RECORDED_FLAGS.includes(flag.split("=", 1)[0]!), {
        error: ({ input }) => `the flag ${String(input)} is not allowed in a result file`,
      }),
    ),
    plugins: z
      .array(z.object({ file: printable, sha256: z.string(), programs: z.array(printable) }))
      .default([]),
    file: z.string().min(1),
    text: z.string(),
  }),
});

type Recorded = z.infer<typeof recordSchema>;

interface RerunOptions {
  readonly out?: string;
  readonly plugin?: readonly string[];
}

export function defineRerun(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Compute a result again from the scenario, flags and seeds that its file records. The original scenario file is not needed.",
    )
    .argument("<file>", "File written by --out or --trace, or saved --json output")
    .argument("[flags...]", "Additional flags for the recorded command, such as --json or --workers")
    .option("--out <file>", "Write the new result to this file")
    .option(
      "--plugin <file>",
      "Plugin that the result was computed with; it runs with your permissions (repeatable)",
      (plugin: string, previous: readonly string[] | undefined) => [...(previous ?? []), plugin],
    )
    .allowUnknownOption()
    .action(async (file: string, flags: string[], { out, plugin = [] }: RerunOptions) => {
      const record = readRecord(file);
      if (!record.ok) return exit(printInputErrors(record.error, flags.includes("--json")));
      const missing = checkPlugins(file, record.value?.rerun.plugins ?? [], plugin);
      if (missing.length > 0) return exit(printInputErrors(missing, flags.includes("--json")));
      // The only file that `run` writes is its trace.
      const outFlag = (record.value?.rerun.command ?? "run") === "run" ? "--trace" : "--out";
      const extra = [
        ...flags,
        ...(out === undefined ? [] : [outFlag, out]),
        ...plugin.map((one) => `--plugin=${one}`),
      ];
      // A result file records the command that produced it. A file without that record (a scenario, saved run or trace)
      // is passed to `lightcone run`, which can open it directly.
      const args = record.value === undefined ? ["run", ...extra, "--", file] : prepare(record.value, extra);
      await command.parent!.parseAsync(args, { from: "user" });
    });
}

/**
 * Compares the recorded plugins with those on the command line, by hash. Returns errors if some are missing, and only
 * warns if they have changed.
 */
function checkPlugins(
  file: string,
  recorded: Recorded["rerun"]["plugins"],
  given: readonly string[],
): InputError[] {
  const hashes = given.map(hashPlugin);
  // If a plugin cannot be read, skip the comparison. The recorded command reports that error when it loads the plugin.
  if (hashes.includes(undefined)) return [];
  const unmatched = recorded.filter(({ sha256 }) => !hashes.includes(sha256));
  if (given.length < new Set(recorded.map(({ sha256 }) => sha256)).size)
    return unmatched.map((plugin) => ({
      file,
      line: 0,
      column: 0,
      problem: `the result requires --plugin ${shellQuote(plugin.file)}, which defines ${plugin.programs.join(", ")}. A result file never loads code, so pass the flag yourself if you trust the plugin`,
    }));
  for (const plugin of unmatched)
    printLine(
      `Warning: the result was computed with a different version of the plugin ${plugin.file}. The new result may differ.`,
      true,
    );
  return [];
}

/**
 * Returns the command line that repeats the recorded command. Also registers the recorded scenario text as an in-memory
 * input under its original file name, so that the command reads that text instead of the disk.
 */
function prepare({ engine, rerun }: Recorded, extraFlags: readonly string[]): string[] {
  if (engine !== ENGINE)
    printLine(
      `Warning: the result was computed by ${engine}, but this is ${ENGINE}. The new result may differ.`,
      true,
    );
  pipedInputs.set(rerun.file, new TextEncoder().encode(rerun.text));
  return [rerun.command, ...rerun.flags, ...extraFlags, "--", rerun.file];
}

/**
 * Reads the recorded command and scenario from a result file, or from the sidecar metadata file next to it. The value
 * is undefined for a file that is not a result.
 */
function readRecord(name: string): Result<Recorded | undefined, readonly InputError[]> {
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
  const data = parseRecord(bytes.value, isParquet);
  if (data === undefined) {
    const problem =
      sidecar !== undefined || isParquet
        ? "the file is damaged or was not written by Lightcone"
        : explainMissingRecord(new TextDecoder().decode(bytes.value), file);
    return problem === undefined ? ok(undefined) : fail(problem);
  }
  const parsed = recordSchema.safeParse(data);
  if (parsed.success) return ok(parsed.data);
  const { path, message } = parsed.error.issues[0]!;
  return fail(`invalid record at ${path.join(".")}: ${message}`);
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
    : "the file has no record of how it was computed. The output of check, cache-replay, check-determinism and validate cannot be rerun; run the command again on its input";
}

function parseJson(text: string): object | undefined {
  try {
    return JSON.parse(text) as object;
  } catch {
    return undefined;
  }
}

/** Returns the JSON object in the file, or undefined if it is malformed or has no `rerun` field. */
function parseRecord(bytes: Uint8Array, isParquet: boolean): object | undefined {
  try {
    const json = isParquet
      ? parquetMetadata(new Uint8Array(bytes).buffer).key_value_metadata?.find(
          ({ key }) => key === "lightcone",
        )?.value
      : new TextDecoder().decode(bytes);
    const data = JSON.parse(json ?? "") as object;
    return Object.hasOwn(data, "rerun") ? data : undefined;
  } catch {
    return undefined;
  }
}
