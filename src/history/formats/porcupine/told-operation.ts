import { looksLikeTransaction, STEP_LISTS } from "../../normalize/told-steps.ts";
import { TRANSACTION } from "../../transaction.ts";
import { entryTypeOf } from "../../normalize/aliases.ts";
import type { Value } from "../../value.ts";
import { fieldsOf, firstOf } from "./recorded-call.ts";
import { NAMES } from "./plain-meaning.ts";

/** What a recorded operation tells of itself. */
export interface ToldOperation {
  readonly client: Value;
  readonly input: Value;
  readonly output: Value;
}

const CLIENTS = ["clientid", "client", "process", "thread", "worker", "session", "sessionid", "sid"];
const INPUTS = ["input", "args", "cmd", "command", "request", "invoke", "params"];
const OUTPUTS = ["output", "result", "response", "res", "reply"];
/** Fields that tell how an operation ended, beside its output or in it. */
const ENDINGS = [...NAMES.outcome, ...NAMES.error, ...NAMES.isThere, ...NAMES.isDone, ...NAMES.isUnknown];
/** Porcupine's own. */
const PLAIN = ["clientid", "input", "output", "call", "return"];
/** What the field `type` says where it tells operations from other lines. */
const NO_NAME = /^(?:op|operation|event|record|call)$/i;

/**
 * Input and output of an operation, by the fields of its object. Porcupine has both in fields of their own. Other recorders name the
 * operation beside them, or have no such fields: then the whole object is both.
 */
export function readToldOperation(told: ReadonlyMap<string, { readonly value: Value }>): ToldOperation {
  if (told.size === PLAIN.length && PLAIN.every((name) => told.has(name))) {
    const [client, input, output] = PLAIN.map((name) => told.get(name)!.value);
    return { client: client!, input: fromList(input!), output: output! };
  }
  const fields = new Map<string, Value>();
  for (const [name, { value }] of told) fields.set(name, value);
  const transaction = readToldTransaction(fields);
  if (transaction !== undefined) return transaction;
  const list = fields.get("value");
  const isList = list !== undefined && isListed(list) && firstOf(fields, NAMES.f) === undefined;
  const given = firstOf(fields, INPUTS) ?? (isList ? list : undefined);
  const answer = firstOf(fields, OUTPUTS);
  const asked = fieldsOf(given);
  const client = firstOf(fields, CLIENTS) ?? (asked && firstOf(asked, CLIENTS)) ?? 0;
  const rest = new Map(
    Array.from(fields).filter(([name, value]) => {
      if (INPUTS.includes(name) || OUTPUTS.includes(name) || CLIENTS.includes(name)) return false;
      return name !== "type" || typeof value !== "string" || !NO_NAME.test(value);
    }),
  );
  const isNamed = firstOf(rest, NAMES.f) !== undefined;
  if (given !== undefined && !isNamed)
    return { client, input: fromList(given), output: endingOf(rest, answer, given) };
  const whole = Object.fromEntries(rest);
  const input =
    given === undefined ? whole : { ...whole, ...(asked ? Object.fromEntries(asked) : { value: given }) };
  // A word such as "ok" is what was read only where nothing else can be.
  const isOutcome = entryTypeOf(answer) !== undefined && (rest.has("value") || given !== undefined);
  if (isOutcome) return { client, input, output: { ...whole, outcome: answer! } };
  const isTold = answer !== undefined || given !== undefined;
  return { client, input, output: isTold ? endingOf(rest, answer, given) : input };
}

/** An object with the steps of a transaction in a list: what was asked and answered stands in each. */
function readToldTransaction(fields: ReadonlyMap<string, Value>): ToldOperation | undefined {
  const steps = firstOf(fields, [...STEP_LISTS, "value"]);
  if (steps === undefined || !looksLikeTransaction(steps)) return undefined;
  const client = firstOf(fields, CLIENTS) ?? 0;
  const input = { f: TRANSACTION, value: steps };
  const isCommitted = fields.get("committed");
  const outcome = typeof isCommitted === "boolean" ? { outcome: isCommitted ? "ok" : "fail" } : {};
  return { client, input, output: endingOf(fields, { ...outcome, value: steps }, undefined) };
}

/** The output, with what stands beside it on how the operation ended. */
function endingOf(
  rest: ReadonlyMap<string, Value>,
  answer: Value | undefined,
  given: Value | undefined,
): Value {
  const endings = Object.fromEntries(Array.from(rest).filter(([name]) => ENDINGS.includes(name)));
  const value = answer ?? listedAnswer(given);
  if (Object.keys(endings).length === 0) return value ?? null;
  const fields = fieldsOf(value);
  if (fields !== undefined) return { ...endings, ...Object.fromEntries(fields) };
  return value === undefined || value === null ? endings : { ...endings, value };
}

/** `["put", "x", 1]` is an operation, a key and a value. */
function fromList(given: Value): Value {
  if (!isListed(given)) return given;
  const [f, key, value = null] = given;
  return { f: f!, key: key!, value };
}

function listedAnswer(given: Value | undefined): Value | undefined {
  return given !== undefined && isListed(given) ? given[2] : undefined;
}

function isListed(given: Value): given is readonly Value[] {
  return Array.isArray(given) && typeof given[0] === "string" && (given.length === 2 || given.length === 3);
}
