import { useState, type FormEvent, type ReactNode } from "react";
import { edit } from "../../run/engine/run-controller.ts";
import { saveFile } from "../../shared/browser/save-file.ts";
import { currentRunOrigin, setRunOrigin } from "../../run/link/run-origin.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { setView } from "../../run/state/view-store.ts";
import type { Prediction } from "../../shared/catalog/scenarios.ts";
import { useLesson } from "../../run/state/lesson-store.ts";
import { lessonFiles } from "./lesson-files.ts";
import "./write-lesson.css";

/** Editor for a lesson's text and question, shown next to the run. Claims are edited in the scenario. */
export function WriteLesson(): ReactNode {
  const text = useLesson((state) => state.text);
  return (
    <div className="write-lesson">
      <label>
        <span>Text, in Markdown</span>
        <textarea rows={14} value={text} onChange={({ currentTarget }) => write(currentTarget.value)} />
      </label>
      <Question />
      <p>
        <button
          type="button"
          className="textual"
          onClick={() => setView({ workspace: "edit", editor: "yaml" })}
        >
          Claims are in the scenario
        </button>
      </p>
      <p>
        <button type="button" className="outline" onClick={save}>
          Save both files
        </button>
      </p>
    </div>
  );
}

/**
 * Updates the lesson text. Also clears the run's reference to its gallery entry, so that links and saved files contain
 * the user's version.
 */
function write(text: string): void {
  useLesson.setState({ status: "ready", text });
  setRunOrigin({ ...currentRunOrigin(), entry: undefined, lesson: text });
}

function save(): void {
  const { info } = runNow();
  if (info === undefined) return;
  for (const [name, content] of lessonFiles(info, useLesson.getState().text))
    saveFile(name, new Blob([content], { type: "text/plain" }));
}

const EMPTY: Prediction = { question: "", choices: ["", ""], answer: 1 };

function Question(): ReactNode {
  const current = useRun((state) => state.info?.predict) ?? EMPTY;
  const [draft, setDraft] = useState<Prediction>(current);
  const [problem, setProblem] = useState("");
  const change = (patch: Partial<Prediction>): void => setDraft({ ...draft, ...patch });
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    const choices = draft.choices.map((choice) => choice.trim()).filter((choice) => choice !== "");
    const predict = { ...draft, choices };
    void edit({ do: "set", path: "predict", value: JSON.stringify(predict) }, false).then(([first]) => {
      setProblem(first?.problem ?? "");
      if (first === undefined) useLesson.setState({ predict, answer: "skipped" });
    });
  };
  return (
    <form onSubmit={submit}>
      <label>
        <span>Question</span>
        <input
          type="text"
          value={draft.question}
          onChange={(event) => change({ question: event.currentTarget.value })}
        />
      </label>
      <label>
        <span>Answers, one per line</span>
        <textarea
          rows={3}
          value={draft.choices.join("\n")}
          onChange={(event) => change({ choices: event.currentTarget.value.split("\n") })}
        />
      </label>
      <label>
        <span>Correct answer number</span>
        <input
          type="number"
          min={1}
          max={draft.choices.length}
          value={draft.answer}
          onChange={(event) => change({ answer: Number(event.currentTarget.value) })}
        />
      </label>
      <TimeInput label="Asked at" value={draft.at} onValue={(at) => change({ at })} />
      <TimeInput
        label="Answer revealed at"
        value={draft.revealAt}
        onValue={(revealAt) => change({ revealAt })}
      />
      <label>
        <span>Explanation</span>
        <textarea
          rows={3}
          value={draft.explanation ?? ""}
          onChange={(event) => change({ explanation: event.currentTarget.value })}
        />
      </label>
      {problem !== "" && <p role="alert">{problem}</p>}
      <button type="submit" className="outline" disabled={draft.question.trim() === ""}>
        Apply the question
      </button>
    </form>
  );
}

interface TimeInputProps {
  readonly label: string;
  readonly value: string | undefined;
  readonly onValue: (value: string) => void;
}

/** Input for a virtual time, which can be typed or copied from the playhead. */
function TimeInput({ label: words, value = "", onValue }: TimeInputProps): ReactNode {
  return (
    <div className="write-time">
      <label>
        <span>{words}</span>
        <input
          type="text"
          value={value}
          placeholder="0s"
          onChange={(event) => onValue(event.currentTarget.value)}
        />
      </label>
      <button
        type="button"
        className="textual"
        onClick={() => onValue(`${Math.floor(playheadNow().timeUs)}us`)}
      >
        Now
      </button>
    </div>
  );
}
