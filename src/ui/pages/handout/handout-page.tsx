import { useCallback, useEffect, useState, type ReactNode } from "react";
import type { Summary } from "../../../session/index.ts";
import { entryOf, type GalleryEntry } from "../../views/scenario-list/entries.ts";
import { acquirePreviewEngine, summaryOf } from "../../views/scenario-list/preview-engine.ts";
import { Preview } from "../../views/scenario-list/preview.tsx";
import { findScenario, readLesson } from "../../shared/catalog/scenarios.ts";
import { SiteHeader } from "../../views/site/site-header.tsx";
import { Markdown } from "../../views/lesson/markdown.tsx";
import { ResultMark } from "../../shared/components/verdict-mark.tsx";
import { findCourse } from "../../views/courses/courses.ts";
import { isFile } from "../../shared/navigation/url.ts";
import { runHash } from "../../shared/navigation/route.ts";
import { toAbsoluteUrl } from "../../views/share/use-shared.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import "../../views/lesson/lesson.css";
import "./handout.css";

interface Props {
  /** Name of a lesson, or of a course whose lessons are printed in order. */
  readonly of: string;
}

/** Renders printable lessons, each with its text, a preview of the run, its question, and optionally the answer. */
export function HandoutPage({ of }: Props): ReactNode {
  const [hasAnswers, setAnswers] = useState(false);
  const [sheets] = useState(() => sheetsOf(of));
  const [drawnCount, setDrawnCount] = useState(0);
  const onReady = useCallback(() => setDrawnCount((before) => before + 1), []);
  const previewCount = sheets.filter(({ entry }) => entry !== undefined).length;
  const summaries = useSummaries(sheets, hasAnswers);
  const isComputing = hasAnswers && summaries === undefined;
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
          <button
            type="button"
            className="primary"
            disabled={drawnCount < previewCount || isComputing}
            onClick={() => print()}
          >
            Print
          </button>
          <output className="quiet">
            {drawnCount < previewCount
              ? `Drawing figure ${drawnCount + 1} of ${previewCount}…`
              : isComputing && "Computing the results…"}
          </output>
        </p>
        {sheets.map(({ name, entry }, index) =>
          entry === undefined ? (
            <p key={uniqueKey(name)}>There is no lesson “{name}” here.</p>
          ) : (
            <Sheet
              key={uniqueKey(name)}
              entry={entry}
              hasAnswers={hasAnswers}
              summary={summaries?.[index]}
              onReady={onReady}
            />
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

/**
 * If the handout includes answers, simulates the scenario of each lesson and returns its most important finding, such
 * as a violated check. Returns undefined until the findings for all lessons are available.
 */
function useSummaries(
  sheets: ReturnType<typeof sheetsOf>,
  isEnabled: boolean,
): readonly (Summary | undefined)[] | undefined {
  const [summaries, setSummaries] = useState<readonly (Summary | undefined)[]>();
  const isMissing = isEnabled && summaries === undefined;
  useEffect(() => {
    if (!isMissing) return;
    let isCurrent = true;
    const release = acquirePreviewEngine();
    const all = sheets.map(async ({ entry }) => entry && summaryOf(entry, () => isCurrent));
    void Promise.all(all).then((found) => isCurrent && setSummaries(found));
    return () => {
      isCurrent = false;
      release();
    };
  }, [sheets, isMissing]);
  return summaries;
}

interface SheetProps {
  readonly summary: Summary | undefined;
  readonly entry: GalleryEntry;
  readonly hasAnswers: boolean;
  /** Called when the preview has been drawn. */
  readonly onReady: () => void;
}

/**
 * Renders one lesson. The scenario's summary and the lesson text would reveal the answer to the lesson's question, so
 * they are shown only if answers are included or there is no question.
 */
function Sheet({ entry, hasAnswers, summary, onReady }: SheetProps): ReactNode {
  const { predict } = entry;
  const showsText = hasAnswers || predict === undefined;
  const text = useText(entry.name);
  const uniqueKey = createUniqueKeys();
  return (
    <article className="sheet">
      <h1>{entry.title}</h1>
      {showsText && <p className="read">{entry.summary}</p>}
      <Preview entry={entry} isLarge beforeQuestion onReady={onReady} />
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
      {hasAnswers && summary !== undefined && (
        <p className="sheet-result">
          Result: <ResultMark conclusion={summary} />
        </p>
      )}
      {showsText && text !== undefined && <Markdown text={withoutTitle(text)} />}
      {!isFile() && <p className="xs quiet">{toAbsoluteUrl(runHash({ name: entry.name }))}</p>}
    </article>
  );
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
