import { schemasAt, type JsonSchema } from "../../../session/index.ts";
import { declaredAt } from "./declared-at.ts";
import { keyNamesFor, namesFor } from "./names.ts";
import type { YamlLocation } from "../common/yaml-location.ts";

/** A completion suggestion. */
export interface Suggestion {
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
  return [
    ...unique.filter(({ isRequired }) => isRequired),
    ...unique.filter(({ isRequired }) => !isRequired),
  ];
}

function keys(root: JsonSchema, location: YamlLocation): Suggestion[] {
  const present = presentKeys(location);
  const maps = schemasAt(root, location.path, location.data);
  // In a union, a key is required only if every variant requires it.
  const isRequired = (key: string): boolean => maps.every(({ required = [] }) => required.includes(key));
  const known = maps.flatMap(({ properties = {} }) =>
    Object.entries(properties).map(([key, schema]) => toKey(key, schema, isRequired(key))),
  );
  const isOpen = maps.some(({ additionalProperties }) => typeof additionalProperties === "object");
  const names = isOpen
    ? keyNamesFor(location).map(({ name, description }) => toName(name, description, "key" as const))
    : [];
  return [...known, ...names].filter(({ text }) => !present.has(text));
}

function presentKeys({ path, data }: YamlLocation): Set<string> {
  const map = path.reduce<unknown>(
    (value, part) => (value as Record<string, unknown> | undefined)?.[part],
    data,
  );
  return new Set(typeof map === "object" && map !== null ? Object.keys(map) : []);
}

function toKey(key: string, schema: JsonSchema, isRequired: boolean): Suggestion {
  const detail = isRequired
    ? "needed"
    : schema.default === undefined
      ? ""
      : formatScenarioValue(schema.default);
  return {
    text: key,
    kind: "key",
    detail,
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
    ...literals(schema).map((value): Suggestion => ({
      text: formatScenarioValue(value),
      kind: "value",
      detail: value === defaultValue ? "default" : "",
      description:
        schema.const === undefined ? declaredDescription : (schema.description ?? declaredDescription),
      isRequired: false,
    })),
  ]);
}

function literals(schema: JsonSchema): readonly unknown[] {
  if (schema.const !== undefined) return [schema.const];
  if (schema.enum !== undefined) return schema.enum;
  if (schema.type === "boolean") return [true, false];
  // Do not suggest example names, since the scenario defines its own.
  return schema.title === "a name" ? [] : (schema.examples ?? []);
}

function toName(name: string, detail: string, kind: "key" | "name"): Suggestion {
  return { text: name, kind, detail: detail, description: "", isRequired: false, valueKind: "map" };
}

/** Formats a value as it is written in a scenario. */
export function formatScenarioValue(value: unknown): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}
