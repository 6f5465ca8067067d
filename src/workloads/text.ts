import * as z from "zod";
import { wholeNumber } from "../runtime/index.ts";
import { createKeyedKind } from "./keyed-kind.ts";
import { keyArgument, name } from "./workload-fields.ts";
import type { WorkloadKind } from "./workload-kind.ts";
import type { ClientMemory } from "./workload.ts";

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

/** Returns the length of the text that the client last saw. */
function seenLength({ seen }: ClientMemory, key: string): number {
  const known = seen.get(key);
  return typeof known === "string" ? known.length : 0;
}
