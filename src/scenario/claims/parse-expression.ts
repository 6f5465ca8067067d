import { err, nearestName, ok, parseDuration, type Result } from "../../base/index.ts";
import { parseMetric, validateTimeSpan } from "../metrics/metric-request.ts";
import type { TextDiagnostic } from "../parse/diagnostic.ts";
import type { Call, Expression, Kind, Operator, TimeName } from "./expression.ts";
import { acceptedArguments, claimFunctions, type ArgumentKind, type KnownNames } from "./functions.ts";
import { tokenize, type Token } from "./tokens.ts";

const MAX_LENGTH = 1000;
const MAX_DEPTH = 40;

/**
 * Parses a claim expression:
 *
 *     claim      = comparison { ("and" | "or") comparison } | "not" claim
 *     comparison = sum [ ("==" | "!=" | "<" | "<=" | ">" | ">=") sum ]
 *     sum        = product { ("+" | "-") product }
 *     product    = factor { ("*" | "/") factor }
 *     factor     = number | word | "text" | name(…) | "(" claim ")" | "-" factor
 *
 * `and` binds more tightly than `or`. The parser also checks kinds, so a duration cannot be compared with a count.
 */
export function parseExpression(source: string, known: KnownNames): Result<Expression, TextDiagnostic> {
  if (source.length > MAX_LENGTH) {
    return err({ problem: `a claim must have at most ${MAX_LENGTH} characters`, offset: 0 });
  }
  const tokens = tokenize(source);
  if (!tokens.ok) return tokens;
  try {
    const parser = new Parser(source, tokens.value, known);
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
const NUMERIC: readonly Kind[] = ["number", "duration", "rate"];
const VALUES_BY_KIND: Readonly<Partial<Record<Kind, readonly string[]>>> = {
  verdict: ["valid", "invalid", "unknown", "inapplicable"],
  outcome: ["ok", "fail", "info", "none"],
};

class Parser {
  readonly #source: string;
  readonly #tokens: readonly Token[];
  readonly #known: KnownNames;
  #at = 0;
  #depth = 0;

  constructor(source: string, tokens: readonly Token[], known: KnownNames) {
    this.#source = source;
    this.#tokens = tokens;
    this.#known = known;
  }

  parse(): Expression {
    const start = this.#peek();
    const expression = this.#or();
    const rest = this.#peek();
    if (rest.is !== "end")
      throw parseError(`"${rest.text}" is not expected here`, rest, [
        "and",
        "or",
        ...COMPARISONS,
        "+",
        "-",
        "*",
        "/",
      ]);
    if (expression.kind !== "boolean") {
      throw parseError("a claim must be a condition that is true or false", start, [
        "check(linearizable) == valid",
        "metric(max-term) <= 3",
      ]);
    }
    return expression;
  }

  #or(): Expression {
    return this.#chain(["or"], () => this.#chain(["and"], () => this.#not()));
  }

  #chain(words: readonly string[], next: () => Expression): Expression {
    let start = this.#peek();
    let left = next();
    while (words.includes(this.#peek().text)) {
      const operator = this.#next().text as Operator;
      requireBoolean(left, start);
      start = this.#peek();
      const right = next();
      requireBoolean(right, start);
      left = { is: "binary", kind: "boolean", operator, left, right };
    }
    return left;
  }

  #not(): Expression {
    if (this.#peek().text !== "not") return this.#comparison();
    this.#next();
    const start = this.#peek();
    const of = this.#deeper(() => this.#not());
    requireBoolean(of, start);
    return { is: "not", kind: "boolean", of };
  }

  #comparison(): Expression {
    const start = this.#peek();
    const left = this.#sum();
    const operator = this.#peek();
    if (!COMPARISONS.includes(operator.text)) return left;
    this.#next();
    const rightStart = this.#peek();
    const right = this.#sum();
    const sides = this.#matchKinds(left, right, start, rightStart, operator);
    const text = this.#source.slice(start.offset, this.#peek().offset).trim();
    return { is: "binary", kind: "boolean", operator: operator.text as Operator, ...sides, text };
  }

  #sum(): Expression {
    return this.#arithmetic(["+", "-"], () => this.#arithmetic(["*", "/"], () => this.#factor()));
  }

  #arithmetic(operators: readonly string[], next: () => Expression): Expression {
    let left = next();
    while (this.#peek().is === "symbol" && operators.includes(this.#peek().text)) {
      const token = this.#next();
      const right = next();
      const operator = token.text as Operator;
      const kind = kindOfArithmetic(operator, left.kind, right.kind);
      if (kind === undefined)
        throw parseError(`a ${left.kind} and a ${right.kind} cannot be combined with ${operator}`, token, []);
      left = { is: "binary", kind, operator, left, right };
    }
    return left;
  }

  #factor(): Expression {
    const token = this.#next();
    if (token.is === "number") return { is: "literal", kind: token.kind, value: token.value };
    if (token.is === "text") return { is: "literal", kind: "word", value: token.value };
    if (token.is === "call") return this.#call(token);
    if (token.is === "word") return wordLiteral(token.text);
    if (token.text === "-") {
      const of = this.#deeper(() => this.#factor());
      if (!NUMERIC.includes(of.kind)) throw parseError("only numbers can be negated", token, []);
      return { is: "negate", kind: of.kind, of };
    }
    if (token.text !== "(")
      throw parseError(
        token.is === "end" ? "unexpected end of the claim" : `"${token.text}" is not expected here`,
        token,
        ["a number", "a function", "("],
      );
    const inside = this.#deeper(() => this.#or());
    const close = this.#next();
    if (close.text !== ")") throw parseError("the parenthesis is not closed", close, [")"]);
    return inside;
  }

  #call(token: Extract<Token, { is: "call" }>): Expression {
    const claimFunction = Object.hasOwn(claimFunctions, token.name) ? claimFunctions[token.name] : undefined;
    if (claimFunction === undefined) {
      throw parseError(`unknown function "${token.name}"`, token, Object.keys(claimFunctions), token.name);
    }
    const { needsRole } = claimFunction;
    if (needsRole !== undefined && !this.#known.roles.some(needsRole))
      throw parseError(`${token.name} requires a program whose nodes have roles`, token, []);
    const call =
      token.name === "metric"
        ? this.#metric(token)
        : this.#arguments(token, claimFunction.args, claimFunction.times);
    return {
      is: "call",
      kind: claimFunction.kindOf(call.args),
      call: { name: token.name, text: token.text, ...call },
    };
  }

  /**
   * Parses a metric request with the syntax of the scenario's `metrics`. `client=c1, from=2s` is equivalent to
   * `of c1 from 2s`.
   */
  #metric(token: Extract<Token, { is: "call" }>): Pick<Call, "args" | "times" | "metric"> {
    const text = withClauses(token);
    if (/^\s*((of|from|to|number)\b|$)/.test(text))
      throw parseError("metric requires a metric name", token, [claimFunctions["metric"]!.form]);
    const request = parseMetric(text, this.#known);
    if (!request.ok) {
      const { problem, offset, accepted = [], found, nearest } = request.error;
      throw parseError(problem, { offset: token.insideOffset + offset }, accepted, found, nearest);
    }
    return { args: [request.value.name], times: {}, metric: request.value };
  }

  #arguments(
    token: Extract<Token, { is: "call" }>,
    kinds: readonly ArgumentKind[],
    timeNames: readonly TimeName[],
  ): Pick<Call, "args" | "times"> {
    const args: string[] = [];
    const times: Partial<Record<TimeName, number>> = {};
    let offset = token.insideOffset;
    const parts = token.inside.trim() === "" ? [] : token.inside.split(",");
    for (const part of parts) {
      const location = {
        ...token,
        offset: offset + (part.length - part.trimStart().length),
        text: part.trim(),
      };
      const named = /^\s*(\w+)\s*=\s*(.*?)\s*$/.exec(part);
      if (named !== null && Object.hasOwn(times, named[1]!))
        throw parseError(`"${named[1]}" is given twice`, location, []);
      if (named !== null)
        times[this.#timeName(named[1]!, location, timeNames)] = parseTime(named[2]!, location);
      else
        args.push(this.#argument(part.trim().replace(/^(["'])(.*)\1$/, "$2"), kinds[args.length], location));
      offset += part.length + 1;
    }
    const outside = validateTimes(times, this.#known.untilUs);
    if (outside !== undefined) throw parseError(outside, token, []);
    // As in a metric, a span that ends with the run includes its last instant.
    if (times.to === this.#known.untilUs) times.to++;
    if (args.length < kinds.length)
      throw parseError(
        `${token.name} requires ${kinds.length === 1 ? `a ${kinds[0]}` : kinds.join(" and ")}`,
        token,
        [claimFunctions[token.name]!.form],
      );
    return { args, times };
  }

  #timeName(name: string, location: Token, accepted: readonly TimeName[]): TimeName {
    if (accepted.includes(name as TimeName)) return name as TimeName;
    throw parseError(
      `unknown argument "${name}"`,
      location,
      accepted.map((one) => `${one}=`),
      name,
    );
  }

  #argument(text: string, kind: ArgumentKind | undefined, location: Token): string {
    if (kind === undefined) throw parseError(`unexpected extra argument "${text}"`, location, []);
    const accepted = acceptedArguments(kind, this.#known);
    if (accepted !== undefined && !accepted.includes(text))
      throw parseError(`unknown ${kind} "${text}"`, location, accepted, text);
    if (kind === "ordinal" && !/^[1-9]\d{0,8}$/.test(text))
      throw parseError(`"${text}" is not a positive integer`, location, ["1", "2"]);
    return text;
  }

  /**
   * Checks that the operands of a comparison are compatible. A word takes the kind of the other operand if it is a
   * valid value of that kind.
   */
  #matchKinds(
    left: Expression,
    right: Expression,
    start: Token,
    rightStart: Token,
    operator: Token,
  ): { left: Expression; right: Expression } {
    const kind = left.kind === "word" ? right.kind : left.kind;
    const isOrdered = !["==", "!="].includes(operator.text);
    if (isOrdered && !NUMERIC.includes(kind)) {
      throw parseError(`a ${kind} can only be compared for equality`, operator, ["==", "!="]);
    }
    if (left.kind === "word") return { left: this.#asKind(left, kind, start), right };
    if (right.kind === "word") return { left, right: this.#asKind(right, kind, rightStart) };
    const isValue = [left.kind, right.kind].includes("value") && [left.kind, right.kind].includes("number");
    if (left.kind !== right.kind && !isValue) {
      throw parseError(`cannot compare a ${left.kind} with a ${right.kind}`, operator, [
        exampleOf(left.kind),
      ]);
    }
    return { left, right };
  }

  #asKind(word: Expression, kind: Kind, location: Token): Expression {
    if (word.is !== "literal" || word.value === null || kind === "word") return word;
    const accepted =
      kind === "node"
        ? [...this.#known.replicas, "none"]
        : NUMERIC.includes(kind) || kind === "boolean"
          ? [exampleOf(kind)]
          : kind === "role"
            ? [...this.#known.roles, "none"]
            : VALUES_BY_KIND[kind];
    if (accepted === undefined) return { ...word, kind };
    if (accepted.includes(String(word.value)))
      return { ...word, kind, value: word.value === "none" ? null : word.value };
    throw parseError(`"${String(word.value)}" is not a ${kind}`, location, accepted, String(word.value));
  }

  #deeper<T>(read: () => T): T {
    if (++this.#depth > MAX_DEPTH) throw parseError("the claim is nested too deeply", this.#peek(), []);
    const result = read();
    this.#depth--;
    return result;
  }

  #peek(): Token {
    return this.#tokens[this.#at]!;
  }

  #next(): Token {
    const token = this.#tokens[this.#at]!;
    if (token.is !== "end") this.#at++;
    return token;
  }
}

/** Maps the named arguments of `metric(…)` to the keywords of the equivalent clauses. */
const CLAUSE_OF: Readonly<Record<string, string>> = {
  client: "of",
  node: "of",
  from: "from",
  to: "to",
  number: "number",
};

/** Converts `metric(availability, from=2s)` to `availability from 2s`. Other text is returned unchanged. */
export function unwrapMetric(text: string): string {
  const inside = /^\s*metric\(([^()]*)\)\s*$/.exec(text)?.[1];
  if (inside === undefined) return text;
  return inside
    .replaceAll(/(\w+)\s*=/g, (all, name: string) =>
      Object.hasOwn(CLAUSE_OF, name) ? `${CLAUSE_OF[name]} ` : all,
    )
    .replaceAll(/[\s,"']+/g, " ")
    .trim();
}

/**
 * Rewrites named arguments as clauses, such as `availability, client=c1` to `availability of c1`. Pads with spaces so
 * that the values keep their offsets for error messages.
 */
function withClauses({ inside, insideOffset }: Extract<Token, { is: "call" }>): string {
  return inside.replaceAll(/["']/g, " ").replaceAll(/(,?\s*)(\w+)(\s*=)/g, (all, before, name, _, at) => {
    const clause = Object.hasOwn(CLAUSE_OF, name as string) ? CLAUSE_OF[name as string]! : undefined;
    const offset = insideOffset + Number(at) + String(before).length;
    if (clause === undefined)
      throw parseError(
        `unknown argument "${String(name)}"`,
        { offset },
        Object.keys(CLAUSE_OF).map((one) => `${one}=`),
        String(name),
      );
    return `${" ".repeat(String(before).length)}${clause}`.padEnd(all.length);
  });
}

/** Returns an error message if a call's times are invalid for the run, and undefined otherwise. */
function validateTimes({ at, from, to }: Call["times"], untilUs: number): string | undefined {
  if (at !== undefined && at > untilUs) return validateTimeSpan(at, undefined, untilUs);
  return from === undefined && to === undefined ? undefined : validateTimeSpan(from, to, untilUs);
}

function wordLiteral(word: string): Expression {
  if (word === "true" || word === "false") return { is: "literal", kind: "boolean", value: word === "true" };
  return { is: "literal", kind: "word", value: word === "none" ? null : word };
}

function parseTime(text: string, location: Token): number {
  const us = parseDuration(text);
  if (us.ok && us.value >= 0) return us.value;
  throw parseError(us.ok ? `the time ${text} is negative` : us.error.problem, location, ["at=3s", "from=2s"]);
}

function requireBoolean(expression: Expression, location: Token): void {
  if (expression.kind !== "boolean")
    throw parseError(`expected a condition, but found a ${expression.kind}`, location, [
      "a comparison, such as … == valid",
    ]);
}

function kindOfArithmetic(operator: Operator, left: Kind, right: Kind): Kind | undefined {
  if (!NUMERIC.includes(left) || !NUMERIC.includes(right)) return undefined;
  if (operator === "+" || operator === "-") return left === right ? left : undefined;
  if (right === "number") return left;
  if (operator === "*") return left === "number" ? right : undefined;
  return left === right ? "number" : undefined;
}

function exampleOf(kind: Kind): string {
  if (kind === "duration") return "a duration, such as 50ms";
  if (kind === "rate") return "a rate, such as 20/s";
  if (kind === "boolean") return "true or false";
  return `a ${kind}`;
}

function parseError(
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
