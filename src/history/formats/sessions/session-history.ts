import { numberProcesses } from "../../caller.ts";
import type { LocatedEntry } from "../../entry.ts";
import { changeEntry } from "../../normalize/transaction-entry.ts";
import { TRANSACTION, type MicroOperation } from "../../transaction.ts";
import { toCanonicalJson, type Value } from "../../value.ts";

/**
 * A transaction from a format that records sessions but no timestamps. `line` and `column` give its source location. In
 * a format without lines, the location is the transaction's ordinal number.
 */
export interface SessionTransaction {
  readonly session: number | string;
  /** The outcome: committed (`ok`), aborted (`fail`) or indeterminate (`info`). */
  readonly type: "ok" | "fail" | "info";
  readonly steps: readonly MicroOperation[];
  readonly line: number;
  readonly column: number;
}

/** The contents of a session-based history file. Each session's transactions are in execution order. */
export interface SessionHistory {
  readonly transactions: readonly SessionTransaction[];
  /** The value of every key before the first transaction. */
  readonly initial: Value;
  readonly notes: readonly string[];
}

/**
 * Converts transactions without timestamps to history entries. Transactions A and B become: invoke A, invoke B,
 * complete A, complete B.
 *
 * All transactions thus appear concurrent, so a checker infers no real-time order. The invocations still show the order
 * in which each session ran its transactions. `toOperations` later matches the nth completion of a process with its nth
 * invocation.
 */
export function toEntries(transactions: readonly SessionTransaction[]): LocatedEntry[] {
  const completions = interleaveSessions(transactions).map(toCompletion);
  return withoutClock(numberProcesses(completions).entries);
}

/**
 * Builds a history for operations that have no timestamps: one invocation per operation, followed by all the
 * completions. All operations then overlap, so a checker cannot infer a real-time order that the file does not record.
 */
export function withoutClock(completions: readonly LocatedEntry[]): LocatedEntry[] {
  const invocations = completions.map((entry) => changeEntry(entry, { type: "invoke" }));
  return [...invocations, ...completions];
}

/**
 * Normalizes reads of keys that have not been written yet. Some formats record the result of such a read as either 0 or
 * null. This function picks one of the two as the initial value and uses it for all such reads.
 *
 * It normally picks 0. It picks null if some key is both written with 0 and read as null. Changing that read to 0 would
 * make it look as if it had observed the write.
 */
export function withInitialZero({ transactions, notes }: SessionHistory): SessionHistory {
  const written = new Set<string>();
  for (const { steps } of transactions)
    for (const [f, key, value] of steps) if (f === "w" && value === 0) written.add(toCanonicalJson(key));
  const startsEmpty = transactions.some(({ steps }) =>
    steps.some(([f, key, value]) => f === "r" && value === null && written.has(toCanonicalJson(key))),
  );
  const initial = startsEmpty ? null : 0;
  const isInitial = ([f, key, value]: MicroOperation): boolean =>
    f === "r" && value !== initial && (value === null || (value === 0 && !written.has(toCanonicalJson(key))));
  const normalized = transactions.map((transaction) =>
    transaction.steps.some(isInitial)
      ? {
          ...transaction,
          steps: transaction.steps.map((step) =>
            isInitial(step) ? (["r", step[1], initial] as const) : step,
          ),
        }
      : transaction,
  );
  const note =
    "Keys are assumed to start empty instead of at 0, because the history writes 0 to a key and also reads that key as empty.";
  return { transactions: normalized, initial, notes: startsEmpty ? [...notes, note] : notes };
}

/** The session number of the initial transaction, which some tools write into the file. */
const INITIAL_SESSION = -1;

/**
 * Removes the transactions of `INITIAL_SESSION` if they only write the initial value. A write of the initial value by
 * any other session is an ordinary write.
 */
export function withoutInitialSession(history: SessionHistory): SessionHistory {
  const { transactions, initial, notes } = history;
  const initialTransactions = transactions.filter(({ session }) => session === INITIAL_SESSION);
  const isInitial = initialTransactions.every(({ steps }) =>
    steps.every(([f, , value]) => f === "w" && value === initial),
  );
  if (!isInitial || initialTransactions.length === 0 || initialTransactions.length === transactions.length)
    return history;
  const note = `Session ${INITIAL_SESSION} gives every key its initial value ${toCanonicalJson(initial)}, and is left out.`;
  return {
    transactions: transactions.filter(({ session }) => session !== INITIAL_SESSION),
    initial,
    notes: [...notes, note],
  };
}

function toCompletion({ session, type, steps, line, column }: SessionTransaction): LocatedEntry {
  const process = typeof session === "number" ? { process: session } : { process: -1, processName: session };
  return { type, ...process, f: TRANSACTION, value: steps, line, column };
}

/**
 * Interleaves transactions by their relative position within their session. Many files list one session after another,
 * but the sessions ran concurrently. The interleaved order is probably close to the real one, so a search that tries it
 * first finishes quickly.
 */
function interleaveSessions(transactions: readonly SessionTransaction[]): SessionTransaction[] {
  const counts = new Map<number | string, number>();
  const positions = transactions.map(({ session }) => {
    const position = counts.get(session) ?? 0;
    counts.set(session, position + 1);
    return position;
  });
  return transactions
    .map((transaction, index) => ({
      transaction,
      share: (positions[index]! + 0.5) / counts.get(transaction.session)!,
    }))
    .sort((a, b) => a.share - b.share)
    .map(({ transaction }) => transaction);
}
