import { decimalValue } from "../json-syntax.ts";
import { excerptOfLine, HistorySyntaxError } from "../source.ts";
import type { MicroOperation } from "../../transaction.ts";
import type { SessionHistory, SessionTransaction } from "./session-history.ts";
import type { Value } from "../../value.ts";

const TRANSACTION = /[ \t]*\[([^\][\n]*)\](!?)/y;
const STEP = /^(\w+)(?::=(\d+)|==(\d+|\?))$/u;

/** Returns whether a line starts with a transaction such as `[x:=1 y==?]`. */
export function isBracketedLine(line: string): boolean {
  return /^\s*\[\s*\w+(?::=\d|==[\d?])/u.test(line);
}

/**
 * Parses dbcop's text format (`.hist`). `[x:=1 y==2]` is a transaction that writes x and reads y, and `x==?` reads an
 * unwritten key. A trailing `!` marks a transaction that did not commit. A line of dashes separates sessions, and `//`
 * starts a comment.
 */
export function parseBracketedSessions(text: string): SessionHistory {
  const transactions: SessionTransaction[] = [];
  let session = 1;
  let start = 0;
  for (const [index, whole] of text.split("\n").entries()) {
    const line = whole.replace(/\r$/, "");
    if (/^\s*-+\s*$/.test(line)) session++;
    else if (!/^\s*(?:\/\/|$)/.test(line)) readLine(line, { session, line: index + 1, start }, transactions);
    start += whole.length + 1;
  }
  return { transactions, initial: 0, notes: [] };
}

interface LineLocation {
  readonly session: number;
  readonly line: number;
  readonly start: number;
}

function readLine(
  text: string,
  { session, line, start }: LineLocation,
  transactions: SessionTransaction[],
): void {
  let offset = 0;
  while (text.slice(offset).trim() !== "") {
    TRANSACTION.lastIndex = offset;
    const match = TRANSACTION.exec(text);
    if (match === null) {
      const at = offset + text.slice(offset).search(/\S/);
      throw new HistorySyntaxError(start + at, "a transaction must be enclosed in square brackets", {
        found: excerptOfLine(text, at),
        accepted: ["[x:=1 y==2]", "[x:=1]! for one that did not commit"],
      });
    }
    const column = offset + match[0].indexOf("[") + 1;
    const steps = match[1]!
      .trim()
      .split(/\s+/)
      .filter(Boolean)
      .map((step) => readStep(step, start + column));
    transactions.push({ session, type: match[2] === "!" ? "fail" : "ok", steps, line, column });
    offset += match[0].length;
  }
}

function readStep(text: string, offset: number): MicroOperation {
  const match = STEP.exec(text);
  if (match === null)
    throw new HistorySyntaxError(offset, `${text} is neither a read nor a write`, {
      found: text,
      accepted: ["x:=1", "x==1", "x==?"],
    });
  const [, key, written, read] = match;
  if (written !== undefined) return ["w", key!, decimalValue(written)];
  return ["r", key!, read === "?" ? null : decimalValue(read!)];
}

const LINE = /^\s*([rw])\s*\(([^(),]+),([^(),]+),([^(),]+),([^(),]+)\)\s*$/i;

/** The transaction ID used for the writes of aborted transactions. */
const ABORTED = "-1";

export function isReadWriteLine(line: string): boolean {
  return LINE.test(line);
}

/**
 * Parses the text format of PolySI, Plume, IsoVista and AWDIT, which has one read or write per line:
 * `r(key,value,session,transaction)`. Every key is initially 0.
 */
export function parseReadWriteLines(text: string): SessionHistory {
  const transactions: SessionTransaction[] = [];
  const open = new Map<string, MicroOperation[]>();
  let line = 0;
  for (let start = 0; start < text.length;) {
    const newline = text.indexOf("\n", start);
    const end = newline < 0 ? text.length : newline;
    line++;
    const match = LINE.exec(text.slice(start, end));
    if (match !== null) {
      const [, f, key, value, session, number] = match as unknown as readonly [string, ...string[]];
      const step = [f!.toLowerCase() as "r" | "w", toValue(key!), toValue(value!)] as const;
      const name = `${session!.trim()} ${number!.trim()}`;
      const isAborted = number!.trim() === ABORTED;
      const steps = isAborted ? undefined : open.get(name);
      if (steps === undefined) {
        const newSteps: MicroOperation[] = [step];
        open.set(name, newSteps);
        const type = isAborted ? "fail" : "ok";
        transactions.push({ session: toSession(session!), type, steps: newSteps, line, column: 1 });
      } else {
        steps.push(step);
      }
    } else if (text.slice(start, end).trim() !== "") {
      throw new HistorySyntaxError(start, "this line is neither a read nor a write", {
        found: excerptOfLine(text, start),
        accepted: ["r(key,value,session,transaction)", "w(key,value,session,transaction)"],
      });
    }
    start = end + 1;
  }
  return { transactions, initial: 0, notes: [] };
}

function toValue(text: string): Value {
  const bare = text.trim();
  if (/^[+-]?\d+$/.test(bare)) return decimalValue(bare);
  return bare === "null" || bare === "nil" ? null : bare;
}

function toSession(text: string): number | string {
  const value = toValue(text);
  return typeof value === "number" ? value : text.trim();
}
