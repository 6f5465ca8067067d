import {
  err,
  nearestName,
  ok,
  type Expression,
  type ExpressionOperation,
  type Operator,
  type Result,
  type ValueType,
} from "../../base/index.ts";
import type { TextDiagnostic } from "../parse/diagnostic.ts";
import { tokenize, type CallToken, type Lexicon, type Token } from "./tokens.ts";

/**
 * Defines the names, functions and result type that are allowed in one kind of expression, such as a claim or a
 * search's cost. `resolveName` and `resolveCall` reject invalid input by throwing a `parseError`.
 */
export interface NameScope<Target> extends Lexicon {
  readonly result: "boolean" | "number";
  /** Valid expressions, for error messages. */
  readonly examples: readonly string[];
  /**
   * Resolves the name of a numeric variable. Required if `names` lists the variables. It is also called for a name that
   * is not in that list, and must then throw a `parseError`.
   */
  readonly resolveName?: (token: Token) => Target;
  readonly resolveCall?: (token: CallToken) => { readonly type: ValueType; readonly target: Target };
  /**
   * Returns the bare words that are valid for a type of value, such as the node names for the type `node`. Returns
   * undefined if any word is valid.
   */
  readonly valuesOf?: (type: ValueType) => readonly string[] | undefined;
  /**
   * Returns an error message if an arithmetic operation is not allowed in this kind of expression. Nested operations
   * are validated from the inside out: in `(a + b) * c`, the sum comes first.
   */
  readonly validateArithmetic?: (operation: ExpressionOperation<Target>) => string | undefined;
}

const MAX_LENGTH = 1000;
const MAX_DEPTH = 40;

/**
 * Parses an expression (see docs/expressions.md):
 *
 *     expression = comparison { ("and" | "or") comparison } | "not" expression
 *     comparison = sum [ ("==" | "!=" | "<" | "<=" | ">" | ">=") sum ]
 *     sum        = product { ("+" | "-") product }
 *     product    = factor { ("*" | "/") factor }
 *     factor     = number | word | "text" | name | name(…) | "(" expression ")" | "-" factor
 *
 * `and` binds more tightly than `or`. The parser also checks types, so a duration cannot be compared with a count.
 */
export function parseExpression<Target>(
  source: string,
  scope: NameScope<Target>,
): Result<Expression<Target>, TextDiagnostic> {
  if (source.length > MAX_LENGTH) {
    return err({ problem: `a ${scope.noun} must have at most ${MAX_LENGTH} characters`, offset: 0 });
  }
  const tokens = tokenize(source, scope);
  if (!tokens.ok) return tokens;
  try {
    const parser = new Parser(source, tokens.value, scope);
    return ok(parser.parse());
  } catch (error) {
    if (error instanceof ParseError) return err(error.details);
    throw error;
  }
}

/** Thrown within the parser at the first syntax or type error. */
class ParseError extends Error {
  readonly details: TextDiagnostic;
  constructor(details: TextDiagnostic) {
    super(details.problem);
    this.details = details;
  }
}

const COMPARISONS: readonly string[] = ["==", "!=", "<", "<=", ">", ">="];
const NUMERIC: readonly ValueType[] = ["number", "duration", "rate"];

class Parser<Target> {
  readonly #source: string;
  readonly #tokens: readonly Token[];
  readonly #scope: NameScope<Target>;
  #at = 0;
  #depth = 0;

  constructor(source: string, tokens: readonly Token[], scope: NameScope<Target>) {
    this.#source = source;
    this.#tokens = tokens;
    this.#scope = scope;
  }

  parse(): Expression<Target> {
    const start = this.#peek();
    const expression = this.#or();
    const rest = this.#peek();
    if (rest.kind !== "end")
      throw parseError(`"${rest.text}" is not expected here`, rest, [
        "and",
        "or",
        ...(COMPARISONS.some((one) => one === rest.text) ? [] : COMPARISONS),
        "+",
        "-",
        "*",
        "/",
      ]);
    const { noun, result, examples } = this.#scope;
    if (expression.type !== result) {
      const expected =
        result === "boolean"
          ? "a condition that is true or false"
          : `a number, but found a ${expression.type}`;
      throw parseError(`a ${noun} must be ${expected}`, start, examples);
    }
    return expression;
  }

  #or(): Expression<Target> {
    return this.#chain(["or"], () => this.#chain(["and"], () => this.#not()));
  }

  #chain(words: readonly string[], next: () => Expression<Target>): Expression<Target> {
    let start = this.#peek();
    let left = next();
    while (this.#peek().kind === "word" && words.includes(this.#peek().text)) {
      const operator = this.#next().text as Operator;
      requireBoolean(left, start);
      start = this.#peek();
      const right = next();
      requireBoolean(right, start);
      left = { kind: "binary", type: "boolean", operator, left, right };
    }
    return left;
  }

  #not(): Expression<Target> {
    if (this.#peek().kind !== "word" || this.#peek().text !== "not") return this.#comparison();
    this.#next();
    const start = this.#peek();
    const of = this.#nested(() => this.#not());
    requireBoolean(of, start);
    return { kind: "not", type: "boolean", of };
  }

  #comparison(): Expression<Target> {
    const start = this.#peek();
    const left = this.#sum();
    const operator = this.#peek();
    if (!COMPARISONS.includes(operator.text)) return left;
    this.#next();
    const rightStart = this.#peek();
    const right = this.#sum();
    const sides = this.#matchKinds(left, right, start, rightStart, operator);
    const text = this.#source.slice(start.offset, this.#peek().offset).trim();
    return { kind: "binary", type: "boolean", operator: operator.text as Operator, ...sides, text };
  }

  #sum(): Expression<Target> {
    return this.#arithmetic(["+", "-"], () => this.#arithmetic(["*", "/"], () => this.#factor()));
  }

  #arithmetic(operators: readonly string[], next: () => Expression<Target>): Expression<Target> {
    let left = next();
    while (this.#peek().kind === "symbol" && operators.includes(this.#peek().text)) {
      const token = this.#next();
      const right = next();
      const operator = token.text as Operator;
      const type = typeOfArithmetic(operator, left.type, right.type);
      if (type === undefined)
        throw parseError(`a ${left.type} and a ${right.type} cannot be combined with ${operator}`, token, []);
      left = this.#restrict({ kind: "binary", type, operator, left, right }, token);
    }
    return left;
  }

  #factor(): Expression<Target> {
    const token = this.#next();
    if (token.kind === "number") return { kind: "literal", type: token.type, value: token.value };
    if (token.kind === "text") return { kind: "literal", type: "word", value: token.value };
    if (token.kind === "call") return this.#call(token);
    if (token.kind === "name") return this.#name(token);
    if (token.kind === "word") return wordLiteral(token.text);
    if (token.text === "-") {
      const of = this.#nested(() => this.#factor());
      if (!NUMERIC.includes(of.type)) throw parseError("only numbers can be negated", token, []);
      return this.#restrict({ kind: "negate", type: of.type, of }, token);
    }
    if (token.text !== "(")
      throw parseError(
        token.kind === "end"
          ? `unexpected end of the ${this.#scope.noun}`
          : `"${token.text}" is not expected here`,
        token,
        ["a number", this.#scope.names === undefined ? "a function" : "a name", "("],
      );
    const inner = this.#nested(() => this.#or());
    const close = this.#next();
    if (close.text !== ")") throw parseError("the parenthesis is not closed", close, [")"]);
    return inner;
  }

  #name(token: Token): Expression<Target> {
    const { names = [], resolveName } = this.#scope;
    const parts = token.text.split("-");
    if (
      !names.includes(token.text) &&
      parts.length > 1 &&
      parts.every((part) => names.includes(part) || /^[\d.]+$/.test(part))
    )
      throw parseError(
        `unknown name "${token.text}"; subtraction requires spaces around "-"`,
        token,
        [],
        token.text,
        parts.join(" - "),
      );
    return { kind: "reference", type: "number", target: resolveName!(token) };
  }

  #call(token: CallToken): Expression<Target> {
    const { noun, examples, resolveCall } = this.#scope;
    if (resolveCall === undefined)
      throw parseError(`a ${noun} cannot call a function, but found "${token.text}"`, token, examples);
    return { kind: "reference", ...resolveCall(token) };
  }

  /**
   * Returns an arithmetic operation unchanged, or throws a parse error if this kind of expression does not allow it
   * (see `NameScope.validateArithmetic`).
   */
  #restrict(operation: ExpressionOperation<Target>, operator: Token): ExpressionOperation<Target> {
    const problem = this.#scope.validateArithmetic?.(operation);
    if (problem !== undefined) throw parseError(problem, operator, this.#scope.examples);
    return operation;
  }

  /**
   * Checks that the operands of a comparison have compatible types. A bare word takes the type of the other operand if
   * it is a valid value of that type. For example, `n1` is a node in `leader() == n1`.
   */
  #matchKinds(
    left: Expression<Target>,
    right: Expression<Target>,
    start: Token,
    rightStart: Token,
    operator: Token,
  ): { left: Expression<Target>; right: Expression<Target> } {
    const type = left.type === "word" ? right.type : left.type;
    const isOrdered = !["==", "!="].includes(operator.text);
    if (isOrdered && !NUMERIC.includes(type)) {
      throw parseError(`a ${type} can only be compared for equality`, operator, ["==", "!="]);
    }
    if (left.type === "word") return { left: this.#asType(left, type, start), right };
    if (right.type === "word") return { left, right: this.#asType(right, type, rightStart) };
    const isValue = [left.type, right.type].includes("value") && [left.type, right.type].includes("number");
    if (left.type !== right.type && !isValue) {
      throw parseError(`cannot compare a ${left.type} with a ${right.type}`, operator, [
        exampleOf(left.type),
      ]);
    }
    return { left, right };
  }

  #asType(word: Expression<Target>, type: ValueType, location: Token): Expression<Target> {
    if (word.kind !== "literal" || word.value === null || type === "word") return word;
    const accepted =
      NUMERIC.includes(type) || type === "boolean" ? [exampleOf(type)] : this.#scope.valuesOf?.(type);
    if (accepted === undefined) return { ...word, type };
    if (accepted.includes(String(word.value)))
      return { ...word, type, value: word.value === "none" ? null : word.value };
    throw parseError(`"${String(word.value)}" is not a ${type}`, location, accepted, String(word.value));
  }

  #nested<T>(read: () => T): T {
    if (++this.#depth > MAX_DEPTH)
      throw parseError(`the ${this.#scope.noun} is nested too deeply`, this.#peek(), []);
    const result = read();
    this.#depth--;
    return result;
  }

  #peek(): Token {
    return this.#tokens[this.#at]!;
  }

  #next(): Token {
    const token = this.#tokens[this.#at]!;
    if (token.kind !== "end") this.#at++;
    return token;
  }
}

function wordLiteral(word: string): Expression<never> {
  if (word === "true" || word === "false")
    return { kind: "literal", type: "boolean", value: word === "true" };
  return { kind: "literal", type: "word", value: word === "none" ? null : word };
}

function requireBoolean(expression: Expression<unknown>, location: Token): void {
  if (expression.type !== "boolean")
    throw parseError(`expected a condition, but found a ${expression.type}`, location, [
      "a comparison, such as … == valid",
    ]);
}

function typeOfArithmetic(operator: Operator, left: ValueType, right: ValueType): ValueType | undefined {
  if (!NUMERIC.includes(left) || !NUMERIC.includes(right)) return undefined;
  if (operator === "+" || operator === "-") return left === right ? left : undefined;
  if (right === "number") return left;
  if (operator === "*") return left === "number" ? right : undefined;
  return left === right ? "number" : undefined;
}

function exampleOf(type: ValueType): string {
  if (type === "duration") return "a duration, such as 50ms";
  if (type === "rate") return "a rate, such as 20/s";
  if (type === "boolean") return "true or false";
  return `a ${type}`;
}

/**
 * Creates the error to throw while parsing. The error suggests `suggestion` if it is set, and otherwise the name in
 * `accepted` that is most similar to `found`.
 */
export function parseError(
  problem: string,
  { offset }: Pick<Token, "offset">,
  accepted: readonly string[],
  found?: string,
  suggestion?: string,
): ParseError {
  const nearest = suggestion ?? (found === undefined ? undefined : nearestName(found, accepted));
  return new ParseError({
    problem,
    offset,
    ...(found === undefined ? {} : { found }),
    ...(suggestion === undefined ? {} : { nearest: suggestion }),
    accepted:
      nearest === undefined || accepted.length <= 20
        ? accepted
        : [nearest, ...accepted.filter((name) => name !== nearest)].slice(0, 20),
  });
}
