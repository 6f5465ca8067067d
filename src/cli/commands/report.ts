import { existsSync, lstatSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { InvalidArgumentError, type Command } from "commander";
import { formatList, InvalidInputError, pluralize, unknownName, type InputError } from "../../base/index.ts";
import {
  REPORT_FORMATS,
  REPORT_OPTIONS,
  toHtml,
  writeReport,
  type Report,
  type ReportFormat,
  type ReportHost,
  type ReportOptionName,
  type ReportOptions,
} from "../../reports/index.ts";
import { assumedSettingsOf } from "../../scenario/index.ts";
import { startUp, STOP_REASON_TEXT, type StopReason } from "../cancellation.ts";
import { executeExperiment } from "../execution/run-experiment.ts";
import { EXIT, type ExitCode } from "../exit-code.ts";
import { scenarioFolder } from "../gallery.ts";
import { openRun } from "../input/open-run.ts";
import { toWriteError } from "../io-error.ts";
import { scenarioArgument } from "../options/common.ts";
import { addExecutorOptions, type ExecutorFlags } from "../options/experiment-options.ts";
import { settingsOption, type Settings } from "../options/settings.ts";
import { AtomicFile } from "../output/atomic-file.ts";
import { printInputErrors, printLine } from "../output/print.ts";
import { Progress } from "../output/progress.ts";
import type { Invoked } from "../results/result-record.ts";
import { withTaskThread } from "../tasks/thread.ts";

interface ReportFlags extends Invoked, ExecutorFlags, ReportOptions {
  readonly format: string;
  readonly out?: string;
  readonly baseUrl: string;
  readonly seed?: string;
  readonly set: Settings;
}

const FORMAT_NAMES = REPORT_FORMATS.map(({ name }) => name);
const OPTION_NAMES = Object.keys(REPORT_OPTIONS) as ReportOptionName[];
/** The address of `lightcone serve`. */
const DEFAULT_BASE_URL = "http://127.0.0.1:4780/";
const PROGRESS_REFRESH_MS = 500;

export function defineReport(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Write a report in Markdown or HTML, with figures and diagrams, whose results link to the runs behind them.",
    )
    .addArgument(scenarioArgument())
    .requiredOption("--format <format>", `Kind of report: ${FORMAT_NAMES.join(", ")}`)
    .option(
      "--out <file>",
      "File to create: Markdown with the figures beside it, or one printable page if it ends in .html (default: NAME.FORMAT.md)",
    )
    .option("--base-url <url>", "Address of the web app that the links open", parseBaseUrl, DEFAULT_BASE_URL)
    .option("--seed <seed>", "Random seed (default: the scenario's)")
    .addOption(settingsOption())
    .action(async (file: string, options: ReportFlags) => exit(await report(file, options)));
  for (const name of OPTION_NAMES) {
    const { argument, help, example } = REPORT_OPTIONS[name];
    command.option(`--${name} <${argument}>`, `${help}, such as ${example}`);
  }
  addExecutorOptions(command);
}

function parseBaseUrl(text: string): string {
  if (URL.canParse(text) && /^(https?|file):\/\/[^#]+$/i.test(text)) return new URL(text).href;
  throw new InvalidArgumentError(
    "Expected a URL without a fragment, such as https://example.com/lightcone/.",
  );
}

/** Thrown by the host when the report is canceled. */
class ReportStopped extends Error {
  constructor(reason: StopReason) {
    super(`Stopped (${STOP_REASON_TEXT[reason]}). No file was written.`);
  }
}

async function report(name: string, options: ReportFlags): Promise<ExitCode> {
  const { baseUrl } = options;
  const format = REPORT_FORMATS.find((one) => one.name === options.format);
  if (format === undefined)
    return printInputErrors(
      [unknownName({ file: "--format", line: 0, column: 0 }, "format", options.format, FORMAT_NAMES)],
      false,
    );
  const unused = findUnusedOptions(format, options);
  if (unused.length > 0) return printInputErrors(unused, false);
  const opened = await startUp(() => openRun(name, options));
  if (!opened.ok) return printInputErrors(opened.error, false);
  const { scenario, source, limits } = opened.value;
  const out = options.out ?? `${basename(name).replace(/\.(ya?ml|json)$/i, "")}.${format.name}.md`;
  const isHtml = /\.html?$/i.test(out);
  const stem = basename(out).replace(/\.md$/i, "");
  const problem = findUnsupported(out) ?? findExisting(out, stem) ?? AtomicFile.check("--out", out);
  if (problem !== undefined) return printInputErrors([problem], false);
  const subject = {
    source,
    argument: name,
    galleryName: galleryNameOf(name, source.file),
    baseUrl,
    stem,
  };
  const { title, params } = scenario;
  const seed = limits.seed ?? scenario.seed;
  let written: Report;
  try {
    const assumedSettings = assumedSettingsOf(scenario);
    const host = createHost(options);
    written = await writeReport(format, { subject, host, title, params, seed, options, assumedSettings });
  } catch (error) {
    if (error instanceof InvalidInputError) return printInputErrors(error.errors, false);
    if (!(error instanceof ReportStopped)) throw error;
    printLine(error.message, true);
    return EXIT.unknown;
  }
  const figures = isHtml ? [] : written.figures;
  const failure = save([
    ...figures.map(({ name: file, svg }) => [join(dirname(out), file), svg] as const),
    [out, isHtml ? toHtml(written) : written.markdown],
  ]);
  if (failure !== undefined) return printInputErrors([failure], false);
  const others = figures.length === 0 ? "" : ` and ${pluralize(figures.length, "figure")}`;
  printLine(`Wrote ${out}${others}. Search it for "TODO".`, false);
  if (baseUrl === DEFAULT_BASE_URL)
    printLine("Its links work while `lightcone serve` runs. To point them elsewhere, use --base-url.", false);
  return written.isIncomplete ? EXIT.unknown : EXIT.valid;
}

function findUnusedOptions(format: ReportFormat, options: ReportFlags): InputError[] {
  if (format.hasOwnSeeds && options.seed !== undefined) {
    const problem = `the format "${format.name}" does not use this option; it runs the seeds 1 to \`study.seeds\``;
    return [{ file: "--seed", line: 0, column: 0, problem }];
  }
  return OPTION_NAMES.flatMap((name) => {
    if (options[name] === undefined || format.options?.includes(name)) return [];
    const readers = REPORT_FORMATS.filter((one) => one.options?.includes(name)).map((one) => one.name);
    const problem = `the format "${format.name}" does not use this option; it applies to ${formatList(readers)}`;
    return { file: `--${name}`, line: 0, column: 0, problem };
  });
}

/** Returns the name of a built-in scenario. A saved run can name such a file, but has its own text. */
function galleryNameOf(argument: string, file: string): string | undefined {
  if (existsSync(argument) && resolve(argument) !== resolve(file)) return undefined;
  return /^([\w-]+(?:\/[\w-]+)*)\.yaml$/.exec(relative(scenarioFolder, file).replaceAll("\\", "/"))?.[1];
}

function createHost(flags: ExecutorFlags): ReportHost {
  return {
    async run(experiment, type, label) {
      const options = { logsProgress: true, unit: `runs  ${label}` };
      const { errors, ended } = await executeExperiment(experiment, type, flags, options);
      if (errors !== undefined) throw new InvalidInputError(errors);
      if (ended !== undefined) throw new ReportStopped(ended);
    },
    observe: (source) =>
      withTaskThread(async (runTask) => {
        const progress = new Progress(true);
        let status = "";
        const timer = setInterval(
          () => progress.showStatus(`Drawing figures: ${status}`),
          PROGRESS_REFRESH_MS,
        );
        const onUpdate = (fraction: number): void => {
          status = fraction < 1 ? `${Math.floor(100 * fraction)}% simulated` : "evaluating the run";
        };
        try {
          const observed = await runTask("observe", source, onUpdate);
          if (observed === undefined) throw new ReportStopped("interrupted");
          if (!observed.ok) throw new InvalidInputError(observed.error);
          return observed.value;
        } finally {
          clearInterval(timer);
          progress.end();
        }
      }),
  };
}

function findUnsupported(out: string): InputError | undefined {
  if (!/\.(pdf|docx?|odt|rtf)$/i.test(out)) return undefined;
  const problem = `cannot write ${out}; expected a name that ends in .md or .html. To get a PDF, print the HTML file`;
  return { file: "--out", line: 0, column: 0, problem };
}

/** Returns an error if the report or one of its figures would replace a file. */
function findExisting(out: string, stem: string): InputError | undefined {
  try {
    if (lstatSync(out, { throwIfNoEntry: false }) !== undefined) return alreadyExists(out);
    const figure = readdirSync(dirname(out)).find((file) => file.startsWith(`${stem}.figure-`));
    return figure === undefined ? undefined : alreadyExists(join(dirname(out), figure));
  } catch (error) {
    return toWriteError("--out", out, error as NodeJS.ErrnoException);
  }
}

function alreadyExists(file: string): InputError {
  const problem = `${file} already exists, and a report never replaces a file; move it, or choose another name`;
  return { file: "--out", line: 0, column: 0, problem };
}

/** Creates all files or none. A file that has appeared since `findExisting` is kept. */
function save(files: readonly (readonly [file: string, content: string])[]): InputError | undefined {
  for (const [index, [file, content]] of files.entries())
    try {
      writeFileSync(file, content, { flag: "wx" });
    } catch (caught) {
      const error = caught as NodeJS.ErrnoException;
      const exists = error.code === "EEXIST";
      for (const [own] of files.slice(0, error.syscall === "open" ? index : index + 1))
        rmSync(own, { force: true });
      return exists ? alreadyExists(file) : toWriteError("--out", file, error);
    }
  return undefined;
}
