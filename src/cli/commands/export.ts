import type { Command } from "commander";
import { pluralize, formatDuration, unknownName, type InputError } from "../../base/index.ts";
import { createRun } from "../../scenario/index.ts";
import { EXPORT_FORMATS, exportFactsOf, exportParts, jepsenOmission } from "../../session/index.ts";
import { withCancellation, type Cancellation } from "../cancellation.ts";
import { EXIT, type ExitCode } from "../exit-code.ts";
import { PREFIX_EVENTS, writeExport } from "../output/write-export.ts";
import { addRunFlags, openRun, type RunFlags } from "../input/open-run.ts";
import { printInputErrors, printLine } from "../output/print.ts";
import { complete, formatStopCause } from "./run/run.ts";
import { warnOnFingerprintMismatch } from "../input/saved-fingerprint.ts";
import { AtomicFile } from "../output/atomic-file.ts";
import { digestResult } from "../results/result-digest.ts";

interface ExportOptions extends RunFlags {
  readonly format: string;
  readonly out?: string;
}

export function defineExport(command: Command, exit: (code: ExitCode) => void): void {
  command.description("Run a scenario and write its trace or history in the format of another tool.");
  addRunFlags(command, "Wall-clock limit; exports the events up to that point")
    .requiredOption("--format <format>", `Output format: ${EXPORT_FORMATS.join(", ")}`)
    .option("--out <file>", "Write to this file instead of standard output")
    .action(async (file: string, options: ExportOptions) =>
      exit(await withCancellation((cancellation) => exportFile(file, options, cancellation))),
    );
}

async function exportFile(
  name: string,
  options: ExportOptions,
  cancellation: Cancellation,
): Promise<ExitCode> {
  const format = EXPORT_FORMATS.find((known) => known === options.format);
  if (format === undefined) return printInputErrors([unknownFormat(options.format)], false);
  const opened = await cancellation.startUp(() => openRun(name, options));
  if (!opened.ok) return printInputErrors(opened.error, false);
  const { scenario, limits, record, saved } = opened.value;
  const target = options.out === undefined ? undefined : AtomicFile.open("--out", options.out);
  if (target?.ok === false) return printInputErrors([target.error], false);
  try {
    const run = createRun(scenario, { ...limits, record: "full", trace: "full" });
    const { outcome } = await complete(run, limits.shouldStop, cancellation);
    const facts = exportFactsOf(run, outcome);
    const digest = digestResult(run.cluster.fingerprint(), outcome === "done");
    await writeExport(
      target?.value,
      (exportInput) => exportParts(format, exportInput),
      { run, outcome, record: { ...record, digest } },
      cancellation,
    );
    if (saved !== undefined && facts.fingerprint !== undefined)
      warnOnFingerprintMismatch(saved, facts.fingerprint);
    if (cancellation.why !== undefined) {
      // Tell the user how far the interrupted run got. Omit this for a run of more than `PREFIX_EVENTS` events:
      // `writeExport` cuts the export of such a large run short, and has printed its own message about that.
      const { events, nowUs } = run.cluster;
      const extent =
        events <= PREFIX_EVENTS && outcome !== "done"
          ? ` The run stopped after ${pluralize(events, "event")}; --until ${formatDuration(nowUs)} reproduces all of them.`
          : "";
      printLine(`Interrupted: the export is incomplete.${extent}`, true);
      return EXIT.unknown;
    }
    const omission = format === "jepsen" ? jepsenOmission(run.cluster) : undefined;
    if (omission !== undefined) printLine(`Warning: ${omission}`, true);
    if (run.exceededLimit === undefined) return EXIT.valid;
    printLine(`The export is incomplete: ${formatStopCause(run.exceededLimit)}.`, true);
    return EXIT.unknown;
  } catch (error) {
    target?.value.abandon();
    throw error;
  }
}

function unknownFormat(found: string): InputError {
  return unknownName({ file: "--format", line: 0, column: 0 }, "format", found, EXPORT_FORMATS);
}
