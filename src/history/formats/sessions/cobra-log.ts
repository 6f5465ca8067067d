import { ByteReader } from "../byte-reader.ts";
import { HistorySyntaxError } from "../source.ts";
import type { MicroOperation } from "../../transaction.ts";
import type { SessionHistory, SessionTransaction } from "./session-history.ts";

/** The ASCII tag that starts each type of record. */
const RECORD = { start: 0x53, commit: 0x43, write: 0x57, read: 0x52 };
const NUMBER_BYTES = 8;

/** Sentinel write IDs for a value that predates the test and for a missing value. */
const NO_WRITER: readonly (number | string)[] = [0xbebeebee, 0xdeadbeef];
/**
 * Sentinel write IDs that do not say which transaction wrote the value. Cobra logs them for reads of deleted keys and
 * for reads of its own bookkeeping writes.
 */
const UNKNOWN_WRITER: readonly (number | string)[] = [0xabcdefab, 0x23332333, 0x66666666];

/** Returns whether the bytes begin with a start record, an optional timestamp, and another record. */
export function isCobraLog(bytes: Uint8Array): boolean {
  return bytes[0] === RECORD.start && (isRecordAt(bytes, 1 + NUMBER_BYTES) || hasTimes(bytes));
}

/**
 * Parses one client's Cobra log, such as `T0.log`. Each record is a letter followed by 8-byte big-endian integers. `S`
 * and `C` start and commit a transaction. `W` has a write ID, key and value. `R` has the transaction and write IDs that
 * were read, then the key and value. Keys and values are hashes, so the unique write IDs are used as values. The log
 * does not contain aborted transactions.
 */
export function readCobraLog(bytes: Uint8Array, session: number | string): SessionHistory {
  const reader = new ByteReader(bytes, "big-endian");
  const times = hasTimes(bytes);
  const transactions: SessionTransaction[] = [];
  let omittedReads = 0;
  while (!reader.isAtEnd) {
    const line = transactions.length + 1;
    const { steps, isCommitted, omittedCount } = readTransaction(reader, `transaction ${line}`, times);
    omittedReads += omittedCount;
    transactions.push({ session, type: isCommitted ? "ok" : "info", steps, line, column: 1 });
  }
  const notes = [
    ...(times ? ["The times in Cobra's logs come from the clients' own clocks and are ignored."] : []),
    ...(omittedReads === 0
      ? []
      : [`${omittedReads} reads are omitted because they do not record what they observed.`]),
  ];
  return { transactions, initial: null, notes };
}

interface ParsedTransaction {
  readonly steps: readonly MicroOperation[];
  readonly isCommitted: boolean;
  /** The number of reads that were left out of `steps`, because the log does not say which write they observed. */
  readonly omittedCount: number;
}

function readTransaction(reader: ByteReader, label: string, isTimed: boolean): ParsedTransaction {
  const steps: MicroOperation[] = [];
  let omittedCount = 0;
  const number = readBoundary(reader, RECORD.start, label, isTimed);
  while (!reader.isAtEnd) {
    const start = reader.offset;
    const letter = reader.byte(label);
    if (letter === RECORD.write) steps.push(readWrite(reader, label));
    else if (letter === RECORD.read) {
      const step = readRead(reader, label);
      if (step === undefined) omittedCount++;
      else steps.push(step);
    } else {
      reader.offset = start;
      const committed = readBoundary(reader, RECORD.commit, label, isTimed);
      if (committed === number) return { steps, isCommitted: true, omittedCount };
      throw new HistorySyntaxError(
        start,
        `${label} has ID ${number}, but its commit record has ID ${committed}`,
      );
    }
  }
  return { steps, isCommitted: false, omittedCount };
}

/** Reads a start or commit record and returns its transaction ID. */
function readBoundary(reader: ByteReader, letter: number, label: string, isTimed: boolean): number | string {
  const start = reader.offset;
  const found = reader.byte(label);
  if (found !== letter) {
    const accepted = [letter === RECORD.start ? "S" : "R, W or C"];
    const byte = `byte 0x${found.toString(16).padStart(2, "0")}`;
    throw new HistorySyntaxError(start, `${byte} is not a valid record type in ${label}`, {
      found: byte,
      accepted,
    });
  }
  const number = reader.integer(label);
  if (isTimed) reader.integer(label);
  return number;
}

function readWrite(reader: ByteReader, label: string): MicroOperation {
  const write = reader.integer(label);
  const key = reader.integer(label);
  reader.integer(label);
  return ["w", key, write];
}

function readRead(reader: ByteReader, label: string): MicroOperation | undefined {
  reader.integer(label);
  const write = reader.integer(label);
  const key = reader.integer(label);
  reader.integer(label);
  if (UNKNOWN_WRITER.includes(write)) return undefined;
  return ["r", key, NO_WRITER.includes(write) ? null : write];
}

function hasTimes(bytes: Uint8Array): boolean {
  return !isRecordAt(bytes, 1 + NUMBER_BYTES) && isRecordAt(bytes, 1 + 2 * NUMBER_BYTES);
}

function isRecordAt(bytes: Uint8Array, offset: number): boolean {
  const letter = bytes[offset];
  return letter !== undefined && letter !== RECORD.start && Object.values(RECORD).includes(letter);
}
