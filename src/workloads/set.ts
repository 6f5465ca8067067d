import * as z from "zod";
import { wholeNumber, type Operation } from "../runtime/index.ts";
import type { Value } from "../history/index.ts";
import { addArguments } from "./add-arguments.ts";
import { createKeyedKind } from "./keyed-kind.ts";
import { keyArgument, name } from "./workload-fields.ts";
import type { WorkloadKind } from "./workload-kind.ts";
import { freshNumber, type ClientMemory } from "./workload.ts";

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
function seenElement({ seen }: ClientMemory, key: string, random: number): Value {
  const elements = seen.get(key);
  if (!Array.isArray(elements) || elements.length === 0) return 0;
  return (elements as readonly Value[])[Math.floor(random * elements.length)]!;
}

/** Returns the largest number in the script. Generated elements start above it to stay unique. */
function largestNumber(scripted: readonly Operation[]): number {
  const numbers = scripted.map(({ value }) => value).filter((value) => typeof value === "number");
  return Math.ceil(numbers.reduce((largest, number) => Math.max(largest, number), 0));
}
