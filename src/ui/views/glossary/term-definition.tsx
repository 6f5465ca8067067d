import type { ReactNode } from "react";
import { concepts } from "virtual:concepts";
import { thumbnails } from "virtual:thumbnails";
import { findScenario } from "../../shared/catalog/scenarios.ts";
import { runHash } from "../../shared/navigation/route.ts";
import type { Term } from "./terms.ts";

/** Shows a term's definition and a scenario that demonstrates it. */
export function TermDefinition({ term: { names, description, lesson } }: { readonly term: Term }): ReactNode {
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
      {entry !== undefined && (
        <>
          {thumbnail !== undefined && <img src={thumbnail} alt="" width="100%" />}
          <p className="xs">
            See it in <a href={runHash({ name: lesson, workspace: "lesson" })}>{entry.title}</a>
          </p>
        </>
      )}
    </>
  );
}
