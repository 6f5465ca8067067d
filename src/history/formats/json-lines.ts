import { JSON_STEPS, parseJsonEntry, skipJsonSpace, type Cursor } from "./json-syntax.ts";
import { isColumnOperation, parseLogColumns } from "./jepsen-log.ts";
import { createRawEntry, type RawEntry } from "../normalize/raw-entry.ts";
import { excerpt, HistorySyntaxError } from "./source.ts";
import type { StepColumns } from "./step-columns.ts";
import { StepReader } from "./step-reader.ts";
import type { HistoryEntry } from "../entry.ts";

/**
 * Parses JSON Lines with one entry per line, such as
 * `{"type":"invoke","process":0,"f":"read","key":"x","value":null,"timeUs":12}`. Also accepts an array of entries, and
 * entries that span several lines. If `columns` is given, transaction steps are stored there.
 */
export function parseJsonLines(
  text: string,
  onEntry: (entry: RawEntry) => void,
  columns?: StepColumns,
): void {
  const steps = columns === undefined ? {} : { steps: new StepReader(columns, JSON_STEPS) };
  const cursor: Cursor = { text, offset: 0, ...steps };
  skipJsonSpace(cursor);
  if (text[cursor.offset] === "[") readArrayOfEntries(cursor, onEntry);
  else readEntries(cursor, onEntry);
}

/** Returns whether the text is a Jepsen log written with `--logging-json`, in which each message is an object. */
export function isJsonLog(head: string): boolean {
  return /^\[?\s*\{[^\n]*"logger_name"\s*:/.test(head) && /"message"\s*:/.test(head);
}

/** Parses a Jepsen JSON log, extracting the messages that are operations in column format. */
export function parseJsonLog(text: string, onEntry: (entry: RawEntry) => void): void {
  parseJsonLines(text, ({ offset, others }) => {
    const message = others.find(({ name }) => name === "message")?.value;
    if (typeof message === "string" && isColumnOperation(message)) parseLogColumns(message, offset, onEntry);
  });
}

/** Formats a history as newline-terminated JSON Lines. This is the inverse of {@link parseJsonLines}. */
export function writeJsonLines(entries: readonly HistoryEntry[]): string {
  return entries.map((entry) => `${JSON.stringify(toJson(entry))}\n`).join("");
}

function readEntries(cursor: Cursor, onEntry: (entry: RawEntry) => void): void {
  for (skipJsonSpace(cursor); cursor.offset < cursor.text.length; skipJsonSpace(cursor)) {
    readEntry(cursor, onEntry);
  }
}

function readArrayOfEntries(cursor: Cursor, onEntry: (entry: RawEntry) => void): void {
  const start = cursor.offset++;
  skipJsonSpace(cursor);
  let isFirst = true;
  while (cursor.text[cursor.offset] !== "]") {
    if (!isFirst) skipComma(cursor, start);
    if (cursor.offset >= cursor.text.length) throw unterminatedArray(start);
    readEntry(cursor, onEntry);
    skipJsonSpace(cursor);
    isFirst = false;
  }
  cursor.offset++;
  skipJsonSpace(cursor);
  if (cursor.offset < cursor.text.length) {
    throw new HistorySyntaxError(cursor.offset, "unexpected data after the history array");
  }
}

function skipComma(cursor: Cursor, start: number): void {
  if (cursor.offset >= cursor.text.length) throw unterminatedArray(start);
  if (cursor.text[cursor.offset] !== ",") {
    const found = excerpt(cursor.text, cursor.offset);
    throw new HistorySyntaxError(cursor.offset, `unexpected ${found} between two entries`, {
      found,
      accepted: [", or ]"],
    });
  }
  cursor.offset++;
  skipJsonSpace(cursor);
}

function unterminatedArray(start: number): HistorySyntaxError {
  return new HistorySyntaxError(start, "the file ends inside the array that begins here", {
    accepted: [", or ]"],
  });
}

function readEntry(cursor: Cursor, onEntry: (entry: RawEntry) => void): void {
  if (cursor.text[cursor.offset] !== "{") {
    const found = excerpt(cursor.text, cursor.offset);
    throw new HistorySyntaxError(cursor.offset, "an entry must be an object in braces", {
      found,
      accepted: ['{"type":"invoke","process":0,"f":"read","value":null}'],
    });
  }
  const entry = createRawEntry(cursor.offset);
  parseJsonEntry(cursor, entry);
  onEntry(entry);
}

function toJson(entry: HistoryEntry): Record<string, unknown> {
  const { type, process, processName, f, key, value, timeUs, error } = entry;
  return { type, process: processName ?? process, f, key, value, timeUs, error };
}
