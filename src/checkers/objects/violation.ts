import type { ObservedHistory } from "./observed-history.ts";
import { THIN_AIR } from "./observed-history.ts";
import type { Budget } from "../budget.ts";

/** A consistency violation: the operations involved, by index, and the inferred edges between them. */
export interface Violation {
  /** The pattern's name in the literature. */
  readonly pattern: string;
  /** Operations that are sufficient to show the violation. Not necessarily minimal. */
  readonly operations: readonly number[];
  /** Edges other than process order and reads-from. */
  readonly arrows: readonly Arrow[];
  /** Describes the violation in sentences, using `name` to format each operation. */
  explain(name: (operation: number) => string): string;
}

export interface Arrow {
  readonly from: number;
  readonly to: number;
  /** `rw` leads from a read to a write that replaces the value that it returned. */
  readonly kind: "write order" | "rw" | "causal";
}

/**
 * Returns a violation, or undefined if there is none or the budget ran out first. Check `budget.exceeded` to
 * distinguish the two.
 */
export type FindViolation = (history: ObservedHistory, budget: Budget) => Violation | undefined;

/** Finds a read of a value that was never written, or was written only by failed operations. */
export function findThinAir({ reads }: ObservedHistory): Violation | undefined {
  const read = reads.indexOf(THIN_AIR);
  if (read < 0) return undefined;
  return {
    pattern: "ThinAirRead",
    operations: [read],
    arrows: [],
    explain: (name) =>
      `${name(read)} returned a value that was never written, or was written only by failed operations.`,
  };
}
