import { err, ok, type InputError, type Result } from "../../../base/index.ts";
import type { LocatedEntry } from "../../entry.ts";
import { createPlaces, errorOf, SyntaxProblem } from "../source.ts";
import type { Value } from "../../value.ts";
import { isBracketedLine, readBracketedSessions } from "./bracketed-sessions.ts";
import { isCobraLog, readCobraLog } from "./cobra-log.ts";
import { isDbcopBinary, readDbcopBinary } from "./dbcop-binary.ts";
import { isDbcopJson, readDbcopJson } from "./dbcop-json.ts";
import { isReadWriteLine, readReadWriteLines } from "./read-write-lines.ts";
import { isSeparatedStep, readSeparatedSessions } from "./separated-sessions.ts";
import { toEntries, withInitialZero, withoutInitialSession, type SessionHistory } from "./session-history.ts";

/** Formats that record the order of each session's transactions but no timestamps. */
export type SessionFormat = SessionText | SessionBinary;

interface TextFormat {
  /** Returns whether a text is in this format, given its first non-comment line and its beginning. */
  matches(line: string, head: string): boolean;
  read(text: string): SessionHistory;
}

const TEXTS = {
  plume: { matches: isReadWriteLine, read: readReadWriteLines },
  "awdit-test": { matches: isSeparatedStep, read: readSeparatedSessions },
  "dbcop-text": { matches: isBracketedLine, read: readBracketedSessions },
  "dbcop-json": { matches: (_, head) => isDbcopJson(head), read: readDbcopJson },
} as const satisfies Record<string, TextFormat>;

interface BinaryFormat {
  matches(bytes: Uint8Array): boolean;
  /** Parses a file. `name` is the session name for formats with one file per session. */
  read(bytes: Uint8Array, name: string): SessionHistory;
}

const BINARIES = {
  "dbcop-binary": { matches: isDbcopBinary, read: readDbcopBinary },
  cobra: { matches: isCobraLog, read: readCobraLog },
} as const satisfies Record<string, BinaryFormat>;

/** A parsed history without timestamps. */
export interface ReadSessions {
  readonly format: SessionFormat;
  readonly entries: LocatedEntry[];
  readonly initial: Value;
  readonly notes: readonly string[];
}

export type SessionText = keyof typeof TEXTS;
export type SessionBinary = keyof typeof BINARIES;

/** Detects which session format a text is in, or returns undefined. */
export function findSessionText(text: string): SessionText | undefined {
  const head = text
    .slice(0, 65_536)
    .replace(/^(?:\s*(?:\/\/[^\n]*|-+)?(?:\n|$))+/, "")
    .trimStart();
  const line = head.split("\n", 1)[0]!;
  return keysOf(TEXTS).find((name) => TEXTS[name].matches(line, head));
}

export function findSessionBinary(bytes: Uint8Array): SessionBinary | undefined {
  return keysOf(BINARIES).find((name) => BINARIES[name].matches(bytes));
}

export function readSessionText(
  text: string,
  file: string,
  format: SessionText,
): Result<ReadSessions, InputError[]> {
  try {
    return ok(finish(format, TEXTS[format].read(text)));
  } catch (problem) {
    if (!(problem instanceof SyntaxProblem)) throw problem;
    return err([errorOf(problem, createPlaces(file, text), text)]);
  }
}

/**
 * Parses binary files and merges their sessions. Formats that store all sessions together must be given a single file.
 */
export function readSessionBinaries(
  files: readonly { readonly name: string; readonly bytes: Uint8Array }[],
  format: SessionBinary,
): Result<ReadSessions, InputError[]> {
  const histories: SessionHistory[] = [];
  const errors: InputError[] = [];
  for (const { name, bytes } of files) {
    try {
      histories.push(BINARIES[format].read(bytes, name.replace(/^.*[/\\]|\.log$/g, "")));
    } catch (problem) {
      if (!(problem instanceof SyntaxProblem)) throw problem;
      const place = `byte ${problem.offset + 1}: ${problem.message}`;
      errors.push({ file: name, line: 0, column: 0, problem: place, ...problem.details });
    }
  }
  if (errors.length > 0) return err(errors);
  const transactions = histories.flatMap((history) => history.transactions);
  const notes = [...new Set(histories.flatMap((history) => history.notes))];
  return ok(finish(format, { transactions, initial: histories[0]?.initial ?? null, notes }));
}

function finish(format: SessionFormat, history: SessionHistory): ReadSessions {
  const { transactions, initial, notes } =
    history.initial === 0 ? withInitialZero(withoutInitialSession(history)) : history;
  return { format, entries: toEntries(transactions), initial, notes };
}

function keysOf<T extends object>(table: T): (keyof T)[] {
  return Object.keys(table) as (keyof T)[];
}
