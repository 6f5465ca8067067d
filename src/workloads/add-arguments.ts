import * as z from "zod";
import { name } from "./workload-fields.ts";

/**
 * Schema for the arguments of the `add` operation. The set and counter workloads share it, because an operation in the
 * scenario's `faults` list is identified only by its name.
 */
export const addArguments = z
  .tuple([name, z.union([z.number(), z.string()])])
  .describe("Key, and the element to add to a set or the amount to add to a counter.");
