import type { Condition } from "./condition.ts";
import type { ValueRange } from "./range.ts";

/** What is searched for, and how precisely. */
export interface BoundaryPlan {
  /** The parameter or document path that varies. */
  readonly parameter: string;
  readonly range: ValueRange;
  /** True for a parameter that takes whole numbers only. */
  readonly isWhole: boolean;
  readonly condition: Condition;
  /** The share of runs in which it holds at the boundary. 0 < share < 1. */
  readonly share: number;
  readonly confidence: number;
  /** The largest half-width of the interval, relative to the boundary. */
  readonly precision: number;
  readonly mostRuns: number;
}
