import { looksLikeTransaction, STEP_LISTS } from "../../normalize/normalize-steps.ts";
import { TRANSACTION } from "../../transaction.ts";
import { entryTypeOf } from "../../normalize/aliases.ts";
import type { Value } from "../../value.ts";
import { fieldsOf, firstOf } from "./recorded-call.ts";
import { FIELD_ALIASES } from "./interpret-plain.ts";

/** The client, input and output extracted from a recorded operation. */
export interface ExtractedOperation {
  readonly client: Value;
  readonly input: Value;
  readonly output: Value;
}

const CLIENTS = ["clientid", "client", "process", "thread", "worker", "session", "sessionid", "sid"];
const INPUTS = ["input", "args", "cmd", "command", "request", "invoke", "params"];
const OUTPUTS = ["output", "result", "response", "res", "reply"];
/** The fields that describe an operation's outcome, either inside its output or next to it. */
const OUTCOME_FIELDS = [
  ...FIELD_ALIASES.outcome,
  ...FIELD_ALIASES.error,
  ...FIELD_ALIASES.isThere,
  ...FIELD_ALIASES.isDone,
  ...FIELD_ALIASES.isUnknown,
];
/** The fields of a standard Porcupine operation. */
const PORCUPINE_FIELDS = ["clientid", "input", "output", "call", "return"];
/**
 * Values of the `type` field that only say that a line describes an operation. Unlike `read` or `write`, they are not
 * the operation's name.
 */
const GENERIC_TYPE = /^(?:op|operation|event|record|call)$/i;

/**
 * Extracts an operation's input and output from a recorded object. The supported layouts include:
 *
 * - Porcupine's, with an `input` and an `output` field.
 * - The same, but with the operation name outside the input: `{"op": "put", "input": 1, "output": null}`.
 * - A flat object, which serves as both input and output: `{"op": "get", "key": "x", "value": 1}`.
 */
export function extractOperation(record: ReadonlyMap<string, { readonly value: Value }>): ExtractedOperation {
  if (record.size === PORCUPINE_FIELDS.length && PORCUPINE_FIELDS.every((name) => record.has(name))) {
    const [client, input, output] = PORCUPINE_FIELDS.map((name) => record.get(name)!.value);
    return { client: client!, input: fromTuple(input!), output: output! };
  }
  const fields = new Map<string, Value>();
  for (const [name, { value }] of record) fields.set(name, value);
  const transaction = extractTransaction(fields);
  if (transaction !== undefined) return transaction;
  const list = fields.get("value");
  const isList =
    list !== undefined && isOperationTuple(list) && firstOf(fields, FIELD_ALIASES.f) === undefined;
  const rawInput = firstOf(fields, INPUTS) ?? (isList ? list : undefined);
  const response = firstOf(fields, OUTPUTS);
  const inputFields = fieldsOf(rawInput);
  const client = firstOf(fields, CLIENTS) ?? (inputFields && firstOf(inputFields, CLIENTS)) ?? 0;
  const rest = new Map(
    Array.from(fields).filter(([name, value]) => {
      if (INPUTS.includes(name) || OUTPUTS.includes(name) || CLIENTS.includes(name)) return false;
      return name !== "type" || typeof value !== "string" || !GENERIC_TYPE.test(value);
    }),
  );
  const isNamed = firstOf(rest, FIELD_ALIASES.f) !== undefined;
  if (rawInput !== undefined && !isNamed)
    return { client, input: fromTuple(rawInput), output: withOutcomeFields(rest, response, rawInput) };
  const whole = Object.fromEntries(rest);
  const input =
    rawInput === undefined
      ? whole
      : { ...whole, ...(inputFields ? Object.fromEntries(inputFields) : { value: rawInput }) };
  // A response such as "ok" is ambiguous. If the record has a separate `value` or input field, the response is the
  // operation's status. Otherwise it is data: a read returned the string "ok".
  const isOutcome = entryTypeOf(response) !== undefined && (rest.has("value") || rawInput !== undefined);
  if (isOutcome) return { client, input, output: { ...whole, outcome: response! } };
  const hasInputOrOutput = response !== undefined || rawInput !== undefined;
  return { client, input, output: hasInputOrOutput ? withOutcomeFields(rest, response, rawInput) : input };
}

/** Extracts a transaction from an object with a list of steps, each of which holds its own input and result. */
function extractTransaction(fields: ReadonlyMap<string, Value>): ExtractedOperation | undefined {
  const steps = firstOf(fields, [...STEP_LISTS, "value"]);
  if (steps === undefined || !looksLikeTransaction(steps)) return undefined;
  const client = firstOf(fields, CLIENTS) ?? 0;
  const input = { f: TRANSACTION, value: steps };
  const isCommitted = fields.get("committed");
  const outcome = typeof isCommitted === "boolean" ? { outcome: isCommitted ? "ok" : "fail" } : {};
  return { client, input, output: withOutcomeFields(fields, { ...outcome, value: steps }, undefined) };
}

/**
 * Builds an operation's output from its `response` and from the record's top-level status fields, such as `error` or
 * `found` (see `OUTCOME_FIELDS`). `rest` holds the record's top-level fields.
 */
function withOutcomeFields(
  rest: ReadonlyMap<string, Value>,
  response: Value | undefined,
  rawInput: Value | undefined,
): Value {
  const outcomeFields = Object.fromEntries(
    Array.from(rest).filter(([name]) => OUTCOME_FIELDS.includes(name)),
  );
  const value = response ?? tupleResult(rawInput);
  if (Object.keys(outcomeFields).length === 0) return value ?? null;
  const fields = fieldsOf(value);
  if (fields !== undefined) return { ...outcomeFields, ...Object.fromEntries(fields) };
  return value === undefined || value === null ? outcomeFields : { ...outcomeFields, value };
}

/** Converts a list such as `["put", "x", 1]` to an operation, key and value. */
function fromTuple(rawInput: Value): Value {
  if (!isOperationTuple(rawInput)) return rawInput;
  const [f, key, value = null] = rawInput;
  return { f: f!, key: key!, value };
}

function tupleResult(rawInput: Value | undefined): Value | undefined {
  return rawInput !== undefined && isOperationTuple(rawInput) ? rawInput[2] : undefined;
}

function isOperationTuple(rawInput: Value): rawInput is readonly Value[] {
  return (
    Array.isArray(rawInput) &&
    typeof rawInput[0] === "string" &&
    (rawInput.length === 2 || rawInput.length === 3)
  );
}
