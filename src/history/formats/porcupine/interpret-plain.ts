import { normalizeTransactionSteps, operationName } from "../../normalize/normalize-steps.ts";
import { TRANSACTION } from "../../transaction.ts";
import { entryTypeOf } from "../../normalize/aliases.ts";
import { toKeyString, toCanonicalJson, type Value } from "../../value.ts";
import { fieldsOf, firstOf, type CallInterpretation, type RecordedCall } from "./recorded-call.ts";

/** The recognized field names for each part of an operation, in lowercase and without `_` or `-`. */
export const FIELD_ALIASES = {
  f: ["f", "op", "operation", "type", "method", "action", "kind", "command", "cmd", "name", "optype"],
  key: ["key", "k", "register", "object", "variable"],
  value: ["value", "val", "v", "arg", "args", "argument", "arguments", "data", "element", "inputvalue"],
  expected: ["expected", "old", "oldvalue", "from", "previous", "prev", "expect"],
  next: ["new", "newvalue", "to", "next", "desired", "value", "val", "v"],
  output: [
    "outputvalue",
    "gotvalue",
    "readvalue",
    "value",
    "val",
    "v",
    "result",
    "values",
    "output",
    "response",
    "data",
    "ret",
  ],
  error: ["error", "err"],
  isThere: ["exists", "found", "present"],
  isDone: ["ok", "success", "succeeded", "swapped", "applied"],
  isUnknown: ["unknown", "uncertain"],
  outcome: ["status", "outcome"],
};

/**
 * The operations of the key-value model in MIT's 6.5840 course, indexed by their numeric code. Many exercises reuse
 * this model.
 */
const COURSE_OPERATIONS = ["get", "put", "append"];

/** Errors that indicate a missing key rather than a failure, and strings that mean no error. */
const KEY_NOT_FOUND = /no.?such.?key|no.?key|not.?found/i;
const NO_ERROR = /^(?:ok|none|nil|null|)$/i;

/**
 * Finds boolean fields that Go omits when false (`omitempty`). If a flag such as `found` is sometimes true and never
 * false, its absence means false. Returns each such field name, prefixed by its operation name.
 */
export function findOmittedFlags(calls: readonly RecordedCall[]): ReadonlySet<string> {
  const recorded = new Map<string, boolean>();
  for (const { input, output } of calls) {
    if (!Object.values(output ?? {}).some((value) => typeof value === "boolean")) continue;
    const [inputFields, fields] = [fieldsOf(input), fieldsOf(output)];
    if (inputFields === undefined || fields === undefined) continue;
    for (const name of [...FIELD_ALIASES.isThere, ...FIELD_ALIASES.isDone]) {
      const value = fields.get(name);
      if (typeof value !== "boolean") continue;
      const flag = `${operationOf(inputFields)} ${name}`;
      recorded.set(flag, value && (recorded.get(flag) ?? true));
    }
  }
  return new Set([...recorded].filter(([, isAlwaysTrue]) => isAlwaysTrue).map(([flag]) => flag));
}

/**
 * Interprets a call with a simple input and output, such as `{"f":"write","key":"x","value":1}`. Returns undefined for
 * other calls.
 */
export function interpretPlainCall(
  { input, output }: RecordedCall,
  omitted: ReadonlySet<string>,
): CallInterpretation | undefined {
  const inputFields = fieldsOf(input);
  const f = inputFields === undefined ? undefined : operationOf(inputFields);
  if (inputFields === undefined || f === undefined) return undefined;
  const key = firstOf(inputFields, FIELD_ALIASES.key) ?? null;
  if (typeof key === "object" && key !== null) return undefined;
  const named = key === null ? { f } : { f, key: toKeyString(key) };
  const value = inputOf(f, inputFields);
  if (value === undefined) return undefined;
  if (output === undefined) return { ...named, input: value, type: "info", output: null };
  const response = interpretOutput(f, value, output, { omitted, missing: isCourseInput(input) ? "" : null });
  // Reject a successful read whose record has no recognizable result, such as `{"op": "get", "key": "x"}`. Otherwise,
  // the missing result would default to null, as if the key were empty. This applies only to flat records, which serve
  // as both `input` and `output`.
  const hasResultField =
    input !== output ||
    !isRead(f) ||
    response.type !== "ok" ||
    firstOf(inputFields, [...FIELD_ALIASES.output, ...FIELD_ALIASES.isThere, ...FIELD_ALIASES.error]) !==
      undefined ||
    FIELD_ALIASES.isThere.some((name) => omitted.has(`${f} ${name}`)) ||
    isKeyNotFound(firstOf(inputFields, FIELD_ALIASES.outcome));
  if (!hasResultField) return undefined;
  // Use an object literal for the common case, because spreads are much slower.
  if (key !== null && response.error === undefined)
    return { f, key: toKeyString(key), input: value, type: response.type, output: response.output };
  return { ...named, input: value, ...response };
}

/**
 * Returns whether the input has a `key` and gives its `op` as a numeric code, as in `{"op": 0, "key": "x"}`. That is
 * the key-value model of MIT's 6.5840 course, in which a missing key reads as the empty string.
 */
export function isCourseInput(input: Value): boolean {
  const inputFields = fieldsOf(input);
  return typeof inputFields?.get("op") === "number" && inputFields.has("key");
}

function operationOf(inputFields: ReadonlyMap<string, Value>): string | undefined {
  const name = firstOf(inputFields, FIELD_ALIASES.f);
  if (typeof name === "number") return inputFields.has("key") ? COURSE_OPERATIONS[name] : undefined;
  if (typeof name !== "string" || name === "") return undefined;
  return operationName(name);
}

/**
 * Returns an operation's input, or undefined for a write without a value, which would otherwise appear to have written
 * null.
 */
function inputOf(f: string, inputFields: ReadonlyMap<string, Value>): Value | undefined {
  if (isRead(f)) return null;
  const argument = firstOf(inputFields, FIELD_ALIASES.value);
  if (argument === undefined && !returnsValue(f)) return isDeletion(inputFields) ? null : undefined;
  const value = argument ?? null;
  if (f === TRANSACTION) return normalizeTransactionSteps(value);
  if (f !== "cas" || (Array.isArray(value) && value.length === 2)) return value;
  const pair = [firstOf(inputFields, FIELD_ALIASES.expected), firstOf(inputFields, FIELD_ALIASES.next)];
  return pair.every((one) => one === undefined) ? undefined : pair.map((one) => one ?? null);
}

function isDeletion(inputFields: ReadonlyMap<string, Value>): boolean {
  const name = firstOf(inputFields, FIELD_ALIASES.f);
  return typeof name === "string" && /^del/i.test(name);
}

interface OutputOptions {
  readonly omitted: ReadonlySet<string>;
  /** The value that a read of a missing key returns. */
  readonly missing: Value;
}

function interpretOutput(
  f: string,
  input: Value,
  output: Value,
  { omitted, missing }: OutputOptions,
): Pick<CallInterpretation, "type" | "output" | "error"> {
  const fields = fieldsOf(output);
  if (fields === undefined) return interpretBareOutput(f, input, output);
  const flagOf = (names: readonly string[]): Value | undefined =>
    firstOf(fields, names) ?? (names.some((name) => omitted.has(`${f} ${name}`)) ? false : undefined);
  const error = firstOf(fields, FIELD_ALIASES.error) ?? null;
  const text =
    typeof error === "string" ? error : error === null || error === false ? "" : toCanonicalJson(error);
  const recorded = firstOf(fields, FIELD_ALIASES.outcome);
  const exists = flagOf(FIELD_ALIASES.isThere);
  const isEmpty = exists === false || isKeyNotFound(text) || isKeyNotFound(recorded);
  const outcome = firstOf(fields, FIELD_ALIASES.isUnknown) === true ? "info" : entryTypeOf(recorded);
  if (outcome === "info" || outcome === "fail")
    return { type: outcome, output: null, error: text || outcome };
  if (isRead(f) && isEmpty) return { type: "ok", output: missing };
  // A write that ended with an error is indeterminate.
  if (!NO_ERROR.test(text)) return { type: isRead(f) ? "fail" : "info", output: null, error: text };
  const succeeded = flagOf(FIELD_ALIASES.isDone);
  if (f === "cas" && succeeded !== undefined) return interpretBareOutput(f, input, succeeded);
  // Go's `omitempty` also omits empty strings, so a read that found the key but has no value returned "".
  const value = firstOf(fields, FIELD_ALIASES.output) ?? (isRead(f) && exists === true ? "" : null);
  return interpretBareOutput(f, input, value);
}

function isKeyNotFound(text: Value | undefined): boolean {
  return typeof text === "string" && KEY_NOT_FOUND.test(text);
}

function interpretBareOutput(
  f: string,
  input: Value,
  output: Value,
): Pick<CallInterpretation, "type" | "output"> {
  if (f === "cas") return { type: output === false ? "fail" : "ok", output: input };
  if (f === TRANSACTION) return { type: "ok", output: normalizeTransactionSteps(output) };
  return { type: "ok", output: returnsValue(f) ? output : input };
}

function isRead(f: string): boolean {
  return f === "read" || f === "get";
}

/** Returns whether an operation has a meaningful result. For a write, only success matters. */
function returnsValue(f: string): boolean {
  return !["write", "put", "append", "add", "enqueue"].includes(f);
}
