import { ByteReader } from "../byte-reader.ts";
import { HistorySyntaxError } from "../source.ts";
import type { MicroOperation } from "../../transaction.ts";
import type { SessionHistory, SessionTransaction } from "./session-history.ts";

/** The size of an event: write flag, variable, value and success flag. */
const EVENT_BYTES = 18;

/** Returns whether the bytes start with dbcop's header: five integers, a string, and two dates. */
export function isDbcopBinary(bytes: Uint8Array): boolean {
  const reader = new ByteReader(bytes, "little-endian");
  try {
    readHead(reader);
    return true;
  } catch (problem) {
    if (!(problem instanceof HistorySyntaxError)) throw problem;
    return false;
  }
}

/**
 * Parses dbcop's `history.bincode`, the format also used by PolySI's benchmarks. It is dbcop's `History` serialized
 * with bincode 1, using 8-byte little-endian integers. Every key is initially 0.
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
  if (!reader.isAtEnd) throw new HistorySyntaxError(reader.offset, "unexpected data after the last session");
  return { transactions, initial: 0, notes: [] };
}

function readHead(reader: ByteReader): void {
  for (const what of ["the history ID", "nodes", "variables", "transactions", "events"]) reader.integer(what);
  reader.text("the info string");
  for (const what of ["the start date", "the end date"]) {
    const start = reader.offset;
    const date = reader.text(what);
    if (!/^\d{4}-\d\d-\d\dT/.test(date)) throw new HistorySyntaxError(start, `${what} is not a valid date`);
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
    // An unsuccessful event has no effect.
    if (readFlag(reader, what)) steps.push([isWrite ? "w" : "r", key, value]);
  }
  return { steps, type: readFlag(reader, what) ? "ok" : "fail" };
}

function readFlag(reader: ByteReader, what: string): boolean {
  const byte = reader.byte(what);
  if (byte <= 1) return byte === 1;
  throw new HistorySyntaxError(reader.offset - 1, `expected 0 or 1 in ${what}, but found ${byte}`);
}
