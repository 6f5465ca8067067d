import { operationName } from "../../normalize/operation-names.ts";
import { plainSteps } from "../../normalize/told-steps.ts";
import { TRANSACTION } from "../../transaction.ts";
import { entryTypeOf } from "../../normalize/aliases.ts";
import { keyText, valueText, type Value } from "../../value.ts";
import { fieldsOf, firstOf, type Meaning, type RecordedCall } from "./recorded-call.ts";

/** The recognized field names for each part of an operation, in lowercase and without `_` or `-`. */
export const NAMES = {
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

/** The operations, by number, of the key-value model in MIT's 6.5840 course, which many exercises reuse. */
const COURSE_OPERATIONS = ["get", "put", "append"];

/** Errors that indicate a missing key rather than a failure, and strings that mean no error. */
const NOTHING_THERE = /no.?such.?key|no.?key|not.?found/i;
const NO_ERROR = /^(?:ok|none|nil|null|)$/i;

/**
 * Finds boolean fields that Go omits when false (`omitempty`). If a flag such as `found` is sometimes true and never
 * false, its absence means false. Returns each such field name, prefixed by its operation name.
 */
export function findOmitted(calls: readonly RecordedCall[]): ReadonlySet<string> {
  const said = new Map<string, boolean>();
  for (const { input, output } of calls) {
    if (!Object.values(output ?? {}).some((value) => typeof value === "boolean")) continue;
    const [asked, fields] = [fieldsOf(input), fieldsOf(output)];
    if (asked === undefined || fields === undefined) continue;
    for (const name of [...NAMES.isThere, ...NAMES.isDone]) {
      const value = fields.get(name);
      if (typeof value !== "boolean") continue;
      const flag = `${operationOf(asked)} ${name}`;
      said.set(flag, value && (said.get(flag) ?? true));
    }
  }
  return new Set([...said].filter(([, isAlwaysTrue]) => isAlwaysTrue).map(([flag]) => flag));
}

/**
 * Interprets a call with a simple input and output, such as `{"f":"write","key":"x","value":1}`. Returns undefined for
 * other calls.
 */
export function plainMeaning(
  { input, output }: RecordedCall,
  omitted: ReadonlySet<string>,
): Meaning | undefined {
  const asked = fieldsOf(input);
  const f = asked === undefined ? undefined : operationOf(asked);
  if (asked === undefined || f === undefined) return undefined;
  const key = firstOf(asked, NAMES.key) ?? null;
  if (typeof key === "object" && key !== null) return undefined;
  const named = key === null ? { f } : { f, key: keyText(key) };
  const value = inputOf(f, asked);
  if (value === undefined) return undefined;
  if (output === undefined) return { ...named, input: value, type: "info", output: null };
  const answer = answerOf(f, value, output, { omitted, missing: isCourseInput(input) ? "" : null });
  // Reject a single-object read that has no result field, which would otherwise appear to have read null.
  const isTold =
    input !== output ||
    !isRead(f) ||
    answer.type !== "ok" ||
    firstOf(asked, [...NAMES.output, ...NAMES.isThere, ...NAMES.error]) !== undefined ||
    NAMES.isThere.some((name) => omitted.has(`${f} ${name}`)) ||
    isNothingThere(firstOf(asked, NAMES.outcome));
  if (!isTold) return undefined;
  // Use an object literal for the common case, because spreads are much slower.
  if (key !== null && answer.error === undefined)
    return { f, key: keyText(key), input: value, type: answer.type, output: answer.output };
  return { ...named, input: value, ...answer };
}

/**
 * Returns whether the input has a numeric operation, as in the MIT 6.5840 model, where a missing key reads as the empty
 * string.
 */
export function isCourseInput(input: Value): boolean {
  const asked = fieldsOf(input);
  return typeof asked?.get("op") === "number" && asked.has("key");
}

function operationOf(asked: ReadonlyMap<string, Value>): string | undefined {
  const name = firstOf(asked, NAMES.f);
  if (typeof name === "number") return asked.has("key") ? COURSE_OPERATIONS[name] : undefined;
  if (typeof name !== "string" || name === "") return undefined;
  return operationName(name);
}

/**
 * Returns an operation's input, or undefined for a write without a value, which would otherwise appear to have written
 * null.
 */
function inputOf(f: string, asked: ReadonlyMap<string, Value>): Value | undefined {
  if (isRead(f)) return null;
  const given = firstOf(asked, NAMES.value);
  if (given === undefined && !isAnswered(f)) return isDeletion(asked) ? null : undefined;
  const value = given ?? null;
  if (f === TRANSACTION) return plainSteps(value);
  if (f !== "cas" || (Array.isArray(value) && value.length === 2)) return value;
  const pair = [firstOf(asked, NAMES.expected), firstOf(asked, NAMES.next)];
  return pair.every((one) => one === undefined) ? undefined : pair.map((one) => one ?? null);
}

function isDeletion(asked: ReadonlyMap<string, Value>): boolean {
  const name = firstOf(asked, NAMES.f);
  return typeof name === "string" && /^del/i.test(name);
}

interface Answers {
  readonly omitted: ReadonlySet<string>;
  /** The value that a read of a missing key returns. */
  readonly missing: Value;
}

function answerOf(
  f: string,
  input: Value,
  output: Value,
  { omitted, missing }: Answers,
): Pick<Meaning, "type" | "output" | "error"> {
  const fields = fieldsOf(output);
  if (fields === undefined) return bareAnswer(f, input, output);
  const flagOf = (names: readonly string[]): Value | undefined =>
    firstOf(fields, names) ?? (names.some((name) => omitted.has(`${f} ${name}`)) ? false : undefined);
  const error = firstOf(fields, NAMES.error) ?? null;
  const text = typeof error === "string" ? error : error === null || error === false ? "" : valueText(error);
  const said = firstOf(fields, NAMES.outcome);
  const isThere = flagOf(NAMES.isThere);
  const isEmpty = isThere === false || isNothingThere(text) || isNothingThere(said);
  const outcome = firstOf(fields, NAMES.isUnknown) === true ? "info" : entryTypeOf(said);
  if (outcome === "info" || outcome === "fail")
    return { type: outcome, output: null, error: text || outcome };
  if (isRead(f) && isEmpty) return { type: "ok", output: missing };
  // A write that ended with an error is indeterminate.
  if (!NO_ERROR.test(text)) return { type: isRead(f) ? "fail" : "info", output: null, error: text };
  const isDone = flagOf(NAMES.isDone);
  if (f === "cas" && isDone !== undefined) return bareAnswer(f, input, isDone);
  // Go also omits empty strings.
  const value = firstOf(fields, NAMES.output) ?? (isRead(f) && isThere === true ? "" : null);
  return bareAnswer(f, input, value);
}

function isNothingThere(text: Value | undefined): boolean {
  return typeof text === "string" && NOTHING_THERE.test(text);
}

function bareAnswer(f: string, input: Value, output: Value): Pick<Meaning, "type" | "output"> {
  if (f === "cas") return { type: output === false ? "fail" : "ok", output: input };
  if (f === TRANSACTION) return { type: "ok", output: plainSteps(output) };
  return { type: "ok", output: isAnswered(f) ? output : input };
}

function isRead(f: string): boolean {
  return f === "read" || f === "get";
}

/** Returns whether an operation has a meaningful result. For a write, only success matters. */
function isAnswered(f: string): boolean {
  return !["write", "put", "append", "add", "enqueue"].includes(f);
}
