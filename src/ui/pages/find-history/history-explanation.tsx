import type { ReactNode } from "react";
import { levelsOf, weakerThan, type Family } from "../../../checkers/index.ts";
import type { HistorySearchResult } from "../../../experiments/index.ts";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { modelTitleIn, inlineModelTitle } from "./question-text.ts";

interface Props {
  readonly found: Extract<HistorySearchResult, { kind: "found" }>;
  readonly family: Family;
  readonly holds: string;
  readonly broken: string;
}

/** Explains why the history violates one model and satisfies the other. */
export function HistoryExplanation({ found, family, holds, broken }: Props): ReactNode {
  const weaker = weakerThan(levelsOf(family), holds);
  return (
    <>
      <h2>
        <VerdictMark verdict="invalid" label="violates" /> {modelTitleIn(family, broken)}
      </h2>
      <p className="read">{found.broken.why}</p>
      <h2>
        <VerdictMark verdict="valid" label="satisfies" /> {modelTitleIn(family, holds)}
      </h2>
      <p className="read">{found.holds.why}</p>
      {weaker.length > 0 && (
        <p className="quiet">
          This implies: {weaker.map((name) => inlineModelTitle(family, name)).join(", ")}.
        </p>
      )}
    </>
  );
}
