import type { Condition } from "./condition.ts";
import type { ValueRange } from "./range.ts";

/** The parameters of a threshold search. */
export interface ThresholdPlan {
  /** The parameter name or scenario path to vary. */
  readonly parameter: string;
  readonly range: ValueRange;
  /** Whether the parameter takes only integers. */
  readonly isInteger: boolean;
  readonly condition: Condition;
  /** The probability that the condition holds at the threshold, in (0, 1). */
  readonly probability: number;
  readonly confidence: number;
  /** The maximum half-width of the interval, relative to the threshold. */
  readonly precision: number;
  readonly maxRuns: number;
}
