import { countLeading } from "../../base/index.ts";
import type { Budget } from "../budget.ts";
import { MAX_DECOMPOSITIONS } from "./decompose.ts";
import { NOTHING, type ObservedHistory } from "./observed-history.ts";
import { toObserved, type ReadCandidates } from "./read-candidates.ts";
import type { FindViolation, Violation } from "./violation.ts";

/** The result of searching for an assignment of reads to writes. */
export type AssignmentResult =
  | { readonly verdict: "valid"; readonly isCertain: boolean }
  /** The operations in `violation` violate the level under every assignment of the ambiguous reads. */
  | { readonly verdict: "invalid"; readonly history: ObservedHistory; readonly violation: Violation }
  /** Every assignment fails, but no single violation is common to all of them. */
  | { readonly verdict: "exhausted"; readonly attempts: number }
  | { readonly verdict: "unknown" };

/**
 * Checks a history whose reads-from relation may be ambiguous because a value was written more than once. The history
 * is valid if and only if some assignment of ambiguous reads to writes is valid. A partial assignment with a violation
 * is not extended, because ignoring a read never makes a valid history invalid.
 */
export function tryAssignments(
  readCandidates: ReadCandidates,
  find: FindViolation,
  budget: Budget,
): AssignmentResult {
  const certain = applyAssignment(readCandidates, new Map());
  const violation = find(certain.history, budget);
  if (violation !== undefined) return { verdict: "invalid", history: certain.history, violation };
  if (budget.exceeded !== undefined) return { verdict: "unknown" };
  if (certain.firstUnassigned === undefined) return { verdict: "valid", isCertain: true };
  for (const entryField of ["completeEntry", "invokeEntry"] as const) {
    const likely = toObserved(readCandidates, (read) => findLikeliest(readCandidates, read, entryField));
    if (find(likely, budget) === undefined && budget.exceeded === undefined)
      return { verdict: "valid", isCertain: false };
  }
  return budget.within(SEARCH_STEPS, (childBudget) => search(readCandidates, find, childBudget));
}

/** The step limit for the assignment search. It corresponds to roughly one second per consistency level. */
const SEARCH_STEPS = 3_000_000;

interface PartialAssignment {
  readonly history: ObservedHistory;
  /** The earliest unassigned read, if any. */
  readonly firstUnassigned: number | undefined;
}

/** Builds the history for a partial assignment. Unassigned ambiguous reads are treated as observing nothing. */
export function applyAssignment(
  readCandidates: ReadCandidates,
  chosen: ReadonlyMap<number, number>,
): PartialAssignment {
  const { operations } = readCandidates.layout;
  let firstUnassigned: number | undefined;
  const history = toObserved(readCandidates, (operation) => {
    const version = chosen.get(operation);
    if (version !== undefined) return version;
    if (firstUnassigned === undefined || isEarlier(operations[operation]!, operations[firstUnassigned]!))
      firstUnassigned = operation;
    return NOTHING;
  });
  return { history, firstUnassigned };
}

function isEarlier(a: { readonly invokeEntry: number }, b: { readonly invokeEntry: number }): boolean {
  return a.invokeEntry < b.invokeEntry;
}

/** Runs a backtracking search that assigns reads in invocation order, trying the most likely write first. */
function search(readCandidates: ReadCandidates, find: FindViolation, budget: Budget): AssignmentResult {
  const chosen = new Map<number, number>();
  const stack: { read: number; left: number[] }[] = [];
  let attempts = 0;
  const first = applyAssignment(readCandidates, chosen).firstUnassigned!;
  stack.push({ read: first, left: sortByLikelihood(readCandidates, first) });
  for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
    const version = top.left.pop();
    chosen.delete(top.read);
    if (version === undefined) {
      stack.pop();
      continue;
    }
    chosen.set(top.read, version);
    attempts++;
    const { history, firstUnassigned } = applyAssignment(readCandidates, chosen);
    const isViolated = find(history, budget) !== undefined;
    if (!budget.spend(history.reads.length)) return { verdict: "unknown" };
    if (isViolated) continue;
    if (firstUnassigned === undefined) return { verdict: "valid", isCertain: false };
    stack.push({ read: firstUnassigned, left: sortByLikelihood(readCandidates, firstUnassigned) });
  }
  return { verdict: "exhausted", attempts };
}

/**
 * Returns the version that `read` most likely observed, which is the last element of `sortByLikelihood`. A long
 * candidate list is already in invocation order, so it is binary-searched instead of sorted.
 */
function findLikeliest(
  readCandidates: ReadCandidates,
  read: number,
  entryField: "completeEntry" | "invokeEntry",
): number {
  const { layout, versions, candidates } = readCandidates;
  const all = candidates[read]!;
  if (all.length <= MAX_DECOMPOSITIONS) return sortByLikelihood(readCandidates, read, entryField).at(-1)!;
  const cutoffEntry = layout.operations[read]![entryField];
  const begun = countLeading(all.length, (at) => {
    const write = versions.lastOf(all[at]!);
    return write < 0 || layout.operations[write]!.invokeEntry < cutoffEntry;
  });
  return all[Math.max(0, begun - 1)]!;
}

/**
 * Sorts a read's candidate versions from least to most likely. The most likely is the last write invoked before the
 * read's completion, or before the read's invocation if `entryField` is `invokeEntry`.
 */
function sortByLikelihood(
  { layout, versions, candidates }: ReadCandidates,
  read: number,
  entryField: "completeEntry" | "invokeEntry" = "completeEntry",
): number[] {
  const cutoffEntry = layout.operations[read]![entryField];
  const begun = (version: number): number => {
    const write = versions.lastOf(version);
    const entry = write < 0 ? -1 : layout.operations[write]!.invokeEntry;
    return entry < cutoffEntry ? entry : -2 - entry;
  };
  return candidates[read]!.toSorted((a, b) => begun(a) - begun(b));
}
