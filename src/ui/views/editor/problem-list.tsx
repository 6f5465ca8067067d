import type { EditorView } from "@codemirror/view";
import type { ReactNode } from "react";
import type { InputError } from "../../../base/index.ts";
import { useDraft } from "./draft.ts";
import { toDiagnostics } from "./problems.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { TextButton, ToolButton } from "../../shared/components/controls.tsx";

/** Lists all validation errors, or shows only the first. */
export function Problems({
  view,
  isListed,
}: {
  readonly view: EditorView;
  readonly isListed: boolean;
}): ReactNode {
  const errors = useDraft((state) => state.errors);
  const uniqueKey = createUniqueKeys();
  if (!isListed || errors.length === 0)
    return (
      <output className="editor-first" aria-label="First problem">
        {errors[0] !== undefined && <Problem view={view} error={errors[0]} />}
      </output>
    );
  return (
    <ol className="editor-problems" aria-label="Problems">
      {errors.map((error) => (
        <li key={uniqueKey(`${error.line}:${error.column} ${error.problem}`)}>
          <Problem view={view} error={error} />
        </li>
      ))}
    </ol>
  );
}

/** Shows one error: a link to its location, the value found, a suggested fix, and the accepted values. */
function Problem({ view, error }: { readonly view: EditorView; readonly error: InputError }): ReactNode {
  const { line, column, problem, found, nearest, accepted = [] } = error;
  const isNew = found !== undefined && !problem.includes(found);
  const goTo = (shouldFix: boolean): void => {
    const { from, to, actions } = toDiagnostics(view.state.doc, [error])[0]!;
    view.dispatch({ selection: { anchor: from }, scrollIntoView: true });
    if (shouldFix) actions?.[0]?.apply(view, from, to);
    view.focus();
  };
  return (
    <>
      <TextButton onClick={() => goTo(false)}>
        {line}:{column} {isNew ? `${problem}: found ${found}` : problem}
      </TextButton>
      {nearest !== undefined && (
        <ToolButton className="outline" onClick={() => goTo(true)}>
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
