import { formatPlainValue } from "../../../base/index.ts";
import {
  snippet,
  startCompletion,
  type Completion,
  type CompletionContext,
  type CompletionResult,
} from "@codemirror/autocomplete";
import { currentScenarioSchema, literalsOf } from "./scenario-schema.ts";
import { completionLocations, type YamlLocation } from "../common/yaml-location.ts";
import { declaredAt, dereference, schemasAt, valueAtPath, type JsonSchema } from "../../../session/index.ts";
import { keyNamesFor, namesFor } from "./names.ts";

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
  const insert = snippetOf(suggestion, { ...location, to: cursor + rest }, text);
  return {
    label,
    type: kind,
    boost: Math.max(-MAX_BOOST, MAX_BOOST - index),
    apply(view, completion, from, to) {
      snippet(insert)(view, completion, from, to + rest);
      // A key leaves the cursor at its value, which is completed next.
      if (insert.includes("${}")) startCompletion(view);
    },
    ...(detail === "" ? {} : { detail }),
    ...(description === "" ? {} : { info: description }),
  };
}

/** Returns the CodeMirror snippet that inserts a suggestion. `${}` marks the cursor. */
function snippetOf(
  { text, kind, valueKind = "value" }: Suggestion,
  location: YamlLocation,
  document: string,
): string {
  if (location.part === "value") return escape(quoteIfNeeded(text, kind, location, document));
  if (/^[ \t]*:/.test(document.slice(location.to))) return escape(text);
  const bodies = location.isFlow
    ? { map: " { ${} }", list: " [${}]", value: " ${}" }
    : { map: "\n\t${}", list: "\n\t- ${}", value: " ${}" };
  return `${escape(text)}:${bodies[valueKind]}`;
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

/** A completion suggestion. */
interface Suggestion {
  readonly text: string;
  readonly kind: "key" | "value" | "name";
  /** Short detail text: the default value, or what the name refers to. */
  readonly detail: string;
  readonly description: string;
  /** Whether this is a required key. */
  readonly isRequired: boolean;
  /** Kind of value that follows the key. */
  readonly valueKind?: "map" | "list" | "value";
}

/** Returns the suggestions at a location, from the schema and the scenario's own names. Required keys come first. */
export function suggestionsAt(root: JsonSchema, location: YamlLocation): readonly Suggestion[] {
  const found = location.part === "key" ? keys(root, location) : values(root, location);
  const seen = new Set<string>();
  const unique = found.filter(({ text }) => !seen.has(text) && seen.add(text));
  return unique.toSorted((a, b) => Number(b.isRequired) - Number(a.isRequired));
}

function keys(root: JsonSchema, location: YamlLocation): Suggestion[] {
  const present = Object.keys(valueAtPath(location.data, location.path) ?? {});
  const maps = schemasAt(root, location.path, location.data);
  // In a union, a key is required only if every variant requires it.
  const isRequired = (key: string): boolean => maps.every(({ required = [] }) => required.includes(key));
  const known = maps.flatMap(({ properties = {} }) =>
    Object.entries(properties).map(([key, schema]) => toKey(key, dereference(root, schema), isRequired(key))),
  );
  const isOpen = maps.some(({ additionalProperties }) => typeof additionalProperties === "object");
  const names = isOpen
    ? keyNamesFor(root, location).map(({ name, description }) => toName(name, description, "key"))
    : [];
  return [...known, ...names].filter(({ text }) => !present.includes(text));
}

function toKey(key: string, schema: JsonSchema, isRequired: boolean): Suggestion {
  return {
    text: key,
    kind: "key",
    detail: isRequired ? "required" : formatPlainValue(schema.default),
    description: schema.description ?? "",
    isRequired,
    valueKind: valueKindOf(schema),
  };
}

function valueKindOf(schema: JsonSchema): "map" | "list" | "value" {
  const [first] = schema.anyOf ?? schema.oneOf ?? [schema];
  if (first?.type === "object") return "map";
  return first?.type === "array" ? "list" : "value";
}

function values(root: JsonSchema, location: YamlLocation): Suggestion[] {
  const declared = declaredAt(root, location.path, location.data);
  const declaredDescription =
    declared.find(({ description }) => description !== undefined)?.description ?? "";
  const defaultValue = declared.find((schema) => schema.default !== undefined)?.default;
  return schemasAt(root, location.path, location.data).flatMap((schema) => [
    ...namesFor(root, location, schema).map(({ name, description }) => toName(name, description, "name")),
    ...literalsOf(schema).map((value): Suggestion => ({
      text: formatPlainValue(value),
      kind: "value",
      detail: value === defaultValue ? "default" : "",
      description:
        schema.const === undefined ? declaredDescription : (schema.description ?? declaredDescription),
      isRequired: false,
    })),
  ]);
}

function toName(name: string, detail: string, kind: "key" | "name"): Suggestion {
  return { text: name, kind, detail, description: "", isRequired: false, valueKind: "map" };
}
