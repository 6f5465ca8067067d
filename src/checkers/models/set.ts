import { countLeading } from "../../base/index.ts";
import { toCanonicalJson, type Operation, type Value } from "../../history/index.ts";
import { abbreviateJson, joinTruncated } from "../describe.ts";
import type { ModelMismatch, Model } from "../model.ts";
import { decideGrowOnlySet } from "./grow-only-set.ts";
import { memoizeByOperation } from "./memoize.ts";

const READS = ["read", "get"];

/** An initially empty grow-only set that is read as a whole. The state is the sorted canonical text of its elements. */
export const set: Model<readonly string[]> = {
  name: "set",
  description: "add an element to a set, read the whole set",
  noun: "the set",
  operations: [...READS, "add"],
  validate: findMismatch,
  init: [],
  step,
  key: (state) => state.join(","),
  describe: (state) => abbreviateJson(`{${state.join(",")}}`),
  blame,
  isObserver: isSetRead,
  decide: (operations) => decideGrowOnlySet(operations, isSetRead),
  findUseful,
  canLeadTo: (state, observer) => state.every((element) => seenBy(observer).has(element)),
  overwrites: () => false,
  isSetRead,
};

function isSetRead(operation: Operation): boolean {
  return READS.includes(operation.f);
}

/** Returns the distinct elements that a read returned. */
const seenBy = memoizeByOperation((read): ReadonlySet<string> => {
  const values = read.output === null ? [] : (read.output as readonly Value[]);
  return new Set(values.map(toCanonicalJson));
});

function findMismatch(operation: Operation): ModelMismatch | undefined {
  if (
    !isSetRead(operation) ||
    operation.type !== "ok" ||
    operation.output === null ||
    Array.isArray(operation.output)
  )
    return undefined;
  return {
    part: "output",
    problem: "a read must return a list or set of elements",
    accepted: ["[1, 2]", "#{1 2}", "nil for an empty set"],
  };
}

function step(state: readonly string[], operation: Operation): readonly string[] | undefined {
  if (!isSetRead(operation)) return add(state, toCanonicalJson(operation.input));
  const seen = seenBy(operation);
  return seen.size === state.length && state.every((element) => seen.has(element)) ? state : undefined;
}

/**
 * Describes a read that is wrong in every order. Either it lacks elements that were added before it began, or it
 * contains elements whose add had not been invoked when it completed.
 */
function blame(read: Operation, operations: readonly Operation[]): string | undefined {
  if (!isSetRead(read)) return undefined;
  const seen = seenBy(read);
  const unexplained = new Set(seen);
  const missing = new Set<string>();
  for (const { f, type, input, invokeEntry, completeEntry } of operations) {
    if (f !== "add" || type === "fail") continue;
    const element = toCanonicalJson(input);
    if (invokeEntry < read.completeEntry) unexplained.delete(element);
    if (type === "ok" && completeEntry < read.invokeEntry && !seen.has(element)) missing.add(element);
  }
  if (missing.size > 0)
    return `lacks ${joinTruncated([...missing], ", ")}, which ${missing.size === 1 ? "was" : "were"} added before it began`;
  return unexplained.size > 0
    ? `has ${joinTruncated([...unexplained], ", ")}, which no operation had added`
    : undefined;
}

function add(state: readonly string[], element: string): readonly string[] {
  const at = countLeading(state.length, (index) => state[index]! < element);
  return state[at] === element ? state : state.toSpliced(at, 0, element);
}

/**
 * Returns a filter that drops an indeterminate add if no read returned its element. The reads are consistent with that
 * add never taking effect, so the search can ignore it.
 */
function findUseful(operations: readonly Operation[]): (info: Operation) => boolean {
  const seen = new Set(operations.filter(isSetRead).flatMap((read) => [...seenBy(read)]));
  return (info) => seen.has(toCanonicalJson(info.input));
}
