import { ByteReader } from "../byte-reader.ts";
import { HistorySyntaxError } from "../source.ts";
import type { MicroOperation } from "../../transaction.ts";
import type { SessionHistory, SessionTransaction } from "./session-history.ts";

/**
 * The size in bytes of one read or write (an "event" in dbcop): write flag (1), key (8), value (8) and success flag
 * (1).
 */
const EVENT_BYTES = 18;

/** Returns whether the bytes start with dbcop's header: five integers, a string, and two dates. */
export function isDbcopBinary(bytes: Uint8Array): boolean {
  const reader = new ByteReader(bytes, "little-endian");
  try {
    readHeader(reader);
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
  readHeader(reader);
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

function readHeader(reader: ByteReader): void {
  for (const label of ["the history ID", "nodes", "variables", "transactions", "events"])
    reader.integer(label);
  reader.text("the info string");
  for (const what of ["the start date", "the end date"]) {
    const start = reader.offset;
    const date = reader.text(what);
    if (!/^\d{4}-\d\d-\d\dT/.test(date)) throw new HistorySyntaxError(start, `${what} is not a valid date`);
  }
}

function readTransaction(reader: ByteReader, number: number): Pick<SessionTransaction, "type" | "steps"> {
  const label = `transaction ${number}`;
  const events = reader.count(label, EVENT_BYTES);
  const steps: MicroOperation[] = [];
  for (let index = 0; index < events; index++) {
    const isWrite = readFlag(reader, label);
    const key = reader.integer(label);
    const value = reader.integer(label);
    // The last flag of each read or write (an "event" in dbcop) says whether it succeeded. One that failed has no
    // effect, so skip it.
    if (readFlag(reader, label)) steps.push([isWrite ? "w" : "r", key, value]);
  }
  return { steps, type: readFlag(reader, label) ? "ok" : "fail" };
}

function readFlag(reader: ByteReader, label: string): boolean {
  const byte = reader.byte(label);
  if (byte <= 1) return byte === 1;
  throw new HistorySyntaxError(reader.offset - 1, `expected 0 or 1 in ${label}, but found ${byte}`);
}
