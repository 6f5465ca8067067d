import { isObservedMismatch, type Operation, type Value } from "../../history/index.ts";
import { describeText } from "../describe.ts";
import type { Misfit, Model } from "../model.ts";
import { findMisplacedValue } from "./misplaced-value.ts";
import { narrowToPrefixes } from "./observed-prefixes.ts";
import { decideUniqueWrites } from "./unique-writes.ts";
import { describeTextOfValue, textOfValue } from "./value-as-text.ts";

const GETS = ["get", "read"];
const PUTS = ["put", "write"];

/**
 * A key-value model that supports get, put and compare-and-set on any value, and append on strings. Unless an initial
 * value is given, a key starts empty and reads as nil or the empty string. The state is the value encoded by
 * `textOfValue`.
 */
export const kv: Model<string> = createKv("");

function createKv(init: string): Model<string> {
  return {
    name: "kv",
    about: "get, put, append text to and compare-and-set the value under a key",
    noun: "the value",
    operations: [...GETS, ...PUTS, "append", "cas"],
    misfit,
    init,
    startingWith: (value) => createKv(textOfValue(value)),
    step,
    key: (state) => state,
    describe: (state) => describeText(describeTextOfValue(state)),
    isObserver: (operation) => isGet(operation) || isObservedMismatch(operation),
    narrow: (operations) =>
      operations.some(isCas)
        ? createKv(init)
        : narrowToPrefixes(createKv(init), operations, {
            initial: init,
            isObserver: isGet,
            overwrites: isPut,
            seen: textOfValue,
            written: textOfValue,
          }),
    decide: (operations) =>
      decideUniqueWrites(operations, init, { isRead: isGet, isWrite: isPut, textOf: textOfValue }),
    findUseful,
    overwrites: isPut,
    texts: {
      seen: (operation) => (isCas(operation) ? expectedBy(operation) : gotBy(operation)),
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

function gotBy(operation: Operation): string | undefined {
  return isGet(operation) ? textOfValue(operation.output) : undefined;
}

function writtenBy(operation: Operation): string | undefined {
  if (isGet(operation)) return undefined;
  if (!isCas(operation)) return textOfValue(operation.input);
  return operation.type === "fail" ? undefined : newBy(operation);
}

function expectedBy(cas: Operation): string {
  return textOfValue((cas.input as readonly Value[])[0]!);
}

function newBy(cas: Operation): string {
  return textOfValue((cas.input as readonly Value[])[1]!);
}

function misfit(operation: Operation): Misfit | undefined {
  if (operation.f === "append" && typeof operation.input !== "string")
    return { part: "input", problem: "append takes text", accepted: ['text, such as "x 0 1 y"'] };
  return findMisplacedValue(operation, { isRead: isGet(operation), isWrite: isPut(operation) });
}

function step(state: string, operation: Operation): string | undefined {
  if (isGet(operation)) return state === gotBy(operation) ? state : undefined;
  if (isPut(operation)) return textOfValue(operation.input);
  if (!isCas(operation)) return state + textOfValue(operation.input);
  const holds = state === expectedBy(operation);
  if (operation.type === "fail") return holds ? undefined : state;
  return holds ? newBy(operation) : undefined;
}

/**
 * Drops an indeterminate put or append whose text appears in no get result. Proof: from the time it takes effect until
 * the next put, every state contains its text, so no get can take effect in that interval. Removing it therefore
 * changes no result. If the history contains a cas, all operations are retained, because a cas can observe a value
 * without returning it.
 */
function findUseful(operations: readonly Operation[]): (info: Operation) => boolean {
  if (operations.some(isCas)) return () => true;
  const seen = longestOf(operations.filter(isGet).map((operation) => textOfValue(operation.output)));
  return (info) => {
    const text = textOfValue(info.input);
    return isPut(info)
      ? seen.some((got) => got.startsWith(text))
      : text !== "" && seen.some((got) => got.includes(text));
  };
}

/**
 * Removes strings that are prefixes of others, since the longer string contains everything they do. Usually one string
 * remains.
 */
function longestOf(texts: readonly string[]): string[] {
  const sorted = [...new Set(texts)].sort((a, b) => (a < b ? -1 : 1));
  return sorted.filter((text, index) => sorted[index + 1]?.startsWith(text) !== true);
}
