import type { Value } from "../value.ts";
import { withoutColon } from "../intern.ts";

/** Maps step name aliases to canonical names. Knossos spells out the names that Elle abbreviates. */
const STEP_NAMES: ReadonlyMap<string, string> = new Map([
  ...["r", "read", "get"].map((name) => [name, "r"] as const),
  ...["w", "write", "put"].map((name) => [name, "w"] as const),
  ...["append", "a"].map((name) => [name, "append"] as const),
]);
const CANONICAL_NAMES = ["r", "w", "append"];

/** Field names for a step written as an object, in priority order. Names are lowercase, without `_`. */
const FIELDS = {
  f: ["f", "op", "operation", "type", "action", "t"],
  key: ["key", "k", "variable", "register", "object"],
  value: ["value", "val", "v", "result", "output", "returned"],
};

/** Field names that recorders use for a transaction's steps. Names are lowercase, without `_` or `-`. */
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
 * Normalizes a transaction's micro-operations to the form `["r", key, value]`. Accepts EDN keywords (`[:r :x nil]`),
 * long names (`read`, `write`) and objects (`{"op":"read","key":"x","value":1}`). A read without a value (`[:r :x]`)
 * gets null. The keys and values inside steps are not modified, and anything that is not a step is returned as is.
 */
export function normalizeTransactionSteps(value: Value): Value {
  if (!isList(value) || value.every(isNormalized)) return value;
  return value.map((step) => (isNamed(step) ? normalizeStep(step) : (fromObject(step) ?? step)));
}

/** Returns whether `value` is a non-empty list of steps in any supported syntax. */
export function looksLikeTransaction(value: Value): boolean {
  return (
    isList(value) &&
    value.length > 0 &&
    value.every((step) => isNamed(step) || fromObject(step) !== undefined)
  );
}

/** Returns whether a step is already normalized, such as `["r", "x", null]`. */
function isNormalized(step: Value): boolean {
  return isNamed(step) && step.length === 3 && CANONICAL_NAMES.includes(step[0]);
}

function normalizeStep([name, ...rest]: readonly [string, ...Value[]]): Value {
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
  // Reject a write without a value, which would otherwise appear to write null.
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

/** Aliases for the operations that the models support. Names are lowercase, without `_` or `-`. */
const OPERATIONS: Readonly<Record<string, string>> = {
  set: "write",
  store: "write",
  load: "read",
  compareandset: "cas",
  compareandswap: "cas",
  cmpxchg: "cas",
  delete: "write",
  del: "write",
};

/** Returns the canonical operation name for an alias, or the lowercased name if it is not an alias. */
export function operationName(name: string): string {
  const lower = name.toLowerCase();
  return OPERATIONS[lower.replace(/[_-]/g, "")] ?? lower;
}
