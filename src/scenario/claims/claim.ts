import { err, ok, type Result } from "../../base/index.ts";
import type { Verdict } from "../scenario.ts";
import type { SettingText } from "../settings/settings.ts";
import type { TextDiagnostic } from "../parse/diagnostic.ts";
import type { Expression } from "../expressions/expression.ts";
import { parseExpression } from "../expressions/parse-expression.ts";
import { claimScope } from "./claim-scope.ts";
import type { Call, KnownNames } from "./functions.ts";

/** A claim that applies to a run with overridden settings. */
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
  /** See `Claim.isForOtherSettings`. If set, the verdict applies only to `expect`. */
  readonly isForOtherSettings?: true;
  /** The result of each function call in the expression. */
  readonly found: string;
  /** For a false claim, the comparisons that make it false (or else the whole expression), with the observed values. */
  readonly failed?: string;
  /**
   * Set only in a search. The verdict is unknown because the run ended before the system settled, or because it depends
   * on requests still in flight.
   */
  readonly isUnconfirmed?: true;
  /**
   * Set only in a search, for a claim that holds: describes a backlog that is growing but has not yet affected the
   * claim's metrics.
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
