import { err, shellQuote, type InputError, type Result } from "../../base/index.ts";
import { parseJsonText } from "../../history/index.ts";
import { EMBEDDED_RUN_KEY } from "./embedded-run.ts";
import { CSV_HEADER } from "./csv.ts";
import type { ExportFormat } from "./format.ts";
import type { SavedRun } from "../api.ts";
import { readSavedRun } from "./read-run-file.ts";

/** Number of leading characters to search for the embedded saved run. */
const HEAD_LENGTH = 1 << 16;
/** Upper bound on the number of characters before the embedded run in an export. */
const MAX_PREAMBLE_LENGTH = 2_000;
/** Maximum length of an embedded run, in characters. */
const MAX_RUN_LENGTH = 1 << 25;

/** Patterns that identify non-scenario files by their start, after leading whitespace is removed. */
const KINDS: readonly (readonly [what: string, pattern: RegExp, isHistory: boolean])[] = [
  ["a trace for Perfetto or chrome://tracing", /^(?:\{[^]*"traceEvents"\s*:|\[\s*\{[^}]*"ph"\s*:)/, false],
  ["OpenTelemetry traces", /^\{[^]*"resourceSpans"\s*:/, false],
  ["a ShiViz log", /^[^\n]*\(\?<(?:event|host|clock)>/, false],
  [
    "a Jepsen history",
    /^(?:;[^\n]*\n\s*)*(?:[[(]\s*)?(?:#[\w.]+\s*)?\{\s*:(?:process|type|index|f|time|value)\b/,
    true,
  ],
  ["a history in JSON lines", /^(?:\[\s*)?\{[^{}]*"(?:process|type)"\s*:[^{}]*"(?:process|type)"\s*:/, true],
  ["a table of events", new RegExp(`^${CSV_HEADER}\\b`), false],
];

/**
 * Extracts the saved run from a trace that Lightcone exported. For other traces, returns an error that names the file
 * type and explains that reopening requires a scenario and a seed. Returns undefined if the text is not a trace.
 */
export function readTraceFile(text: string, file: string): Result<SavedRun, InputError[]> | undefined {
  const embeddedRun = findEmbeddedRun(text);
  const head = text.slice(0, HEAD_LENGTH).trimStart();
  const kind = KINDS.find(([, pattern]) => pattern.test(head));
  if (embeddedRun !== undefined) return parseEmbeddedRun(embeddedRun, file);
  if (kind === undefined) return undefined;
  if (!endsInHeader(head)) return err([cannotReopen(kind, file)]);
  return err([{ file, line: 1, column: 1, problem: `the file is truncated: it is the start of ${kind[0]}` }]);
}

/** Returns the format of a trace that Lightcone exported, or undefined for any other text. */
export function traceFormatOf(text: string): ExportFormat | undefined {
  if (findEmbeddedRun(text) === undefined) return undefined;
  const head = text.slice(0, HEAD_LENGTH).trimStart();
  if (head.startsWith("{")) return head.includes('"resourceSpans"') ? "otlp" : "perfetto";
  return head.startsWith(";") ? "jepsen" : "shiviz";
}

/**
 * Returns whether a JSON trace or ShiViz log is cut off before the scenario and seed, which Lightcone writes near the
 * start of each export.
 */
function endsInHeader(head: string): boolean {
  if (head.length >= MAX_PREAMBLE_LENGTH) return false;
  return head.startsWith("{") ? !isBalanced(head) : /^[^\n]*\(\?<[^\n]*\n*(?:#[^\n]*)?$/.test(head);
}

/**
 * Returns whether an export that `readTraceFile` accepts is truncated. ShiViz logs and Jepsen histories have no closing
 * line, so truncation exactly at an event boundary is not detected.
 */
export function isTraceTruncated(text: string): boolean {
  const trimmed = text.trim();
  if (trimmed.startsWith("{")) return !isBalanced(trimmed);
  // The text is a ShiViz log or a Jepsen history, so check whether its last line is complete:
  //
  // - An event line must end with a balanced map in braces.
  // - A `;` comment line must end with a line break. A Jepsen history ends in a comment if it has no events.
  const lastLine = trimmed.slice(trimmed.lastIndexOf("\n") + 1);
  return lastLine.startsWith(";") ? !text.endsWith("\n") : !lastLine.endsWith("}") || !isBalanced(lastLine);
}

/** Returns whether all braces outside of strings are closed. Unlike parsing, this uses constant memory. */
function isBalanced(text: string): boolean {
  let depth = 0;
  let isInString = false;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') isInString = !isInString;
    else if (isInString) at += character === "\\" ? 1 : 0;
    else if (character === "{") depth++;
    else if (character === "}") depth--;
  }
  return depth === 0;
}

function cannotReopen([description, , isHistory]: (typeof KINDS)[number], file: string): InputError {
  const location = { file, line: 1, column: 1 };
  if (description === "a table of events") {
    const accepted = ["the scenario", "a .run.json file", "an export to Perfetto, ShiViz, OTLP or Jepsen"];
    return {
      ...location,
      problem: "this is a table of events: a CSV export does not include the data needed to reopen a run",
      accepted,
    };
  }
  const problem = `this is ${description} that Lightcone did not write: it lacks the scenario and seed needed to reproduce a run`;
  if (description === "OpenTelemetry traces")
    return {
      ...location,
      problem: `${problem}. To infer a scenario from it: lightcone import ${shellQuote(file)}`,
    };
  if (!isHistory)
    return { ...location, problem, accepted: ["a scenario", "a run or a trace that Lightcone exported"] };
  return {
    ...location,
    problem: `${problem}. It can be checked on the command line: lightcone check ${shellQuote(file)} --model cas-register`,
  };
}

/** The saved run embedded in a trace. */
interface EmbeddedRun {
  readonly json: string;
  readonly location: { readonly line: number; readonly column: number };
  /**
   * Whether no line break follows the start of the embedded JSON. If that JSON then fails to parse, the file was
   * probably truncated.
   */
  readonly isLastLine: boolean;
}

function findEmbeddedRun(text: string): EmbeddedRun | undefined {
  const head = text.slice(0, HEAD_LENGTH);
  const match =
    /^[#; ]*lightcone\.run=(?=\{)|"lightcone\.run"\s*(?::|,\s*"value"\s*:\s*\{\s*"stringValue"\s*:)\s*(?=")/m.exec(
      head,
    );
  if (match === null || !match[0].includes(EMBEDDED_RUN_KEY)) return undefined;
  const start = match.index + match[0].length;
  const before = text.slice(0, start);
  const location = { line: before.split("\n").length, column: start - before.lastIndexOf("\n") };
  const json = text[start] === '"' ? decodeStringLiteral(text, start) : lineFrom(text, start);
  return { json, location, isLastLine: !text.includes("\n", start) };
}

function lineFrom(text: string, start: number): string {
  const end = text.indexOf("\n", start);
  return text.slice(start, end < 0 ? start + MAX_RUN_LENGTH : end);
}

/** Decodes the JSON string literal at `start`. If it is truncated, returns the raw remainder. */
function decodeStringLiteral(text: string, start: number): string {
  let end = start + 1;
  while (end < text.length && end - start < MAX_RUN_LENGTH && text[end] !== '"')
    end += text[end] === "\\" ? 2 : 1;
  const read = parseJsonText(text.slice(start, end + 1), "");
  return read.ok && typeof read.value === "string" ? read.value : text.slice(start, end);
}

function parseEmbeddedRun(embeddedRun: EmbeddedRun, file: string): Result<SavedRun, InputError[]> {
  const location = { file, ...embeddedRun.location };
  const json = parseJsonText(embeddedRun.json, file);
  if (json.ok) return readSavedRun(json.value, () => location);
  const problem = embeddedRun.isLastLine
    ? "the file is truncated: it ends in the middle of the embedded scenario"
    : `the embedded scenario is damaged: ${json.error.problem}`;
  return err([{ ...location, problem }]);
}
