import { ByteReader } from "../byte-reader.ts";
import { SyntaxProblem } from "../source.ts";
import type { MicroOperation } from "../../transaction.ts";
import type { SessionHistory, SessionTransaction } from "./session-history.ts";

/** Bytes of an event: whether it writes, variable, value, whether it succeeded. */
const EVENT_BYTES = 18;

/** Five numbers, a text of any kind, then a date: so begin all of them. */
export function isDbcopBinary(bytes: Uint8Array): boolean {
  const reader = new ByteReader(bytes, "little-endian");
  try {
    readHead(reader);
    return true;
  } catch (problem) {
    if (!(problem instanceof SyntaxProblem)) throw problem;
    return false;
  }
}

/**
 * dbcop's `history.bincode`, which PolySI's benchmark files are too: its `History` as bincode 1 writes it, little-endian, every
 * integer 8 bytes long. A key holds 0 at first.
 */
export function readDbcopBinary(bytes: Uint8Array): SessionHistory {
  const reader = new ByteReader(bytes, "little-endian");
  readHead(reader);
  const transactions: SessionTransaction[] = [];
  const sessions = reader.count("the list of sessions", 8);
  for (let session = 1; session <= sessions; session++) {
    const count = reader.count(`session ${session}`, 9);
    for (let index = 0; index < count; index++) {
      const line = transactions.length + 1;
      transactions.push({ session, ...readTransaction(reader, line), line, column: 1 });
    }
  }
  if (!reader.isAtEnd) throw new SyntaxProblem(reader.offset, "something follows the last session");
  return { transactions, initial: 0, notes: [] };
}

function readHead(reader: ByteReader): void {
  for (const what of ["its number", "nodes", "variables", "transactions", "events"]) reader.integer(what);
  reader.text("the remark");
  for (const what of ["the date of the beginning", "the date of the end"]) {
    const start = reader.offset;
    const date = reader.text(what);
    if (!/^\d{4}-\d\d-\d\dT/.test(date)) throw new SyntaxProblem(start, `${what} is no date`);
  }
}

function readTransaction(reader: ByteReader, number: number): Pick<SessionTransaction, "type" | "steps"> {
  const what = `transaction ${number}`;
  const events = reader.count(what, EVENT_BYTES);
  const steps: MicroOperation[] = [];
  for (let index = 0; index < events; index++) {
    const isWrite = readFlag(reader, what);
    const key = reader.integer(what);
    const value = reader.integer(what);
    // An event that did not succeed did nothing.
    if (readFlag(reader, what)) steps.push([isWrite ? "w" : "r", key, value]);
  }
  return { steps, type: readFlag(reader, what) ? "ok" : "fail" };
}

function readFlag(reader: ByteReader, what: string): boolean {
  const byte = reader.byte(what);
  if (byte <= 1) return byte === 1;
  throw new SyntaxProblem(reader.offset - 1, `in ${what} stands ${byte} where 0 or 1 should stand`);
}
