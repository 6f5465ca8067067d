import { observedValue } from "../sweep/cell.ts";
import type { SweepRow } from "../sweep/sweep.ts";

/** A search condition: a claim expression or a boolean metric. */
export type Condition =
  | { readonly kind: "expression"; readonly text: string }
  | { readonly kind: "metric"; readonly text: string };

/**
 * Determines whether a search condition is an expression, such as `metric(latency p99) < 50`, or the name of a boolean
 * metric, such as `recovered`. It is an expression if it contains parentheses or a comparison operator, which no metric
 * name does.
 */
export function parseSearchCondition(text: string): Condition {
  const trimmed = text.trim();
  return { kind: /[()<>=!]/.test(trimmed) ? "expression" : "metric", text: trimmed };
}

/** A search adds its condition to the scenario as a claim with this name, and looks up each run's verdict by it. */
const CLAIM_NAME = "holds";

/**
 * Returns the scenario overrides for a search such as `threshold` or `optimize`. They remove all checks, metrics and
 * claims, so that each run evaluates only the given condition. Without checks, a run need not record its history, which
 * makes it several times faster.
 */
export function conditionSettings({ kind, text }: Condition): (readonly [path: string, value: string])[] {
  const isClaim = kind === "expression";
  return [
    ["checks", "[]"],
    ["metrics", isClaim ? "[]" : JSON.stringify([text])],
    ["claims", isClaim ? JSON.stringify([{ description: CLAIM_NAME, expect: text }]) : "[]"],
  ];
}

/**
 * The scenario fields that the user cannot override with `--set` during a search, each with the reason to show in the
 * error. The search overwrites these fields so that its runs evaluate only the search condition.
 */
export const RESERVED_BY_CONDITION = Object.fromEntries(
  ["checks", "metrics", "claims"].map((path) => [path, "the runs evaluate only the condition of the search"]),
);

/**
 * Returns whether a search's condition held in one run. An expression is evaluated as a claim of the scenario, and a
 * boolean metric is 1 for true and 0 for false. Returns undefined if the run stopped early or gave no such verdict.
 */
export function isSatisfied({ kind, text }: Condition, row: SweepRow): boolean | undefined {
  const value = observedValue(
    row,
    kind === "expression" ? { kind: "claim", name: CLAIM_NAME } : { kind: "metric", name: text },
  );
  return value === 1 ? true : value === 0 ? false : undefined;
}
