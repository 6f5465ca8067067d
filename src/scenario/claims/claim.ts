import {
  err,
  ok,
  parseDuration,
  referencesIn,
  type Expression,
  type Result,
  type ValueType,
} from "../../base/index.ts";
import type { Verdict } from "../scenario.ts";
import type { SettingText } from "../settings/settings.ts";
import type { TextDiagnostic } from "../parse/diagnostic.ts";
import { parseError, parseExpression, type NameScope } from "../expressions/parse-expression.ts";
import {
  acceptedArguments,
  claimFunctions,
  type ArgumentKind,
  type Call,
  type ClaimFunction,
  type KnownNames,
  type TimeName,
} from "./functions.ts";
import type { CallToken, Token } from "../expressions/tokens.ts";
import {
  argumentsToClauses,
  parseMetric,
  validateTimeSpan,
  type MetricNames,
} from "../metrics/metric-request.ts";

/**
 * A claim that does not apply to this run, but to a run of the same scenario with the settings in `set`, which a user
 * can pass with `--set`.
 */
export interface VariantClaim {
  readonly description: string;
  readonly set: readonly SettingText[];
}

/** An assertion about the result of a run, as a description and as an expression. */
export interface Claim {
  readonly description: string;
  readonly expect: string;
  readonly expression: Expression<Call>;
  /**
   * Set if the scenario differs from the one that the claim was written for. A run then tests `expect`, but
   * `description` may no longer apply.
   */
  readonly isForOtherSettings?: true;
}

export interface ClaimResult {
  readonly description: string;
  readonly expect: string;
  readonly verdict: Verdict;
  /**
   * Set if the scenario's settings have changed since the claim was written. The verdict is still correct for the
   * expression `expect`, but the prose in `description` may be outdated.
   */
  readonly isForOtherSettings?: true;
  /**
   * The result of each function call in the expression `expect`, as comma-separated text, such as
   * `metric(max-term) is 2`.
   */
  readonly found: string;
  /** For a false claim, the comparisons that make it false (or else the whole expression), with the observed values. */
  readonly failed?: string;
  /**
   * Set if the verdict is unknown, but a longer run might decide it. That is the case if:
   * - The run ended before the system reached a steady state.
   * - The verdict depends on requests that are still in flight.
   *
   * Only parameter searches, such as `threshold` or `optimize`, detect these cases.
   */
  readonly isUnconfirmed?: true;
  /**
   * Describes a backlog that is growing but has not yet affected the claim's metrics. Set only for a claim that holds,
   * and only in a parameter search, such as `threshold` or `optimize`.
   */
  readonly growingBacklog?: string;
}

export function parseClaim(
  description: string,
  expect: string,
  known: KnownNames,
): Result<Claim, TextDiagnostic> {
  const expression = parseExpression(expect, claimScope(known));
  return expression.ok ? ok({ description, expect, expression: expression.value }) : err(expression.error);
}

// Returns the names that a claim's expression can use: functions such as `metric(…)`, and constants such as `valid` or
// a node name.

function claimScope(known: KnownNames): NameScope<Call> {
  const values: Partial<Record<ValueType, readonly string[]>> = {
    verdict: ["valid", "invalid", "unknown", "inapplicable"],
    outcome: ["ok", "fail", "info", "none"],
    node: [...known.replicas, "none"],
    role: [...known.roles, "none"],
  };
  return {
    noun: "claim",
    result: "boolean",
    examples: ["check(linearizable) == valid", "metric(max-term) <= 3"],
    resolveCall: (token) => parseCall(token, known),
    valuesOf: (type) => values[type],
  };
}

function parseCall(token: CallToken, known: KnownNames): { type: ValueType; target: Call } {
  const claimFunction = Object.hasOwn(claimFunctions, token.name) ? claimFunctions[token.name] : undefined;
  if (claimFunction === undefined) {
    throw parseError(`unknown function "${token.name}"`, token, Object.keys(claimFunctions), token.name);
  }
  const { needsRole } = claimFunction;
  if (needsRole !== undefined && !known.roles.some(needsRole))
    throw parseError(`${token.name} requires a program whose nodes have roles`, token, []);
  const call =
    token.name === "metric" ? parseMetricCall(token, known) : parseArguments(token, claimFunction, known);
  return {
    type: claimFunction.typeOf(call.args),
    target: { name: token.name, text: token.text, ...call },
  };
}

/**
 * Parses a metric request with the syntax of the scenario's `metrics`. `client=c1, from=2s` is equivalent to
 * `of c1 from 2s`.
 */
export function parseMetricCall(
  token: CallToken,
  known: MetricNames,
): Pick<Call, "args" | "times" | "metric"> {
  const text = argumentsToClauses(token);
  if (/^\s*((of|endpoint|edge|from|to|number)\b|$)/.test(text))
    throw parseError("metric requires a metric name", token, [claimFunctions["metric"]!.form]);
  const request = parseMetric(text, known);
  if (!request.ok) {
    const { problem, offset, accepted = [], found, nearest } = request.error;
    throw parseError(problem, { offset: token.argumentOffset + offset }, accepted, found, nearest);
  }
  return { args: [request.value.name], times: {}, metric: request.value };
}

function parseArguments(
  token: CallToken,
  { args: kinds, times: timeNames, form }: ClaimFunction,
  known: KnownNames,
): Pick<Call, "args" | "times"> {
  const args: string[] = [];
  const times: Partial<Record<TimeName, number>> = {};
  let offset = token.argumentOffset;
  const parts = token.argumentText.trim() === "" ? [] : token.argumentText.split(",");
  for (const part of parts) {
    const location = {
      ...token,
      offset: offset + (part.length - part.trimStart().length),
      text: part.trim(),
    };
    const named = /^\s*(\w+)\s*=\s*(.*?)\s*$/.exec(part);
    if (named !== null && Object.hasOwn(times, named[1]!))
      throw parseError(`"${named[1]}" is given twice`, location, []);
    if (named !== null) times[parseTimeName(named[1]!, location, timeNames)] = parseTime(named[2]!, location);
    else
      args.push(
        parseArgument(part.trim().replace(/^(["'])(.*)\1$/, "$2"), kinds[args.length], location, known),
      );
    offset += part.length + 1;
  }
  const timeError = validateTimes(times, known.untilUs);
  if (timeError !== undefined) throw parseError(timeError, token, []);
  // The time span from `from` to `to` normally excludes its end. If it ends at the end of the run, extend it to include
  // the events at that last instant. `parseMetric` does the same.
  if (times.to === known.untilUs) times.to++;
  if (args.length < kinds.length)
    throw parseError(
      `${token.name} requires ${kinds.length === 1 ? `a ${kinds[0]}` : kinds.join(" and ")}`,
      token,
      [form],
    );
  return { args, times };
}

function parseTimeName(name: string, location: Token, accepted: readonly TimeName[]): TimeName {
  if (accepted.includes(name as TimeName)) return name as TimeName;
  throw parseError(
    `unknown argument "${name}"`,
    location,
    accepted.map((one) => `${one}=`),
    name,
  );
}

function parseArgument(
  text: string,
  kind: ArgumentKind | undefined,
  location: Token,
  known: KnownNames,
): string {
  if (kind === undefined) throw parseError(`unexpected extra argument "${text}"`, location, []);
  const accepted = acceptedArguments(kind, known);
  if (accepted !== undefined && !accepted.includes(text))
    throw parseError(`unknown ${kind} "${text}"`, location, accepted, text);
  if (kind === "ordinal" && !/^[1-9]\d{0,8}$/.test(text))
    throw parseError(`"${text}" is not a positive integer`, location, ["1", "2"]);
  return text;
}

function parseTime(text: string, location: Token): number {
  const us = parseDuration(text);
  if (us.ok && us.value >= 0) return us.value;
  throw parseError(us.ok ? `the time ${text} is negative` : us.error.problem, location, ["at=3s", "from=2s"]);
}

/**
 * Validates the `at`, `from` and `to` arguments of a function call in a claim against the length of the run. Returns an
 * error message, or undefined if they are valid.
 */
function validateTimes({ at, from, to }: Call["times"], untilUs: number): string | undefined {
  if (at !== undefined && at > untilUs) return validateTimeSpan(at, undefined, untilUs);
  return from === undefined && to === undefined ? undefined : validateTimeSpan(from, to, untilUs);
}

/**
 * Returns the names of the checks that claims refer to. A claim may use a consistency level that is not in the
 * scenario's `checks`, so that a lesson can show a violation without failing the run.
 */
export function checksReferencedBy(claims: readonly Claim[]): string[] {
  return claims
    .flatMap(({ expression }) => referencesIn(expression))
    .flatMap(({ name, args }) => args.filter((_, index) => claimFunctions[name]!.args[index] === "check"));
}
