import type { MetricRequest } from "../metrics/metric-request.ts";

/**
 * The type of an expression's value. Only values of the same kind can be compared. `word` is a literal such as `leader`
 * or `n1`, which takes the kind of the value that it is compared with.
 */
export type Kind =
  | "boolean"
  | "verdict"
  | "number"
  | "duration"
  | "rate"
  | "node"
  | "role"
  | "outcome"
  | "value"
  | "word";

export type Operator = "or" | "and" | "==" | "!=" | "<" | "<=" | ">" | ">=" | "+" | "-" | "*" | "/";

/**
 * A parsed and type-checked claim expression, as plain data. Durations are in microseconds, and rates are per
 * microsecond.
 */
export type Expression =
  | { readonly is: "literal"; readonly kind: Kind; readonly value: boolean | number | string | null }
  | { readonly is: "call"; readonly kind: Kind; readonly call: Call }
  | { readonly is: "not" | "negate"; readonly kind: Kind; readonly of: Expression }
  | {
      readonly is: "binary";
      readonly kind: Kind;
      readonly operator: Operator;
      readonly left: Expression;
      readonly right: Expression;
      /** The source text. Set only for comparisons. */
      readonly text?: string;
    };

/** A call to a claim function, which queries the result of the run. */
export interface Call {
  readonly name: string;
  /** The source text, for reporting the call's result. */
  readonly text: string;
  readonly args: readonly string[];
  /** The `at`, `from` and `to` arguments, in microseconds. */
  readonly times: Readonly<Partial<Record<TimeName, number>>>;
  /** Set only for `metric(…)`. */
  readonly metric?: MetricRequest;
}

export type TimeName = "at" | "from" | "to";
