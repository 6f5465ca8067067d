import { observedValue } from "../sweep/cell.ts";
import type { SweepRow } from "../sweep/sweep.ts";

/** A search condition: a claim expression or a boolean metric. */
export type Condition =
  | { readonly kind: "expression"; readonly text: string }
  | { readonly kind: "metric"; readonly text: string };

/** Classifies a condition. Every expression contains parentheses or a comparison operator, and no metric name does. */
export function parseSearchCondition(text: string): Condition {
  const trimmed = text.trim();
  return { kind: /[()<>=!]/.test(trimmed) ? "expression" : "metric", text: trimmed };
}

/** The description, and therefore the column name, of the claim that represents the condition. */
const CLAIM_NAME = "holds";

/**
 * Returns settings with which a run measures only the condition. Runs that record no history are several times faster.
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
 * The scenario paths that `--set` must not change, because `conditionSettings` replaces them. See
 * `findSettingConflicts`.
 */
export const RESERVED_BY_CONDITION = Object.fromEntries(
  ["checks", "metrics", "claims"].map((path) => [path, "the runs evaluate only the condition of the search"]),
);

/**
 * Returns whether the condition held, or undefined if the run stopped early, the claim is unknown, or the metric is
 * neither 1 nor 0.
 */
export function isSatisfied({ kind, text }: Condition, row: SweepRow): boolean | undefined {
  const value = observedValue(
    row,
    kind === "expression" ? { kind: "claim", name: CLAIM_NAME } : { kind: "metric", name: text },
  );
  return value === 1 ? true : value === 0 ? false : undefined;
}
