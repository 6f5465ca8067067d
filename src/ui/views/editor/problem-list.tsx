import { EditorView } from "@codemirror/view";
import type { ReactNode } from "react";
import type { InputError } from "../../../base/index.ts";
import { useDraft } from "./draft.ts";
import { rangeOf, toDiagnostics } from "./problems.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { TextButton, ToolButton } from "../../shared/components/controls.tsx";

/** Lists all validation errors, one per line. */
export function ProblemList({ frame }: { readonly frame: HTMLElement | null }): ReactNode {
  const errors = useDraft((state) => state.errors);
  if (errors.length === 0) return null;
  const uniqueKey = createUniqueKeys();
  return (
    <ol className="editor-problems" aria-label="Problems">
      {errors.map((error) => (
        <li key={uniqueKey(`${error.line}:${error.column} ${error.problem}`)}>
          <Problem frame={frame} error={error} />
        </li>
      ))}
    </ol>
  );
}

interface ProblemProps {
  readonly frame: HTMLElement | null;
  readonly error: InputError;
}

/** Shows one error: a link to its location, the value found, a suggested fix, and the accepted values. */
export function Problem({ frame, error }: ProblemProps): ReactNode {
  const { line, column, problem, found, nearest, accepted = [] } = error;
  const isNew = found !== undefined && !problem.includes(found);
  return (
    <>
      <TextButton onClick={() => goTo(frame, error)}>
        {line}:{column} {isNew ? `${problem}: found ${found}` : problem}
      </TextButton>
      {nearest !== undefined && (
        <ToolButton className="outline" onClick={() => fix(frame, error)}>
          Change to {nearest}
        </ToolButton>
      )}
      {accepted.length > 0 && (
        <span className="quiet editor-accepted" title={accepted.join(", ")}>
          expected: {accepted.join(", ")}
        </span>
      )}
    </>
  );
}

const viewIn = (frame: HTMLElement | null): EditorView | null =>
  frame === null ? null : EditorView.findFromDOM(frame);

function goTo(frame: HTMLElement | null, error: InputError): void {
  const view = viewIn(frame);
  if (view === null) return;
  const { from } = rangeOf(view.state.doc, error);
  view.dispatch({ selection: { anchor: from }, scrollIntoView: true });
  view.focus();
}

function fix(frame: HTMLElement | null, error: InputError): void {
  const view = viewIn(frame);
  if (view === null) return;
  const [diagnostic] = toDiagnostics(view.state.doc, [error]);
  diagnostic?.actions?.[0]?.apply(view, diagnostic.from, diagnostic.to);
}
