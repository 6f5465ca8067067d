import { useEffect, useState, type ReactNode } from "react";
import { ScenarioOptions } from "../../views/scenario-list/scenario-options.tsx";
import { shownScenarios } from "../../shared/catalog/scenarios.ts";
import { PageHead } from "../../views/header/page-head.tsx";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import { isFile } from "../../shared/navigation/is-file.ts";
import { absolute } from "../../views/share/use-shared.ts";
import { keepPath } from "../../views/courses/own-paths.ts";
import { fromFile, fromPacked, pathHash, toFile } from "../../views/courses/path-text.ts";
import { PathSection } from "../gallery/path-section.tsx";
import { START, type LessonPath, type PathStep } from "../../views/courses/paths.ts";
import "./path-page.css";

const EMPTY: Omit<LessonPath, "name"> = { title: "My path", steps: [] };

/** Course editor. Opens a course from a link or creates a new one, and exports it as a link or a file. */
export function PathPage({ packed }: { readonly packed: string }): ReactNode {
  const [path, setPath] = useState(EMPTY);
  const [problem, setProblem] = useState("");
  useEffect(() => {
    if (packed === "") return;
    void fromPacked(packed).then((read) => {
      if (!read.ok) return setProblem(read.error);
      keepPath(read.value);
      setPath(read.value);
    });
  }, [packed]);
  const { steps } = path;
  const setSteps = (changed: readonly PathStep[]): void => setPath({ ...path, steps: changed });
  const made = fromFile(toFile(path));
  const link = useLink(path);
  return (
    <>
      <PageHead title="A path of lessons" />
      <main className="path-page">
        {problem !== "" && <p role="alert">This path cannot be read: {problem}.</p>}
        {made.ok && <PathSection path={made.value} onBegin={() => keepPath(made.value)} />}
        <h2>{packed === "" ? "Make a path" : "Change it"}</h2>
        <label>
          Title{" "}
          <input
            type="text"
            value={path.title}
            maxLength={100}
            onChange={(event) => setPath({ ...path, title: event.currentTarget.value })}
          />
        </label>
        <ol className="path-steps">
          {steps.map((step, index) => (
            <li key={step.lesson}>
              <StepEditor
                step={step}
                isFirst={index === 0}
                onChange={(changed) => setSteps(steps.with(index, changed))}
                onUp={() => setSteps(steps.with(index - 1, step).with(index, steps[index - 1]!))}
                onRemove={() => setSteps(steps.toSpliced(index, 1))}
              />
            </li>
          ))}
        </ol>
        <Add
          onAdd={(lesson, title) => {
            if (steps.every((step) => step.lesson !== lesson))
              setSteps([...steps, { lesson, ...(title === undefined ? {} : { title }) }]);
          }}
        />
        {steps.length === 0 && START !== undefined && (
          <button
            type="button"
            className="textual"
            onClick={() => setPath({ ...EMPTY, steps: START?.steps ?? [] })}
          >
            Begin with the lessons of “{START.title}”
          </button>
        )}
        {made.ok && (
          <p className="path-ways">
            {!isFile() && (
              <CopyButton className="primary" text={link} what="the link to this path">
                Copy link
              </CopyButton>
            )}
            <DownloadButton className="outline" text={toFile(path)} fileName="path.yaml">
              Download file
            </DownloadButton>
          </p>
        )}
      </main>
    </>
  );
}

interface StepProps {
  readonly step: PathStep;
  readonly isFirst: boolean;
  readonly onChange: (step: PathStep) => void;
  readonly onUp: () => void;
  readonly onRemove: () => void;
}

function StepEditor({ step, isFirst, onChange, onUp, onRemove }: StepProps): ReactNode {
  const entry = shownScenarios.find(({ name }) => name === step.lesson);
  const title = step.title ?? entry?.title ?? step.lesson;
  return (
    <>
      <b>{title}</b>
      <span>
        {!isFirst && (
          <button type="button" className="textual" aria-label={`${title}: earlier`} onClick={onUp}>
            Earlier
          </button>
        )}{" "}
        <button type="button" className="textual" aria-label={`${title}: remove`} onClick={onRemove}>
          Remove
        </button>
      </span>
      {!isFirst && (
        <input
          type="text"
          aria-label={`${title}: why it comes here`}
          placeholder="Why it comes after the one before"
          value={step.because ?? ""}
          onChange={({ currentTarget: { value } }) => {
            const { because: _, ...rest } = step;
            onChange(value === "" ? rest : { ...rest, because: value });
          }}
        />
      )}
    </>
  );
}

/** Adds a lesson from the gallery, or a custom lesson by its link. */
function Add({ onAdd }: { readonly onAdd: (lesson: string, title?: string) => void }): ReactNode {
  const [link, setLink] = useState("");
  const [title, setTitle] = useState("");
  const own = /#\/(?:x|run)\/.+$/.exec(link)?.[0];
  return (
    <div className="path-add">
      <select aria-label="Add a lesson" value="" onChange={(event) => onAdd(event.currentTarget.value)}>
        <option value="">Add a lesson…</option>
        <ScenarioOptions />
      </select>
      <details>
        <summary>Add a lesson of your own</summary>
        <label>
          Its link <input type="text" value={link} onChange={(event) => setLink(event.currentTarget.value)} />
        </label>
        <label>
          Its title{" "}
          <input type="text" value={title} onChange={(event) => setTitle(event.currentTarget.value)} />
        </label>
        <button
          type="button"
          className="outline"
          disabled={own === undefined || title.trim() === ""}
          onClick={() => onAdd(own!, title.trim())}
        >
          Add it
        </button>
      </details>
    </div>
  );
}

function useLink(path: Omit<LessonPath, "name">): string {
  const [link, setLink] = useState("");
  useEffect(() => {
    let isCurrent = true;
    void pathHash(path).then((hash) => isCurrent && setLink(absolute(hash)));
    return () => {
      isCurrent = false;
    };
  }, [path]);
  return link;
}
