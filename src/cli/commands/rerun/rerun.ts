import { Option, type Command } from "commander";
import { err, ok, pluralize, shellQuote, type InputError, type Result } from "../../../base/index.ts";
import { ENGINE } from "../../../scenario/index.ts";
import { startUp } from "../../cancellation.ts";
import { EXIT, type ExitCode } from "../../exit-code.ts";
import { pipedInputs } from "../../files.ts";
import { hashInput } from "../../input/hash-input.ts";
import { collectComparisons, type Comparison } from "../../input/saved-fingerprint.ts";
import { hashPlugin } from "../../options/plugin-option.ts";
import { printInputErrors, printLine } from "../../output/print.ts";
import { collectDigests, type ResultDigest } from "../../results/result-digest.ts";
import type { Invoked, RecordedInput } from "../../results/result-record.ts";
import { readExportFormat, readRecord, type Recorded, type ScenarioRerun } from "./read-record.ts";

interface RerunOptions {
  readonly out?: string;
  readonly input?: readonly string[];
  readonly plugin?: readonly string[];
}

export function defineRerun(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Compute a result again from the input, flags and seeds that its file records, and report whether it is the same. The original scenario file is not needed, but a history or key trace is.",
    )
    .argument("<file>", "File written by --out or --trace, or saved --json output")
    .argument("[flags...]", "Additional flags for the recorded command, such as --json or --workers")
    .option("--out <file>", "Write the new result to this file; an export keeps its format")
    .addOption(repeatable("--input <path>", "New location of a history or key trace that has moved"))
    .addOption(
      repeatable(
        "--plugin <file>",
        "Plugin that the result was computed with; it runs with your permissions",
      ),
    )
    .allowUnknownOption()
    .action(async (file: string, flags: string[], options: RerunOptions) => {
      const code = await rerunFile(command.parent!, file, flags, options);
      if (code !== undefined) exit(code);
    });
}

function repeatable(flags: string, description: string): Option {
  return new Option(flags, `${description} (repeatable)`).argParser(
    (value: string, previous: readonly string[] | undefined) => [...(previous ?? []), value],
  );
}

/** Returns an exit code, or undefined to keep that of the repeated command. */
async function rerunFile(
  program: Command,
  file: string,
  flags: readonly string[],
  { out, input = [], plugin = [] }: RerunOptions,
): Promise<ExitCode | undefined> {
  const json = flags.includes("--json");
  const read = readRecord(file);
  if (!read.ok) return printInputErrors(read.error, json);
  const record = read.value;
  const files = await startUp(() => prepareInputs(file, record?.rerun, input, plugin));
  if (!files.ok) return printInputErrors(files.error, json);
  const format = record === undefined ? readExportFormat(file) : undefined;
  // A file without a record (a scenario, saved run or trace) is passed to a command that can open it directly.
  const { command, flags: recordedFlags } =
    record?.rerun ??
    (format === undefined || out === undefined
      ? { command: "run", flags: [] }
      : { command: "export", flags: [`--format=${format}`] });
  // The only file that `run` writes is its trace.
  const outFlags = out === undefined ? [] : [command === "run" ? "--trace" : "--out", out];
  const pluginFlags = plugin.map((one) => `--plugin=${one}`);
  const args = [command, ...recordedFlags, ...flags, ...outFlags, ...pluginFlags, "--", ...files.value];
  const repeat = (): Promise<unknown> => program.parseAsync(args, { from: "user" });
  if (record === undefined) {
    const [comparison] = await collectComparisons(repeat);
    return format === undefined ? undefined : reportFingerprint(file, comparison);
  }
  printWarnings(record);
  const digests = await collectDigests(repeat);
  const repeated = program.commands.find((one) => one.name() === command)!;
  const added = [
    ...repeated.opts<Invoked>().invocation.flags.slice(recordedFlags.length),
    ...repeated.args.slice(0, -files.value.length),
  ];
  return reportComparison(file, record, digests, added);
}

function printWarnings({ engine, unrecorded }: Recorded): void {
  if (engine !== ENGINE)
    printLine(
      `Warning: the result was computed by ${engine}, but this is ${ENGINE}. The new result may differ.`,
      true,
    );
  if (unrecorded > 0)
    printLine(
      `Warning: skipped ${pluralize(unrecorded, "line")} without a record, such as an input error.`,
      true,
    );
}

/**
 * Prints whether the new result matches the recorded one. Returns an exit code if it does not.
 *
 * @param added - The arguments that the user added and that affect the result.
 */
function reportComparison(
  file: string,
  { engine, rerun, digests: recorded, isIntact }: Recorded,
  computed: readonly ResultDigest[],
  added: readonly string[],
): ExitCode | undefined {
  const skip = (why: string): undefined => void printLine(`Not compared: ${why}.`, true);
  if (isIntact === false && added.length === 0) {
    printLine(`Not reproduced: ${file} was changed or deleted after it was written.`, true);
    return EXIT.invalid;
  }
  if (added.length > 0) return skip(`${added.map(shellQuote).join(" ")} can change the result`);
  if (computed.length !== recorded.length) return skip("this command produced no comparable result");
  const differing = [...recorded.keys()].filter(
    (at) => typeof recorded[at] === "string" && computed[at] !== null && recorded[at] !== computed[at],
  );
  if (differing.length > 0) {
    const histories =
      "inputs" in rerun && recorded.length > 1 ? differing.map((at) => rerun.inputs[at]!.file) : [];
    const subject = histories.length === 0 ? "the new result" : `the new result for ${histories.join(", ")}`;
    const cause =
      engine === ENGINE
        ? "Either its record or a plugin was changed, or this is an internal error"
        : `It was computed by ${engine}, and this is ${ENGINE}`;
    printLine(`Not reproduced: ${subject} differs from the one in ${file}. ${cause}.`, true);
    return EXIT.invalid;
  }
  if (recorded.includes(undefined)) return skip(`${file} has no digest of its result`);
  if (recorded.includes(null)) return skip("the recorded result was stopped early");
  if (computed.includes(null)) return skip("the new result was stopped early");
  const content = isIntact === true ? "The file is unchanged." : CONTENT_NOT_CHECKED;
  printLine(`Reproduced: the new result matches the digest recorded for ${file}. ${content}`, true);
  return undefined;
}

const CONTENT_NOT_CHECKED = "The rest of the file was not checked.";

/** Prints whether the new run matches the one that an export embeds. Returns an exit code if it does not. */
function reportFingerprint(file: string, comparison: Comparison | undefined): ExitCode | undefined {
  if (comparison === undefined) {
    printLine(
      `Not compared: ${file} has no fingerprint, or the new run was changed by a flag or did not finish.`,
      true,
    );
    return undefined;
  }
  if (comparison.verdict !== "valid") {
    printLine(`Not reproduced: ${comparison.text}.`, true);
    return EXIT.invalid;
  }
  printLine(
    `Reproduced: the new run matches the fingerprint recorded in ${file}. ${CONTENT_NOT_CHECKED}`,
    true,
  );
  return undefined;
}

/**
 * Returns the file arguments of the recorded command. Registers a recorded scenario as an in-memory input under its
 * original file name, so that the command reads that text instead of the disk.
 */
function prepareInputs(
  file: string,
  rerun: Recorded["rerun"] | undefined,
  moved: readonly string[],
  plugins: readonly string[],
): Result<readonly string[], readonly InputError[]> {
  if (rerun !== undefined && "inputs" in rerun) return locateInputs(file, rerun.inputs, moved);
  if (moved.length > 0)
    return err([errorIn("--input", "this flag applies only to the results of check and cache-replay")]);
  if (rerun === undefined) return ok([file]);
  const missing = checkPlugins(file, rerun.plugins, plugins);
  if (missing.length > 0) return err(missing);
  pipedInputs.set(rerun.file, new TextEncoder().encode(rerun.text));
  return ok([rerun.file]);
}

/**
 * Finds each recorded input by its hash, among the `--input` paths or else at its recorded path.
 *
 * A record can name any file, and commands quote their input in errors. No command may therefore open a file whose hash
 * differs, and no error here reveals the file's content or hash.
 */
function locateInputs(
  resultFile: string,
  recorded: readonly RecordedInput[],
  moved: readonly string[],
): Result<readonly string[], readonly InputError[]> {
  const errors: InputError[] = [];
  const movedByHash = new Map<string, string>();
  for (const path of moved) {
    const hash = hashPath(path);
    if (!hash.ok) errors.push(errorIn(`--input ${path}`, hash.error));
    else if (recorded.some(({ sha256 }) => sha256 === hash.value)) movedByHash.set(hash.value, path);
    else errors.push(errorIn(`--input ${path}`, `its SHA-256 hash matches no input of ${resultFile}`));
  }
  if (errors.length > 0) return err(errors);
  for (const { file, sha256 } of recorded) {
    if (movedByHash.has(sha256)) continue;
    const hash = hashPath(file);
    if (hash.ok && hash.value === sha256) continue;
    const why = hash.ok ? "it has changed since the result was computed" : hash.error;
    errors.push(
      errorIn(
        resultFile,
        `cannot use the input ${file}: ${why}. Pass the original with --input PATH; its SHA-256 hash is ${sha256}`,
      ),
    );
  }
  return errors.length > 0
    ? err(errors)
    : ok(recorded.map(({ file, sha256 }) => movedByHash.get(sha256) ?? file));
}

function hashPath(path: string): Result<string, string> {
  return path === "-" ? err("standard input cannot be verified before it is used") : hashInput(path);
}

function errorIn(file: string, problem: string): InputError {
  return { file, line: 0, column: 0, problem };
}

/**
 * Compares the recorded plugins with those on the command line, by hash. Returns errors if some are missing, and only
 * warns if they have changed.
 */
function checkPlugins(
  file: string,
  recorded: ScenarioRerun["plugins"],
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
