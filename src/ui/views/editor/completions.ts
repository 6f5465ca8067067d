import {
  snippet,
  startCompletion,
  type Completion,
  type CompletionContext,
  type CompletionResult,
} from "@codemirror/autocomplete";
import type { EditorView } from "@codemirror/view";
import { currentScenarioSchema } from "./scenario-schema.ts";
import { completionLocations, type YamlLocation } from "../common/yaml-location.ts";
import { suggestionsAt, type Suggestion } from "./suggest.ts";

/** Returns completions at the cursor, from the schema and the names defined in the scenario. */
export function completeScenario(context: CompletionContext): CompletionResult | null {
  const format = currentScenarioSchema();
  if (format === undefined) return null;
  const text = context.state.doc.toString();
  for (const location of completionLocations(text, context.pos)) {
    if (location.from === context.pos && !context.explicit && !opensAutomatically(text, context.pos))
      continue;
    const suggestions = suggestionsAt(format, location);
    if (suggestions.length === 0) continue;
    const options = suggestions.map((one, index) =>
      option(one, location, text, { index, cursor: context.pos }),
    );
    return { from: location.from, options };
  }
  return null;
}

/** Returns whether completion should open automatically, which it does after `key: `, a comma or an opening bracket. */
function opensAutomatically(text: string, offset: number): boolean {
  return /(: |[[{] ?|, )$/.test(text.slice(Math.max(0, offset - 2), offset));
}

const MAX_BOOST = 99;

function option(
  suggestion: Suggestion,
  location: YamlLocation,
  text: string,
  { index, cursor }: { readonly index: number; readonly cursor: number },
): Completion {
  const { text: label, kind, detail, description } = suggestion;
  // Also replace the text after the cursor if it is the rest of the completed word.
  const rest = label.endsWith(text.slice(cursor, location.to)) ? location.to - cursor : 0;
  const insert = textOf(suggestion, { ...location, to: cursor + rest }, text);
  return {
    label,
    type: kind,
    boost: Math.max(-MAX_BOOST, MAX_BOOST - index),
    apply: (view, completion, from, to) => apply(view, completion, { from, to: to + rest }, insert),
    ...(detail === "" ? {} : { detail: detail }),
    ...(description === "" ? {} : { info: description }),
  };
}

interface Insert {
  readonly snippet: string;
  /** Whether to start another completion immediately after the insertion. */
  readonly continuesCompletion: boolean;
}

function textOf({ text, kind, valueKind }: Suggestion, location: YamlLocation, document: string): Insert {
  if (location.part === "value")
    return { snippet: escape(quoteIfNeeded(text, kind, location, document)), continuesCompletion: false };
  if (/^[ \t]*:/.test(document.slice(location.to)))
    return { snippet: escape(text), continuesCompletion: false };
  if (location.isFlow) {
    const braces = { map: "{ ${} }", list: "[${}]", value: "${}" }[valueKind ?? "value"];
    return { snippet: `${escape(text)}: ${braces}`, continuesCompletion: true };
  }
  const body = { map: "\n\t${}", list: "\n\t- ${}", value: " ${}" }[valueKind ?? "value"];
  return { snippet: `${escape(text)}:${body}`, continuesCompletion: true };
}

/** Quotes a value if it contains a character, such as a comma, that is unsafe in YAML flow style. */
function quoteIfNeeded(
  text: string,
  kind: Suggestion["kind"],
  { from, isFlow }: YamlLocation,
  document: string,
): string {
  const isQuoted = /["']/.test(document[from - 1] ?? "");
  return kind === "value" && isFlow && !isQuoted && /[,()*]/.test(text) ? `"${text}"` : text;
}

const escape = (text: string): string => text.replace(/[\\${}]/g, "\\$&");

function apply(
  view: EditorView,
  completion: Completion,
  { from, to }: { readonly from: number; readonly to: number },
  insert: Insert,
): void {
  snippet(insert.snippet)(view, completion, from, to);
  if (insert.continuesCompletion) startCompletion(view);
}
