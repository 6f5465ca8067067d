import type { Diagnostic } from "@codemirror/lint";
import type { Text } from "@codemirror/state";
import type { EditorView } from "@codemirror/view";
import type { InputError } from "../../../base/index.ts";

/** Converts the engine's errors to CodeMirror diagnostics. */
export function toDiagnostics(document: Text, errors: readonly InputError[]): Diagnostic[] {
  return errors.map((error) => {
    const { from, to } = rangeOf(document, error);
    const fix = fixOf(document, error, from);
    return {
      from,
      to,
      severity: "error",
      message: messageOf(error),
      ...(fix === undefined ? {} : { actions: [fix] }),
    };
  });
}

interface Range {
  readonly from: number;
  readonly to: number;
}

/** Returns the range from an error's position to the end of the word, quoted string or bracket that starts there. */
export function rangeOf(document: Text, { line, column }: InputError): Range {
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
function fixOf(
  document: Text,
  error: InputError,
  from: number,
): NonNullable<Diagnostic["actions"]>[number] | undefined {
  const { nearest, found } = error;
  if (nearest === undefined || found === undefined) return undefined;
  const at = document.sliceString(from, from + found.length + 1).indexOf(found);
  if (at < 0) return undefined;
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

/** Returns the message for the tooltip and for screen readers. */
function messageOf({ problem, found, nearest, accepted = [] }: InputError): string {
  const parts = [problem];
  if (found !== undefined && !problem.includes(found)) parts.push(`found ${found}`);
  if (nearest !== undefined) parts.push(`did you mean ${nearest}?`);
  if (accepted.length > 0) parts.push(`expected: ${accepted.join(", ")}`);
  return parts.join("; ");
}
