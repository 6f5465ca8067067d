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
  readonly isNeeded: boolean;
  /** Kind of value that follows the key. */
  readonly holds?: "map" | "list" | "value";
}

/** Returns the suggestions at a location, from the schema and the scenario's own names. Required keys come first. */
export function suggestionsAt(root: JsonSchema, location: YamlLocation): readonly Suggestion[] {
  const found = location.part === "key" ? keys(root, location) : values(root, location);
  const seen = new Set<string>();
  const unique = found.filter(({ text }) => !seen.has(text) && seen.add(text));
  return [...unique.filter(({ isNeeded }) => isNeeded), ...unique.filter(({ isNeeded }) => !isNeeded)];
}

function keys(root: JsonSchema, location: YamlLocation): Suggestion[] {
  const present = presentKeys(location);
  const maps = schemasAt(root, location.path, location.data);
  // In a union, a key is required only if every variant requires it.
  const isNeeded = (key: string): boolean => maps.every(({ required = [] }) => required.includes(key));
  const known = maps.flatMap(({ properties = {} }) =>
    Object.entries(properties).map(([key, schema]) => toKey(key, schema, isNeeded(key))),
  );
  const isOpen = maps.some(({ additionalProperties }) => typeof additionalProperties === "object");
  const names = isOpen
    ? keyNamesFor(location).map(({ name, what }) => toName(name, what, "key" as const))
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

function toKey(key: string, schema: JsonSchema, isNeeded: boolean): Suggestion {
  const detail = isNeeded
    ? "needed"
    : schema.default === undefined
      ? ""
      : formatScenarioValue(schema.default);
  return {
    text: key,
    kind: "key",
    detail,
    description: schema.description ?? "",
    isNeeded,
    holds: valueKindOf(schema),
  };
}

function valueKindOf(schema: JsonSchema): "map" | "list" | "value" {
  const [first] = schema.anyOf ?? schema.oneOf ?? [schema];
  if (first?.type === "object") return "map";
  return first?.type === "array" ? "list" : "value";
}

function values(root: JsonSchema, location: YamlLocation): Suggestion[] {
  const declared = declaredAt(root, location.path, location.data);
  const says = declared.find(({ description }) => description !== undefined)?.description ?? "";
  const fallback = declared.find((schema) => schema.default !== undefined)?.default;
  return schemasAt(root, location.path, location.data).flatMap((schema) => [
    ...namesFor(root, location, schema).map(({ name, what }) => toName(name, what, "name")),
    ...literals(schema).map((value): Suggestion => ({
      text: formatScenarioValue(value),
      kind: "value",
      detail: value === fallback ? "default" : "",
      description: schema.const === undefined ? says : (schema.description ?? says),
      isNeeded: false,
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

function toName(name: string, what: string, kind: "key" | "name"): Suggestion {
  return { text: name, kind, detail: what, description: "", isNeeded: false, holds: "map" };
}

/** Formats a value as it is written in a scenario. */
export function formatScenarioValue(value: unknown): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}
