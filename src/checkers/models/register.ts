import { toCanonicalJson, type Operation, type Value } from "../../history/index.ts";
import type { ModelMismatch, Model } from "../model.ts";
import { abbreviateJson } from "../describe.ts";
import { decideUniqueWrites, findMisplacedValue } from "./unique-writes.ts";

const READS = ["read", "get"];
const WRITES = ["write", "put"];

/** A read/write register that starts as nil unless an initial value is given. Values are compared structurally. */
export const register = createRegister("register", "read and write one value", false);

/** A register with compare-and-set: `cas [expected new]` writes `new` if the register holds `expected`. */
export const casRegister = createRegister("cas-register", "read, write and compare-and-set one value", true);

/** A compare-and-set register per key. */
export const keyValue = createRegister(
  "key-value",
  "read, write and compare-and-set the value of each key",
  true,
);

/** Creates a register model whose state is the canonical text of its value. */
function createRegister(
  name: string,
  description: string,
  hasCas: boolean,
  initial: Value = null,
): Model<string> {
  const init = toCanonicalJson(initial);
  const operations = [...READS, ...WRITES, ...(hasCas ? ["cas"] : [])];
  return {
    name,
    description,
    noun: "the register",
    operations,
    validate: findModelMismatch,
    init,
    startingWith: (value) => createRegister(name, description, hasCas, value),
    step,
    key: (state) => state,
    describe: abbreviateJson,
    isObserver: (operation) => isRead(operation) || isMismatch(operation),
    narrow: (partition) => narrow(partition, init),
    decide: (partition) => decideUniqueWrites(partition, idOf(initial), { isRead, isWrite, idOf }),
    findUseful,
    overwrites: isWrite,
    texts: {
      seen: (operation) => (operation.f === "cas" ? expectedBy(operation) : requiredValue(operation)),
      written: writtenValue,
      appends: () => false,
    },
    singleValue: { held: (state) => state, needs: requiredValue, leaves: writtenValue },
  };
}

/** Returns a Map key for a value. Numbers are their own keys, which avoids formatting them. */
function idOf(value: Value): string | number {
  return typeof value === "number" ? value : toCanonicalJson(value);
}

function isRead(operation: Operation): boolean {
  return READS.includes(operation.f);
}

function isWrite(operation: Operation): boolean {
  return WRITES.includes(operation.f);
}

function isMismatch(operation: Operation): boolean {
  return operation.f === "cas" && operation.type === "fail";
}

/**
 * Returns the value that an operation must observe. A failed cas accepts any value except the expected one, so it needs
 * no specific value.
 */
function requiredValue(operation: Operation): string | undefined {
  if (isRead(operation)) return toCanonicalJson(operation.output);
  return operation.f === "cas" && operation.type === "ok" ? expectedBy(operation) : undefined;
}

function writtenValue(operation: Operation): string | undefined {
  if (isWrite(operation)) return toCanonicalJson(operation.input);
  return operation.f === "cas" && operation.type !== "fail" ? newValueOf(operation) : undefined;
}

function expectedBy(cas: Operation): string {
  return toCanonicalJson((cas.input as readonly Value[])[0]!);
}

function newValueOf(cas: Operation): string {
  return toCanonicalJson((cas.input as readonly Value[])[1]!);
}

function findModelMismatch(operation: Operation): ModelMismatch | undefined {
  return findMisplacedValue(operation, { isRead: isRead(operation), isWrite: isWrite(operation) });
}

function step(state: string, operation: Operation): string | undefined {
  if (isRead(operation)) return state === toCanonicalJson(operation.output) ? state : undefined;
  if (isWrite(operation)) return toCanonicalJson(operation.input);
  const holds = state === expectedBy(operation);
  if (operation.type === "fail") return holds ? undefined : state;
  return holds ? newValueOf(operation) : undefined;
}

/** Returns the observed values: those that a read returned or a cas expected. */
function findObserved(operations: readonly Operation[]): Set<string> {
  const observed = new Set<string>();
  for (const operation of operations) {
    if (isRead(operation)) observed.add(toCanonicalJson(operation.output));
    else if (operation.f === "cas") observed.add(expectedBy(operation));
  }
  return observed;
}

/**
 * Returns a model that merges all unobserved values into one state. No read returns them and no cas expects them, so no
 * operation can distinguish them.
 */
function narrow(operations: readonly Operation[], init: string): Model<string> {
  const observed = findObserved(operations);
  const merge = (text: string): string => (observed.has(text) ? text : "unobserved");
  const merged = (operation: Operation): string | undefined => {
    const left = writtenValue(operation);
    return left === undefined ? undefined : merge(left);
  };
  return {
    ...casRegister,
    init,
    step(state, operation) {
      const next = step(state, operation);
      return next === undefined ? undefined : merge(next);
    },
    action(operation) {
      const mismatch = isMismatch(operation) ? expectedBy(operation) : "";
      const needed = operation.f === "cas" ? expectedBy(operation) : requiredValue(operation);
      return `${mismatch} ${needed ?? ""} ${merged(operation) ?? ""}`;
    },
    singleValue: { held: (state) => state, needs: requiredValue, leaves: merged },
  };
}

/**
 * Returns a filter that keeps an indeterminate write or cas only if its new value was observed, that is, returned by a
 * read or expected by a cas. An unobserved write is not needed to explain any result, so the search can assume that it
 * never took effect.
 *
 * If the history contains a failed cas, the filter keeps everything, because an unobserved write may be the reason that
 * the cas failed.
 */
function findUseful(operations: readonly Operation[]): (info: Operation) => boolean {
  if (operations.some(isMismatch)) return () => true;
  const observed = findObserved(operations);
  return (info) => observed.has(writtenValue(info)!);
}
