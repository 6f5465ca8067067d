import { EDN_STEPS, parseEdnEntry, parseEdnValue, skipEdnSpace, skipTag } from "./edn-syntax.ts";
import type { HistoryEntry } from "../entry.ts";
import type { Cursor } from "./json-syntax.ts";
import { createRawEntry, type RawEntry } from "../normalize/raw-entry.ts";
import { excerpt, HistorySyntaxError } from "./source.ts";
import type { StepColumns } from "./step-columns.ts";
import { StepReader } from "./step-reader.ts";
import { microOperationsOf, TRANSACTION } from "../transaction.ts";
import type { Value } from "../value.ts";

/**
 * Parses a Jepsen EDN history: either a vector or list of maps, or a sequence of top-level maps. Each map is one entry,
 * such as `{:process 0, :type :invoke, :f :read, :value nil, :time
 * 12000}`. Records (`#jepsen.history.Op{…}`) are tagged maps. `:time` is in nanoseconds.
 */
export function parseEdn(text: string, onEntry: (entry: RawEntry) => void, columns: StepColumns): void {
  const cursor: Cursor = { text, offset: 0, steps: new StepReader(columns, EDN_STEPS) };
  for (skipEdnSpace(cursor); cursor.offset < text.length; skipEdnSpace(cursor)) {
    const open = text[cursor.offset]!;
    if (open === "[" || open === "(") readCollection(cursor, open === "[" ? "]" : ")", onEntry);
    else readEntry(cursor, onEntry);
  }
}

/**
 * Formats a history as EDN, one map per line. This is the inverse of {@link parseEdn} for times in whole microseconds.
 */
export function writeEdn(entries: readonly HistoryEntry[]): string {
  return entries.map((entry) => `${formatEntry(entry)}\n`).join("");
}

function readCollection(cursor: Cursor, close: string, onEntry: (entry: RawEntry) => void): void {
  const start = cursor.offset++;
  for (;;) {
    skipEdnSpace(cursor);
    if (cursor.offset >= cursor.text.length) {
      throw new HistorySyntaxError(start, "the file ends inside the vector that begins here", {
        accepted: [close],
      });
    }
    if (cursor.text[cursor.offset] === close) break;
    readEntry(cursor, onEntry);
  }
  cursor.offset++;
}

function readEntry(cursor: Cursor, onEntry: (entry: RawEntry) => void): void {
  const start = cursor.offset;
  skipTag(cursor);
  if (cursor.text[cursor.offset] !== "{") {
    const found = excerpt(cursor.text, start);
    throw new HistorySyntaxError(start, "an entry must be a map in braces", {
      found,
      accepted: ["{:process 0, :type :invoke, :f :read, :value nil}"],
    });
  }
  const entry = createRawEntry(start);
  parseEdnEntry(cursor, entry);
  onEntry(entry);
}

function formatEntry(entry: HistoryEntry): string {
  const fields = [
    `:process ${entry.processName === undefined ? entry.process : formatValue(entry.processName)}`,
    `:type :${entry.type}`,
    `:f ${formatName(entry.f)}`,
    ...(entry.key === undefined ? [] : [`:key ${formatValue(entry.key)}`]),
    `:value ${entry.f === TRANSACTION ? formatTransaction(entry.value) : formatValue(entry.value)}`,
    ...(entry.timeUs === undefined ? [] : [`:time ${nanoseconds(entry.timeUs)}`]),
    ...(entry.error === undefined ? [] : [`:error ${formatName(entry.error)}`]),
  ];
  return `{${fields.join(", ")}}`;
}

/** Formats a transaction with keywords as micro-operation names, as Elle expects. */
function formatTransaction(value: Value): string {
  const steps = microOperationsOf(value);
  if (steps === undefined) return formatValue(value);
  return `[${steps.map(([f, key, part]) => `[:${f} ${formatValue(key)} ${formatValue(part)}]`).join(" ")}]`;
}

/** Formats a name as a keyword if possible, or else as a string. */
function formatName(name: string): string {
  return /^[A-Za-z][A-Za-z0-9_.*+!?<>=-]*$/.test(name) ? `:${name}` : formatValue(name);
}

function nanoseconds(timeUs: number): string {
  return Number.isSafeInteger(timeUs) && timeUs !== 0 ? `${timeUs}000` : String(timeUs * 1000);
}

function formatValue(value: Value): string {
  if (value === null) return "nil";
  if (typeof value === "string") return formatString(value);
  if (typeof value !== "object") return String(value);
  if (Array.isArray(value)) return `[${value.map(formatValue).join(" ")}]`;
  const record = value as { readonly [key: string]: Value };
  return `{${Object.keys(record)
    .map((name) => `${formatString(name)} ${formatValue(record[name]!)}`)
    .join(", ")}}`;
}

/**
 * Formats a string literal that every EDN reader parses identically, by escaping all characters outside printable
 * ASCII.
 */
function formatString(text: string): string {
  const escaped = text.replace(/["\\]|[^\x20-\x7e]/g, (character) =>
    character === '"' || character === "\\"
      ? `\\${character}`
      : `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
  return `"${escaped}"`;
}

/** Parses the EDN form at `offset` and returns it with its end offset. */
export function parseLeadingForm(text: string, offset: number): { value: Value; end: number } {
  const cursor: Cursor = { text, offset };
  const value = parseEdnValue(cursor);
  return { value, end: cursor.offset };
}
