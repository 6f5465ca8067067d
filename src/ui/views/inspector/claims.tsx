import type { ReactNode } from "react";
import type { RunReport, Verdict } from "../../../session/index.ts";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { useRun } from "../../run/state/run-store.ts";
import { useView } from "../../run/state/view-store.ts";
import { VariantClaims } from "./variant-claims.tsx";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

/**
 * Shows the lesson's claims, checked against the current run. If the user has changed the settings that a claim
 * assumes, the claim is marked "changed" instead of true or false.
 */
export function Claims({ claims }: Pick<RunReport, "claims">): ReactNode {
  const hasVariantClaims = useRun((state) => (state.info?.claimsElsewhere.length ?? 0) > 0);
  // Students have not seen the expression language.
  const showsCode = useView((state) => state.hide === undefined);
  if (claims.length === 0 && !hasVariantClaims) return null;
  const uniqueKey = createUniqueKeys();
  return (
    <>
      <h3>Claims</h3>
      <ul className="verdicts claims">
        {claims.map(({ description, verdict, found, expect, failed, isForOtherSettings }) => (
          <li key={uniqueKey(description)}>
            {isForOtherSettings ? (
              <span className="verdict second">changed</span>
            ) : (
              <VerdictMark verdict={verdict} label={TRUTH_LABELS[verdict]} />
            )}
            <span>
              {description}
              <span className="quiet">
                {isForOtherSettings &&
                  ` Written for other settings. With yours, its condition is ${CONDITION_LABELS[verdict]}.`}
                {showsCode && failed !== undefined && ` Failed: ${failed}.`}
                {showsCode && verdict === "unknown" && ` Expected ${expect}${found ? `; ${found}` : ""}`}
              </span>
            </span>
          </li>
        ))}
        <VariantClaims />
      </ul>
    </>
  );
}

/**
 * Verdict labels for claims. They use true and false, because a claim is a sentence and "valid: it is not linearizable"
 * would be ambiguous.
 */
const TRUTH_LABELS: Readonly<Record<Verdict, string>> = {
  valid: "true",
  invalid: "false",
  unknown: "unknown",
};
const CONDITION_LABELS: Readonly<Record<Verdict, string>> = {
  valid: "met",
  invalid: "not met",
  unknown: "undecided",
};
