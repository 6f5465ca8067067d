import * as z from "zod";
import { name } from "./workload-fields.ts";

/**
 * The argument of `add`. Sets and counters share one schema, because a fault plan identifies operations only by name.
 */
export const addArguments = z
  .tuple([name, z.union([z.number(), z.string()])])
  .describe("Key, and the element to add to a set or the amount to add to a counter.");
