import { err, ok, parseExactDuration, parseRate, type Result } from "../../base/index.ts";
import type { TextDiagnostic } from "../parse/diagnostic.ts";

/** A token of an expression. `offset` is the character offset from the start of the expression. */
export type Token = { readonly offset: number; readonly text: string } & (
  | { readonly kind: "number"; readonly type: "number" | "duration" | "rate"; readonly value: number }
  | { readonly kind: "word" }
  /** A variable name, which may be misspelled or unknown. The parser validates it. */
  | { readonly kind: "name" }
  | { readonly kind: "text"; readonly value: string }
  | { readonly kind: "symbol" }
  /** A call, `name(…)`. The text between the parentheses is parsed later, according to the function. */
  | {
      readonly kind: "call";
      readonly name: string;
      readonly argumentText: string;
      readonly argumentOffset: number;
    }
  | { readonly kind: "end" }
);

export type CallToken = Extract<Token, { kind: "call" }>;

/** The part of a `NameScope` that the tokenizer needs. */
export interface Lexicon {
  /** What the expression is called in error messages, such as "claim". */
  readonly noun: string;
  /**
   * The names of the variables that an expression may use. A name may contain any characters, as in `faults[0].for` or
   * `queue-length`, and the longest match wins. If this field is omitted, a bare word such as `valid` or `n1` is a literal
   * instead of a variable.
   */
  readonly names?: readonly string[];
}

const LOGICAL_OPERATORS = ["and", "or", "not"];
const KEYWORDS = [...LOGICAL_OPERATORS, "true", "false"];

const SPACE = /\s*/y;
const CALL = /([A-Za-z][A-Za-z0-9-]*)\s*\(/y;
const NUMBER =
  /(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?(?:%|\s*\/\s*[a-zµ]+(?![a-zµ]|\s*\()|[a-zµ]+(?![A-Za-z0-9(]))?/y;
const WORD = /[A-Za-z][A-Za-z0-9_/-]*/y;
const NAME_CHARACTER = /[\w.[\]-]/y;
const UNKNOWN_NAME = /[\w.[\]-]+(?: +(?!(?:and|or|not)\b)[A-Za-z][\w.[\]-]*)*/y;
/** Matches a number followed by `/`. This starts a rate such as `20/s`, or a division if a variable name follows. */
const DIVIDEND = /((?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?)\s*\/\s*/y;
const TEXT = /"([^"]*)"|'([^']*)'/y;
const SYMBOL = /==|!=|<=|>=|[<>()+\-*/]/y;

/** Splits an expression into tokens. The last token is always `end`. */
export function tokenize(source: string, lexicon: Lexicon): Result<readonly Token[], TextDiagnostic> {
  const tokens: Token[] = [];
  let offset = 0;
  for (;;) {
    offset += matchAt(SPACE, source, offset)?.[0].length ?? 0;
    if (offset >= source.length) break;
    const token = readToken(source, offset, lexicon);
    if (!token.ok) return token;
    tokens.push(token.value);
    offset += token.value.text.length;
  }
  return ok([...tokens, { kind: "end", offset: source.length, text: "" }]);
}

function readToken(source: string, offset: number, { noun, names }: Lexicon): Result<Token, TextDiagnostic> {
  const call = matchAt(CALL, source, offset);
  if (call !== undefined && !LOGICAL_OPERATORS.includes(call[1]!))
    return readCall(source, offset, call[1]!, offset + call[0].length);
  const name = matchName(source, offset, names);
  if (name !== undefined) return ok({ kind: "name", offset, text: name });
  const dividend = matchAt(DIVIDEND, source, offset);
  if (dividend !== undefined && matchName(source, offset + dividend[0].length, names) !== undefined)
    return readNumber(dividend[1]!, offset);
  const number = matchAt(NUMBER, source, offset);
  if (number !== undefined) return readNumber(number[0], offset);
  const text = matchAt(TEXT, source, offset);
  if (text !== undefined) return ok({ kind: "text", offset, text: text[0], value: text[1] ?? text[2] ?? "" });
  const word = matchAt(WORD, source, offset);
  if (word !== undefined && names !== undefined && !KEYWORDS.includes(word[0]))
    return ok({ kind: "name", offset, text: matchAt(UNKNOWN_NAME, source, offset)![0] });
  if (word !== undefined) return ok({ kind: "word", offset, text: word[0] });
  const symbol = matchAt(SYMBOL, source, offset);
  if (symbol !== undefined) return ok({ kind: "symbol", offset, text: symbol[0] });
  const found = source[offset]!;
  const accepted = found === "=" ? { accepted: ["=="] } : {};
  return err({ problem: `"${found}" is not allowed in a ${noun}`, offset, ...accepted });
}

/** Returns the longest of `names` that occurs at `offset` as a whole word, with no further name characters after it. */
function matchName(source: string, offset: number, names: readonly string[] = []): string | undefined {
  return names
    .filter((name) => name !== "" && source.startsWith(name, offset))
    .filter((name) => matchAt(NAME_CHARACTER, source, offset + name.length) === undefined)
    .sort((one, other) => other.length - one.length)[0];
}

function readCall(
  source: string,
  offset: number,
  name: string,
  inside: number,
): Result<Token, TextDiagnostic> {
  let quote = "";
  for (let end = inside; end < source.length; end++) {
    const character = source[end]!;
    if (quote !== "") {
      if (character === quote) quote = "";
    } else if (character === '"' || character === "'") quote = character;
    else if (character === ")") {
      const text = source.slice(offset, end + 1);
      return ok({
        kind: "call",
        offset,
        text,
        name,
        argumentText: source.slice(inside, end),
        argumentOffset: inside,
      });
    }
  }
  return err({ problem: `the parenthesis after ${name} is not closed`, offset: inside - 1, accepted: [")"] });
}

function readNumber(text: string, offset: number): Result<Token, TextDiagnostic> {
  if (/^[\d.]+(?:e[+-]?\d+)?$/.test(text))
    return ok({ kind: "number", type: "number", offset, text, value: Number(text) });
  if (text.endsWith("%"))
    return ok({ kind: "number", type: "number", offset, text, value: Number(text.slice(0, -1)) / 100 });
  const isRate = text.includes("/");
  const read = isRate ? parseRate(text) : parseExactDuration(text);
  if (read.ok)
    return ok({ kind: "number", type: isRate ? "rate" : "duration", offset, text, value: read.value });
  return err({ problem: read.error.problem, offset, found: text, accepted: read.error.accepted });
}

function matchAt(pattern: RegExp, source: string, offset: number): RegExpExecArray | undefined {
  pattern.lastIndex = offset;
  return pattern.exec(source) ?? undefined;
}

// A word in the text that selects a metric or a gauge, with its character offset. Words form clauses, each of which is
// a keyword and its values. For example, `latency p99 of c1 c2 from 2s` has the clauses `of c1 c2` and `from 2s`.

export interface Word {
  readonly text: string;
  readonly offset: number;
}

export interface Clause {
  readonly keyword: Word;
  readonly values: readonly Word[];
}

/** Maps each clause keyword to a description of its value, such as "a time". */
export type ClauseKeywords = Readonly<Record<string, string>>;

/**
 * Splits text such as `latency p99 of c1 from 2s` into its subject (`latency p99`) and its clauses (`of c1` and
 * `from 2s`). Each clause starts with one of `keywords`. The first word, and the word after a keyword, are never
 * treated as keywords.
 */
export function splitClauses(
  text: string,
  keywords: ClauseKeywords,
): { readonly subject: string; readonly clauses: readonly Clause[] } {
  const clauses: { keyword: Word; values: Word[] }[] = [];
  for (const { 0: word, index: offset } of Array.from(text.matchAll(/\S+/g)).slice(1)) {
    const last = clauses.at(-1);
    if (Object.hasOwn(keywords, word) && last?.values.length !== 0)
      clauses.push({ keyword: { text: word, offset }, values: [] });
    else last?.values.push({ text: word, offset });
  }
  return { subject: text.slice(0, clauses[0]?.keyword.offset), clauses };
}

/**
 * Validates clauses such as `of c1` or `from 2s`. Reports the first clause whose keyword is repeated or is not followed
 * by a value.
 */
export function validateClauses(
  clauses: readonly Clause[],
  keywords: ClauseKeywords,
): TextDiagnostic | undefined {
  const seen = new Set<string>();
  for (const {
    keyword: { text, offset },
    values,
  } of clauses) {
    if (seen.has(text)) return { problem: `"${text}" is given twice`, offset };
    if (values.length === 0) return { problem: `"${text}" must be followed by ${keywords[text]!}`, offset };
    seen.add(text);
  }
  return undefined;
}
