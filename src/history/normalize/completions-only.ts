import type { LocatedEntry } from "../entry.ts";
import { withoutClock } from "../formats/sessions/session-history.ts";
import { changeEntry } from "./transaction-entry.ts";
import { TRANSACTION } from "../transaction.ts";

/** The process of a transaction that names none. */
export const UNTOLD_PROCESS = Number.MIN_SAFE_INTEGER;

/** True for a history that tells what each transaction did, and not when it began. Elle accepts such. */
export function hasCompletionsOnly(entries: readonly LocatedEntry[]): boolean {
  return entries.length > 0 && entries.every(({ type, f }) => type !== "invoke" && f === TRANSACTION);
}

/**
 * The entries of such a history with their invocations: its processes are sessions, and real time is absent, see `withoutClock`.
 * A transaction that names no process is a session of its own.
 */
export function withInvocations(entries: readonly LocatedEntry[]): LocatedEntry[] {
  let free = entries.reduce((most, { process }) => Math.max(most, process), -1) + 1;
  return withoutClock(
    entries.map((entry) =>
      entry.process === UNTOLD_PROCESS ? changeEntry(entry, { process: free++ }) : entry,
    ),
  );
}

/** Elle's examples leave out the process where one does all. */
export function withOneProcess(entries: LocatedEntry[]): LocatedEntry[] {
  if (!entries.some(({ process }) => process === UNTOLD_PROCESS)) return entries;
  return entries.map((entry) =>
    entry.process === UNTOLD_PROCESS ? changeEntry(entry, { process: 0 }) : entry,
  );
}
