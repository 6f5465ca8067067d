import { identifier, NAME } from "../runtime/index.ts";
import * as z from "zod";
import { ok, type QuantityError, type Result } from "../base/index.ts";
import type { KeyPattern } from "./key-distribution.ts";

export { identifier as name, NAME };

/**
 * Schema for the argument of an operation that takes only a key. All workload kinds must use this one schema, because
 * an operation in the scenario's `faults` list gives only its name, such as `read`, and not its workload kind.
 */
export const keyArgument = identifier.describe("Key to operate on.");

const MAX_ALPHA = 10;
const KEY_PATTERNS = ["uniform", "zipf(0.99)", "sequential"];

/** The schema of a key distribution, such as `uniform` or `zipf(0.99)`. */
export const keyDistributionSchema = z
  .string()
  .transform((text, context): KeyPattern => {
    const parsed = parseKeyDistribution(text.trim());
    if (parsed.ok) return parsed.value;
    const params = { found: JSON.stringify(text), accepted: parsed.error.accepted };
    context.addIssue({ code: "custom", message: parsed.error.problem, params });
    return z.NEVER;
  })
  .meta({ title: "a key distribution", forms: KEY_PATTERNS });

function parseKeyDistribution(text: string): Result<KeyPattern, QuantityError> {
  if (text === "uniform" || text === "sequential") return ok({ kind: text });
  const match = /^zipf\(\s*(\d*\.?\d+)\s*\)$/.exec(text);
  const alpha = match === null ? Number.NaN : Number(match[1]);
  if (alpha >= 0 && alpha <= MAX_ALPHA) return ok({ kind: "zipf", alpha });
  const problem =
    match === null
      ? `"${text}" is not a key distribution`
      : `the exponent ${match[1]} must be from 0 to ${MAX_ALPHA}`;
  return { ok: false, error: { problem, accepted: KEY_PATTERNS } };
}

/**
 * Schema for the arguments of the `add` operation, for both the set and the counter workload.
 *
 * An entry in the scenario's `faults` list can make a client issue an operation, such as `{ add: [x, 1] }`. The entry
 * does not state the workload kind, so its schema is chosen by the operation's name alone. There can therefore be only
 * one schema for `add`.
 */
export const addArguments = z
  .tuple([identifier, z.union([z.number(), z.string()])])
  .describe("Key, and the element to add to a set or the amount to add to a counter.");
