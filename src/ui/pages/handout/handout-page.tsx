import { useEffect, useState, type ReactNode } from "react";
import { figureOf } from "../../../session/index.ts";
import { askedAtUs } from "../../run/state/lesson-store.ts";
import { entryOf, type GalleryEntry } from "../../views/scenario-list/entries.ts";
import { RunFigure } from "../../views/charts/run-figure.tsx";
import { findScenario, readLesson } from "../../shared/catalog/scenarios.ts";
import { SiteHeader } from "../../views/site/site-header.tsx";
import { Markdown } from "../../views/lesson/markdown.tsx";
import { ResultMark } from "../../shared/components/verdict-mark.tsx";
import { findCourse } from "../../views/courses/courses.ts";
import { isFile } from "../../shared/navigation/url.ts";
import { runHash } from "../../shared/navigation/route.ts";
import { toAbsoluteUrl } from "../../views/share/use-shared.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { useSheetRuns, type SheetRun } from "./use-sheet-runs.ts";
import "../../views/lesson/lesson.css";
import "./handout.css";

interface Props {
  /** Name of a lesson, or of a course whose lessons are printed in order. */
  readonly of: string;
}

/** Renders printable lessons, each with its text, its key figure, its question, and optionally the answer. */
export function HandoutPage({ of }: Props): ReactNode {
  const [hasAnswers, setAnswers] = useState(false);
  const [sheets] = useState(() => sheetsOf(of));
  const runs = useSheetRuns(sheets);
  const isComputing = runs.length < sheets.length;
  const uniqueKey = createUniqueKeys();
  return (
    <>
      <SiteHeader place="teach" />
      <main className="handout">
        <h1 className="handout-title">Handout</h1>
        <p className="handout-tools">
          <label>
            <input type="checkbox" checked={hasAnswers} onChange={() => setAnswers(!hasAnswers)} /> With
            answers
          </label>
          <button type="button" className="primary" disabled={isComputing} onClick={() => print()}>
            Print
          </button>
          <output className="quiet">
            {isComputing && `Drawing figure ${runs.length + 1} of ${sheets.length}…`}
          </output>
        </p>
        {sheets.map(({ name, entry }, index) =>
          entry === undefined ? (
            <p key={uniqueKey(name)}>There is no lesson “{name}” here.</p>
          ) : (
            <Sheet key={uniqueKey(name)} entry={entry} hasAnswers={hasAnswers} run={runs[index]} />
          ),
        )}
      </main>
    </>
  );
}

function sheetsOf(of: string): readonly { readonly name: string; readonly entry?: GalleryEntry }[] {
  const names = findCourse(of)?.steps.map(({ lesson }) => lesson) ?? [of];
  return names.map((name) => {
    const head = findScenario(name);
    return head === undefined ? { name } : { name, entry: entryOf(head) };
  });
}

interface SheetProps {
  readonly run: SheetRun | undefined;
  readonly entry: GalleryEntry;
  readonly hasAnswers: boolean;
}

/**
 * Renders one lesson. The scenario's summary and the lesson text would reveal the answer to the lesson's question, so
 * they are shown only if answers are included or there is no question.
 */
function Sheet({ entry, hasAnswers, run }: SheetProps): ReactNode {
  const { predict } = entry;
  const showsText = hasAnswers || predict === undefined;
  const text = useText(entry.name);
  const uniqueKey = createUniqueKeys();
  return (
    <article className="sheet">
      <h1>{entry.title}</h1>
      {showsText && <p className="read">{entry.summary}</p>}
      {run && <SheetFigure run={run} questionUs={showsText ? undefined : askedAtUs(predict)} />}
      {predict !== undefined && (
        <section aria-label="Question">
          <p className="read">{predict.question}</p>
          <ol className="sheet-choices">
            {predict.choices.map((choice, index) => (
              <li
                key={uniqueKey(choice)}
                className={hasAnswers && predict.answer === index + 1 ? "right" : ""}
              >
                {choice}
              </li>
            ))}
          </ol>
          {hasAnswers ? (
            <p className="read">{predict.explanation}</p>
          ) : (
            <p className="sheet-lines">Because</p>
          )}
        </section>
      )}
      {hasAnswers && run !== undefined && (
        <p className="sheet-result">
          Result: <ResultMark conclusion={run.report.summary} />
        </p>
      )}
      {showsText && text !== undefined && <Markdown text={withoutTitle(text)} />}
      {!isFile() && <p className="xs quiet">{toAbsoluteUrl(runHash({ name: entry.name }))}</p>}
    </article>
  );
}

/** Draws the key figure, which ends at an unanswered question. A sweep is replaced by the default figure of its run. */
function SheetFigure({ run, questionUs }: { run: SheetRun; questionUs: number | undefined }): ReactNode {
  const figure = figureOf(
    run.info.figure?.vary === undefined ? run.info : { ...run.info, figure: undefined },
  );
  const checks = questionUs === undefined ? run.report.checks : undefined;
  return <RunFigure {...{ run, figure, checks }} seenUs={questionUs ?? run.info.untilUs} height={240} />;
}

function withoutTitle(text: string): string {
  return text.replace(/^# .*\n/, "");
}

function useText(name: string): string | undefined {
  const [text, setText] = useState<string>();
  useEffect(() => {
    let isCurrent = true;
    const head = findScenario(name);
    if (head !== undefined) void readLesson(head).then((read) => isCurrent && setText(read));
    return () => {
      isCurrent = false;
    };
  }, [name]);
  return text;
}
