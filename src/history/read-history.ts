import { firstErrors, decodeUtf8, err, ok, type InputError, type Result } from "../base/index.ts";
import { numberProcesses, type SkippedProcess } from "./caller.ts";
import {
  checkPairing,
  checkProcessTimestamps,
  orderByTime,
  type TimeOrder,
} from "./normalize/entry-order.ts";
import {
  hasCompletionsOnly,
  qualifyTransactionKeys,
  withInvocations,
  withNamedTransactions,
  withOneProcess,
} from "./normalize/normalize-transactions.ts";
import {
  detectFormat,
  FORMAT_TITLES,
  isWrappedList,
  unwrapList,
  type EntryFormat,
  type HistoryFormat,
} from "./formats/detect-format.ts";
import type { LocatedEntry } from "./entry.ts";
import type { FaultEntry } from "./normalize/raw-entry.ts";
import { hasIndependentKeys, splitIndependentKeys } from "./normalize/independent-keys.ts";
import {
  detectPorcupineFormat,
  parsePorcupine,
  type ParsedPorcupine,
} from "./formats/porcupine/parse-porcupine.ts";
import { READERS, readEntries, type Entries } from "./read-entries.ts";
import { markAmbiguousCasFailures, markRefusals } from "./normalize/failed-cas.ts";
import {
  detectSessionBinaryFormat,
  detectSessionTextFormat,
  readSessionBinaries,
  parseSessionText,
  type ParsedSessions,
} from "./formats/sessions/read-sessions.ts";
import { createSourceLocator, errorAt } from "./formats/source.ts";
import {
  isTextChunks,
  joinTextChunks,
  MAX_STRING_LENGTH,
  alignChunksToLines,
  type TextChunks,
} from "./formats/text-chunks.ts";
import { withoutTime } from "./normalize/transaction-entry.ts";
import type { Value } from "./value.ts";

export interface ReadHistoryOptions {
  /** The file format. Default: detected from the content, or from the extension if the content is ambiguous. */
  readonly format?: HistoryFormat;
  /** Whether values are `[key value]` pairs (`jepsen.independent`). Default: detected by `hasIndependentKeys`. */
  readonly independent?: boolean;
  /** Maximum input size. Does not apply to text that is read in chunks. Default: 500 MB. */
  readonly maxBytes?: number;
}

/** A parsed history file, with notes on how it was interpreted. */
export interface Recording {
  readonly entries: LocatedEntry[];
  readonly format: HistoryFormat;
  /** Complete sentences describing anything that was skipped, reordered or ambiguous. */
  readonly notes: readonly string[];
  /** Whether the file records real-time order. If false, only the order of each process's transactions is known. */
  readonly hasClock: boolean;
  /** The initial value of every key, if the format defines one. */
  readonly initial?: Value;
  /** Nemesis entries, which are not part of the history. */
  readonly faults: readonly FaultEntry[];
}

/**
 * Parses a history in any supported format. Returns either entries in which every completion has an invocation, or
 * errors with source locations. Never throws. A file without client entries is an empty history.
 */
export function readHistory(
  source: string | Uint8Array,
  fileName: string,
  options: ReadHistoryOptions = {},
): Result<LocatedEntry[], InputError[]> {
  const recording = readRecording(source, fileName, options);
  return recording.ok ? ok(recording.value.entries) : recording;
}

/** Parses a history like `readHistory`, and also returns notes on how the file was interpreted. */
export function readRecording(
  source: string | Uint8Array | TextChunks,
  fileName: string,
  options: ReadHistoryOptions = {},
): Result<Recording, InputError[]> {
  if (isTextChunks(source)) return readInChunks(source, fileName, options);
  const { maxBytes = MAX_STRING_LENGTH } = options;
  if (source.length > maxBytes)
    return err([fileError(fileName, `this file is larger than ${maxBytes} bytes`, `${source.length} bytes`)]);
  const binary = typeof source === "string" ? undefined : detectSessionBinaryFormat(source);
  if (binary !== undefined && (options.format ?? binary) === binary)
    return fromSessions(readSessionBinaries([{ name: fileName, bytes: source as Uint8Array }], binary));
  const text = decodeText(source, fileName);
  if (!text.ok) return err([text.error]);
  if (text.value.trim() === "") return ok(EMPTY);
  const sessions = detectSessionTextFormat(text.value);
  if (sessions !== undefined && (options.format ?? sessions) === sessions)
    return fromSessions(parseSessionText(text.value, fileName, sessions));
  const porcupine = detectPorcupineFormat(text.value);
  if (porcupine !== undefined && (options.format ?? porcupine) === porcupine)
    return fromPorcupine(parsePorcupine([{ name: fileName, text: text.value }], porcupine));
  return readEntryFile(text.value, fileName, options);
}

const EMPTY: Recording = {
  entries: [],
  format: "json-lines",
  notes: ["The file is empty."],
  hasClock: true,
  faults: [],
};

/**
 * Converts a history parsed from a session-based format (such as dbcop's or Cobra's) to a recording. These formats have
 * no real-time order.
 */
export function fromSessions(read: Result<ParsedSessions, InputError[]>): Result<Recording, InputError[]> {
  if (!read.ok) return read;
  return ok({ ...read.value, notes: [NO_CLOCK, ...read.value.notes], hasClock: false, faults: [] });
}

export function fromPorcupine(read: Result<ParsedPorcupine, InputError[]>): Result<Recording, InputError[]> {
  return read.ok ? ok({ ...read.value, hasClock: true, faults: [] }) : read;
}

const NO_CLOCK =
  "There are no times, only the order of each session's transactions: levels that depend on real time are checked using that order.";

/**
 * Parses chunk by chunk if the text has one entry per line, as all known long histories do. Any other text is parsed as
 * a single string if it fits in one.
 */
function readInChunks(
  source: TextChunks,
  fileName: string,
  options: ReadHistoryOptions,
): Result<Recording, InputError[]> {
  const [head = ""] = source.pieces();
  const format = isEntryFormat(options.format) ? options.format : detectFormat(head, fileName);
  const fatalError = findFatalHeadError(head, fileName);
  if (fatalError !== undefined) return err([fatalError]);
  if (
    !isWrappedList(head) &&
    detectSessionTextFormat(head) === undefined &&
    detectPorcupineFormat(head) === undefined
  ) {
    const read = readEntries(alignChunksToLines(source.pieces()), fileName, format);
    if (read.errors.length === 0) return toRecording(read, format, fileName, options);
    const mayBeTruncated = !head.includes("\n") || read.errors.some(isTruncationError);
    if (source.length > MAX_STRING_LENGTH || !mayBeTruncated) return err(read.errors);
  }
  const text = joinTextChunks(source);
  if (text !== undefined) return readRecording(text, fileName, options);
  return err([
    fileError(fileName, "a file this large is read line by line, so it must have one entry per line"),
  ]);
}

/** Returns whether the error may be caused by a chunk that ends in the middle of a multiline entry. */
function isTruncationError({ problem }: InputError): boolean {
  return /\b(?:ends|closed)\b/.test(problem);
}

/**
 * Returns whether the first line of `head` already rules out a valid history. Used to fail early on piped input, which
 * may never end.
 */
export function cannotBeHistory(head: Uint8Array): boolean {
  if (detectSessionBinaryFormat(head) !== undefined) return false;
  // Drop the tail, which may end in the middle of a UTF-8 sequence.
  const text = decodeText(head.subarray(0, head.lastIndexOf(0x0a) + 1 || head.length - 4), "");
  if (!text.ok) return text.error.line === 1;
  return findFatalHeadError(text.value, "") !== undefined;
}

/**
 * Checks the start of a file (`head`) and returns the error in its first line, if any. Ignores errors that may be due
 * only to `head` being cut off, such as an unclosed bracket.
 */
function findFatalHeadError(head: string, fileName: string): InputError | undefined {
  if (
    isWrappedList(head) ||
    detectSessionTextFormat(head) !== undefined ||
    detectPorcupineFormat(head) !== undefined
  )
    return undefined;
  const [error] = readEntries([head], fileName, detectFormat(head, fileName)).errors;
  if (error?.line !== 1 || isTruncationError(error)) return undefined;
  const mayBeTruncated = !head.includes("\n") && error.column > head.length - MAX_TOKEN_LENGTH;
  return mayBeTruncated ? undefined : error;
}

/**
 * If the text is truncated, a syntax error within this many characters of its end may be caused by a partial token,
 * such as `ni` for `nil`.
 */
const MAX_TOKEN_LENGTH = 40;

function readEntryFile(
  text: string,
  fileName: string,
  options: ReadHistoryOptions,
): Result<Recording, InputError[]> {
  const format = isEntryFormat(options.format) ? options.format : detectFormat(text, fileName);
  const read = readEntries([text], fileName, format);
  if (read.entries.length === 0 && TRUNCATED_EXPORT_HEADER.test(text)) {
    const problem = "the file is truncated: it ends inside the header of a Lightcone export";
    return err([errorAt(createSourceLocator(fileName, text), text.length, problem)]);
  }
  return toRecording(read, format, fileName, options);
}

/**
 * Matches a Jepsen-format export that was cut off inside its header (a title line and the saved run). Both lines are
 * EDN comments, so the parser alone would not notice the truncation.
 */
const TRUNCATED_EXPORT_HEADER = /^;[^\n]*\n; lightcone\.run=[^\n]*$/;

function toRecording(
  read: Entries,
  format: EntryFormat,
  fileName: string,
  options: ReadHistoryOptions,
): Result<Recording, InputError[]> {
  if (read.errors.length > 0) return err(read.errors);
  const { entries, skipped } = numberProcesses(read.entries);
  const keyed = withKeys(fileName, withNamedTransactions(entries), options.independent);
  if (keyed.errors.length > 0) return err(firstErrors(keyed.errors));
  if (hasCompletionsOnly(keyed.entries))
    return ok({
      entries: withInvocations(keyed.entries),
      format,
      notes: [NO_CLOCK, ...notesOf(read, skipped)],
      hasClock: false,
      faults: read.faults,
    });
  const invoked = withOneProcess(keyed.entries);
  const ordered = orderByTime(fileName, invoked);
  const orderErrors =
    ordered.errors.length > 0 ? ordered.errors : findOrderErrors(fileName, invoked, ordered);
  if (orderErrors.length > 0) return err(firstErrors(orderErrors));
  const { entries: explained, evidence } = markAmbiguousCasFailures(ordered.entries);
  const { entries: marked, evidence: refusal } = markRefusals(explained);
  const notes = [
    ...notesOf(read, skipped),
    ...(ordered.isReordered
      ? ["The lines are not in chronological order, so the entries were sorted by time."]
      : []),
    ...(read.hasUnitlessTimes ? [UNITLESS] : []),
    ...(evidence === undefined ? [] : [describeAmbiguousCas(evidence)]),
    ...(refusal === undefined
      ? []
      : [
          `The ${refusal.f} in line ${refusal.line} returned ${JSON.stringify(refusal.value)}, so it and others like it count as failed.`,
        ]),
  ];
  const timed = read.hasUnitlessTimes ? marked.map(withoutTime) : marked;
  return ok({ entries: timed, format, notes, hasClock: true, faults: read.faults });
}

export function isEntryFormat(format: HistoryFormat | undefined): format is EntryFormat {
  return format !== undefined && format in READERS;
}

function notesOf(read: Entries, skipped: readonly SkippedProcess[]): string[] {
  return [...[...read.skipped, ...skipped].map(describeSkipped), ...read.notes];
}

const UNITLESS =
  "The unit of the times is unknown because they are not whole nanoseconds. They determine the order of entries, but not durations.";

function describeSkipped({ name, entries, line }: SkippedProcess): string {
  const count = entries === 1 ? "1 entry" : `${entries} entries`;
  return `Skipped ${count} of ${name}, which is not a client (from line ${line}).`;
}

function describeAmbiguousCas({ f, line }: LocatedEntry): string {
  return `A ${f} in line ${line} failed without an error, so a cas that failed without an error may not indicate a mismatch. Each failed cas is treated as having no effect, not as an observation of the value.`;
}

/**
 * Reports invocations and completions that do not pair up. `ordered` holds the file's entries (`lines`) sorted by
 * timestamp. If a process's timestamps go backward, that sort itself breaks the pairs, so the timestamps are reported
 * instead.
 */
function findOrderErrors(file: string, lines: readonly LocatedEntry[], ordered: TimeOrder): InputError[] {
  const orderErrors = checkPairing(file, ordered.entries);
  if (orderErrors.length === 0 || !ordered.isReordered) return orderErrors;
  const backward = checkProcessTimestamps(file, lines);
  return backward.length > 0 ? backward : orderErrors;
}

/** Decodes a file as UTF-8 text, rejecting NUL bytes and removing any JSON wrapper object around the history. */
export function decodeText(source: string | Uint8Array, file: string): Result<string, InputError> {
  const text = typeof source === "string" ? ok(source.replace(/^\ufeff/, "")) : decode(source, file);
  if (!text.ok) return text;
  const nul = text.value.indexOf("\0");
  if (nul >= 0)
    return err(
      errorAt(createSourceLocator(file, text.value), nul, "the file contains a NUL byte, so it is not text", {
        accepted: ["UTF-8 text"],
      }),
    );
  return ok(unwrapList(text.value));
}

function decode(bytes: Uint8Array, file: string): Result<string, InputError> {
  const text = decodeUtf8(bytes);
  if (text.ok) return text;
  const { line, column, byte } = text.error;
  const found = `byte 0x${byte.toString(16).padStart(2, "0")}`;
  return err({
    file,
    line,
    column,
    problem: `this file is not UTF-8: ${found}`,
    found,
    accepted: ["UTF-8 text"],
  });
}

function withKeys(
  file: string,
  entries: LocatedEntry[],
  independent: boolean | undefined,
): { entries: LocatedEntry[]; errors: InputError[] } {
  if (independent === true && entries.length > 0 && entries.every(({ key }) => key !== undefined))
    return { entries, errors: [keysAlreadyPresentError(file)] };
  const split = independent ?? hasIndependentKeys(entries);
  const keyed = split ? splitIndependentKeys(file, entries) : { entries, errors: [] };
  return { entries: qualifyTransactionKeys(keyed.entries), errors: keyed.errors };
}

/** Creates the error for `independent: true` on a file that already specifies its keys. */
export function keysAlreadyPresentError(file: string): InputError {
  const problem = `${file} already has keys, so its values cannot be read as [key value] pairs; omit this option`;
  return { file: "--independent", line: 0, column: 0, problem };
}

function fileError(file: string, problem: string, found?: string): InputError {
  return {
    file,
    line: 1,
    column: 1,
    problem,
    ...(found === undefined ? {} : { found }),
    accepted: Object.values(FORMAT_TITLES),
  };
}
