import type { LocatedEntry } from "./entry.ts";
import { changeEntry } from "./normalize/transaction-entry.ts";
import { TRANSACTION } from "./transaction.ts";

/** Returns a client's display name: its recorded name if it has one, or else its number, as in `process 3`. */
export function callerName({
  process,
  processName,
}: {
  readonly process: number;
  readonly processName?: string;
}): string {
  return processName ?? `process ${process}`;
}

/** A process that is not a client. Its entries are omitted from the history. */
export interface SkippedProcess {
  readonly name: string;
  readonly entries: number;
  /** The line number of this process's first entry in the history file. */
  readonly line: number;
}

/** Returns whether a process is Jepsen's fault injector, whose entries are never operations on the store. */
export function isNemesis(name: string): boolean {
  return /^nemesis\b/i.test(name);
}

/**
 * Assigns an unused number to each named client process, in order of appearance, and drops the entries of other named
 * processes. Jepsen numbers its clients, but many other recorders use names such as `alice` or `worker-1`. Dropping
 * those would leave an empty history, which trivially passes.
 *
 * A named process other than the nemesis is a client if it has either of these:
 *
 * - An `invoke`, `ok` or `fail` entry.
 * - An `info` entry for a client operation, such as a write with an unknown outcome. Other `info` entries only report
 *   events.
 */
export function numberProcesses(entries: LocatedEntry[]): {
  entries: LocatedEntry[];
  skipped: SkippedProcess[];
} {
  if (entries.every(({ processName }) => processName === undefined)) return { entries, skipped: [] };
  const clients = new Set<string>();
  const used = new Set<number>();
  const invoked = new Set(entries.filter(({ type }) => type === "invoke").map(({ f }) => f)).add(TRANSACTION);
  for (const { process, processName, type, f } of entries) {
    if (processName === undefined) used.add(process);
    else if (type !== "info" || invoked.has(f)) clients.add(processName);
  }
  const numbers = new Map<string, number>();
  const skipped = new Map<string, SkippedProcess>();
  let nextNumber = 0;
  const numberOf = (name: string): number => {
    const known = numbers.get(name);
    if (known !== undefined) return known;
    while (used.has(nextNumber)) nextNumber++;
    numbers.set(name, nextNumber);
    return nextNumber++;
  };
  const clientEntries: LocatedEntry[] = [];
  for (const entry of entries) {
    const name = entry.processName;
    if (name === undefined) clientEntries.push(entry);
    else if (clients.has(name)) clientEntries.push(changeEntry(entry, { process: numberOf(name) }));
    else addSkipped(skipped, name, entry.line);
  }
  return { entries: clientEntries, skipped: [...skipped.values()] };
}

/** Counts an entry of a process that is not a client. */
export function addSkipped(skipped: Map<string, SkippedProcess>, name: string, line: number): void {
  const known = skipped.get(name);
  skipped.set(
    name,
    known === undefined ? { name, entries: 1, line } : { ...known, entries: known.entries + 1 },
  );
}
