import type { InputErrorDetails } from "./source.ts";

/** Patterns that identify a format from a single line. */
const LINE_PATTERNS: readonly (readonly [title: string, pattern: RegExp])[] = [
  ["JSON", /^\s*[[,]?\s*\{\s*"/],
  ["Jepsen EDN", /^\s*[[(]?\s*(?:#[\w.]+\s*)?\{\s*:/],
  ["a Jepsen text log", /(?:^|[^e]\s):(?:invoke|ok|fail|info)\s+:/],
  ["lines such as r(key,value,session,transaction)", /^\s*[rw]\s*\([^()]*\)\s*$/i],
];

/**
 * Returns an error if the format changes at the line where parsing failed, or else undefined. This typically happens
 * when two files are concatenated or the recorder changes between runs.
 */
export function findFormatChange(
  text: string,
  offset: number,
): { problem: string; start: number; details: InputErrorDetails } | undefined {
  const start = text.lastIndexOf("\n", offset - 1) + 1;
  const before = titleOf(lineAt(text, text.search(/\S/)));
  const here = titleOf(lineAt(text, start));
  if (start === 0 || before === undefined || here === undefined || here === before) return undefined;
  const problem = `the format of the file changes here from ${before} to ${here}`;
  return { problem, start, details: { accepted: ["one format per file"] } };
}

function titleOf(line: string): string | undefined {
  return LINE_PATTERNS.find(([, pattern]) => pattern.test(line))?.[0];
}

function lineAt(text: string, start: number): string {
  return /^[^\n]*/.exec(text.slice(start, start + 1000))![0];
}
