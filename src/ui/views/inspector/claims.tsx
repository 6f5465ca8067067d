import type { ReactNode } from "react";
import type { Judgement, Verdict } from "../../../session/index.ts";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { isExplained, useLesson } from "../../run/state/lesson-store.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { Tries } from "./tries.tsx";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

/**
 * Shows the lesson's claims, checked against the current run. Claims written for other settings are marked as changed,
 * not false.
 */
export function Claims({ claims }: Pick<Judgement, "claims">): ReactNode {
  const hasTries = useRun((state) => (state.info?.claimsElsewhere.length ?? 0) > 0);
  const seenUs = usePlayhead((state) => state.seenUs);
  // The claims give away the answer to the lesson's question, so they appear only with the explanation.
  const isTold = useLesson((state) => isExplained(state, seenUs));
  if (!isTold || (claims.length === 0 && !hasTries)) return null;
  const uniqueKey = createUniqueKeys();
  return (
    <>
      <h3>
        <span>The lesson says</span>
      </h3>
      <ul className="verdicts claims">
        {claims.map(({ description, verdict, found, expect, failed, isForOtherSettings }) => (
          <li key={uniqueKey(description)}>
            {isForOtherSettings ? (
              <span className="verdict second">changed</span>
            ) : (
              <VerdictMark verdict={verdict} word={TRUTH[verdict]} />
            )}
            <span>
              {description}
              {isForOtherSettings && (
                <span className="quiet">
                  {" "}
                  Written for other settings. With yours, its condition is {CONDITION[verdict]}.
                </span>
              )}
              <Failed failed={failed} />
              {verdict === "unknown" && (
                <span className="quiet">
                  {" "}
                  expected {expect}
                  {found && `; ${found}`}
                </span>
              )}
            </span>
          </li>
        ))}
        <Tries />
      </ul>
    </>
  );
}

function Failed({ failed }: { readonly failed: string | undefined }): ReactNode {
  return failed === undefined ? null : <span className="quiet"> Failed: {failed}.</span>;
}

/** Verdict labels for claims. A claim is a sentence, and "valid: it is not linearizable" would be ambiguous. */
const TRUTH: Readonly<Record<Verdict, string>> = { valid: "true", invalid: "false", unknown: "unknown" };
const CONDITION: Readonly<Record<Verdict, string>> = {
  valid: "met",
  invalid: "not met",
  unknown: "undecided",
};
