import { observedValue } from "../sweep/cell.ts";
import type { SweepRow } from "../sweep/sweep.ts";

/** What has to hold: an expression as claims have it, or a metric that is 1 or 0. */
export type Condition =
  | { readonly kind: "expression"; readonly text: string }
  | { readonly kind: "metric"; readonly text: string };

/** A metric's name has none of the signs that an expression needs to ask anything. */
export function readCondition(text: string): Condition {
  const trimmed = text.trim();
  return { kind: /[()<>=!]/.test(trimmed) ? "expression" : "metric", text: trimmed };
}

/** The column of the condition where it is a claim. */
const SAY = "holds";

/** Settings with which a run measures the condition and nothing else: runs that only count are several times as fast. */
export function conditionSettings({ kind, text }: Condition): (readonly [path: string, value: string])[] {
  const isClaim = kind === "expression";
  return [
    ["checks", "[]"],
    ["metrics", isClaim ? "[]" : JSON.stringify([text])],
    ["claims", isClaim ? JSON.stringify([{ description: SAY, expect: text }]) : "[]"],
  ];
}

/** For `findSettingConflicts`: the paths that `conditionSettings` replaces. */
export const RESERVED_BY_CONDITION = Object.fromEntries(
  ["checks", "metrics", "claims"].map((path) => [path, "the runs evaluate only the condition of the search"]),
);

/** Returns whether the condition held; undefined if the run stopped early, the claim is unknown, or the metric is neither 1 nor 0. */
export function hasHeld({ kind, text }: Condition, row: SweepRow): boolean | undefined {
  const value = observedValue(
    row,
    kind === "expression" ? { kind: "claim", name: SAY } : { kind: "metric", name: text },
  );
  return value === 1 ? true : value === 0 ? false : undefined;
}
