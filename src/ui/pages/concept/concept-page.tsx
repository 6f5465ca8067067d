import { useEffect, useLayoutEffect, useState, type ReactNode } from "react";
import { concepts, readConcept, type Addition, type Concept, type ConceptText } from "virtual:concepts";
import { findScenario } from "../../shared/catalog/scenarios.ts";
import { slugOf } from "../../shared/format/slug.ts";
import { Button, Select, Options } from "../../shared/components/controls.tsx";
import { renderMarkdownSections } from "../../views/lesson/markdown.tsx";
import { SiteHeader } from "../../views/site/site-header.tsx";
import { NotFoundPage } from "../not-found/not-found-page.tsx";
import { ConceptFigure } from "./concept-figure.tsx";
import { useWindowEvent } from "../../shared/browser/use-window-event.ts";
import { compareWith } from "../../run/engine/run-controller.ts";
import { listStoredRuns, type StoredRun } from "../../run/saved-runs/stored-runs.ts";
import { useLesson } from "../../run/state/lesson-store.ts";
import { runNow } from "../../run/state/run-store.ts";
import { setView } from "../../run/state/view-store.ts";
import { storedRunHash } from "../../shared/navigation/route.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { TEMPLATES } from "../../views/build/templates.ts";
import "./concept.css";

/** The section that has reached this distance from the top of the window is the current one. */
const READING_LINE_PX = 120;

/** Shows the pattern page `concepts/NAME.md`. */
export function ConceptPage({ name }: { readonly name: string }): ReactNode {
  const concept = concepts.find((one) => one.name === name);
  const [text, setText] = useState<ConceptText | "failed">();
  useEffect(() => void readConcept(name).then(setText, () => setText("failed")), [name]);
  useLayoutEffect(() => {
    // Some browsers return a promise from `scrollTo`, which React would call as a cleanup function.
    scrollTo({ top: 0 });
  }, []);
  if (concept === undefined) return <NotFoundPage what={`There is no concept "${name}"`} />;
  return (
    <>
      <SiteHeader place="learn" />
      <main className="concept">
        {typeof text === "object" && <Contents sections={text.sections} />}
        <article>
          <header>
            <p className="quiet">
              <a href="#/learn">Learn</a> › {concept.area}
            </p>
            <h1>{concept.title}</h1>
            <p>{concept.summary}</p>
          </header>
          {text === "failed" && (
            <p role="alert">This page could not be loaded. Reload it when you are back online.</p>
          )}
          {typeof text === "object" && <Sections concept={name} text={text} />}
        </article>
        <SideColumn {...concept} />
      </main>
    </>
  );
}

function Sections(props: { readonly concept: string; readonly text: ConceptText }): ReactNode {
  const { sections } = props.text;
  const bodies = renderMarkdownSections(sections.map(({ text }) => text));
  return sections.map(({ title }, index) => (
    <section key={title} id={slugOf(title)} tabIndex={-1}>
      {/* The first two sections need no visible heading, which leaves the first screen to the figure. */}
      <h2 className={index < 2 ? "visually-hidden" : undefined}>{title}</h2>
      {title === "Key figure" ? (
        <ConceptFigure {...props}>{bodies[index]}</ConceptFigure>
      ) : (
        <div className="concept-text">{bodies[index]}</div>
      )}
    </section>
  ));
}

/** The entries are buttons because the URL fragment already holds the route. */
function Contents({ sections }: Pick<ConceptText, "sections">): ReactNode {
  const [current, setCurrent] = useState(sections[0]?.title);
  const topOf = (title: string): number => sectionOf(title)?.getBoundingClientRect().top ?? Infinity;
  useWindowEvent("scroll", () => {
    const focused = sections.find(({ title }) => sectionOf(title) === document.activeElement)?.title;
    const passed = sections.filter(({ title }) => topOf(title) <= READING_LINE_PX);
    // A section that shares a row, or is too close to the end to reach the top, is current only by choice.
    const isChosen = focused !== undefined && topOf(focused) >= 0 && topOf(focused) < innerHeight;
    const first = passed.find(({ title }) => topOf(title) === topOf(passed.at(-1)!.title));
    setCurrent(isChosen ? focused : (first ?? sections[0])?.title);
  });
  const show = (title: string): void => {
    setCurrent(title);
    sectionOf(title)?.focus({ preventScroll: true });
    sectionOf(title)?.scrollIntoView();
  };
  return (
    <nav aria-label="On this page">
      {sections.map(({ title }) => (
        <Button key={title} aria-current={title === current} onClick={() => show(title)}>
          {title}
        </Button>
      ))}
    </nav>
  );
}

const sectionOf = (title: string): HTMLElement | null => document.querySelector(`#${slugOf(title)}`);

function SideColumn({ lessons, related, synonyms, adds }: Concept): ReactNode {
  return (
    <aside aria-label="Lessons and related concepts">
      <a className="button primary" href={`#/lesson/${lessons[0]}`}>
        Start the first lesson
      </a>
      {adds !== undefined && <AddToSystem adds={adds} />}
      <h2 className="label">Lessons</h2>
      <ol>
        {lessons.map((lesson) => (
          <li key={lesson}>
            <a href={`#/lesson/${lesson}`}>{findScenario(lesson)?.title}</a>
          </li>
        ))}
      </ol>
      {related.length > 0 && <h2 className="label">Related</h2>}
      <ul>
        {related.map((other) => (
          <li key={other}>
            <a href={`#/learn/${other}`}>{concepts.find(({ name }) => name === other)?.title}</a>
          </li>
        ))}
      </ul>
      {synonyms.length > 0 && <h2 className="label">Also found under</h2>}
      <p>{synonyms.join(", ")}</p>
    </aside>
  );
}

/** Offers the architectures in My work and the templates, and adds the concept to the chosen one. */
function AddToSystem({ adds }: { readonly adds: Addition }): ReactNode {
  const [runs, setRuns] = useState<readonly StoredRun[]>([]);
  useEffect(() => void listStoredRuns().then((stored) => stored.ok && setRuns(stored.value)), []);
  const own = runs.filter(({ state }) => /^services:/m.test(state.run.text ?? ""));
  return (
    <Select aria-label="Add to my system" value="" onChange={(hash) => openWith(hash, adds)}>
      <option value="">Add to my system…</option>
      <Options options={own.map(({ id, title, name = `${title} (draft)` }) => [storedRunHash(id), name])} />
      <optgroup label="New, from a template">
        <Options
          options={TEMPLATES.filter(({ kind }) => kind === "architecture").map(({ name, title }) => [
            `#/new/${name}`,
            title,
          ])}
        />
      </optgroup>
    </Select>
  );
}

/** Opens a run, and makes the addition when it is open, unless the user has left it by then. */
function openWith(hash: string, addition: Addition): void {
  const stop = useLesson.subscribe(({ isOpening }, before) => {
    if (isOpening || !before.isOpening) return;
    stop();
    if (runNow().info !== undefined) void add(addition);
  });
  addEventListener("hashchange", () => addEventListener("hashchange", stop, { once: true }), { once: true });
  goTo(hash);
}

async function add(addition: Addition): Promise<void> {
  compareWith(undefined);
  if ("component" in addition) {
    setView({ workspace: "edit", editor: "diagram" });
    return (await import("../../views/build/build-panel.tsx")).addAndSelect(addition.component);
  }
  // A mitigation is sized from the system's diagnosis, and may do harm, so the user sees its effect first.
  setView({ workspace: "compare" });
  notify({
    subject: "link",
    text: `Choose Apply next to “${addition.mitigation}”. If it does not fit this system, the note under the table says why.`,
  });
}
