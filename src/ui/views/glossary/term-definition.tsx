import type { ReactNode } from "react";
import { concepts } from "virtual:concepts";
import { thumbnails } from "virtual:thumbnails";
import { findScenario } from "../../shared/catalog/scenarios.ts";
import { exampleHash, studyTerms } from "./study-terms.ts";
import type { Term } from "./terms.ts";

/** Shows a term's definition and a scenario that demonstrates it. */
export function TermDefinition({ term }: { readonly term: Term }): ReactNode {
  const { names, description, lesson } = term;
  const entry = findScenario(lesson);
  const concept = concepts.find(({ terms }) => terms.includes(names[0]));
  const thumbnail = entry && thumbnails[entry.name];
  return (
    <>
      <h2>{names[0]}</h2>
      <p>{description}</p>
      {concept !== undefined && location.hash !== `#/learn/${concept.name}` && (
        <p className="xs">
          Read about <a href={`#/learn/${concept.name}`}>{concept.title}</a>
        </p>
      )}
      {entry !== undefined && location.hash !== `#/study/${lesson}` && (
        <>
          {thumbnail !== undefined && <img src={thumbnail} alt="" width="100%" />}
          <p className="xs">
            {studyTerms.includes(term) ? "For a worked study, see" : "See it in"}{" "}
            <a href={exampleHash(term)}>{entry.title}</a>
          </p>
        </>
      )}
    </>
  );
}
