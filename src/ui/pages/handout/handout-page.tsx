import { useEffect, useState, type ReactNode } from "react";
import {
  figureOf,
  figureUntil,
  runChartOf,
  toLessonRun,
  type Figure,
  type RunReport,
  type RunSoFar,
  type SavedRun,
  type ScenarioSource,
} from "../../../session/index.ts";
import { readLink } from "../../run/link/read-link.ts";
import { askedAtUs } from "../../run/state/lesson-store.ts";
import { useAsync } from "../../shared/browser/use-async.ts";
import { entryOf } from "../../views/scenario-list/entries.ts";
import { RunFigure } from "../../views/charts/run-figure.tsx";
import { sharedAxesOf, type Axes } from "../../views/charts/shared-axes.ts";
import {
  findScenario,
  galleryText,
  readLesson,
  scenarioFile,
  scenarioName,
  type Prediction,
} from "../../shared/catalog/scenarios.ts";
import { SiteHeader } from "../../views/site/site-header.tsx";
import { orderChoices } from "../../views/common/choice-order.ts";
import { listsFacts } from "../../views/common/outage-facts.tsx";
import { splitLesson } from "../../views/lesson/lesson-sections.ts";
import { Markdown } from "../../views/lesson/markdown.tsx";
import { ResultMark } from "../../shared/components/verdict-mark.tsx";
import { unpackCourse } from "../../views/courses/course-file.ts";
import { findCourse, type Course, type CourseStep } from "../../views/courses/courses.ts";
import { isFile, linkTo } from "../../shared/navigation/url.ts";
import { parseRoute, runHash } from "../../shared/navigation/route.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { Checkbox, PrimaryButton } from "../../shared/components/controls.tsx";
import { computeRun } from "../../run/engine/compute-run.ts";
import { startEngine, type Engine } from "../../run/engine/engine.ts";
import {
  EditedOutageSections,
  OutageSheet,
  replayEditedOutage,
  replayOutage,
  type EditedOutage,
  type ReplayedOutage,
} from "./outage-sheet.tsx";
import "../../views/lesson/lesson.css";
import "./handout.css";

/** A lesson to print. Its title and question come from its run. */
interface Lesson extends SheetSource {
  readonly summary?: string | undefined;
  readonly text: string;
  /** The URL fragment of a gallery lesson. That of any other lesson is too long to type. */
  readonly hash?: string;
  /** Why the lesson cannot be printed. */
  readonly problem?: string;
  /** A step of a course that only the app can show. */
  readonly pointer?: StepPointer;
}

interface StepPointer {
  readonly kind: "study" | "report" | "page";
  readonly title: string | undefined;
  readonly hash: string;
}

/** A longer URL is not printed, because it is too long to type. */
const MAX_PRINTED_HASH_LENGTH = 100;

const NONE: readonly Lesson[] = [];

/**
 * Renders printable lessons, each with its text, its key figure, its question, and optionally the answer.
 *
 * @param of - Name of a lesson or of a course, or the packed link (`x/…` or `course/…`) to one of the user's own.
 */
export function HandoutPage({ of }: { readonly of: string }): ReactNode {
  const [hasAnswers, setAnswers] = useState(false);
  const { lessons = NONE, course } = useAsync(of, loadHandout) ?? {};
  const runs = useSheetRuns(lessons);
  const isComputing = lessons === NONE || runs.length < lessons.length;
  const uniqueKey = createUniqueKeys();
  const { quiz, title } = course ?? {};
  return (
    <>
      <SiteHeader place="teach" />
      <main className="handout page narrow">
        <h1 className="handout-title">Handout</h1>
        <p className="handout-tools actions">
          <Checkbox checked={hasAnswers} onChange={setAnswers}>
            With answers
          </Checkbox>
          <PrimaryButton disabled={isComputing} onClick={() => print()}>
            Print
          </PrimaryButton>
          <output className="quiet">
            {runs.length < lessons.length && `Drawing figure ${runs.length + 1} of ${lessons.length}…`}
          </output>
        </p>
        {title !== undefined && <h2 className="read strong">{title}</h2>}
        {runs.map((run, index) => {
          const lesson = lessons[index]!;
          if (lesson.pointer) return <PointerSheet key={uniqueKey(lesson.name)} {...lesson.pointer} />;
          const neutralTitle = lessons.length === 1 ? "Make a prediction" : `Lesson ${index + 1}`;
          return run === undefined ? (
            <p key={uniqueKey(lesson.name)}>
              {lesson.problem ?? "A lesson could not be run. Open it to see why"}.
            </p>
          ) : "outage" in run ? (
            <OutageSheet key={uniqueKey(lesson.name)} {...run} />
          ) : (
            <Sheet key={uniqueKey(lesson.name)} {...{ lesson, run, neutralTitle, hasAnswers }} />
          );
        })}
        {quiz !== undefined && !isComputing && (
          <article className="sheet">
            <h1>Quiz</h1>
            {quiz.map((item) => (
              <Question key={item.question} predict={item} hasAnswer={hasAnswers} />
            ))}
          </article>
        )}
      </main>
    </>
  );
}

async function loadHandout(of: string): Promise<{ lessons: Lesson[]; course?: Course | undefined }> {
  const linked = of.startsWith("course/") ? await unpackCourse(of.slice("course/".length)) : undefined;
  if (linked?.ok === false) return { lessons: [missing(`This course cannot be read: ${linked.error}`)] };
  // The saved course may have newer versions of its lessons than the link.
  const course = findCourse(linked?.value.name ?? of) ?? linked?.value;
  const lessons = course?.steps.map(loadStep) ?? [loadLesson(of.startsWith("x/") ? `#/${of}` : of)];
  const offline = missing("A lesson could not be loaded. Reload the page when you are back online");
  return { course, lessons: await Promise.all(lessons.map((lesson) => lesson.catch(() => offline))) };
}

async function loadStep({ lesson, title }: CourseStep): Promise<Lesson> {
  const kind = lesson.startsWith("#") ? await pointerKindOf(lesson) : undefined;
  return kind === undefined
    ? loadLesson(lesson)
    : { name: "", text: "", pointer: { kind, title, hash: lesson } };
}

/** Returns what a URL fragment opens, or undefined if it is a lesson or is invalid. */
async function pointerKindOf(hash: string): Promise<StepPointer["kind"] | undefined> {
  const route = parseRoute(hash, "");
  if (route.page === "unknown") return undefined;
  if (route.page !== "run" && route.page !== "link") return route.page === "study" ? "study" : "page";
  const link = route.page === "link" ? await readLink(route.packed, galleryText) : undefined;
  const workspace = route.workspace ?? (link?.ok ? link.value.state.position.view.workspace : undefined);
  return workspace === "report" ? "report" : undefined;
}

/** @param name - A scenario name or a URL fragment. */
async function loadLesson(name: string): Promise<Lesson> {
  const route = parseRoute(name, "");
  if (route.page !== "link") {
    const head = findScenario(route.page === "run" ? route.name : name);
    if (head === undefined) return missing(`There is no lesson “${name}” here`);
    const hash = runHash({ name: head.name, workspace: "lesson" });
    return { name: head.name, summary: entryOf(head).summary, text: (await readLesson(head)) ?? "", hash };
  }
  const link = await readLink(route.packed, galleryText);
  if (!link.ok) return missing(link.error);
  const { run: saved, lesson } = link.value.state;
  const head = findScenario(scenarioName(saved.file) ?? "");
  const gallerySeed = lesson === undefined ? head?.seed : undefined;
  return { name, saved, gallerySeed, text: lesson ?? (head && (await readLesson(head))) ?? "" };
}

function missing(problem: string): Lesson {
  return { name: "", text: "", problem };
}

function PointerSheet({ kind, title, hash }: StepPointer): ReactNode {
  const isPrinted = hash.length <= MAX_PRINTED_HASH_LENGTH && !isFile();
  return (
    <article className="sheet of-pointer">
      <h1>{title ?? `A ${kind}`}</h1>
      <p className="read">
        This step is not printed. <a href={hash}>Open the {kind}</a> from the course in Lightcone.
      </p>
      {isPrinted && <p className="xs quiet">{linkTo(hash)}</p>}
    </article>
  );
}

interface SheetProps {
  readonly lesson: Lesson;
  readonly run: SheetRun;
  /** Replaces the title while the answer is hidden. */
  readonly neutralTitle: string;
  readonly hasAnswers: boolean;
}

/**
 * Renders one lesson. Its title, summary, URL and later steps may all reveal the answer to its question, so they are
 * shown only if answers are included or there is no question.
 */
function Sheet({ lesson, run, neutralTitle, hasAnswers }: SheetProps): ReactNode {
  const { predict, pair } = run.info;
  const showsAll = hasAnswers || predict === undefined;
  const questionUs = showsAll ? undefined : askedAtUs(predict);
  const { title, setup, sources, ...steps } = splitLesson(lesson.text, predict !== undefined);
  const rest = [steps.watch, steps.explain, steps.try].map(({ headline, text }) =>
    headline === undefined ? text : `## ${headline}\n\n${text}`,
  );
  const sides = run.second === undefined ? [run] : [run, run.second];
  const charts = sides.flatMap((side) => {
    const figure = shownFigure(side, questionUs);
    return figure === undefined || figure.vary !== undefined
      ? []
      : runChartOf(side, figure, questionUs ?? side.info.untilUs);
  });
  const axes = charts.length > 1 ? sharedAxesOf(charts) : undefined;
  const nameOf = (index: number): string | undefined => {
    const side = pair?.sides[index];
    return side && run.entry ? `${side.name}: ${side.description}` : side?.name;
  };
  return (
    <article className={run.entry ? "sheet of-outage" : "sheet"}>
      <h1>{showsAll ? (title === "" ? run.info.title : title) : neutralTitle}</h1>
      {showsAll && <p className="read">{lesson.summary}</p>}
      {setup.text !== "" && <Markdown text={setup.text} hasGlossary={false} />}
      <SheetFigure {...{ run, axes, questionUs, hasAnswers }} name={nameOf(0)} />
      {run.second && <SheetFigure {...{ axes, questionUs, hasAnswers }} run={run.second} name={nameOf(1)} />}
      {predict !== undefined && <Question predict={predict} hasAnswer={hasAnswers} />}
      {showsAll && <Markdown text={[...rest, sources].join("\n\n")} hasGlossary={false} />}
      {run.entry && !listsFacts(lesson.text) && (
        <EditedOutageSections
          {...run.entry}
          pair={pair}
          reports={showsAll ? sides.map(({ report }) => report) : undefined}
        />
      )}
      {showsAll && lesson.hash !== undefined && !isFile() && (
        <p className="xs quiet">{linkTo(lesson.hash)}</p>
      )}
    </article>
  );
}

interface FigureProps {
  readonly run: SheetRun;
  /** The name of this side of a pair. */
  readonly name: string | undefined;
  readonly axes: Axes | undefined;
  readonly questionUs: number | undefined;
  readonly hasAnswers: boolean;
}

function shownFigure(run: SheetRun, questionUs: number | undefined): Figure | undefined {
  const whole = figureOf(run.info);
  return questionUs === undefined ? whole : figureUntil(run, whole, questionUs);
}

/** Draws the key figure, which ends at an unanswered question, and the result. */
function SheetFigure({ run, name, axes, questionUs, hasAnswers }: FigureProps): ReactNode {
  const figure = shownFigure(run, questionUs);
  if (figure === undefined) return null;
  if (questionUs !== undefined) {
    // Lines that are still at zero tell the reader nothing.
    const chart = runChartOf(run, figure, questionUs);
    if (
      "series" in chart &&
      !chart.series.some(({ values, isLimit }) => isLimit !== true && values.some(Boolean))
    )
      return null;
  }
  const { checks, summary, lessonResult } = run.report;
  return (
    <section className={name === undefined ? "sheet-figure" : "sheet-figure of-pair"}>
      {name !== undefined && <h2 className="read">{name}</h2>}
      <RunFigure
        {...{ run, figure, axes }}
        checks={questionUs === undefined ? checks : undefined}
        seenUs={questionUs ?? run.info.untilUs}
      />
      {hasAnswers && (
        <p className="actions">
          Result: {lessonResult !== undefined && <b>{lessonResult}</b>}
          {(lessonResult === undefined || summary.status !== "ok") && <ResultMark conclusion={summary} />}
        </p>
      )}
    </section>
  );
}

function Question({
  predict,
  hasAnswer,
}: {
  readonly predict: Prediction;
  readonly hasAnswer: boolean;
}): ReactNode {
  return (
    <section>
      <p className="read">{predict.question}</p>
      <ol className="sheet-choices">
        {orderChoices(predict).map(({ index, text }) => (
          <li key={index} className={hasAnswer && predict.answer === index + 1 ? "right strong" : ""}>
            {text}
          </li>
        ))}
      </ol>
      {hasAnswer ? <p className="read">{predict.explanation}</p> : <p className="sheet-lines">Because</p>}
    </section>
  );
}

interface SheetRun extends RunSoFar {
  readonly report: RunReport;
  /** The second run of a pair. */
  readonly second?: SheetRun | undefined;
  readonly entry?: EditedOutage | undefined;
}

/** A gallery scenario or, with `saved`, a run of the user's own. */
interface SheetSource {
  readonly name: string;
  readonly saved?: SavedRun;
  readonly gallerySeed?: string | undefined;
}

/** Simulates scenarios one after another, and returns the runs so far. A run that fails is undefined. */
function useSheetRuns(sheets: readonly SheetSource[]): readonly (SheetRun | ReplayedOutage | undefined)[] {
  const [runs, setRuns] = useState<readonly (SheetRun | ReplayedOutage | undefined)[]>([]);
  useEffect(() => {
    let isCurrent = true;
    const engine = startEngine(() => undefined);
    void (async () => {
      const all: (SheetRun | ReplayedOutage | undefined)[] = [];
      for (const sheet of sheets) {
        all.push(await simulateSheet(engine, sheet).catch(() => undefined));
        if (!isCurrent) return;
        setRuns([...all]);
      }
    })();
    return () => {
      isCurrent = false;
      engine.stop();
    };
  }, [sheets]);
  return runs;
}

async function simulateSheet(
  engine: Engine,
  sheet: SheetSource,
): Promise<SheetRun | ReplayedOutage | undefined> {
  const { name, saved, gallerySeed } = sheet;
  if (name === "") return undefined;
  const outage = await replayOutage(engine, name);
  if (outage !== undefined) return outage;
  // A link can show a changed run, to which the text and the answer key do not apply.
  const shown = saved && (await engine.send((api) => api.restore(saved)));
  const source = shown?.ok ? toLessonRun(saved!, shown.value, gallerySeed) : await scenarioFile(name);
  const run = source && (await simulate(engine, source));
  if (run?.info.pair === undefined) return run;
  const { file, text, seed, pair } = run.info;
  const second = await simulate(engine, { file, text, seed, set: pair.set });
  return { ...run, second, entry: await replayEditedOutage(engine, run.info) };
}

async function simulate(engine: Engine, source: ScenarioSource | SavedRun): Promise<SheetRun | undefined> {
  let run: RunSoFar | undefined;
  for await (const longer of computeRun(engine, source)) run = longer;
  const report = await engine.send((api) => api.evaluate());
  return run && report && { ...run, report };
}
