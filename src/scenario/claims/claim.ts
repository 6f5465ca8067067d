import { err, ok, type Result } from "../../base/index.ts";
import type { Verdict } from "../scenario.ts";
import type { SettingText } from "../settings/settings.ts";
import type { TextProblem } from "../parse/diagnostic.ts";
import type { Expression } from "./expression.ts";
import { parseExpression } from "./parse-expression.ts";
import type { KnownNames } from "./questions.ts";

/** A claim that applies to a run with overridden settings. */
export interface ClaimElsewhere {
  readonly description: string;
  readonly set: readonly SettingText[];
}

/** An assertion of a lesson, in words and as an expression over the result. */
export interface Claim {
  readonly description: string;
  readonly expect: string;
  readonly expression: Expression;
  /** The scenario has been changed from the one that the claim was written for, so a run tests `expect` but not `description`. */
  readonly isForOtherSettings?: true;
}

export interface ClaimResult {
  readonly description: string;
  readonly expect: string;
  readonly verdict: Verdict;
  /** See `Claim.isForOtherSettings`. The verdict is then about `expect` only. */
  readonly isForOtherSettings?: true;
  /** The run's answer to each question in the expression. */
  readonly found: string;
  /** For a false claim: the comparisons that make it false, or else the whole expression, with the values found. */
  readonly failed?: string;
  /** In a search: the verdict is unknown because the run ends in a transient, or because it depends on requests that have not completed. */
  readonly isUnconfirmed?: true;
  /** In a search, if the claim holds: describes a backlog that keeps growing and that has had no effect on its metrics. */
  readonly growingBacklog?: string;
}

export function parseClaim(
  description: string,
  expect: string,
  known: KnownNames,
): Result<Claim, TextProblem> {
  const expression = parseExpression(expect, known);
  return expression.ok ? ok({ description, expect, expression: expression.value }) : err(expression.error);
}
