import type { LocatedEntry } from "./entry.ts";
import { changeEntry } from "./normalize/transaction-entry.ts";
import { TRANSACTION } from "./transaction.ts";

/** The caller as people read it: its name where the source gives one, otherwise `process 3`. */
export function callerName({
  process,
  processName,
}: {
  readonly process: number;
  readonly processName?: string;
}): string {
  return processName ?? `process ${process}`;
}

/** Entries of a process that is no client. They are left out of the history. */
export interface SkippedProcess {
  readonly name: string;
  readonly entries: number;
  /** The line of the first one. */
  readonly line: number;
}

/** Jepsen's fault injector. Its entries are never operations on the store. */
export function isNemesis(name: string): boolean {
  return /^nemesis\b/i.test(name);
}

/**
 * Gives each named process a number that no other process has, in order of appearance.
 *
 * Decision: a name is a client's, as a number is. Two kinds are not: the nemesis, and a process that writes nothing but
 * `info` entries, which is how Jepsen records whoever only reports. Counter-example to leaving out all names, which is
 * enough for Jepsen's own files: many recorders call their clients `alice` or `worker-1`, and a history without
 * them has nothing left that could be wrong. An `info` of an operation that clients invoke is a client's too: left
 * out, a write of unknown outcome would be missing.
 */
export function numberProcesses(entries: readonly LocatedEntry[]): {
  entries: LocatedEntry[];
  skipped: SkippedProcess[];
} {
  const clients = new Set<string>();
  const used = new Set<number>();
  const invoked = new Set(entries.filter(({ type }) => type === "invoke").map(({ f }) => f)).add(TRANSACTION);
  for (const { process, processName, type, f } of entries) {
    if (processName === undefined) used.add(process);
    else if (type !== "info" || invoked.has(f)) clients.add(processName);
  }
  const numbers = new Map<string, number>();
  const skipped = new Map<string, SkippedProcess>();
  let free = 0;
  const numberOf = (name: string): number => {
    const known = numbers.get(name);
    if (known !== undefined) return known;
    while (used.has(free)) free++;
    numbers.set(name, free);
    return free++;
  };
  const kept: LocatedEntry[] = [];
  for (const entry of entries) {
    const name = entry.processName;
    if (name === undefined) kept.push(entry);
    else if (clients.has(name)) kept.push(changeEntry(entry, { process: numberOf(name) }));
    else addSkipped(skipped, name, entry.line);
  }
  return { entries: kept, skipped: [...skipped.values()] };
}

/** Counts one more entry of a process that is no client. */
export function addSkipped(skipped: Map<string, SkippedProcess>, name: string, line: number): void {
  const known = skipped.get(name);
  skipped.set(
    name,
    known === undefined ? { name, entries: 1, line } : { ...known, entries: known.entries + 1 },
  );
}
