import { isolateHistory } from "@codemirror/commands";
import type { EditorView } from "@codemirror/view";
import { useCallback, useEffect, useState, type ReactNode } from "react";
import { hasLesson, startWriting, useLesson } from "../../run/state/lesson-store.ts";
import { useIsUnsolvedExercise } from "../common/exercise-state.ts";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import { useRun } from "../../run/state/run-store.ts";
import { setView } from "../../run/state/view-store.ts";
import { openEditor } from "./code-editor.ts";
import { isSaved, keepMine, takeTheirs, useDraft } from "./draft.ts";
import { loadScenarioSchema } from "./scenario-schema.ts";
import { Problems } from "./problem-list.tsx";
import { formatSeconds } from "../../shared/format/time.ts";
import { TextButton, ToolButton } from "../../shared/components/controls.tsx";
import { seek } from "../../run/state/player.ts";
import { explanationAt } from "./hover-help.ts";
import { entryOnLine } from "../common/yaml-location.ts";
import "./editor.css";

export function ScenarioEditor(): ReactNode {
  if (useIsUnsolvedExercise())
    return (
      <p className="table-empty quiet">The scenario text names the bug, so it is hidden until you find it.</p>
    );
  return <Editor />;
}

/** YAML editor for the scenario. Valid edits run automatically, and errors are shown inline. */
function Editor(): ReactNode {
  const [view, setEditorView] = useState<EditorView>();
  const [cursor, setCursor] = useState(0);
  const [isListed, setListed] = useState(false);
  useEffect(loadScenarioSchema, []);
  const mount = useCallback((frame: HTMLDivElement) => {
    const [opened, close] = openEditor(frame, setCursor, () => setListed((was) => !was));
    setEditorView(opened);
    return close;
  }, []);
  return (
    <div className="editor pane">
      <Conflict />
      <div ref={mount} className="editor-frame" />
      {view !== undefined && <Problems view={view} isListed={isListed} />}
      <div className="editor-foot">
        <DraftStatus isListed={isListed} onList={() => setListed(!isListed)} />
        <Tools view={view} />
      </div>
      <div className="editor-foot editor-hints">
        <AtCursor cursor={cursor} />
        <p id="editor-keys" className="editor-keys">
          <span className="visually-hidden">Ctrl+Space shows completions, F8 goes to the next problem. </span>
          <kbd>Esc</kbd> then <kbd>Tab</kbd> leaves the editor
        </p>
      </div>
    </div>
  );
}

/** Shows whether the current run reflects the editor's text. */
function DraftStatus({ isListed, onList }: { isListed: boolean; onList: () => void }): ReactNode {
  const count = useDraft((state) => state.errors.length);
  const saved = useDraft(isSaved);
  const isRejected = useRun((state) => state.rejectedSource !== undefined);
  return (
    <output className={`editor-standing ${count > 0 ? "wrong" : ""}`}>
      {count > 0 ? (
        <>
          <TextButton aria-expanded={isListed} onClick={onList}>
            {count === 1 ? "1 problem" : `${count} problems`}
          </TextButton>{" "}
          (F8); {isRejected ? "it opens once the text is valid" : "showing the last valid version"}
        </>
      ) : saved ? (
        "The run uses this text"
      ) : (
        "Runs when you stop typing"
      )}
    </output>
  );
}

/** Asks which version to keep if the scenario changed elsewhere while the editor had unsaved edits. */
function Conflict(): ReactNode {
  const theirs = useDraft((state) => state.theirs);
  if (theirs === undefined) return null;
  return (
    <div className="editor-conflict actions" role="alert">
      <p>The run’s text changed elsewhere; your edits here have not been applied.</p>
      <ToolButton className="outline" onClick={keepMine}>
        Keep mine
      </ToolButton>
      <ToolButton className="outline" onClick={takeTheirs}>
        Take the run’s
      </ToolButton>
    </div>
  );
}

/** Opens an empty lesson for a run that has none. */
function writeLesson(): void {
  startWriting();
  setView({ workspace: "lesson" });
}

function Tools({ view }: { readonly view: EditorView | undefined }): ReactNode {
  const text = useDraft((state) => state.text);
  const fileName = useRun((state) => state.info?.fileName ?? "scenario.yaml");
  const opened = useRun((state) => state.source?.text);
  const hasLessonText = useLesson(hasLesson);
  // Going through the editor makes this a step of its undo history.
  const revert = (insert: string): void => {
    view?.dispatch({
      changes: { from: 0, to: view.state.doc.length, insert },
      annotations: isolateHistory.of("full"),
    });
    view?.focus();
  };
  return (
    <p className="editor-tools">
      {opened !== undefined && opened !== text && (
        <TextButton onClick={() => revert(opened)}>Revert all edits</TextButton>
      )}
      {!hasLessonText && <TextButton onClick={writeLesson}>Write a lesson</TextButton>}
      <DownloadButton text={text} fileName={fileName}>
        Download
      </DownloadButton>
    </p>
  );
}

/** A lookup parses the text, so it waits until the errors of the same keystroke are shown. */
const LOOKUP_DELAY_MS = 200;

/** Shows the schema description of the text at the cursor. For a fault, also shows a button that seeks to its time. */
function AtCursor({ cursor }: { readonly cursor: number }): ReactNode {
  const [at, setAt] = useState<{ readonly text: string; readonly fault: number } | undefined>(undefined);
  useEffect(() => {
    const timer = setTimeout(() => setAt(describeCursor(useDraft.getState().text, cursor)), LOOKUP_DELAY_MS);
    return () => clearTimeout(timer);
  }, [cursor]);
  const atUs = useRun(
    ({ info }) => info?.faults.find(({ entry }) => entry !== undefined && entry === at?.fault)?.atUs,
  );
  const saved = useDraft(isSaved);
  if (at === undefined) return null;
  return (
    <p className="editor-at">
      <span className="truncate">{at.text}</span>
      {saved && atUs !== undefined && (
        <TextButton onClick={() => seek(atUs)}>Go to {formatSeconds(atUs)} s</TextButton>
      )}
    </p>
  );
}

function describeCursor(text: string, cursor: number): { text: string; fault: number } {
  const found = explanationAt(text, cursor)?.explanation;
  return {
    text: found === undefined ? "" : `${found.path}: ${found.description || found.kind}`,
    fault: entryOnLine(text, cursor, "faults"),
  };
}
