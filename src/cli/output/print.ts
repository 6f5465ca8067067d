import { formatInputError, groupDigits, type InputError } from "../../base/index.ts";
import type { CheckResult, ClaimResult, Conclusion, Summary, Verdict } from "../../scenario/index.ts";
import { EXIT, type ExitCode } from "../exit-code.ts";

/** Text for people: to stderr when stdout carries JSON or CSV, otherwise to stdout. */
export function tell(text: string, machineReadable: boolean): void {
  (machineReadable ? process.stderr : process.stdout).write(`${text}\n`);
}

/** One JSON value on one line of stdout. */
export function printJson(value: unknown): void {
  process.stdout.write(`${JSON.stringify(value)}\n`);
}

/** Prints input errors for people, and as JSON too when asked for; nothing was run. */
export function printInputErrors(errors: readonly InputError[], json: boolean): ExitCode {
  for (const error of errors) process.stderr.write(`${formatInputError(error)}\n`);
  if (json) printJson({ errors });
  return EXIT.input;
}

/** `✓ valid`: a verdict always has its word, not only a colour or a sign. */
export function verdictMark(verdict: Verdict): string {
  return { valid: "✓ valid  ", invalid: "✗ invalid", unknown: "? unknown" }[verdict];
}

/** Labels the condition of a claim whose sentence does not apply to the current settings. */
export function formatCondition(condition: string, say: string): string {
  return `${condition} (the condition of "${say}", which was written for other settings)`;
}

/** Formats a claim with its verdict and, unless it holds, its expression and the values that were found. */
export function formatClaim({
  verdict,
  description,
  expect,
  found,
  isForOtherSettings,
}: ClaimResult): string {
  const detail = found === "" ? expect : `${expect}; found ${found}`;
  if (isForOtherSettings) {
    const mark = { valid: "✓ met    ", invalid: "✗ not met", unknown: "? unknown" }[verdict];
    return `${mark}  ${formatCondition(detail, description)}`;
  }
  return `${verdictMark(verdict)}  ${description}${verdict === "valid" ? "" : ` (${detail})`}`;
}

/** The mark of a check; one that expects a violation is as it should be when it finds one. */
export function checkMark({ verdict, expected }: Pick<CheckResult, "verdict" | "expected">): string {
  if (verdict === "inapplicable" && expected === undefined) return "– not applicable";
  if (verdict === "unknown" || expected === undefined) return verdictMark(verdict as Verdict);
  const found = verdict === "inapplicable" ? "not applicable" : verdict;
  return verdict === expected ? `✓ ${found}, as expected` : `✗ ${found}, expected ${expected}`;
}

const STATUS_MARKS: Readonly<Record<Conclusion["status"], string>> = {
  ok: "✓",
  degraded: "!",
  failed: "✗",
  unknown: "?",
};

/** Formats the main result of a run, and under it the other findings, one per line. */
export function formatSummary(summary: Summary): string[] {
  const format = ({ status, title, detail }: Conclusion): string =>
    `${STATUS_MARKS[status]} ${title}${detail === "" ? "" : `: ${detail}`}`;
  return [format(summary), ...summary.others.map((other) => `  ${format(other)}`)];
}

/** `12,345` whatever the locale. */
export function thousands(count: number): string {
  return groupDigits(Math.round(count));
}
