import { useEffect, useState, type ReactNode } from "react";
import type { HistoryQuery } from "../../../experiments/index.ts";
import { replaceUrl } from "../../shared/navigation/url.ts";
import { SiteHeader } from "../../views/site/site-header.tsx";
import { WitnessDrawing } from "../../views/consistency-map/witness/witness-drawing.tsx";
import { EXAM_PAIRS, examSheet } from "./exam-pairs.ts";
import { callerOf, formatExamQuestion, HistoryExplanation, toPageWitness } from "./history-explanation.tsx";
import { useSearch } from "./use-search.ts";
import { ExperimentProgress } from "../../views/experiments/experiment-progress.tsx";
import { Checkbox, OutlineButton, PrimaryButton, Select } from "../../shared/components/controls.tsx";
import "../../views/consistency-map/map.css";
import "./find.css";
import "../handout/handout.css";

const NUMBERS = EXAM_PAIRS.map((_, index) => index + 1);

/** Generates an exam on consistency models, with a different history per question and an optional answer key. */
export function ExamPage(url: { readonly sheet?: string; readonly questions?: string }): ReactNode {
  const [count, setCount] = useState(NUMBERS.find((n) => String(n) === url.questions) ?? 4);
  const [hasKey, setKey] = useState(false);
  const [readyCount, setReadyCount] = useState(0);
  const [sheet, setSheet] = useState(NUMBERS.find((n) => String(n) === url.sheet) ?? 1);
  // An answer key that is printed later must belong to the same sheet.
  useEffect(() => replaceUrl(`#/exam?sheet=${sheet}&questions=${count}`, {}), [sheet, count]);
  return (
    <>
      <SiteHeader place="teach" />
      <main className="handout page narrow">
        <h1 className="handout-title">Exam questions</h1>
        <p className="handout-tools actions">
          <label>
            Questions <Select value={count} options={NUMBERS} onChange={(n) => setCount(Number(n))} />
          </label>
          <Checkbox checked={hasKey} onChange={setKey}>
            With answer key
          </Checkbox>
          <OutlineButton
            onClick={() => {
              setReadyCount(0);
              setSheet((sheet % NUMBERS.length) + 1);
            }}
          >
            Another sheet
          </OutlineButton>
          <PrimaryButton disabled={readyCount < count} onClick={() => print()}>
            Print
          </PrimaryButton>
          <output className="quiet">
            {readyCount < count && `Searching for history ${readyCount + 1} of ${count}…`}
          </output>
        </p>
        <p className="quiet">Sheet {sheet}</p>
        <ol className="exam">
          {/* Run one search at a time. */}
          {examSheet(sheet - 1, Math.min(count, readyCount + 1)).map((wanted, index) => (
            <li key={`${sheet} ${wanted.holds} ${wanted.broken}`}>
              <Question
                query={wanted}
                showsAnswerKey={hasKey}
                onReady={() => setReadyCount((now) => Math.max(now, index + 1))}
              />
            </li>
          ))}
        </ol>
      </main>
    </>
  );
}

interface QuestionProps {
  readonly query: HistoryQuery;
  readonly showsAnswerKey: boolean;
  readonly onReady: () => void;
}

function Question({ query, showsAnswerKey, onReady }: QuestionProps): ReactNode {
  // Search for the question's example history without a time limit. With a limit, the same exam could have different
  // questions on a slower machine.
  const search = useSearch(query, Infinity);
  const { found, progress } = search.results;
  const isOver = found !== undefined;
  useEffect(() => {
    if (isOver) onReady();
    // Notify the parent only once, even if `onReady` changes.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [isOver]);
  if (!isOver)
    return <ExperimentProgress experiment={search} runs={progress?.checked ?? 0} unit="candidate" />;
  if (found.kind !== "found") return <p>No small history distinguishes these two models.</p>;
  return (
    <>
      <p className="read">{formatExamQuestion(query.family, query.holds, query.broken)}</p>
      <WitnessDrawing witness={toPageWitness(found, showsAnswerKey)} callerOf={callerOf} />
      {showsAnswerKey && (
        <div className="find-result">
          <HistoryExplanation found={found} {...query} />
        </div>
      )}
    </>
  );
}
