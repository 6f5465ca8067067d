import { err, ok, type InputError, type Result } from "../../../base/index.ts";
import type { LocatedEntry } from "../../entry.ts";
import {
  createSourceLocator,
  excerptOfLine,
  HistorySyntaxError,
  syntaxErrorToInputError,
} from "../source.ts";
import type { Value } from "../../value.ts";
import {
  isBracketedLine,
  isReadWriteLine,
  parseBracketedSessions,
  parseReadWriteLines,
} from "./text-sessions.ts";
import { isCobraLog, readCobraLog } from "./cobra-log.ts";
import { isDbcopBinary, readDbcopBinary } from "./dbcop-binary.ts";
import { isDbcopJson, parseDbcopJson } from "./dbcop-json.ts";
import {
  toEntries,
  withInitialZero,
  withoutInitialSession,
  type SessionHistory,
  type SessionTransaction,
} from "./session-history.ts";
import { decimalValue } from "../json-syntax.ts";
import type { MicroOperation } from "../../transaction.ts";

const STEP = /^\s*([rw])[ \t]+(-?\d+)[ \t]+(-?\d+)\s*$/;

function isSeparatedStep(line: string): boolean {
  return STEP.test(line);
}

/**
 * Parses AWDIT's test format: one `r key value` or `w key value` per line, with `-----` between transactions and
 * `=====` between sessions. Keys start empty, because these files write every value explicitly, including initial ones.
 */
function parseSeparatedSessions(text: string): SessionHistory {
  const transactions: SessionTransaction[] = [];
  let steps: MicroOperation[] | undefined;
  let session = 1;
  let start = 0;
  for (const [index, line] of text.split("\n").entries()) {
    const step = STEP.exec(line);
    if (step !== null) {
      if (steps === undefined) {
        steps = [];
        transactions.push({ session, type: "ok", steps, line: index + 1, column: 1 });
      }
      steps.push([step[1] as "r" | "w", decimalValue(step[2]!), decimalValue(step[3]!)]);
    } else if (/^\s*=+\s*$/.test(line)) {
      steps = undefined;
      session++;
    } else if (/^\s*-+\s*$/.test(line)) {
      steps = undefined;
    } else if (line.trim() !== "") {
      throw new HistorySyntaxError(start, "this line is not a read, a write or a separator", {
        found: excerptOfLine(text, start),
        accepted: ["r key value", "w key value", "-----", "====="],
      });
    }
    start += line.length + 1;
  }
  return { transactions, initial: null, notes: [] };
}

/** Formats that record the order of each session's transactions but no timestamps. */
export type SessionFormat = SessionText | SessionBinary;

interface TextFormat {
  /**
   * Returns whether a file is in this format. `head` is the beginning of the file after any leading comments, and
   * `line` is the first line of `head`.
   */
  matches(line: string, head: string): boolean;
  read(text: string): SessionHistory;
}

const TEXT_FORMATS = {
  plume: { matches: isReadWriteLine, read: parseReadWriteLines },
  "awdit-test": { matches: isSeparatedStep, read: parseSeparatedSessions },
  "dbcop-text": { matches: isBracketedLine, read: parseBracketedSessions },
  "dbcop-json": { matches: (_, head) => isDbcopJson(head), read: parseDbcopJson },
} as const satisfies Record<string, TextFormat>;

interface BinaryFormat {
  matches(bytes: Uint8Array): boolean;
  /** Parses a file. `name` is the session name for formats with one file per session. */
  read(bytes: Uint8Array, name: string): SessionHistory;
}

const BINARY_FORMATS = {
  "dbcop-binary": { matches: isDbcopBinary, read: readDbcopBinary },
  cobra: { matches: isCobraLog, read: readCobraLog },
} as const satisfies Record<string, BinaryFormat>;

/** A parsed history without timestamps. */
export interface ParsedSessions {
  readonly format: SessionFormat;
  readonly entries: LocatedEntry[];
  readonly initial: Value;
  readonly notes: readonly string[];
}

export type SessionText = keyof typeof TEXT_FORMATS;
export type SessionBinary = keyof typeof BINARY_FORMATS;

/** Detects which session format a text is in, or returns undefined. */
export function detectSessionTextFormat(text: string): SessionText | undefined {
  const head = text
    .slice(0, 65_536)
    .replace(/^(?:\s*(?:\/\/[^\n]*|-+)?(?:\n|$))+/, "")
    .trimStart();
  const line = head.split("\n", 1)[0]!;
  return keysOf(TEXT_FORMATS).find((name) => TEXT_FORMATS[name].matches(line, head));
}

export function detectSessionBinaryFormat(bytes: Uint8Array): SessionBinary | undefined {
  return keysOf(BINARY_FORMATS).find((name) => BINARY_FORMATS[name].matches(bytes));
}

export function parseSessionText(
  text: string,
  file: string,
  format: SessionText,
): Result<ParsedSessions, InputError[]> {
  try {
    return ok(finish(format, TEXT_FORMATS[format].read(text)));
  } catch (problem) {
    if (!(problem instanceof HistorySyntaxError)) throw problem;
    return err([syntaxErrorToInputError(problem, createSourceLocator(file, text), text)]);
  }
}

/**
 * Parses binary files and merges their sessions. Formats that store all sessions together must be given a single file.
 */
export function readSessionBinaries(
  files: readonly { readonly name: string; readonly bytes: Uint8Array }[],
  format: SessionBinary,
): Result<ParsedSessions, InputError[]> {
  const histories: SessionHistory[] = [];
  const errors: InputError[] = [];
  for (const { name, bytes } of files) {
    try {
      histories.push(BINARY_FORMATS[format].read(bytes, name.replace(/^.*[/\\]|\.log$/g, "")));
    } catch (problem) {
      if (!(problem instanceof HistorySyntaxError)) throw problem;
      const locatedMessage = `byte ${problem.offset + 1}: ${problem.message}`;
      errors.push({ file: name, line: 0, column: 0, problem: locatedMessage, ...problem.details });
    }
  }
  if (errors.length > 0) return err(errors);
  const transactions = histories.flatMap((history) => history.transactions);
  const notes = [...new Set(histories.flatMap((history) => history.notes))];
  return ok(finish(format, { transactions, initial: histories[0]?.initial ?? null, notes }));
}

function finish(format: SessionFormat, history: SessionHistory): ParsedSessions {
  const { transactions, initial, notes } =
    history.initial === 0 ? withInitialZero(withoutInitialSession(history)) : history;
  return { format, entries: toEntries(transactions), initial, notes };
}

function keysOf<T extends object>(table: T): (keyof T)[] {
  return Object.keys(table) as (keyof T)[];
}
