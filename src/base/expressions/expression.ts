/**
 * The type of an expression's value. Only values of the same type can be compared. `word` is a literal such as `leader`
 * or `n1`, which takes the type of the value that it is compared with.
 */
export type ValueType =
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
 * A parsed and type-checked expression, as plain data. Durations are in microseconds, and rates are per microsecond.
 *
 * @typeParam Target - What a name or function call refers to, as resolved by the expression's `NameScope`.
 */
export type Expression<Target> =
  | { readonly kind: "literal"; readonly type: ValueType; readonly value: boolean | number | string | null }
  | Reference<Target>
  | ExpressionOperation<Target>;

/** A name or a function call. */
export interface Reference<Target> {
  readonly kind: "reference";
  readonly type: ValueType;
  readonly target: Target;
}

export type ExpressionOperation<Target> =
  | { readonly kind: "not" | "negate"; readonly type: ValueType; readonly of: Expression<Target> }
  | {
      readonly kind: "binary";
      readonly type: ValueType;
      readonly operator: Operator;
      readonly left: Expression<Target>;
      readonly right: Expression<Target>;
      /** The source text. Set only for comparisons. */
      readonly text?: string;
    };

/**
 * Returns what each name and function call in an expression was resolved to during parsing (`Reference.target`), from
 * left to right.
 */
export function referencesIn<Target>(expression: Expression<Target>): Target[] {
  switch (expression.kind) {
    case "literal":
      return [];
    case "reference":
      return [expression.target];
    case "not":
    case "negate":
      return referencesIn(expression.of);
    case "binary":
      return [...referencesIn(expression.left), ...referencesIn(expression.right)];
  }
}

/** Returns the value of a numeric literal, or undefined for any other expression. */
export function literalNumber(expression: Expression<unknown>): number | undefined {
  return expression.kind === "literal" && typeof expression.value === "number" ? expression.value : undefined;
}
