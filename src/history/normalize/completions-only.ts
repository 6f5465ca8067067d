import type { LocatedEntry } from "../entry.ts";
import { withoutClock } from "../formats/sessions/session-history.ts";
import { changeEntry } from "./transaction-entry.ts";
import { TRANSACTION } from "../transaction.ts";

/** Placeholder process ID for a transaction that does not specify one. */
export const UNSPECIFIED_PROCESS = Number.MIN_SAFE_INTEGER;

/** Returns whether the history consists only of transaction completions. Elle accepts such histories. */
export function hasCompletionsOnly(entries: readonly LocatedEntry[]): boolean {
  return entries.length > 0 && entries.every(({ type, f }) => type !== "invoke" && f === TRANSACTION);
}

/**
 * Adds invocations to a completions-only history. Processes are treated as sessions, with no real-time order (see
 * `withoutClock`). A transaction without a process gets its own session.
 */
export function withInvocations(entries: readonly LocatedEntry[]): LocatedEntry[] {
  let nextProcess = entries.reduce((highest, { process }) => Math.max(highest, process), -1) + 1;
  return withoutClock(
    entries.map((entry) =>
      entry.process === UNSPECIFIED_PROCESS ? changeEntry(entry, { process: nextProcess++ }) : entry,
    ),
  );
}

/** Assigns process 0 to entries without a process. Elle's single-process examples omit the field. */
export function withOneProcess(entries: LocatedEntry[]): LocatedEntry[] {
  if (!entries.some(({ process }) => process === UNSPECIFIED_PROCESS)) return entries;
  return entries.map((entry) =>
    entry.process === UNSPECIFIED_PROCESS ? changeEntry(entry, { process: 0 }) : entry,
  );
}
