import { CheckIcon, XIcon } from "lucide-react";
import { details } from "virtual:gallery-details";
import type { ReactNode } from "react";
import { runHash } from "../../shared/navigation/route.ts";
import type { Exercise } from "./exercise.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

interface ExplanationProps {
  readonly exercise: Exercise;
  /** Index of the user's answer. */
  readonly chosen: number;
}

/**
 * Shows the correct answer, the protocol's rule next to the buggy one, and a link to a schedule that exposes the bug.
 */
export function Explanation({ exercise: { question, bug }, chosen }: ExplanationProps): ReactNode {
  const correct = question.answer - 1;
  const name = `known-bad/${bug.scenario}`;
  return (
    <section className="predict" aria-label="The bug">
      <h2>{chosen === correct ? "Correct" : "Incorrect"}</h2>
      <ul>
        {[...new Set([chosen, correct])].map((index) => (
          <li key={index} className={index === correct ? "chosen" : ""}>
            <span className="choice-mark">{index === correct ? <CheckIcon /> : <XIcon />}</span>
            <span>
              {question.choices[index]}
              {index !== correct && <span className="quiet"> (this code follows that rule)</span>}
            </span>
          </li>
        ))}
      </ul>
      <dl className="bug-lines">
        <dt>The protocol</dt>
        <dd>
          <Rule text={bug.correctRule} other={bug.buggyRule} />
        </dd>
        <dt>This code</dt>
        <dd className="wrong">
          <Rule text={bug.buggyRule} other={bug.correctRule} />
        </dd>
      </dl>
      <p className="xs quiet">{bug.source}</p>
      <p className="read">{details[name]?.summary}</p>
      <p>
        <a className="button outline" href={runHash({ name })}>
          A schedule that exposes it
        </a>
      </p>
    </section>
  );
}

/**
 * Shows the correct or the buggy pseudocode of a protocol rule (`text`). Highlights the lines that do not appear in its
 * counterpart (`other`).
 */
function Rule({ text, other }: { readonly text: string; readonly other: string }): ReactNode {
  const others = other.split("\n");
  const uniqueKey = createUniqueKeys();
  return (
    <pre>
      {text.split("\n").map((line) => (
        <span key={uniqueKey(line)} className={others.includes(line) ? "" : "differs"}>
          {line}
        </span>
      ))}
    </pre>
  );
}
