import { operationName } from "./operation-names.ts";
import type { Value } from "../value.ts";
import { withoutColon } from "../words.ts";

/** The names of steps, by those that recorders give them. Knossos writes out what Elle shortens. */
const STEP_NAMES: ReadonlyMap<string, string> = new Map([
  ...["r", "read", "get"].map((name) => [name, "r"] as const),
  ...["w", "write", "put"].map((name) => [name, "w"] as const),
  ...["append", "a"].map((name) => [name, "append"] as const),
]);
const BARE = ["r", "w", "append"];

/** The fields of a step that is an object, in lower case without `_`, the surest first. */
const FIELDS = {
  f: ["f", "op", "operation", "type", "action", "t"],
  key: ["key", "k", "variable", "register", "object"],
  value: ["value", "val", "v", "result", "output", "returned"],
};

/** Fields in which recorders list the steps of a transaction, in lower case without `_` and `-`. */
export const STEP_LISTS = [
  "ops",
  "operations",
  "steps",
  "events",
  "mops",
  "microops",
  "actions",
  "statements",
];

/**
 * A transaction's value as a file has it, with the names of micro-operations bare and short: EDN writes them as keywords,
 * `[:r :x nil]`, some recorders as `read` and `write`, or as objects `{"op":"read","key":"x","value":1}`. Keys and elements stay as they
 * are; a read that says nothing of a value (`[:r :x]`) has none. What is no list of steps stays too.
 */
export function plainSteps(value: Value): Value {
  if (!isList(value) || value.every(isBare)) return value;
  return value.map((step) => (isNamed(step) ? bareStep(step) : (fromObject(step) ?? step)));
}

/** True for a list of one or more steps, however they are written. */
export function looksLikeTransaction(value: Value): boolean {
  return (
    isList(value) &&
    value.length > 0 &&
    value.every((step) => isNamed(step) || fromObject(step) !== undefined)
  );
}

/** True for `["r", "x", null]`, which stays as it is. */
function isBare(step: Value): boolean {
  return isNamed(step) && step.length === 3 && BARE.includes(step[0]);
}

function bareStep([name, ...rest]: readonly [string, ...Value[]]): Value {
  const f = shortName(name) ?? withoutColon(name);
  return f === "r" && rest.length === 1 ? [f, ...rest, null] : [f, ...rest];
}

function fromObject(step: Value): Value | undefined {
  if (typeof step !== "object" || step === null || isList(step)) return undefined;
  const fields = new Map(
    Object.entries(step).map(([name, part]) => [withoutColon(name).toLowerCase().replaceAll("_", ""), part]),
  );
  const partOf = (names: readonly string[]): Value | undefined =>
    fields.get(names.find((name) => fields.has(name)) ?? "");
  const [name, key] = [partOf(FIELDS.f), partOf(FIELDS.key)];
  const f = typeof name === "string" ? shortName(name) : undefined;
  const value = partOf(FIELDS.value);
  // A write that does not say what it wrote would else have written nothing.
  if (f === undefined || key === undefined || (f !== "r" && value === undefined)) return undefined;
  return [f, key, value ?? null];
}

function shortName(name: string): string | undefined {
  const bare = withoutColon(name);
  return STEP_NAMES.get(bare) ?? STEP_NAMES.get(operationName(bare));
}

function isNamed(step: Value): step is readonly [string, ...Value[]] {
  return isList(step) && typeof step[0] === "string";
}

function isList(value: Value): value is readonly Value[] {
  return Array.isArray(value);
}
