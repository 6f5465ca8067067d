import { looksLikeTransaction, STEP_LISTS } from "../../normalize/told-steps.ts";
import { TRANSACTION } from "../../transaction.ts";
import { entryTypeOf } from "../../normalize/aliases.ts";
import type { Value } from "../../value.ts";
import { fieldsOf, firstOf } from "./recorded-call.ts";
import { NAMES } from "./plain-meaning.ts";

/** The client, input and output extracted from a recorded operation. */
export interface ToldOperation {
  readonly client: Value;
  readonly input: Value;
  readonly output: Value;
}

const CLIENTS = ["clientid", "client", "process", "thread", "worker", "session", "sessionid", "sid"];
const INPUTS = ["input", "args", "cmd", "command", "request", "invoke", "params"];
const OUTPUTS = ["output", "result", "response", "res", "reply"];
/** The fields that describe an operation's outcome, either inside its output or next to it. */
const ENDINGS = [...NAMES.outcome, ...NAMES.error, ...NAMES.isThere, ...NAMES.isDone, ...NAMES.isUnknown];
/** The fields of a standard Porcupine operation. */
const PLAIN = ["clientid", "input", "output", "call", "return"];
/** Values of `type` that only mark a line as an operation and do not name it. */
const NO_NAME = /^(?:op|operation|event|record|call)$/i;

/**
 * Extracts an operation's input and output from its fields. Porcupine has a dedicated field for each. Other recorders
 * put the operation name next to those fields, or have no such fields, in which case the whole object is both input and
 * output.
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
  // Treat a word such as "ok" as the value read only if no other field could hold that value.
  const isOutcome = entryTypeOf(answer) !== undefined && (rest.has("value") || given !== undefined);
  if (isOutcome) return { client, input, output: { ...whole, outcome: answer! } };
  const isTold = answer !== undefined || given !== undefined;
  return { client, input, output: isTold ? endingOf(rest, answer, given) : input };
}

/** Extracts a transaction from an object with a list of steps, each of which holds its own input and result. */
function readToldTransaction(fields: ReadonlyMap<string, Value>): ToldOperation | undefined {
  const steps = firstOf(fields, [...STEP_LISTS, "value"]);
  if (steps === undefined || !looksLikeTransaction(steps)) return undefined;
  const client = firstOf(fields, CLIENTS) ?? 0;
  const input = { f: TRANSACTION, value: steps };
  const isCommitted = fields.get("committed");
  const outcome = typeof isCommitted === "boolean" ? { outcome: isCommitted ? "ok" : "fail" } : {};
  return { client, input, output: endingOf(fields, { ...outcome, value: steps }, undefined) };
}

/** Merges the output with the outcome fields next to it. */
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

/** Converts a list such as `["put", "x", 1]` to an operation, key and value. */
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
