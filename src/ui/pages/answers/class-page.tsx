import { useEffect, useState, type ReactNode } from "react";
import { pluralize, sum } from "../../../base/index.ts";
import { createPersistedStore } from "../../shared/browser/persisted-store.ts";
import { replaceUrl } from "../../shared/navigation/url.ts";
import { SiteHeader } from "../../views/site/site-header.tsx";
import { questionKey, type GivenAnswer } from "../../run/state/answers-store.ts";
import {
  clearSubmissions,
  importSubmissions,
  splitByClass,
  tallyAnswers,
  useClass,
  type ImportResult,
  type Tally,
} from "./class-store.ts";
import { ExportButtons } from "./export-buttons.tsx";
import { orderChoices } from "../../views/common/choice-order.ts";
import { resolveAnswer, versionedTitles } from "./answer-records.ts";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { Form, Select, SubmitButton, TextButton } from "../../shared/components/controls.tsx";
import "./answers.css";

/** Lets a teacher tally student submissions without a server. `added` is a submission passed in the URL. */
export function ClassPage({ added = "" }: { readonly added?: string }): ReactNode {
  const all = useClass((state) => state.all);
  const [imported, setImported] = useState<ImportResult | number>();
  const [group, setGroup] = useState("");
  useEffect(() => {
    if (added === "") return;
    // The URL of a dropped file holds its whole text, which should not stay in the browser's history.
    replaceUrl("#/class", {});
    void importSubmissions(new URLSearchParams(`text=${added}`).get("text")!, setImported).then(setImported);
  }, [added]);
  const classes = splitByClass(all);
  const shown = classes.get(group) ?? all;
  const titleOf = versionedTitles(shown);
  return (
    <>
      <SiteHeader place="teach" />
      <main className="answers-page page narrow">
        <h1>Class answers</h1>
        <PasteForm onImport={setImported} />
        {all.length === 0 && (
          <p className="quiet">
            Students find the text on the page <a href="#/answers">Your answers</a>, which is in the options
            of every lesson. Their answers are counted in this browser and never uploaded.
          </p>
        )}
        {typeof imported === "number" && <progress aria-label="Answers read" value={imported} />}
        <output>{typeof imported === "object" && <ImportStatus result={imported} />}</output>
        {classes.size > 1 && (
          <label>
            Class{" "}
            <Select value={group} onChange={setGroup} options={[...classes.keys()].sort()}>
              <option value="">all</option>
            </Select>
          </label>
        )}
        {shown.length > 0 && (
          <>
            <h2>{pluralize(shown.length, "student")}</h2>
            {tallyAnswers(shown).map((tally) => (
              <Question key={questionKey(tally)} tally={tally} titleOf={titleOf} />
            ))}
            <p className="actions">
              <ExportButtons all={shown} />
              <TextButton onClick={clearSubmissions}>Delete all answers</TextButton>
            </p>
          </>
        )}
      </main>
    </>
  );
}

const usePasted = createPersistedStore("lightcone-class-draft", { text: "" });
const setText = (text: string): void => usePasted.setState({ text });

function PasteForm({ onImport }: { readonly onImport: (result: ImportResult | number) => void }): ReactNode {
  const { text } = usePasted();
  const submit = (): void => {
    void importSubmissions(text, onImport).then((imported) => {
      onImport(imported);
      if (imported.students > 0) setText("");
    });
  };
  return (
    <Form onSubmit={submit}>
      <label>
        <span className="read">
          Paste what your students have sent: one submission, or a whole chat that contains many.
        </span>
        <textarea rows={4} value={text} onChange={(event) => setText(event.currentTarget.value)} />
      </label>
      <SubmitButton disabled={text.trim() === ""}>Count answers</SubmitButton>
    </Form>
  );
}

function ImportStatus({ result: { students, errors } }: { readonly result: ImportResult }): ReactNode {
  const uniqueKey = createUniqueKeys();
  return (
    <>
      <p>
        {students === 0 && errors.length === 0
          ? "No answers found in this text. A submission starts with LCA1."
          : `Imported the answers of ${pluralize(students, "student")}.`}
      </p>
      {errors.map((problem) => (
        <p key={uniqueKey(problem)} className="has-error">
          {problem} Ask the student to resend it.
        </p>
      ))}
    </>
  );
}

function Question({ tally, titleOf }: { tally: Tally; titleOf: (answer: GivenAnswer) => string }): ReactNode {
  const { counts, reasons } = tally;
  const answer = { ...tally, choice: 1, reason: "" };
  const [title, { hash, question }] = [titleOf(answer), resolveAnswer(answer)];
  const total = sum(counts);
  const choices = question
    ? orderChoices(question)
    : counts.map((_, index) => ({ index, text: `answer ${index + 1}` }));
  return (
    <section className="tally" aria-label={title}>
      <h3>{hash === undefined ? title : <a href={hash}>{title}</a>}</h3>
      <p className="read">
        {question?.question ??
          "This question is not from a built-in lesson, so its answers are shown by number."}
      </p>
      <ul>
        {choices.map(({ text: choice, index }) => {
          const count = counts[index] ?? 0;
          const given = reasons.filter((one) => one.choice === index + 1).map(({ reason }) => reason);
          return (
            <li key={index} style={{ backgroundSize: `${(100 * count) / total}%` }}>
              <span>{count}</span>
              <span>
                {question?.answer === index + 1 ? (
                  <VerdictMark verdict="valid" label={`Correct: ${choice}`} />
                ) : (
                  choice
                )}
                {[...new Set(given)].map((reason) => (
                  <q key={reason} className="second">
                    {reason}
                  </q>
                ))}
              </span>
            </li>
          );
        })}
      </ul>
    </section>
  );
}
