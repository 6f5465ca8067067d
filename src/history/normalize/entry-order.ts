import type { InputError } from "../../base/index.ts";
import type { LocatedEntry } from "../entry.ts";
import { callerName } from "../caller.ts";

/**
 * A history in chronological order, or the errors that prevented ordering it. `isReordered` is true if the file's order
 * was different.
 */
export interface TimeOrder {
  readonly entries: LocatedEntry[];
  readonly isReordered: boolean;
  readonly errors: readonly InputError[];
}

/**
 * Returns the entries in chronological order. This is the file order unless the timestamps decrease somewhere, in which
 * case the entries are sorted by timestamp.
 *
 * Sorting is needed because many recorders write both entries of an operation when it completes. In file order, a read
 * that overlapped a write would then appear to start after the write.
 *
 * - On equal timestamps, an invocation precedes the completions of other processes, because the operations may have
 *   overlapped.
 * - If sorting is needed but an entry has no timestamp, the file is rejected.
 */
export function orderByTime(file: string, entries: LocatedEntry[]): TimeOrder {
  const regression = findTimeRegression(entries);
  if (regression === undefined) return { entries, isReordered: false, errors: [] };
  const untimed = entries.find(({ timeUs }) => timeUs === undefined);
  if (untimed !== undefined) {
    const problem = `the entries cannot be sorted by time: this entry is earlier than line ${regression.before.line}, but line ${untimed.line} has no time`;
    const accepted = ["a time in every entry", "entries in the order in which they happened"];
    return { entries, isReordered: false, errors: [errorOf(file, regression.entry, problem, accepted)] };
  }
  return { entries: sortByTime(entries), isReordered: true, errors: [] };
}

/** Reports each entry whose timestamp is earlier than that of the previous entry of the same process. */
export function checkProcessTimestamps(file: string, entries: readonly LocatedEntry[]): InputError[] {
  const errors: InputError[] = [];
  const latest = new Map<number, LocatedEntry>();
  for (const entry of entries) {
    const before = latest.get(entry.process);
    if (before !== undefined && entry.timeUs! < before.timeUs!) {
      const problem = `the time of this ${entry.type} is before that of the ${before.type} in line ${before.line}, an earlier entry of the same process`;
      errors.push(errorOf(file, entry, problem, ["nondecreasing times within each process"]));
    }
    latest.set(entry.process, entry);
  }
  return errors;
}

function findTimeRegression(
  entries: readonly LocatedEntry[],
): { readonly entry: LocatedEntry; readonly before: LocatedEntry } | undefined {
  let before: LocatedEntry | undefined;
  for (const entry of entries) {
    if (entry.timeUs === undefined) continue;
    if (before !== undefined && entry.timeUs < before.timeUs!) return { entry, before };
    before = entry;
  }
  return undefined;
}

/** Sorts entries by timestamp. Every entry must have one, and the entries of each process must already be in order. */
export function sortByTime(entries: readonly LocatedEntry[]): LocatedEntry[] {
  const sorted = entries.toSorted((a, b) => a.timeUs! - b.timeUs!);
  for (let start = 0; start < sorted.length;) {
    let end = start + 1;
    while (end < sorted.length && sorted[end]!.timeUs === sorted[start]!.timeUs) end++;
    if (end - start > 1) sortSimultaneous(sorted, start, end);
    start = end;
  }
  return sorted;
}

/**
 * Orders entries that have the same timestamp. Each process's first entry comes before any process's second entry, and
 * so on. Ties are broken by putting invocations before completions.
 */
function sortSimultaneous(sorted: LocatedEntry[], start: number, end: number): void {
  const counts = new Map<number, number>();
  const ranked = sorted.slice(start, end).map((entry) => {
    const position = counts.get(entry.process) ?? 0;
    counts.set(entry.process, position + 1);
    return { entry, rank: 2 * position + (entry.type === "invoke" ? 0 : 1) };
  });
  ranked.sort((a, b) => a.rank - b.rank);
  for (const [index, { entry }] of ranked.entries()) sorted[start + index] = entry;
}

function errorOf(
  file: string,
  { line, column }: LocatedEntry,
  problem: string,
  accepted: string[],
): InputError {
  return { file, line, column, problem, accepted };
}

/**
 * Validates the pairing of invocations and completions. Reports a completion with no open invocation, an invocation
 * while another is open on the same process, and a completion whose operation or key differs from its invocation.
 */
export function checkPairing(file: string, entries: readonly LocatedEntry[]): InputError[] {
  const errors: InputError[] = [];
  const latest = new Map<number, LocatedEntry>();
  for (const entry of entries) {
    const before = latest.get(entry.process);
    const open = before?.type === "invoke" ? before : undefined;
    const problem =
      entry.type === "invoke" ? checkInvocation(entry, open) : checkCompletion(entry, open, before);
    if (problem !== undefined) errors.push({ file, line: entry.line, column: entry.column, ...problem });
    latest.set(entry.process, entry);
  }
  return errors;
}

type PairingError = Pick<InputError, "problem" | "found" | "accepted">;

function checkInvocation(entry: LocatedEntry, open: LocatedEntry | undefined): PairingError | undefined {
  if (open === undefined) return undefined;
  return {
    problem: `${callerName(entry)} invokes ${entry.f} before its ${open.f} in line ${open.line} has completed`,
    accepted: ["a completion (ok, fail or info) of the earlier operation first"],
  };
}

function checkCompletion(
  entry: LocatedEntry,
  open: LocatedEntry | undefined,
  before: LocatedEntry | undefined,
): PairingError | undefined {
  if (open === undefined) {
    const ended =
      before === undefined ? "" : `: its ${before.f} ended as ${before.type} in line ${before.line}`;
    return {
      problem: `${callerName(entry)} completes ${entry.f} with ${entry.type}, but has no operation in progress${ended}`,
      accepted: ["an invoke of the same process before it"],
    };
  }
  if (open.f !== entry.f) {
    return {
      problem: `${callerName(entry)} completes ${entry.f}, but it invoked ${open.f} in line ${open.line}`,
      found: entry.f,
      accepted: [open.f],
    };
  }
  if (entry.key !== undefined && entry.key !== open.key) {
    return {
      problem: `${callerName(entry)} completes ${entry.f} of key ${entry.key}, but it invoked key ${open.key ?? "(none)"} in line ${open.line}`,
      found: entry.key,
      ...(open.key === undefined ? {} : { accepted: [open.key] }),
    };
  }
  return undefined;
}
