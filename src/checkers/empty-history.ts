import { isObservedMismatch, type Operation } from "../history/index.ts";
import type { LevelResult } from "./level-result.ts";

/**
 * Returns an `unknown` result if the history contains nothing to check, or undefined if at least one operation observed
 * a result.
 */
export function checkEmptyHistory(operations: readonly Operation[]): LevelResult | undefined {
  if (operations.some((operation) => operation.type === "ok" || isObservedMismatch(operation)))
    return undefined;
  const [failed, unknown] = ["fail", "info"].map(
    (type) => operations.filter((one) => one.type === type).length,
  );
  const found =
    operations.length === 0
      ? "the history has no operations"
      : `no operation succeeded (${failed} failed, the outcome of ${unknown} is unknown)`;
  return { verdict: "unknown", why: `There is nothing to check: ${found}.` };
}
