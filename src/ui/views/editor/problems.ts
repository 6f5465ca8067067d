import type { Action, Diagnostic } from "@codemirror/lint";
import type { Text } from "@codemirror/state";
import type { EditorView } from "@codemirror/view";
import type { InputError } from "../../../base/index.ts";
import { formatProblem } from "./format-problem.ts";

/** Converts the engine's errors to CodeMirror diagnostics. */
export function toDiagnostics(document: Text, errors: readonly InputError[]): Diagnostic[] {
  return errors.map((error) => {
    const { from, to } = rangeOf(document, error);
    const fix = fixOf(document, error, from);
    return {
      from,
      to,
      severity: "error",
      message: formatProblem(error, Infinity),
      ...(fix && { actions: [fix] }),
    };
  });
}

/** Returns the range from an error's position to the end of the word, quoted string or bracket that starts there. */
export function rangeOf(document: Text, { line, column }: InputError): { from: number; to: number } {
  if (line < 1 || line > document.lines) return { from: 0, to: Math.min(1, document.length) };
  const { from: start, to: end, text } = document.line(line);
  const from = Math.min(start + Math.max(0, column - 1), end);
  const rest = text.slice(from - start);
  const word =
    /^("[^"]*"?|'[^']*'?|[^\s:,{}[\]#]+(?=\s*:)|[^,{}[\]#]+)/.exec(rest)?.[0].trimEnd() ?? rest.slice(0, 1);
  const to = from + Math.max(1, word.length);
  return to <= end ? { from, to } : { from: Math.max(start, Math.min(from, end - 1)), to: end };
}

/** Returns a quick fix that replaces a misspelled name with the closest known one. */
function fixOf(document: Text, { nearest, found }: InputError, from: number): Action | undefined {
  if (nearest === undefined || found === undefined) return undefined;
  if (!document.sliceString(from, from + found.length + 1).includes(found)) return undefined;
  const apply = (view: EditorView, start: number): void => {
    // The diagnostic moves with edits, so search for the text again at its current position.
    const now = view.state.doc.sliceString(start, start + found.length + 1).indexOf(found);
    if (now < 0) return;
    view.dispatch({
      changes: { from: start + now, to: start + now + found.length, insert: nearest },
      userEvent: "input.fix",
    });
    view.focus();
  };
  return { name: `Change to ${nearest}`, apply };
}
