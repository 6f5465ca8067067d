import type { Command } from "commander";
import { InvalidInputError } from "../../../base/index.ts";
import type { ImportOptions } from "../../../importers/index.ts";
import { STOP_REASON_TEXT } from "../../cancellation.ts";
import { EXIT, type ExitCode } from "../../exit-code.ts";
import { preloadPipes } from "../../files.ts";
import { unusedFlags } from "../../options/common.ts";
import { addExecutorOptions } from "../../options/experiment-options.ts";
import { parseSamplingRateFlag } from "../../options/precision-options.ts";
import { settingsOption } from "../../options/settings.ts";
import { rejectExisting, writeNew } from "../../output/new-file.ts";
import { printLine } from "../../output/print.ts";
import { withTaskThread } from "../../tasks/thread.ts";
import { importSystem, type ImportedText, type TraceFlags } from "./traces.ts";

interface Options extends ImportOptions, TraceFlags {
  readonly into?: string;
}

const INCIDENT_FLAGS = ["as", "start", "speedup", "rename", "select", "multiply"];
const TRACE_FLAGS = ["sampling-rate", "set", "no-rank", "no-input", "workers", "redis"];

export function defineImport(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Infer a scenario from the traces of a running system, and from its Kubernetes and Istio manifests. Or, with --into, add an incident's records to a copy of a scenario: a CSV timeline (time, target, event) or a Jepsen history becomes its faults, and a CSV time series or a Prometheus range query becomes its load, or is drawn over a simulated series.",
    )
    .argument(
      "<files...>",
      "OTLP, Jaeger, Zipkin or Tempo JSON, gzipped or not, and manifests; or one file of an incident",
    )
    .option("--out <file>", "New scenario file (default: standard output)")
    .optionsGroup("Traces:")
    .option(
      "--sampling-rate <fraction>",
      "Fraction of requests that were traced (default: as the spans state, or all)",
      parseSamplingRateFlag,
    )
    .addOption(settingsOption("State a setting that the traces do not show; repeatable"))
    // Commander gives negated options their defaults before this function runs.
    .option("--no-rank", "Do not simulate the effect of each assumption", true)
    .option("--no-input", "Do not ask for the assumptions that matter, even in a terminal", true);
  addExecutorOptions(command);
  command
    .optionsGroup("Incidents:")
    .option("--into <scenario>", "Scenario file, or name from `lightcone list`; it is not changed")
    .option("--as <use>", '"faults", "load [of CLIENTS]", or a series such as "latency-p99"', "faults")
    .option(
      "--start <time>",
      "Recorded time at which the run starts (default: that of the last import, or from the file)",
    )
    .option("--speedup <factor>", "Compress recorded time, as in 60 for a minute per second", Number)
    .option("--rename <old=new>", "Name of a node in the scenario; comma-separated or repeated", addRenames)
    .option("--select <name>", "CSV column, or part of a Prometheus series' labels")
    .option("--multiply <factor>", "Convert the values, as in 1000 for seconds to milliseconds", Number)
    .action(async (files: string[], options: Options) => exit(await importFiles(files, options, command)));
}

const addRenames = (text: string, before: string | undefined): string =>
  before === undefined ? text : `${before},${text}`;

async function importFiles(files: readonly string[], options: Options, command: Command): Promise<ExitCode> {
  const { into, out } = options;
  const [flags, reason] =
    into === undefined
      ? [INCIDENT_FLAGS, "this flag requires --into"]
      : [TRACE_FLAGS, "this flag applies only to traces, which are imported without --into"];
  const errors = unusedFlags(command, Object.fromEntries(flags.map((flag) => [flag, reason])));
  if (into !== undefined && files.length > 1)
    errors.push({ file: "--into", line: 0, column: 0, problem: "import one file at a time into a scenario" });
  if (errors.length > 0) throw new InvalidInputError(errors);
  rejectExisting(out);
  await preloadPipes([...files, ...(into === undefined ? [] : [into])]);
  const imported = await (into === undefined
    ? importSystem(files, options)
    : importInto(files[0]!, into, options));
  if (imported === undefined) {
    printLine(`Stopped (${STOP_REASON_TEXT.interrupted}). No file was written.`, true);
    return EXIT.unknown;
  }
  writeNew(out, imported.text);
  if (out !== undefined) printLine(`Wrote ${out}.`, false);
  if (imported.isUnranked !== true) return EXIT.valid;
  printLine(`Stopped (${STOP_REASON_TEXT.interrupted}). The assumptions are not ranked.`, true);
  return EXIT.unknown;
}

/** Returns the new scenario, or undefined if the user cancels. */
async function importInto(
  file: string,
  into: string,
  { out, as, start, speedup, rename, select, multiply }: Options,
): Promise<ImportedText | undefined> {
  const options = { as, start, speedup, rename, select, multiply };
  const imported = await withTaskThread((runTask) => runTask("import", { file, into, out, options }));
  if (imported?.ok === false) throw new InvalidInputError(imported.error);
  for (const line of imported?.value.lines ?? []) printLine(line, out === undefined);
  return imported?.value;
}
