import { toCanonicalJson, type Operation } from "../../history/index.ts";
import type { ModelMismatch } from "../model.ts";

/**
 * Reports a register or key-value operation whose value is recorded in the wrong field:
 *
 * - A read that is invoked with a value. That value is usually a misplaced key. It is accepted if it equals the result,
 *   because a recorder may write the result into both entries.
 * - A write with a value only in its completion. This is ambiguous, because that could be the previous value.
 * - A cas whose input is not a pair.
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
