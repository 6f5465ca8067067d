import { CheckIcon, PlayIcon } from "lucide-react";
import { Suspense, useEffect, useLayoutEffect, useState, type ReactNode } from "react";
import { formatTime, parseDuration, pluralize } from "../../../base/index.ts";
import { ThemeToggles } from "../../shared/components/theme-toggles.tsx";
import { OpenFile } from "../../views/file-import/open-file.tsx";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { Logo } from "../../shared/components/logo.tsx";
import { ExerciseList } from "../../views/exercises/exercise-list.tsx";
import { CourseSection } from "./course-section.tsx";
import { deleteCourse, useCompletedLessons, useSavedCourses } from "../../views/courses/course-storage.ts";
import { START_COURSE } from "../../views/courses/courses.ts";
import { runHash } from "../../shared/navigation/route.ts";
import { Preview } from "../../views/scenario-list/preview.tsx";
import {
  describeTopic,
  entryOf,
  groupByTopic,
  knownBad,
  matches,
  shownEntries,
  type GalleryEntry,
} from "../../views/scenario-list/entries.ts";
import { firstScenario } from "../../shared/catalog/scenarios.ts";
import { findPairs } from "./pairs.ts";
import "./gallery.css";

// Saved runs are loaded after the gallery has rendered.
const SavedRunsSection = onDemand(async () => (await import("./saved-runs-section.tsx")).KeptSection);

const SideBySide = onDemand(async () => (await import("./side-by-side.tsx")).SideBySide);

const EXERCISES = "exercises";

/** Lists all scenarios by topic. Each preview is drawn from a run simulated in the browser. */
export function GalleryPage(): ReactNode {
  const [search, setSearch] = useState(savedState.search);
  useRestoredState(search);
  const found = shownEntries.filter((entry) => matches(entry, search));
  const bugs = knownBad.filter((entry) => matches(entry, search));
  const isPairFound = findPairs(search).length > 0;
  return (
    <>
      <header className="head gallery-head">
        <a className="mark" href="#/gallery" aria-current="page">
          <Logo />
          <span>Lightcone</span>
        </a>
        <nav className="push" aria-label="Page">
          <a className="button" href="#/new/single-service">
            Build
          </a>
          <a className="button" href="#/matrix">
            Compare stores
          </a>
          <a className="button" href="#/find">
            Compare models
          </a>
          <a className="button" href="#/history">
            Check a history
          </a>
          <OpenFile />
          <ThemeToggles />
        </nav>
        <input
          type="search"
          value={search}
          aria-label="Find a scenario"
          placeholder="Find: election, clock, lease"
          onChange={(event) => setSearch(event.currentTarget.value)}
        />
      </header>
      <main className="gallery">
        {search === "" && (
          <p className="gallery-description">
            A simulator of distributed systems: break the network, rewind, and see why.
          </p>
        )}
        {firstScenario !== undefined && search === "" && <FeaturedScenario entry={entryOf(firstScenario)} />}
        {search === "" && (
          <TopicList
            topics={[
              ...groupByTopic(shownEntries).map(([topic]) => [topic, describeTopic(topic).title] as const),
              [EXERCISES, "Find the bug"],
            ]}
          />
        )}
        {search === "" && <Courses />}
        <Suspense fallback={null}>
          <SideBySide search={search} />
          {search === "" && <SavedRunsSection />}
        </Suspense>
        {groupByTopic(found).map(([topic, entries]) => (
          <Topic key={topic} topic={topic} entries={entries} />
        ))}
        {bugs.length > 0 && <KnownBad entries={bugs} isSearched={search !== ""} />}
        {found.length + bugs.length === 0 && (search === "" || !isPairFound) && (
          <p className="gallery-empty">
            {search === ""
              ? "This build includes no scenarios."
              : `No scenario matches “${search}”. Try the name of a protocol, a fault or a model.`}
          </p>
        )}
      </main>
    </>
  );
}

/** Shows the introductory course, followed by the courses that the user created or imported. */
function Courses(): ReactNode {
  const savedCourses = useSavedCourses((state) => state.courses);
  return (
    <>
      {START_COURSE !== undefined && <CourseSection course={START_COURSE} />}
      {savedCourses.map((course) => (
        <div key={course.name}>
          <CourseSection course={course} />
          <p className="gallery-own">
            <button type="button" className="textual" onClick={() => deleteCourse(course.name)}>
              Remove “{course.title}”
            </button>
          </p>
        </div>
      ))}
      <p className="gallery-own">
        <a href="#/course">Create your own course</a> <a href="#/class">Collect a class’s answers</a>
      </p>
    </>
  );
}

/** Search text and scroll position, restored when the user returns to the gallery. */
const savedState = { search: "", top: 0 };

function useRestoredState(search: string): void {
  useEffect(() => {
    savedState.search = search;
  }, [search]);
  useLayoutEffect(() => {
    scrollTo({ top: savedState.top });
    const onScroll = (): void => {
      savedState.top = scrollY;
    };
    addEventListener("scroll", onScroll, { passive: true });
    return () => removeEventListener("scroll", onScroll);
  }, []);
}

/** Lists protocols with a seeded bug as exercises. The bugs are named only on request or in search results. */
function KnownBad({ entries, isSearched }: KnownBadProps): ReactNode {
  return (
    <section className="topic" aria-label="Find the bug">
      <header>
        <h2 id={topicHeading(EXERCISES)} tabIndex={-1}>
          Find the bug
        </h2>
        <p>
          Each program breaks one rule of its protocol. Inject faults to expose the bug, then identify the
          rule
        </p>
      </header>
      {!isSearched && <ExerciseList />}
      {isSearched ? (
        <BugList entries={entries} />
      ) : (
        <details>
          <summary>The bugs by name, each with a schedule that exposes it</summary>
          <BugList entries={entries} />
        </details>
      )}
    </section>
  );
}

interface KnownBadProps {
  readonly entries: readonly GalleryEntry[];
  readonly isSearched: boolean;
}

function BugList({ entries }: Pick<KnownBadProps, "entries">): ReactNode {
  return (
    <ul className="known-bad">
      {entries.map(({ name, title = name }) => (
        <li key={name}>
          <a href={runHash({ name })}>
            {title.replace(/^Known bad: /, "").replace(/^./, (letter) => letter.toUpperCase())}
          </a>
        </li>
      ))}
    </ul>
  );
}

function FeaturedScenario({ entry }: { readonly entry: GalleryEntry }): ReactNode {
  return (
    <section className="gallery-first" aria-label="A first run">
      <div>
        <h1>{entry.title}</h1>
        {entry.summary !== undefined && <p className="read">{entry.summary}</p>}
        <p>
          <a className="button primary" href={runHash({ name: entry.name })}>
            <PlayIcon fill="currentColor" />
            Run it
          </a>
        </p>
        <p className="xs quiet gallery-same">{formatDetails(entry)}. The same run on every machine.</p>
      </div>
      <Preview entry={entry} isLarge />
    </section>
  );
}

function Topic({
  topic,
  entries,
}: {
  readonly topic: string;
  readonly entries: readonly GalleryEntry[];
}): ReactNode {
  const { title, description } = describeTopic(topic);
  const completed = useCompletedLessons((state) => state.names);
  return (
    <section className="topic" aria-label={title}>
      <header>
        <h2 id={topicHeading(topic)} tabIndex={-1}>
          {title}
        </h2>
        {description !== undefined && <p>{description}</p>}
      </header>
      <ul>
        {entries.map((entry) => (
          <li key={entry.name}>
            <a href={runHash({ name: entry.name })}>
              <Preview entry={entry} />
              <b>
                {entry.title ?? entry.name}
                {completed.includes(entry.name) && <ReadMark />}
              </b>
              {entry.keywords?.[0] !== undefined && <span className="xs quiet">{entry.keywords[0]}</span>}
              {entry.summary !== undefined && <span className="second">{entry.summary}</span>}
              <span className="xs quiet">{formatDetails(entry)}</span>
            </a>
          </li>
        ))}
      </ul>
    </section>
  );
}

function ReadMark(): ReactNode {
  return (
    <span className="read-mark">
      <CheckIcon />
      <span className="visually-hidden"> (read)</span>
    </span>
  );
}

/** Formats a duration for display: `1500ms` becomes `1.5 s`. */
function formatRunLength(until: string): string {
  const us = parseDuration(until);
  return us.ok ? formatTime(us.value) : until;
}

/** Formats a scenario summary such as `5 nodes, raft, 10 s, seed 1`. */
function formatDetails({ nodes, systems, until, program, seed }: GalleryEntry): string {
  const parts = [
    nodes === undefined ? "" : pluralize(nodes, "node"),
    systems === undefined ? "" : pluralize(systems, "system"),
    program ?? "",
    until === undefined ? "" : formatRunLength(until),
    `seed ${seed}`,
  ];
  return parts.filter((word) => word !== "").join(", ");
}

interface Props {
  readonly topics: readonly (readonly [id: string, title: string])[];
}

const topicHeading = (id: string): string => `topic-${id}`;

/** Renders a table of contents for the gallery. */
function TopicList({ topics }: Props): ReactNode {
  return (
    <nav className="topic-list" aria-label="Topics">
      {topics.map(([id, title]) => (
        <button key={id} type="button" className="textual" onClick={() => scrollToTopic(id)}>
          {title}
        </button>
      ))}
    </nav>
  );
}

/** Scrolls to a topic. An anchor link would not work because the URL fragment is used for routing. */
function scrollToTopic(id: string): void {
  const heading = document.getElementById(topicHeading(id));
  heading?.scrollIntoView();
  heading?.focus({ preventScroll: true });
}
