import type { Command } from "commander";
import { writeFileSync } from "node:fs";
import wrapAnsi from "wrap-ansi";
import { pluralize, shorten, type InputError, type Result } from "../../../base/index.ts";
import { levelsOf, modelNames, parseInitial } from "../../../checkers/index.ts";
import {
  compareCheckReports,
  validateCheckOptions,
  writeReport,
  type CheckReport,
  type Comparison,
  type HistoryCheckOptions,
} from "../../../checkers/report/index.ts";
import { ENGINE } from "../../../scenario/index.ts";
import { describeCheck, parseStalenessBound } from "./describe-check.ts";
import { GRACE_MS, isStopped, STOP_REASON_TEXT } from "../../cancellation.ts";
import { EXIT, exitCodeOf, worstExitCode, type ExitCode } from "../../exit-code.ts";
import { readHistoryStream } from "../../input/history-input.ts";
import { parseDurationFlag } from "../../options/limits.ts";
import { openPipe } from "../../files.ts";
import { printInputErrors, printJson, printLine, verdictMark } from "../../output/print.ts";
import { Progress } from "../../output/progress.ts";
import type { Invoked } from "../../results/result-record.ts";
import type { CheckedHistory, CheckResult } from "../../tasks/check.ts";
import { withTaskThread } from "../../tasks/thread.ts";
import { fileProblem } from "../../io-error.ts";
import { digestResult } from "../../results/result-digest.ts";

const VERDICTS: Readonly<Record<Comparison["verdict"], string>> = {
  same: "✓ the same",
  different: "✗ different",
  unknown: "? unknown",
};

/** Formats a comparison of two histories: whether their violations match, and which occur in only one of them. */
function describeComparison(
  [a, b]: readonly [CheckReport, CheckReport],
  { verdict, levels, anomalies }: Comparison,
): string {
  const violated = Object.keys(a.verdicts).filter((name) => a.verdicts[name] === "invalid");
  const both = violated.filter((name) => b.verdicts[name] === "invalid");
  return [
    `${VERDICTS[verdict]}  ${a.file} and ${b.file}`,
    both.length === 0 ? "  no violation is common to both" : `  both violate: ${both.join(", ")}`,
    ...levels.map(({ name, verdicts }) => {
      const [one, other] = verdicts.map((found) => found ?? "no such level");
      return `  ${name}: ${one} in ${a.file}, ${other} in ${b.file}`;
    }),
    ...[a, b].flatMap(({ file }, index) => {
      const only = anomalies[index]!;
      return only.length === 0 ? [] : [`  anomalies found only in ${file}: ${only.join(", ")}`];
    }),
  ].join("\n");
}

interface CheckOptions extends Invoked {
  readonly model?: string;
  readonly consistency?: string;
  readonly maxStaleness?: string;
  readonly initial?: string;
  readonly independent?: boolean;
  readonly timeLimit: string;
  readonly compare?: boolean;
  readonly json?: boolean;
  readonly report?: string;
}

/** Maximum number of operations drawn in an HTML report, across all histories. */
const MAX_DRAWN_OPERATIONS = 20_000;

const PROGRESS_MS = 250;

const LEVELS_HELP = `separated by commas, or "all". For single operations: ${namesOf("objects")}. For transactions: ${namesOf("transactions")}`;

export function defineCheck(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Check recorded histories against a consistency model. The format of each file is detected from its content.",
    )
    .argument(
      "<histories...>",
      "History files, or result directories of tools such as Jepsen; - reads standard input",
    )
    .option("--model <name>", `Data model (default: inferred from the history): ${modelNames.join(", ")}`)
    .option("--consistency <names>", `Consistency models to check, ${LEVELS_HELP}`)
    .option("--max-staleness <bound>", "Maximum staleness of a read: a number of versions or a duration")
    .option(
      "--initial <value>",
      "Initial value of every object, as JSON or text; x=1,y=2 sets it per key, and * matches the other keys",
    )
    .option("--independent", "Treat values as [key value] pairs, as jepsen.independent writes them")
    .option("--time-limit <duration>", "Wall-clock limit per file, after which its verdict is unknown", "60s")
    .option(
      "--compare",
      "Compare the violations of two histories; exits with 0 if they match, 1 if they differ, 2 if unknown",
    )
    .option("--report <file.html>", "Write a self-contained HTML report")
    .option("--json", "Print one JSON object per file")
    .action(async (files: string[], options: CheckOptions) =>
      exit(await withChecker((check) => checkAll(files, options, check))),
    );
}

/** Checks one history. After a termination signal, resolves to undefined unless a violation has already been found. */
type Checker = (file: string, question: HistoryCheckOptions) => Promise<CheckResult | undefined>;

/** Calls `work` with a checker that runs in a worker thread, so that a termination signal can stop it at any point. */
function withChecker(work: (check: Checker) => Promise<ExitCode>): Promise<ExitCode> {
  return withTaskThread((runTask, cancellation) => {
    const { stopFlag } = cancellation;
    return work(async (file, question) => {
      const stream = file === "-" ? process.stdin : openPipe(file);
      const chunks = stream && (await cancellation.race(readHistoryStream(stream)));
      if (cancellation.why !== undefined) {
        stream?.destroy();
        return undefined;
      }
      const progress = new Progress();
      const timer = setInterval(
        () => progress.showElapsed(`checking ${shorten(file)}`, question.timeUs! / 1e6),
        PROGRESS_MS,
      );
      try {
        const result = await runTask("check", { file, question, chunks, stopFlag }, undefined, GRACE_MS);
        if (!isStopped(stopFlag)) return result;
        if (result?.ok !== true || result.value.report.verdict !== "invalid") return undefined;
        printLine(`Stopped ${STOP_REASON_TEXT.interrupted}: the result for ${file} may be incomplete.`, true);
        return result;
      } finally {
        clearInterval(timer);
        progress.end();
      }
    });
  });
}

function namesOf(family: "objects" | "transactions"): string {
  return levelsOf(family)
    .map(({ name }) => name)
    .join(", ");
}

async function checkAll(files: readonly string[], options: CheckOptions, check: Checker): Promise<ExitCode> {
  const checkOptions = parseCheckOptions(options);
  const json = options.json === true;
  if (!checkOptions.ok) return printInputErrors(checkOptions.error, json);
  const checked: CheckReport[] = [];
  const effectiveOptions =
    options.report === undefined ? checkOptions.value : withDrawingLimit(checkOptions.value, files.length);
  const code =
    options.compare === true
      ? await compare(files, { level: "all", ...effectiveOptions }, options, checked, check)
      : await checkFiles(files, effectiveOptions, options, checked, check);
  if (options.report === undefined || checked.length === 0) return code;
  return worstExitCode(code, await writeReportFile(options.report, checked, json));
}

/**
 * Checks each file and prints a tally if there are several. If any file has a violation, the exit code is `invalid`,
 * even if another file is unreadable.
 */
async function checkFiles(
  files: readonly string[],
  checkOptions: HistoryCheckOptions,
  { json = false, invocation }: CheckOptions,
  reports: CheckReport[],
  check: Checker,
): Promise<ExitCode> {
  const codes: ExitCode[] = files.map(() => EXIT.unknown);
  for (const [index, file] of files.entries()) {
    const code = await checkFile(file, checkOptions, { json, invocation }, reports, check);
    if (code === undefined) {
      reportSkipped(files.slice(index + 1), json);
      break;
    }
    codes[index] = code;
  }
  if (files.length > 1 && !json) printLine(formatTally(codes), false);
  return codes.includes(EXIT.invalid) ? EXIT.invalid : codes.reduce(worstExitCode);
}

function formatTally(codes: readonly ExitCode[]): string {
  const count = (wanted: ExitCode): number => codes.filter((code) => code === wanted).length;
  return `${pluralize(codes.length, "file")}: ${count(EXIT.valid)} valid, ${count(EXIT.invalid)} invalid, ${count(EXIT.unknown)} unknown, ${pluralize(count(EXIT.input), "input error")}`;
}

function reportSkipped(files: readonly string[], json: boolean): void {
  const why = `not checked: stopped ${STOP_REASON_TEXT.interrupted}`;
  if (json) for (const file of files) printJson({ file, verdict: "unknown", why });
  else if (files.length > 0)
    printLine(`${verdictMark("unknown")}  ${pluralize(files.length, "more file")} ${why}`, false);
}

/** Limits the operations drawn per history so that a browser can open the report quickly. */
function withDrawingLimit(checkOptions: HistoryCheckOptions, files: number): HistoryCheckOptions {
  return { ...checkOptions, operations: Math.floor(MAX_DRAWN_OPERATIONS / Math.max(4, files)) };
}

function parseCheckOptions({
  model,
  consistency,
  maxStaleness,
  initial,
  independent,
  timeLimit,
}: CheckOptions): Result<HistoryCheckOptions, InputError[]> {
  const timeUs = parseDurationFlag("--time-limit", timeLimit);
  const bound = maxStaleness === undefined ? undefined : parseStalenessBound(maxStaleness);
  const initialValue = initial === undefined ? undefined : parseInitial(initial);
  const checkOptions: HistoryCheckOptions = {
    ...(model === undefined ? {} : { model }),
    ...(consistency === undefined ? {} : { level: consistency }),
    ...(initialValue?.ok === true ? { initial: initialValue.value } : {}),
    ...(independent === undefined ? {} : { independent }),
    ...(bound?.ok === true ? { staleBy: bound.value } : {}),
    ...(timeUs.ok ? { timeUs: timeUs.value } : {}),
  };
  const errors = validateCheckOptions(checkOptions);
  if (!timeUs.ok) errors.push(timeUs.error);
  if (bound?.ok === false) errors.push(bound.error);
  if (initialValue?.ok === false) errors.push(initialValue.error);
  return errors.length > 0 ? { ok: false, error: errors } : { ok: true, value: checkOptions };
}

/** Checks one file, prints the result and appends it to `all` for the HTML report. Returns undefined after Ctrl+C. */
async function checkFile(
  file: string,
  checkOptions: HistoryCheckOptions,
  { json = false, invocation }: Pick<CheckOptions, "json" | "invocation">,
  reports: CheckReport[],
  check: Checker,
): Promise<ExitCode | undefined> {
  const checked = await runChecker(file, checkOptions, json, check);
  if (checked === undefined) return undefined;
  if (!checked.ok) return reportFileErrors(file, checked.error, json);
  const { report } = checked.value;
  reports.push(report);
  const record = recordOf(invocation, [checked.value]);
  if (json) printJson({ ...toJson(report), ...record });
  else printWrapped(describeCheck(report));
  return exitCodeOf(report.verdict);
}

/**
 * Returns the fields with which `lightcone rerun` repeats a check, or none if an input has no hash. The digest omits
 * explanations and witnesses, because they can name files, and the input may be moved.
 */
function recordOf(invocation: Invoked["invocation"], histories: readonly CheckedHistory[]): object {
  const inputs = histories.map(({ report, sha256 }) => ({ file: report.file, sha256 }));
  if (inputs.some(({ sha256 }) => sha256 === undefined)) return {};
  const findings = histories.map(({ report: { model, verdict, verdicts, anomalies, occurrences } }) => ({
    model,
    verdict,
    verdicts,
    anomalies,
    occurrences: occurrences.map(({ name, count }) => [name, count]),
  }));
  const digest = digestResult(
    findings,
    histories.every(({ isComplete }) => isComplete),
  );
  return { rerun: { ...invocation, inputs }, digest };
}

/** Runs the checker on one file. After Ctrl+C, reports the verdict as unknown and returns undefined. */
async function runChecker(
  file: string,
  checkOptions: HistoryCheckOptions,
  json: boolean,
  check: Checker,
): Promise<CheckResult | undefined> {
  const checked = await check(file, checkOptions);
  if (checked !== undefined) return checked;
  const why = `stopped ${STOP_REASON_TEXT.interrupted}`;
  if (json) printJson({ file, verdict: "unknown", why });
  else printLine(`${verdictMark("unknown")}  ${file}: ${why}`, false);
  return undefined;
}

/**
 * Converts a report to the object that `--json` prints. The fields of `report.linearization`, which exists if only
 * linearizability was checked, become top-level fields of that object. The list of operations is omitted, because only
 * HTML reports use it.
 */
function toJson({ linearization, ...report }: CheckReport): object {
  return { engine: ENGINE, ...linearization, ...report, operations: linearization?.operations };
}

async function compare(
  files: readonly string[],
  checkOptions: HistoryCheckOptions,
  { json = false, invocation }: CheckOptions,
  reports: CheckReport[],
  check: Checker,
): Promise<ExitCode> {
  const [a, b, ...more] = files;
  if (a === undefined || b === undefined || more.length > 0)
    return printInputErrors([COMPARE_ARITY_ERROR], json);
  const one = await runChecker(a, checkOptions, json, check);
  if (one === undefined) {
    reportSkipped([b], json);
    return EXIT.unknown;
  }
  if (!one.ok) return reportFileErrors(a, one.error, json);
  const other = await runChecker(b, checkOptions, json, check);
  if (other === undefined) return EXIT.unknown;
  if (!other.ok) return reportFileErrors(b, other.error, json);
  const pair = [one.value.report, other.value.report] as const;
  reports.push(...pair);
  const comparison = compareCheckReports(...pair);
  const record = recordOf(invocation, [one.value, other.value]);
  if (json) printJson({ engine: ENGINE, files: [a, b], ...comparison, ...record });
  else printWrapped(describeComparison(pair, comparison));
  return { same: EXIT.valid, different: EXIT.invalid, unknown: EXIT.unknown }[comparison.verdict];
}

/** Prints text wrapped to the terminal width. Redirected output is not wrapped, so that it works with `grep`. */
function printWrapped(text: string): void {
  const { isTTY, columns } = process.stdout;
  printLine(isTTY && columns > 0 ? wrap(text, columns) : text, false);
}

const COMPARE_ARITY_ERROR: InputError = {
  file: "--compare",
  line: 0,
  column: 0,
  problem: "a comparison requires exactly two histories",
};

function reportFileErrors(file: string, errors: readonly InputError[], json: boolean): ExitCode {
  printInputErrors(errors, false);
  if (json) printJson({ file, errors });
  return EXIT.input;
}

/** Writes the check results as a self-contained HTML report. */
async function writeReportFile(
  file: string,
  reports: readonly CheckReport[],
  json: boolean,
): Promise<ExitCode> {
  const { default: template } = await import("virtual:report");
  try {
    writeFileSync(file, writeReport(template, reports));
    return EXIT.valid;
  } catch (error) {
    const problem = fileProblem(error as NodeJS.ErrnoException, "written");
    return printInputErrors([{ file, line: 0, column: 0, problem }], json);
  }
}

/** Minimum line width, used for narrower terminals. */
const MIN_WIDTH = 40;

/**
 * Wraps long lines at spaces. Continuation lines are indented by two more columns. A word that is longer than a line is
 * not broken, so that it can be copied.
 */
export function wrap(text: string, width: number): string {
  const maxWidth = Math.max(width, MIN_WIDTH);
  return text
    .split("\n")
    .map((line) => (line.length <= maxWidth ? line : wrapLine(line, maxWidth)))
    .join("\n");
}

function wrapLine(line: string, width: number): string {
  const indent = /^ */.exec(line)![0];
  const hangingIndent = `${indent}  `;
  const wrapped = wrapAnsi(line.trimStart(), width - hangingIndent.length);
  return indent + wrapped.replaceAll("\n", `\n${hangingIndent}`);
}
