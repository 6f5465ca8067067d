import type { Operation, Value } from "../../history/index.ts";
import type { ModelMismatch, Model } from "../model.ts";

const READS = ["read", "get"];
const INCREMENTS = ["inc", "increment"];
const DECREMENTS = ["dec", "decrement"];

/** A counter that starts at 0. Increments and decrements default to 1. The result of an add is ignored. */
export const counter = createCounter(0);

function createCounter(init: number): Model<number> {
  return {
    name: "counter",
    description: "add to a number (also inc, dec), read it",
    noun: "the counter",
    operations: [...READS, "add", ...INCREMENTS, ...DECREMENTS],
    validate: findMismatch,
    init,
    startingWith: (value) => createCounter(typeof value === "number" ? value : 0),
    rejectInitial: (value) =>
      value === null || Number.isSafeInteger(value) ? undefined : ["a whole number"],
    step: (state, operation) =>
      isRead(operation) ? (state === readBy(operation) ? state : undefined) : state + addedBy(operation),
    key: String,
    describe: String,
    isObserver: isRead,
    narrow: (operations) => withOvershootPruning(createCounter(init), operations),
    action: (operation) =>
      isRead(operation) ? `read ${readBy(operation)}` : `${operation.type} ${addedBy(operation)}`,
    overwrites: () => false,
    amountOf: (operation) => (isRead(operation) ? undefined : addedBy(operation)),
  };
}

/**
 * Adds lookahead for monotonic counters: once the counter has passed the value that a read returned, it cannot reach
 * that value again.
 */
function withOvershootPruning(model: Model<number>, operations: readonly Operation[]): Model<unknown> {
  const signs = new Set(
    operations.filter((operation) => !isRead(operation)).map((one) => Math.sign(addedBy(one))),
  );
  const isMonotonic = !signs.has(1) || !signs.has(-1);
  const sign = signs.has(-1) ? -1 : 1;
  const narrowed: Model<number> = {
    ...model,
    canLeadTo: (state, read) => !isMonotonic || sign * state <= sign * readBy(read),
  };
  return narrowed;
}

function isRead({ f }: Operation): boolean {
  return READS.includes(f);
}

function readBy({ output }: Operation): number {
  return typeof output === "number" ? output : 0;
}

/** Returns the signed amount that an operation adds. */
function addedBy({ f, input }: Operation): number {
  const amount = typeof input === "number" ? input : 1;
  return DECREMENTS.includes(f) ? -amount : amount;
}

function findMismatch(operation: Operation): ModelMismatch | undefined {
  const { f, type, input, output } = operation;
  const isNumber = (value: Value): boolean => value === null || typeof value === "number";
  if (isRead(operation))
    return type !== "ok" || isNumber(output)
      ? undefined
      : { part: "output", problem: "a read of a counter must return a number", accepted: ["7", "nil for 0"] };
  if (Number.isSafeInteger(input) || (f !== "add" && input === null)) return undefined;
  // Reject fractions, because their sum depends on the order of the additions and on the store's rounding.
  if (typeof input === "number")
    return { part: "input", problem: `${f} takes a whole number`, accepted: ["150 for 1.50"] };
  return { part: "input", problem: `${f} takes a number`, accepted: ["5"] };
}
