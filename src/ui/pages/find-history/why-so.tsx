import type { ReactNode } from "react";
import { levelsOf, weakerThan, type Family } from "../../../checkers/index.ts";
import type { Found } from "../../../experiments/index.ts";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { titleIn, wordsIn } from "./question-text.ts";

interface Props {
  readonly found: Extract<Found, { kind: "found" }>;
  readonly family: Family;
  readonly holds: string;
  readonly broken: string;
}

/** Explains why the history violates one model and satisfies the other. */
export function WhySo({ found, family, holds, broken }: Props): ReactNode {
  const weaker = weakerThan(levelsOf(family), holds);
  return (
    <>
      <h2>
        <VerdictMark verdict="invalid" word="violates" /> {titleIn(family, broken)}
      </h2>
      <p className="read">{found.broken.why}</p>
      <h2>
        <VerdictMark verdict="valid" word="satisfies" /> {titleIn(family, holds)}
      </h2>
      <p className="read">{found.holds.why}</p>
      {weaker.length > 0 && (
        <p className="quiet">With it also: {weaker.map((name) => wordsIn(family, name)).join(", ")}.</p>
      )}
    </>
  );
}
