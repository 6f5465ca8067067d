import { isObservedMismatch, type Operation, type Value } from "../../history/index.ts";
import { describeOperation } from "../describe.ts";
import { modelForKey } from "../initial-value.ts";
import type { AnyModel, TextAccess } from "../model.ts";
import { partitionByKey } from "../linearizability/partition.ts";
import { Decomposer, MAX_DECOMPOSITIONS, type WritesByText } from "./decompose.ts";
import { Layout, NOTHING, THIN_AIR, type ObservedHistory } from "./observed-history.ts";
import type { FailedCasConstraints } from "./sequential.ts";
import { Versions } from "./versions.ts";
import { countLeading } from "../../base/index.ts";
import type { Budget } from "../budget.ts";
import type { FindViolation, Violation } from "./violation.ts";

/** The candidate writes for each read. */
export interface ReadCandidates {
  readonly layout: Layout;
  readonly versions: Versions;
  /**
   * The versions that each operation may have observed. An entry is undefined if the operation reads nothing, and empty
   * if it read a value that was never written.
   */
  readonly candidates: readonly (readonly number[] | undefined)[];
  /**
   * The failed cas operations. Only the sequential consistency check uses them: its total order must place each one
   * where the key does not hold the expected value.
   */
  readonly failedCas: FailedCasConstraints["failedCas"];
}

/** A sentence that explains why the reads-from relation cannot be determined. */
export interface UnknownReadsFrom {
  readonly why: string;
}

/**
 * Finds the possible sources of the value that each operation read. A source is a sequence of writes: a put (or the
 * initial value) followed by any appends. For example, a read of "ab" may come from put "ab", or from put "a" and
 * append "b".
 *
 * Failed operations and indeterminate operations that write nothing are left out. Appending an empty string does not
 * count as a write.
 */
export function findReadCandidates(
  operations: readonly Operation[],
  model: AnyModel,
): ReadCandidates | UnknownReadsFrom {
  const { texts } = model;
  if (texts === undefined)
    return { why: `The reads-from relation cannot be inferred from the results of ${model.noun}.` };
  const siblings = operations.find(hasSiblings);
  if (siblings !== undefined) return { why: describeSiblings(siblings) };
  const isUseful = findUseful(operations, model);
  const counted = operations.filter((operation) => isRelevant(operation, texts) && isUseful(operation));
  const layout = new Layout(counted, (operation) => isWrite(operation, texts));
  const versions = new Versions((write) => layout.positionOfWrite(write));
  const names = new Map(counted.map(({ key }, index) => [layout.key[index]!, key]));
  const initialTextOf = (key: number): string => modelForKey(model, names.get(key)).init as string;
  const decomposers = createDecomposers(layout, versions, texts, initialTextOf);
  const candidates: (readonly number[] | undefined)[] = [];
  for (let index = 0; index < counted.length; index++) {
    const text = texts.seen(counted[index]!);
    const found = text === undefined ? undefined : decomposers[layout.key[index]!]!.versionsOf(text);
    if (text !== undefined && found === undefined)
      return {
        why: `Too many combinations of writes can explain the result of ${describeOperation(counted[index]!)}.`,
      };
    candidates.push(found);
  }
  const known = new Map<string, ReadonlySet<number>>();
  const versionsOf = (key: number, text: string): ReadonlySet<number> => {
    const name = `${key} ${text}`;
    const found =
      known.get(name) ??
      new Set(
        decomposers[key]?.versionsOf(text) ?? (text === initialTextOf(key) ? [versions.initial(key)] : []),
      );
    known.set(name, found);
    return found;
  };
  return {
    layout,
    versions,
    candidates,
    failedCas: findFailedCas(operations, layout, versionsOf, texts.seen),
  };
}

/**
 * Collects the failed cas operations for the sequential consistency check. Each result lists, in `versions`, the IDs of
 * the values that match the cas's expected value. A valid order must place the cas where the key holds none of them.
 */
function findFailedCas(
  operations: readonly Operation[],
  layout: Layout,
  versionsOf: (key: number, text: string) => ReadonlySet<number>,
  seen: TextAccess["seen"],
): FailedCasConstraints["failedCas"] {
  if (!operations.some(isObservedMismatch)) return [];
  const layoutIndexes = new Map(layout.operations.map((operation, index) => [operation, index]));
  const processes = new Map(layout.operations.map(({ process }, index) => [process, layout.process[index]!]));
  const keys = new Map(layout.operations.map(({ key }, index) => [key, layout.key[index]!]));
  const latest = new Map<number, number>();
  const failedCas: FailedCasConstraints["failedCas"][number][] = [];
  for (const operation of operations) {
    const layoutIndex = layoutIndexes.get(operation);
    if (layoutIndex !== undefined) latest.set(operation.process, layoutIndex);
    if (!isObservedMismatch(operation)) continue;
    const process = numberIn(processes, operation.process);
    const key = numberIn(keys, operation.key);
    const after = latest.get(operation.process) ?? -1;
    const versions = versionsOf(key, seen(operation)!);
    failedCas.push({ process, after, key, versions, completeEntry: operation.completeEntry });
  }
  return failedCas;
}

function numberIn<Name>(numbers: Map<Name, number>, name: Name): number {
  const number = numbers.get(name) ?? numbers.size;
  numbers.set(name, number);
  return number;
}

/** Returns whether a result contains sibling values, which a register model cannot check. */
export function hasSiblings({ output }: Operation): boolean {
  return (
    typeof output === "object" && output !== null && Array.isArray((output as { siblings?: Value }).siblings)
  );
}

export function describeSiblings(read: Operation): string {
  return `${describeOperation(read)} returned several values (siblings), but a register holds only one.`;
}

/**
 * Returns a filter that keeps an indeterminate write only if some read may have observed it. The others can be assumed
 * never to have taken effect.
 *
 * This is an optimization. As in Jepsen, a client gets a new process ID after each timeout, so dropping these writes
 * greatly reduces the number of processes when most operations time out.
 */
function findUseful(operations: readonly Operation[], model: AnyModel): (operation: Operation) => boolean {
  if (!operations.some(({ type }) => type === "info")) return () => true;
  const open = new Set(partitionByKey(operations, model).flatMap((partition) => partition.open));
  return (operation) => operation.type !== "info" || open.has(operation);
}

function isRelevant(operation: Operation, texts: TextAccess): boolean {
  return operation.type === "ok" || (operation.type === "info" && isWrite(operation, texts));
}

function isWrite(operation: Operation, { written, appends }: TextAccess): boolean {
  const text = written(operation);
  return text !== undefined && !(text === "" && appends(operation));
}

function createDecomposers(
  layout: Layout,
  versions: Versions,
  { written, appends }: TextAccess,
  initialTextOf: (key: number) => string,
): Decomposer[] {
  const byKey = Array.from({ length: layout.keys }, (_, key) => ({
    bases: new Map<string, number[]>(),
    appends: new Map<string, number[]>(),
    initial: initialTextOf(key),
  }));
  layout.operations.forEach((operation, index) => {
    if (!layout.isWrite(index)) return;
    const texts = byKey[layout.key[index]!]!;
    const group = appends(operation) ? texts.appends : texts.bases;
    const text = written(operation)!;
    const writers = group.get(text);
    if (writers === undefined) group.set(text, [index]);
    else writers.push(index);
  });
  return byKey.map((texts: WritesByText, key) => new Decomposer(versions, key, texts));
}

/**
 * Builds a history in which each read is matched to the writes that it observed. If a read's value could have come from
 * more than one write, `choose` picks among the candidates.
 *
 * An indeterminate cas counts as a read of its expected value only if another operation observed its new value, which
 * proves that the cas succeeded.
 */
function toObserved(
  { layout, versions, candidates }: ReadCandidates,
  choose: (operation: number, versions: readonly number[]) => number,
): ObservedHistory {
  const reads = new Int32Array(candidates.length).fill(NOTHING);
  const isSettled = new Uint8Array(candidates.length);
  const waiting: number[] = [];
  layout.operations.forEach(({ type }, index) => {
    if (type === "ok") waiting.push(index);
  });
  for (let operation = waiting.pop(); operation !== undefined; operation = waiting.pop()) {
    if (isSettled[operation] === 1) continue;
    isSettled[operation] = 1;
    const versionsSeen = candidates[operation];
    if (versionsSeen === undefined) continue;
    const version = versionsSeen.length > 1 ? choose(operation, versionsSeen) : (versionsSeen[0] ?? THIN_AIR);
    reads[operation] = version;
    if (version < 0) continue;
    const last = versions.lastOf(version);
    if (last >= 0 && isSettled[last] === 0) waiting.push(last);
  }
  return { layout, versions, reads };
}

/** The result of searching for an assignment of reads to writes. */
export type AssignmentResult =
  | { readonly verdict: "valid"; readonly isCertain: boolean }
  /** The operations in `violation` violate the level under every assignment of the ambiguous reads. */
  | { readonly verdict: "invalid"; readonly history: ObservedHistory; readonly violation: Violation }
  /**
   * Every way of matching the ambiguous reads to writes violates the level, but no single violation is common to all of
   * them.
   */
  | { readonly verdict: "exhausted"; readonly attempts: number }
  | { readonly verdict: "unknown" };

/**
 * Checks a history in which a read's source can be ambiguous because a value was written more than once. The history is
 * valid if and only if there is a way to match each ambiguous read to a write without causing a violation.
 *
 * The search matches one read at a time and ignores the reads that are still unmatched. It backtracks as soon as it
 * finds a violation, because matching more reads cannot make the violation go away.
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
  /** The earliest read that has several possible source writes and has not been matched to one of them, if any. */
  readonly firstUnassigned: number | undefined;
}

/**
 * Builds a history in which each read is matched to the writes that it observed.
 *
 * @param chosen - The match to use for each ambiguous read, that is, a read whose value could have come from more than
 *   one write. An ambiguous read that is missing from this map is treated as if it had read nothing.
 */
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
 * Guesses which of the candidate writes `read` observed: the last one that was invoked before a cutoff. A long
 * candidate list is already sorted by invocation time, so a binary search finds that write.
 *
 * @param entryField - Selects the cutoff: the read's completion or the read's invocation.
 * @returns The chosen entry of the read's candidate list.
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
 * Sorts the writes that may have produced a read's value (as version IDs), from least to most likely to be the real
 * source. The most likely source is the last write invoked before a cutoff.
 *
 * @param entryField - Selects the cutoff: the read's completion or the read's invocation.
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
