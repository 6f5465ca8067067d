import type { ReactNode } from "react";
import { pluralize } from "../../../base/index.ts";
import { SiteHeader } from "../../views/site/site-header.tsx";
import { useAsync } from "../../shared/browser/use-async.ts";
import { Grade } from "../../views/common/grade.tsx";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { QrCode } from "../../shared/components/qr-code.tsx";
import { isFile, linkTo } from "../../shared/navigation/url.ts";
import { setWithUndo } from "../../shared/notice/notice-store.ts";
import { TextButton, TextInput } from "../../shared/components/controls.tsx";
import { encodeAnswers } from "./submission-code.ts";
import {
  questionKey,
  setAnswers,
  useAnswers,
  type Answers,
  type GivenAnswer,
} from "../../run/state/answers-store.ts";
import { ExportButtons } from "./export-buttons.tsx";
import { resolveAnswer } from "./answer-records.ts";
import "./answers.css";

/** Shows a student's predictions and the options for submitting them. No data leaves the browser. */
export function AnswersPage(): ReactNode {
  const answers = useAnswers();
  const { given } = answers;
  return (
    <>
      <SiteHeader />
      <main className="answers-page page narrow">
        <h1>Your answers</h1>
        {given.length === 0 ? (
          <p className="read">
            No answers yet. Each lesson asks one question before it shows what happens:{" "}
            <a href="#/courses">go to the lessons</a>.
          </p>
        ) : (
          <>
            <ol className="answers">
              {given.map((answer) => (
                <AnswerItem key={questionKey(answer)} answer={answer} />
              ))}
            </ol>
            <SubmitAnswers answers={answers} />
            <TextButton onClick={startOver}>Start over as another student</TextButton>
          </>
        )}
        <p className="quiet">
          Teachers collect them on <a href="#/class">the class page</a>.
        </p>
      </main>
    </>
  );
}

/** Clears the answers on a shared computer. Otherwise, only the first student's answers would count. */
function startOver(): void {
  setWithUndo(useAnswers, { student: "", given: [] }, "Removed the answers.");
}

function AnswerItem({ answer }: { readonly answer: GivenAnswer }): ReactNode {
  const { title, hash, question, choice } = resolveAnswer(answer);
  return (
    <li>
      {hash === undefined ? title : <a href={hash}>{title}</a>}
      {answer.group !== undefined && <span className="quiet"> (class {answer.group})</span>}
      <p className="read">{question?.question}</p>
      {question === undefined ? <p>{choice}</p> : <Grade item={question} choice={answer.choice - 1} />}
      {answer.reason !== "" && <p className="quiet">Because {answer.reason}</p>}
    </li>
  );
}

function SubmitAnswers({ answers }: { readonly answers: Answers }): ReactNode {
  const text = useAsync(answers, encodeAnswers) ?? "";
  const link = linkTo(`#/class/${text}`);
  const hasQrCode = !isFile() && link.length <= MAX_CHARACTERS;
  return (
    <section aria-label="Submit answers">
      <h2>Submit {pluralize(answers.given.length, "answer")}</h2>
      <p className="actions">
        <label>
          Your name{" "}
          <TextInput value={answers.student} maxLength={80} onChange={(student) => setAnswers({ student })} />
        </label>
        <label hidden={answers.given.every(({ group }) => group !== undefined)}>
          Class <TextInput value={answers.group} maxLength={40} onChange={(group) => setAnswers({ group })} />
        </label>
      </p>
      {text !== "" && (
        <>
          <p className="actions">
            <CopyButton className="primary" text={text} itemName="your answers">
              Copy as text
            </CopyButton>
            <ExportButtons all={[answers]} />
          </p>
          <p className="quiet">
            Send this text to your teacher.
            {hasQrCode && " Or let your teacher scan the code: it opens the class page with your answers."}
          </p>
          {hasQrCode && <QrCode {...{ link }} label="The link that submits your answers" />}
        </>
      )}
    </section>
  );
}

/** The maximum length of the text in a QR code. A larger code is hard to scan from a screen. */
const MAX_CHARACTERS = 1_000;
