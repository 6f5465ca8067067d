import { isObservedMismatch, toCanonicalJson, type Operation, type Value } from "../../history/index.ts";
import { abbreviateJson } from "../describe.ts";
import type { Model, ModelMismatch } from "../model.ts";
import { decideUniqueWrites, findMisplacedValue } from "./unique-writes.ts";
import { narrowToPrefixes } from "./observed-prefixes.ts";

const BEGIN = "\0";
const END = "\0.";

/**
 * Encodes a value as a string, so that the model can implement append as concatenation and compare values by prefix.
 *
 * - A string encodes as itself, with any marker characters escaped.
 * - nil encodes as "", so the model treats nil and the empty string as the same value.
 * - Any other value encodes as JSON between a begin marker and an end marker.
 *
 * Appending to a non-string value leaves text after the end marker. No value has such an encoding, so no read can match
 * the result.
 */
export function encodeAppendable(value: Value): string {
  if (value === null) return "";
  if (typeof value === "string")
    return value.includes(BEGIN) ? value.replaceAll(BEGIN, BEGIN + BEGIN) : value;
  return BEGIN + toCanonicalJson(value) + END;
}

/** Formats a string produced by `encodeAppendable` for display. */
export function formatAppendable(text: string): string {
  const isMarked = text.startsWith(BEGIN) && !text.startsWith(BEGIN + BEGIN);
  const end = isMarked ? text.indexOf(END) : 0;
  const json = text.slice(1, end);
  const rest = isMarked ? text.slice(end + END.length) : text;
  const quoted = JSON.stringify(rest.replaceAll(BEGIN + BEGIN, BEGIN));
  if (!isMarked) return quoted;
  return rest === "" ? json : `${json} and ${quoted} after it`;
}

const GETS = ["get", "read"];
const PUTS = ["put", "write"];

/**
 * A key-value model that supports get, put and compare-and-set on any value, and append on strings. Unless an initial
 * value is given, a key starts empty and reads as nil or the empty string. The state is the value encoded by
 * `encodeAppendable`.
 */
export const kv: Model<string> = createKv("");

function createKv(init: string): Model<string> {
  return {
    name: "kv",
    description: "get, put, append text to and compare-and-set the value under a key",
    noun: "the value",
    operations: [...GETS, ...PUTS, "append", "cas"],
    validate: findMismatch,
    init,
    startingWith: (value) => createKv(encodeAppendable(value)),
    step,
    key: (state) => state,
    describe: (state) => abbreviateJson(formatAppendable(state)),
    isObserver: (operation) => isGet(operation) || isObservedMismatch(operation),
    narrow: (operations) =>
      operations.some(isCas)
        ? createKv(init)
        : narrowToPrefixes(createKv(init), operations, {
            initial: init,
            isObserver: isGet,
            overwrites: isPut,
            seen: encodeAppendable,
            written: encodeAppendable,
          }),
    decide: (operations) =>
      decideUniqueWrites(operations, init, { isRead: isGet, isWrite: isPut, idOf: encodeAppendable }),
    findUseful,
    overwrites: isPut,
    texts: {
      seen: (operation) => (isCas(operation) ? expectedBy(operation) : readBy(operation)),
      written: writtenBy,
      appends: (operation) => operation.f === "append",
    },
  };
}

function isGet(operation: Operation): boolean {
  return GETS.includes(operation.f);
}

function isPut(operation: Operation): boolean {
  return PUTS.includes(operation.f);
}

function isCas(operation: Operation): boolean {
  return operation.f === "cas";
}

function readBy(operation: Operation): string | undefined {
  return isGet(operation) ? encodeAppendable(operation.output) : undefined;
}

function writtenBy(operation: Operation): string | undefined {
  if (isGet(operation)) return undefined;
  if (!isCas(operation)) return encodeAppendable(operation.input);
  return operation.type === "fail" ? undefined : newValueOf(operation);
}

function expectedBy(cas: Operation): string {
  return encodeAppendable((cas.input as readonly Value[])[0]!);
}

function newValueOf(cas: Operation): string {
  return encodeAppendable((cas.input as readonly Value[])[1]!);
}

function findMismatch(operation: Operation): ModelMismatch | undefined {
  if (operation.f === "append" && typeof operation.input !== "string")
    return {
      part: "input",
      problem: "the value of an append must be a string",
      accepted: ['text, such as "x 0 1 y"'],
    };
  return findMisplacedValue(operation, { isRead: isGet(operation), isWrite: isPut(operation) });
}

function step(state: string, operation: Operation): string | undefined {
  if (isGet(operation)) return state === readBy(operation) ? state : undefined;
  if (isPut(operation)) return encodeAppendable(operation.input);
  if (!isCas(operation)) return state + encodeAppendable(operation.input);
  const holds = state === expectedBy(operation);
  if (operation.type === "fail") return holds ? undefined : state;
  return holds ? newValueOf(operation) : undefined;
}

/**
 * Returns a filter that drops an indeterminate put or append if no get returned its text. Such a write is not needed to
 * explain any result, so the search can assume that it never took effect.
 *
 * If the history contains a cas, the filter keeps everything, because a cas can observe a value without returning it.
 */
function findUseful(operations: readonly Operation[]): (info: Operation) => boolean {
  if (operations.some(isCas)) return () => true;
  const seen = removePrefixes(
    operations.filter(isGet).map((operation) => encodeAppendable(operation.output)),
  );
  return (info) => {
    const text = encodeAppendable(info.input);
    return isPut(info)
      ? seen.some((got) => got.startsWith(text))
      : text !== "" && seen.some((got) => got.includes(text));
  };
}

/**
 * Removes each string that is a prefix of another, which leaves fewer strings to search for substrings. For example,
 * ["a", "ab", "abc"] becomes ["abc"].
 */
function removePrefixes(texts: readonly string[]): string[] {
  const sorted = [...new Set(texts)].sort((a, b) => (a < b ? -1 : 1));
  return sorted.filter((text, index) => sorted[index + 1]?.startsWith(text) !== true);
}
