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
