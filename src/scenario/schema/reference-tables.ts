import { capitalize } from "../../base/index.ts";
import type { JsonSchema } from "./schema-walk.ts";

const HEADER = ["key", "description", "syntax", "default"];

/** The heading under which each map has been described, by its JSON. A map that occurs again refers to that heading. */
export type Described = Map<string, string>;

/** Renders one top-level key as Markdown. The text is generated from the JSON Schema, so it cannot become outdated. */
export function describeSection(
  name: string,
  schema: JsonSchema,
  required: boolean,
  described: Described,
): string[] {
  const intro = `${capitalize(schema.description ?? "")}${required ? " Required." : ""}`;
  const forms = formsOf(schema);
  const written =
    forms.length === 0 ? [`Syntax: ${describeSyntax(schema)}.${formatDefault(schema)}`, ""] : [];
  return [`## ${code(name)}`, "", intro, "", ...written, ...describeForms(name, forms, described)];
}

/** Renders the keys of a map, except for those in `omitted`, and a section for each nested map. */
export function describeMap(
  path: string,
  form: JsonSchema,
  described: Described,
  omitted: readonly string[] = [],
): string[] {
  const keys = Object.keys(form.properties ?? {}).filter((key) => !omitted.includes(key));
  return describeKeys(path, form, keys, described);
}

/**
 * Returns the distinct object schemas that a schema describes: the schema itself, or else those of its list items,
 * record values or union members.
 */
export function formsOf(schema: JsonSchema): readonly JsonSchema[] {
  const members = schema.oneOf ?? schema.anyOf;
  if (members !== undefined)
    return [...new Map(members.flatMap(formsOf).map((form) => [JSON.stringify(form), form])).values()];
  if (schema.properties !== undefined) return [schema];
  if (typeof schema.items === "object") return formsOf(schema.items);
  return typeof schema.additionalProperties === "object" ? formsOf(schema.additionalProperties) : [];
}

function describeForms(path: string, forms: readonly JsonSchema[], described: Described): string[] {
  if (forms.length <= 1) return forms.flatMap((form) => describeMap(path, form, described));
  const shared = sharedKeys(forms);
  const isDiscriminated = (form: JsonSchema): boolean =>
    Object.values(form.properties ?? {}).some((value) => value.const !== undefined);
  const sharedLines = shared.length === 0 ? [] : describeKeys(path, forms[0]!, shared, described);
  if (!forms.every(isDiscriminated))
    return [...sharedLines, ...describeKeyedForms(path, forms, shared, described)];
  return [
    ...sharedLines,
    ...forms.flatMap((form) => describeDiscriminatedForm(path, form, shared, described)),
  ];
}

/** Returns the keys that have the same schema in every union member. */
function sharedKeys(forms: readonly JsonSchema[]): string[] {
  const texts = forms.map(
    (form) =>
      new Map(Object.entries(form.properties ?? {}).map(([key, value]) => [key, JSON.stringify(value)])),
  );
  return [...texts[0]!.keys()].filter((key) => texts.every((text) => text.get(key) === texts[0]!.get(key)));
}

function describeKeys(
  path: string,
  form: JsonSchema,
  keys: readonly string[],
  described: Described,
): string[] {
  const properties = form.properties ?? {};
  const rows = keys.map((key) => keyRow(key, properties[key]!, form.required?.includes(key) === true));
  const nested = keys.flatMap((key) => describeNested(`${path}.${key}`, properties[key]!, described));
  return [...table(HEADER, rows), ...nested];
}

/** Renders the section for a value that is or contains a map, and nothing for any other value. */
function describeNested(path: string, schema: JsonSchema, described: Described, condition = ""): string[] {
  const forms = formsOf(schema);
  if (forms.length === 0) return [];
  const heading = `${code(path)}${condition}`;
  const identity = JSON.stringify(forms.map(({ properties, required }) => [properties, required]));
  const earlier = described.get(identity);
  if (earlier !== undefined) {
    const anchor = earlier
      .toLowerCase()
      .replaceAll(" ", "-")
      .replaceAll(/[^\w-]/g, "");
    return [`### ${heading}`, "", `The same keys as [${earlier}](#${anchor}).`, ""];
  }
  described.set(identity, heading);
  return [`### ${heading}`, "", ...describeForms(path, forms, described)];
}

/**
 * Renders a member of a discriminated union, such as `program: raft`: one table of its keys, then a section for each
 * nested map.
 */
function describeDiscriminatedForm(
  path: string,
  form: JsonSchema,
  shared: readonly string[],
  described: Described,
): string[] {
  const own = Object.entries(form.properties ?? {}).filter(([key]) => !shared.includes(key));
  const [key, constant] = own.find(([, value]) => value.const !== undefined)!;
  const condition = `with ${code(`${key}: ${String(constant.const)}`)}`;
  const others = own.filter(([name]) => name !== key);
  const rows = others.map(([name, value]) => keyRow(name, value, form.required?.includes(name) === true));
  const maps = others.filter(([, value]) => formsOf(value).length > 0);
  const tableLines =
    others.length === maps.length ? [] : [`### ${code(path)} ${condition}`, "", ...table(HEADER, rows)];
  return [
    ...tableLines,
    ...maps.flatMap(([name, value]) => describeNested(`${path}.${name}`, value, described, ` ${condition}`)),
  ];
}

/** Renders union members that are identified by a distinct key, such as faults, with one row each. */
function describeKeyedForms(
  path: string,
  forms: readonly JsonSchema[],
  shared: readonly string[],
  described: Described,
): string[] {
  const ownKeys = (form: JsonSchema) =>
    Object.entries(form.properties ?? {}).filter(([key]) => !shared.includes(key));
  const rows = forms.map((form) => {
    const own = ownKeys(form);
    const [name, schema] = own.find(([key]) => form.required?.includes(key) === true)!;
    const others = own
      .filter(([key]) => key !== name)
      .map(([key, value]) =>
        `${code(key)}${form.required?.includes(key) === true ? " (required)" : ""}: ${value.description ?? ""}${formatDefault(value)}`.trim(),
      );
    return [code(name), capitalize(schema.description ?? ""), describeSyntax(schema), others.join(" ")];
  });
  const nested = forms
    .flatMap(ownKeys)
    .flatMap(([key, value]) => describeNested(`${path}.${key}`, value, described));
  return [...table(["one of", "description", "syntax", "other keys"], rows), ...nested];
}

function keyRow(key: string, schema: JsonSchema, isRequired: boolean): string[] {
  const missing = isRequired
    ? "required"
    : schema.default === undefined
      ? ""
      : code(JSON.stringify(schema.default));
  return [code(key), capitalize(schema.description ?? ""), describeSyntax(schema), missing];
}

function formatDefault({ default: value }: JsonSchema): string {
  return value === undefined ? "" : ` Default: ${code(JSON.stringify(value))}.`;
}

/** Describes the syntax of a value, such as `a duration: 150ms, 2s` or `a list of names`. */
function describeSyntax(schema: JsonSchema): string {
  const members = schema.oneOf ?? schema.anyOf;
  if (members !== undefined) return Array.from(new Set(members.map(describeSyntax))).join("; or ");
  if (schema.$ref !== undefined) return "a [step](#steps) or a list of steps";
  if (schema.const !== undefined) return code(JSON.stringify(schema.const));
  if (schema.enum !== undefined) return schema.enum.map((value) => code(String(value))).join(", ");
  if (schema.title !== undefined) return withExamples(schema.title, schema.examples ?? []);
  if (schema.prefixItems !== undefined) return `[${schema.prefixItems.map(describeSyntax).join(", ")}]`;
  if (schema.type === "array")
    return typeof schema.items === "object" ? `a list of: ${describeSyntax(schema.items)}` : "a list";
  if (schema.properties !== undefined) return "a map, see below";
  if (typeof schema.additionalProperties === "object")
    return `a map of names to: ${describeSyntax(schema.additionalProperties)}`;
  return NOUNS[String(schema.type)] ?? "any value";
}

const NOUNS: Readonly<Record<string, string>> = {
  string: "text",
  number: "a number",
  integer: "a whole number",
  boolean: "true or false",
  null: "null",
  object: "a map",
};

/** Appends up to three examples. Distributions have more forms, but a separate table lists those. */
function withExamples(title: string, examples: readonly unknown[]): string {
  if (title === "a name" || examples.length === 0) return title;
  return `${title}: ${examples
    .slice(0, 3)
    .map((example) => code(String(example)))
    .join(", ")}`;
}

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
  return [line(head), line(head.map(() => "---")), ...rows.map(line), ""];
}

export function code(text: string): string {
  return `\`${text}\``;
}
