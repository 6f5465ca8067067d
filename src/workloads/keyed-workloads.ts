import * as z from "zod";
import { wholeNumber, type Operation } from "../runtime/index.ts";
import { addArguments, keyArgument, name } from "./workload-fields.ts";
import { createKeyedKind } from "./keyed-kind.ts";
import { freshNumber, lastSeen, type ClientMemory, type WorkloadKind } from "./workload.ts";
import type { Value } from "../history/index.ts";

/** A workload of counter increments and reads. A decrement adds a negative amount. */
export const counter: WorkloadKind = createKeyedKind({
  name: "counter",
  description: "Clients increment, decrement and read the counter at each key.",
  fields: {
    maxAmount: wholeNumber(1, 1_000_000)
      .prefault(1)
      .describe(
        "Maximum amount of a generated operation. Amounts are uniformly distributed from 1 to this value.",
      ),
  },
  forms: { read: keyArgument, add: addArguments },
  mix: { read: 30, add: 70, subtract: 0 },
  createGenerator:
    ({ maxAmount }) =>
    (f, _key, random) => {
      if (f === "read") return { f, value: null };
      const amount = 1 + Math.floor(random * maxAmount);
      return { f: "add", value: f === "add" ? amount : -amount };
    },
});

/** A workload of set additions, removals and reads. A read returns the whole set as a sorted list. */
export const set: WorkloadKind = createKeyedKind({
  name: "set",
  description: "Clients add elements to the set under each key, remove them, and read the set.",
  fields: {
    elements: wholeNumber(1, 1_000_000)
      .optional()
      .describe(
        "Number of distinct elements. Generated elements range from 1 to this value. If omitted, each addition uses a unique element, and each removal picks one that its client last saw.",
      ),
  },
  forms: {
    read: keyArgument,
    add: addArguments,
    remove: z.tuple([name, z.union([z.number(), z.string()])]).describe("Key and element to remove."),
  },
  mix: { read: 30, add: 60, remove: 10 },
  createGenerator({ elements }, scripted) {
    const largestScripted = largestNumber(scripted);
    return (f, key, random, memory) => {
      if (f === "read") return { f, value: null };
      if (elements !== undefined) return { f, value: 1 + Math.floor(random * elements) };
      return {
        f,
        value: f === "add" ? freshNumber(memory, largestScripted) : seenElement(memory, key, random),
      };
    };
  },
  resultOf: ({ f, value }) => (f === "add" ? [value] : []),
});

/** Picks an element that the client last saw. If there is none, returns 0, which is never generated. */
function seenElement(memory: ClientMemory, key: string, random: number): Value {
  const elements = lastSeen(memory, key);
  if (!Array.isArray(elements) || elements.length === 0) return 0;
  return (elements as readonly Value[])[Math.floor(random * elements.length)]!;
}

/** Returns the largest number in the script. Generated elements start above it to stay unique. */
function largestNumber(scripted: readonly Operation[]): number {
  const numbers = scripted.map(({ value }) => value).filter((value) => typeof value === "number");
  return Math.ceil(numbers.reduce((largest, number) => Math.max(largest, number), 0));
}

const LETTERS = "abcdefghijklmnopqrstuvwxyz";

const positionSchema = wholeNumber(0, 1_000_000);

/**
 * A text editing workload. Clients insert before a position, delete from a position, or read the whole text.
 *
 * Positions refer to the text at the replica that handles the request, and are clamped to its length. A deletion
 * returns the deleted characters.
 */
export const text: WorkloadKind = createKeyedKind({
  name: "text",
  description: "Clients insert into the text under each key, delete from it, and read it.",
  fields: {
    length: wholeNumber(1, 1_000)
      .prefault(3)
      .describe(
        "Number of characters in a generated insertion or deletion. The first client inserts `a`, the second `b`, and so on.",
      ),
  },
  forms: {
    read: keyArgument,
    insert: z
      .tuple([name, positionSchema, z.string().min(1)])
      .describe("Key, zero-based position and text to insert."),
    delete: z
      .tuple([name, positionSchema, wholeNumber(1, 1_000_000)])
      .describe("Key, zero-based position and number of characters to delete."),
  },
  mix: { read: 30, insert: 60, delete: 10 },
  createGenerator:
    ({ length }) =>
    (f, key, random, memory) => {
      if (f === "read") return { f, value: null };
      const position = Math.floor(random * (seenLength(memory, key) + 1));
      const letter = LETTERS[memory.index % LETTERS.length]!;
      return { f, value: [position, f === "insert" ? letter.repeat(length) : length] };
    },
  resultOf: () => null,
});

/**
 * Returns the length of the text stored under `key`, as this client last saw it, or 0 if the client knows no text for
 * that key.
 */
function seenLength(memory: ClientMemory, key: string): number {
  const known = lastSeen(memory, key);
  return typeof known === "string" ? known.length : 0;
}
