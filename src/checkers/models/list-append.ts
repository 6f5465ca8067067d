import { toCanonicalJson, type Operation, type Value } from "../../history/index.ts";
import { abbreviateJson } from "../describe.ts";
import type { ModelMismatch, Model } from "../model.ts";
import { narrowToPrefixes } from "./observed-prefixes.ts";
import { memoizeByOperation } from "./memoize.ts";

const READS = ["read", "get"];

/**
 * An initially empty list that supports appending one element and reading the whole list. Transactions over several
 * lists are checked in `../transactions/`.
 *
 * The state is the canonical text of each element followed by a comma, which is an unambiguous encoding.
 */
export const listAppend: Model<string> = {
  name: "list-append",
  description: "append one element to a list, read the whole list",
  noun: "the list",
  operations: [...READS, "append"],
  validate: findMismatch,
  transactions: "list-append",
  init: "",
  step,
  key: (state) => state,
  describe: (state) => abbreviateJson(`[${state.slice(0, -1)}]`),
  isObserver: isRead,
  narrow: (operations) =>
    narrowToPrefixes(listAppend, operations, {
      isObserver: isRead,
      overwrites: () => false,
      seen: listText,
      written: elementText,
    }),
  findUseful,
  canLeadTo: (state, observer) => seenBy(observer).startsWith(state),
  overwrites: () => false,
  texts: {
    seen: (operation) => (isRead(operation) ? seenBy(operation) : undefined),
    written: (operation) => (isRead(operation) ? undefined : elementText(operation.input)),
    appends: () => true,
  },
};

function isRead(operation: Operation): boolean {
  return READS.includes(operation.f);
}

function findMismatch(operation: Operation): ModelMismatch | undefined {
  if (
    !isRead(operation) ||
    operation.type !== "ok" ||
    operation.output === null ||
    Array.isArray(operation.output)
  )
    return undefined;
  return {
    part: "output",
    problem: "a read must return a list",
    accepted: ["[1, 2]", "nil for an empty list"],
  };
}

function step(state: string, operation: Operation): string | undefined {
  if (isRead(operation)) return state === seenBy(operation) ? state : undefined;
  return state + elementText(operation.input);
}

const seenBy = memoizeByOperation((read) => listText(read.output));

/** Encodes the list that a read returned in the format of the model's state. For example, [1, 2] becomes "1,2,". */
function listText(value: Value): string {
  return value === null ? "" : (value as readonly Value[]).map(elementText).join("");
}

function elementText(value: Value): string {
  return `${toCanonicalJson(value)},`;
}

/**
 * Returns a filter that drops an indeterminate append if no read returned its element. Such an append is not needed to
 * explain any result, so the search can assume that it never took effect.
 */
function findUseful(operations: readonly Operation[]): (info: Operation) => boolean {
  const seen = new Set(
    operations
      .filter(isRead)
      .flatMap(({ output }) => (output === null ? [] : (output as readonly Value[]).map(toCanonicalJson))),
  );
  return (info) => seen.has(toCanonicalJson(info.input));
}
