import { formatInputError, groupDigits, pluralize, type InputError } from "../../base/index.ts";
import type { CheckResult, ClaimResult, Conclusion, Summary, Verdict } from "../../scenario/index.ts";
import { EXIT, type ExitCode } from "../exit-code.ts";

/** Prints a human-readable line to stdout, or to stderr if stdout carries JSON or CSV. */
export function printLine(text: string, machineReadable: boolean): void {
  (machineReadable ? process.stderr : process.stdout).write(`${text}\n`);
}

/** Prints a value to stdout as one line of JSON. */
export function printJson(value: unknown): void {
  process.stdout.write(`${JSON.stringify(value)}\n`);
}

/**
 * Prints input errors to stderr, and also to stdout as JSON if `json` is set. Returns the exit code for an input error.
 */
export function printInputErrors(errors: readonly InputError[], json: boolean): ExitCode {
  for (const error of errors) process.stderr.write(`${formatInputError(error)}\n`);
  if (json) printJson({ errors });
  return EXIT.input;
}

/**
 * Formats a verdict, such as `✓ valid`. The word is always included, so the meaning never depends on a color or symbol
 * alone.
 */
export function verdictMark(verdict: Verdict): string {
  return { valid: "✓ valid  ", invalid: "✗ invalid", unknown: "? unknown" }[verdict];
}

/**
 * Formats a claim by its condition, for use when the claim's description was written for other settings and would be
 * misleading.
 */
export function formatCondition(condition: string, claimDescription: string): string {
  return `${condition} (the condition of "${claimDescription}", which was written for other settings)`;
}

/**
 * Formats the claims of a run, one per line. Of the claims that were written for other settings, only those that are
 * false or undecided are listed. If all of them hold, they share one line.
 */
export function formatClaims(claims: readonly ClaimResult[]): string[] {
  const lines = claims.filter(({ isForOtherSettings }) => !isForOtherSettings).map(formatClaim);
  const outdated = claims.filter(({ isForOtherSettings }) => isForOtherSettings);
  const open = outdated.filter(({ verdict }) => verdict !== "valid");
  if (open.length > 0) return [...lines, "Written for other settings:", ...open.map(formatClaim)];
  if (outdated.length === 0) return lines;
  const holds = outdated.length === 1 ? "holds" : "hold";
  return [...lines, `${pluralize(outdated.length, "claim")} written for other settings still ${holds}`];
}

/** Formats a claim with its verdict and, unless it holds, its expression and the actual values. */
function formatClaim({ verdict, description, expect, found }: ClaimResult): string {
  const detail = found === "" ? expect : `expected ${expect}, but ${found}`;
  return `${verdictMark(verdict)}  ${description}${verdict === "valid" ? "" : ` (${detail})`}`;
}

/** Formats the verdict of a check. A check that expects a violation passes if it finds one. */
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

/** Formats the main result of a run, followed by the other findings, one per line. */
export function formatSummary(summary: Summary): string[] {
  const format = ({ status, title, detail }: Conclusion): string =>
    `${STATUS_MARKS[status]} ${title}${detail === "" ? "" : `: ${detail}`}`;
  return [format(summary), ...summary.others.map((other) => `  ${format(other)}`)];
}

/** Formats a number with thousands separators, such as `12,345`, regardless of locale. */
export function formatThousands(count: number): string {
  return groupDigits(Math.round(count));
}
