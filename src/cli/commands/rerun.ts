import { existsSync } from "node:fs";
import type { Command } from "commander";
import { parquetMetadata } from "hyparquet";
import { z } from "zod";
import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { ENGINE } from "../../scenario/index.ts";
import type { ExitCode } from "../exit-code.ts";
import { pipedInputs, readInput } from "../files.ts";
import { printInputErrors, printLine } from "../output/print.ts";
import { RECORDED_COMMANDS, RECORDED_FLAGS, sidecarOf } from "../results/result-record.ts";

const recordSchema = z.object({
  engine: z.string(),
  rerun: z.object({
    command: z.enum(RECORDED_COMMANDS),
    flags: z.array(
      z.string().refine((flag) => RECORDED_FLAGS.includes(flag.split("=", 1)[0]!), {
        error: ({ input }) => `the flag ${String(input)} is not allowed in a result file`,
      }),
    ),
    file: z.string().min(1),
    text: z.string(),
  }),
});

type Recorded = z.infer<typeof recordSchema>;

export function defineRerun(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Compute a result again from the scenario, flags and seeds that its file records. The original scenario file is not needed.",
    )
    .argument("<file>", "File written by --out or --trace, or saved --json output")
    .argument("[flags...]", "Additional flags for the recorded command, such as --json or --workers")
    .option("--out <file>", "Write the new result to this file")
    .allowUnknownOption()
    .action(async (file: string, flags: string[], { out }: { out?: string }) => {
      const record = readRecord(file);
      if (!record.ok) return exit(printInputErrors(record.error, flags.includes("--json")));
      const extra = out === undefined ? flags : [...flags, "--out", out];
      // A result file records the command that produced it. A file without that record (a scenario, saved run or trace)
      // is passed to `lightcone run`, which can open it directly.
      const args = record.value === undefined ? ["run", ...extra, "--", file] : prepare(record.value, extra);
      await command.parent!.parseAsync(args, { from: "user" });
    });
}

/** Makes the recorded scenario readable under its original name, and returns the command line that runs it. */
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
  if (sidecar !== undefined && !existsSync(sidecar))
    return fail(`there is no such file; rerun requires this record, which --out writes next to ${name}`);
  const bytes = readInput(file);
  if (!bytes.ok) return bytes;
  const isParquet = file.endsWith(".parquet");
  const data = parseRecord(bytes.value, isParquet);
  if (data === undefined)
    return sidecar !== undefined || isParquet
      ? fail("the file is damaged or was not written by Lightcone")
      : ok(undefined);
  const parsed = recordSchema.safeParse(data);
  if (parsed.success) return ok(parsed.data);
  const { path, message } = parsed.error.issues[0]!;
  return fail(`invalid record at ${path.join(".")}: ${message}`);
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
