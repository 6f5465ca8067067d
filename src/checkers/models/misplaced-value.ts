import { toCanonicalJson, type Operation } from "../../history/index.ts";
import type { ModelMismatch } from "../model.ts";

/**
 * Detects misplaced values in a register or key-value operation. A read that is invoked with a value usually has the
 * key there by mistake, but it is accepted if the recorder wrote the result into both entries. A write with a value
 * only in its completion is ambiguous, because that could be the previous value.
 */
export function findMisplacedValue(
  { f, type, input, output }: Operation,
  kind: { readonly isRead: boolean; readonly isWrite: boolean },
): ModelMismatch | undefined {
  if (type === "ok" && kind.isRead && input !== null && toCanonicalJson(input) !== toCanonicalJson(output))
    return {
      part: "input",
      problem: `a ${f} takes no value (use \`key\` to name the object), so its input must be null`,
      accepted: ["null"],
    };
  if (type === "ok" && kind.isWrite && input === null && output !== null)
    return {
      part: "output",
      problem: `this ${f} was invoked without a value, so it must complete with null`,
      accepted: ["the written value in the invocation", "null"],
    };
  if (f !== "cas" || (Array.isArray(input) && input.length === 2)) return undefined;
  return {
    part: "input",
    problem: "a cas takes a pair of expected and new value",
    accepted: ["[expected, new]"],
  };
}
