import { useEffect, useRef, type ReactNode } from "react";
import { concepts } from "virtual:concepts";
import { findScenario } from "../../shared/catalog/scenarios.ts";
import { slugOf } from "../../shared/format/slug.ts";
import { allTerms, exampleHash, studyTerms } from "../../views/glossary/study-terms.ts";
import { SitePage } from "../../views/site/site-page.tsx";
import "./learn.css";

const SORTED_TERMS = allTerms.toSorted((a, b) => a.names[0].localeCompare(b.names[0], "en"));

/** Defines every term, and scrolls to the one whose slug is `selected`. */
export function GlossaryPage({ selected }: { readonly selected: string }): ReactNode {
  const list = useRef<HTMLDListElement>(null);
  useEffect(() => {
    if (selected !== "") list.current?.querySelector("[aria-current]")?.scrollIntoView({ block: "center" });
  }, [selected]);
  return (
    <SitePage
      place="learn"
      title="Glossary"
      lead="The terms that the lessons and studies use, each with an example."
    >
      <dl ref={list} className="glossary">
        {SORTED_TERMS.map((term) => {
          const {
            names: [name],
            description,
            lesson,
          } = term;
          const concept = concepts.find((one) => one.terms.includes(name));
          return (
            <div key={name} aria-current={slugOf(name) === selected ? "true" : undefined}>
              <dt>{name}</dt>
              <dd className="read">{description}</dd>
              <dd className="link-list">
                {concept !== undefined && <a href={`#/learn/${concept.name}`}>Concept: {concept.title}</a>}
                <a href={exampleHash(term)}>
                  {studyTerms.includes(term) ? "Study" : "Lesson"}: {findScenario(lesson)?.title}
                </a>
              </dd>
            </div>
          );
        })}
      </dl>
    </SitePage>
  );
}
