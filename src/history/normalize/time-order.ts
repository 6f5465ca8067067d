import type { InputError } from "../../base/index.ts";
import type { LocatedEntry } from "../entry.ts";

/** A history in order of time, or why there is none. `isReordered`: the lines of the file were in another order. */
export interface TimeOrder {
  readonly entries: LocatedEntry[];
  readonly isReordered: boolean;
  readonly errors: readonly InputError[];
}

/**
 * The entries in the order in which they happened. That is the order of the file, as long as its times never go back.
 *
 * Decision: where they do, times count and lines do not. Many recorders write both entries of an operation when it
 * completes; by its lines a read that ran during a write then began after it. Between equal times an invocation comes before
 * the completions of other processes, for operations that touch may have overlapped. Where some entries have no
 * time, such a file has no order at all and is refused.
 */
export function orderByTime(file: string, entries: LocatedEntry[]): TimeOrder {
  const back = findStepBack(entries);
  if (back === undefined) return { entries, isReordered: false, errors: [] };
  const timeless = entries.find(({ timeUs }) => timeUs === undefined);
  if (timeless !== undefined) {
    const problem = `this entry's time is before that of line ${back.before.line}, and line ${timeless.line} has no time: nothing tells the order of the entries`;
    const accepted = ["a time in every entry", "entries in the order in which they happened"];
    return { entries, isReordered: false, errors: [errorOf(file, back.entry, problem, accepted)] };
  }
  return { entries: sortByTime(entries), isReordered: true, errors: [] };
}

/** Entries whose time is before that of an earlier line of the same process. */
export function findBackwardProcesses(file: string, entries: readonly LocatedEntry[]): InputError[] {
  const errors: InputError[] = [];
  const latest = new Map<number, LocatedEntry>();
  for (const entry of entries) {
    const before = latest.get(entry.process);
    if (before !== undefined && entry.timeUs! < before.timeUs!) {
      const problem = `the time of this ${entry.type} is before that of the ${before.type} in line ${before.line}, which the same process made earlier`;
      errors.push(errorOf(file, entry, problem, ["times that do not go back within a process"]));
    }
    latest.set(entry.process, entry);
  }
  return errors;
}

function findStepBack(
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

/** Entries that all have a time, sorted by it; those of each process must be in order already. */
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

/** Each process's own entries stay in order; its first entry of that time stands among the first of the others, and so on. */
function sortSimultaneous(sorted: LocatedEntry[], start: number, end: number): void {
  const counts = new Map<number, number>();
  const placed = sorted.slice(start, end).map((entry) => {
    const place = counts.get(entry.process) ?? 0;
    counts.set(entry.process, place + 1);
    return { entry, rank: 2 * place + (entry.type === "invoke" ? 0 : 1) };
  });
  placed.sort((a, b) => a.rank - b.rank);
  for (const [index, { entry }] of placed.entries()) sorted[start + index] = entry;
}

function errorOf(
  file: string,
  { line, column }: LocatedEntry,
  problem: string,
  accepted: string[],
): InputError {
  return { file, line, column, problem, accepted };
}
