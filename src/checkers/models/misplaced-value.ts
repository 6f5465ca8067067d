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
      problem: `a ${f} takes no value, and the object is named by \`key\``,
      accepted: ["null"],
    };
  if (type === "ok" && kind.isWrite && input === null && output !== null)
    return {
      part: "output",
      problem: `this ${f} was invoked with nothing, and it does not end with a value`,
      accepted: ["the written value in the invocation", "null"],
    };
  if (f !== "cas" || (Array.isArray(input) && input.length === 2)) return undefined;
  return {
    part: "input",
    problem: "a cas takes a pair of expected and new value",
    accepted: ["[expected, new]"],
  };
}
