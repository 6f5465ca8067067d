import { isJsonLog } from "./json-lines.ts";
import type { PorcupineFormat } from "./porcupine/parse-porcupine.ts";
import type { SessionFormat } from "./sessions/read-sessions.ts";

/** Formats with separate invocation and completion entries for each operation. */
export type EntryFormat = "json-lines" | "edn" | "jepsen-log" | "jepsen-json-log";
export type HistoryFormat = EntryFormat | PorcupineFormat | SessionFormat;

/** The display name of each format. */
export const FORMAT_TITLES: Readonly<Record<HistoryFormat, string>> = {
  "json-lines": "JSON lines",
  edn: "Jepsen EDN",
  "jepsen-log": "a Jepsen text log",
  "jepsen-json-log": "Jepsen's log as JSON",
  "porcupine-operations": "porcupine's operations",
  "porcupine-events": "porcupine's events",
  plume: "the text format of PolySI, Plume and AWDIT",
  "awdit-test": "AWDIT's format for tests",
  "dbcop-text": "dbcop's text format",
  "dbcop-json": "dbcop's JSON",
  "dbcop-binary": "dbcop's binary format",
  cobra: "Cobra's binary log",
};

/**
 * Detects the format from the start of the text, and uses the file extension only to break ties.
 *
 * - An opening brace or bracket indicates JSON if a double quote follows, and EDN otherwise.
 * - A line with Jepsen's columns (`0 :invoke :read nil`) or a logger name indicates a log.
 */
export function detectFormat(text: string, fileName: string): EntryFormat {
  const start = /^(?:[\s,]|;[^\n]*(?:\n|$))*/.exec(text.slice(0, 65_536))![0].length;
  const head = text.slice(start, start + 4096);
  if (/^\[?\s*\{\s*"/.test(head)) return isJsonLog(head) ? "jepsen-json-log" : "json-lines";
  if (/^[[(]?[\s,]*(?:\{[\s,]*:|#)/.test(head) || text.slice(0, start).includes(";")) return "edn";
  if (looksLikeLog(head)) return "jepsen-log";
  return byExtension(fileName) ?? (/^[[({]/.test(head) ? "edn" : "jepsen-log");
}

function looksLikeLog(head: string): boolean {
  const line = head.split("\n", 1)[0]!;
  return /\bjepsen\.|\b(?:TRACE|DEBUG|INFO|WARN|ERROR)\b/.test(line) || /^(?:-?\d+|:[\w-]+)\s+:/.test(line);
}

function byExtension(fileName: string): EntryFormat | undefined {
  if (/\.(?:jsonl|ndjson|json)$/i.test(fileName)) return "json-lines";
  if (/\.edn$/i.test(fileName)) return "edn";
  return /\.log$/i.test(fileName) ? "jepsen-log" : undefined;
}

/**
 * Matches the start of a JSON wrapper object, up to the array that holds the history. Only scalar fields may precede
 * the array.
 */
const HEAD =
  /^\s*\{(?:\s*"[^"\\\n]*"\s*:\s*(?:"[^"\\\n]*"|[\w.+-]+)\s*,)*\s*"(?:ops|operations|history|events|entries|records)"\s*:\s*(?=\[\s*\{)/i;

/**
 * Returns whether the text starts with an object that wraps the history, such as `{"version": 1, "operations": [{…`.
 */
export function isWrappedList(head: string): boolean {
  return HEAD.test(head.slice(0, 4096));
}

/**
 * If the text is a JSON object that wraps the history, such as `{"version": 1, "operations": […]}`, returns only the
 * array. The text before the array is replaced with spaces, so that line and column numbers stay the same. Returns any
 * other text unchanged.
 */
export function unwrapList(text: string): string {
  const match = HEAD.exec(text.slice(0, 4096));
  if (match === null) return text;
  const start = match[0].length;
  const { listEnd, end } = findEnds(text, start);
  // Leave the text unchanged if more follows the first object. The file is then JSON Lines, and the array is not the
  // history but a field of its first entry, such as the steps of a transaction.
  if (text.slice(end).trim() !== "") return text;
  return match[0].replace(/[^\n]/g, " ") + text.slice(start, listEnd);
}

/**
 * Returns the end offsets of the array that begins at `start` and of the enclosing object. An unclosed array or object
 * extends to the end of the text.
 */
function findEnds(text: string, start: number): { listEnd: number; end: number } {
  const marks = /"(?:[^"\\]|\\.)*"|[[\]{}]/g;
  marks.lastIndex = start;
  let listEnd = text.length;
  for (let depth = 1; ;) {
    const mark = marks.exec(text)?.[0];
    if (mark === undefined) return { listEnd, end: text.length };
    if (mark === "[" || mark === "{") depth++;
    else if (mark === "]" || mark === "}") depth--;
    if (depth === 1 && listEnd === text.length) listEnd = marks.lastIndex;
    if (depth === 0) return { listEnd, end: marks.lastIndex };
  }
}
