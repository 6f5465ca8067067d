import { capitalize } from "../../base/index.ts";
import type { JsonSchema } from "./schema-walk.ts";

const HEADER = ["key", "description", "syntax", "default"];

/** Renders one top-level key as Markdown. The text is generated from the JSON Schema, so it cannot become outdated. */
export function describeSection(name: string, schema: JsonSchema, required: boolean): string[] {
  const intro = `${capitalize(schema.description ?? "")}${required ? " Required." : ""}`;
  const forms = formsOf(schema);
  const written =
    forms.length === 0 ? [`Syntax: ${describeSyntax(schema)}.${formatDefault(schema)}`, ""] : [];
  return [`## ${code(name)}`, "", intro, "", ...written, ...describeForms(name, forms)];
}

/** Renders the reference table for the `shards` key of a system. */
export function describeShards({ properties = {}, required = [] }: JsonSchema): string[] {
  const { policy } = properties;
  const form = {
    required,
    properties: { ...properties, policy: { description: policy!.description!, title: "a policy" } },
  };
  const intro = "Any entry of `services` can have `shards`. See [Sharding](sharding.md).";
  return ["## Shards", "", intro, "", ...describeKeys("shards", form, Object.keys(properties))];
}

/** Renders the reference table for a step. Does not expand the keys of `policy`, which have their own table. */
export function describeStep({ properties = {} }: JsonSchema): string[] {
  const { policy, ...others } = properties;
  const form = {
    properties: { ...others, policy: { description: policy!.description!, title: "a policy" } },
  };
  return [
    "## Steps",
    "",
    "A step has one action and any number of modifiers. A name alone, such as `stock.reserve`, is short for `{ call: stock.reserve }`. See [Endpoints](endpoints.md).",
    "",
    ...describeKeys("step", form, Object.keys(properties)),
  ];
}

/**
 * Returns the distinct object schemas that a schema describes: the schema itself, or else those of its list items,
 * record values or union members.
 */
function formsOf(schema: JsonSchema): readonly JsonSchema[] {
  const members = schema.oneOf ?? schema.anyOf;
  if (members !== undefined)
    return [...new Map(members.flatMap(formsOf).map((form) => [JSON.stringify(form), form])).values()];
  if (schema.properties !== undefined) return [schema];
  if (typeof schema.items === "object") return formsOf(schema.items);
  return typeof schema.additionalProperties === "object" ? formsOf(schema.additionalProperties) : [];
}

function describeForms(path: string, forms: readonly JsonSchema[]): string[] {
  if (forms.length <= 1)
    return forms.flatMap((form) => describeKeys(path, form, Object.keys(form.properties ?? {})));
  const shared = sharedKeys(forms);
  const isDiscriminated = (form: JsonSchema): boolean =>
    Object.values(form.properties ?? {}).some((value) => value.const !== undefined);
  const sharedLines = shared.length === 0 ? [] : describeKeys(path, forms[0]!, shared);
  if (!forms.every(isDiscriminated)) return [...sharedLines, ...describeKeyedForms(forms, shared)];
  return [...sharedLines, ...forms.flatMap((form) => describeDiscriminatedForm(path, form, shared))];
}

/** Returns the keys that have the same schema in every union member. */
function sharedKeys(forms: readonly JsonSchema[]): string[] {
  const texts = forms.map(
    (form) =>
      new Map(Object.entries(form.properties ?? {}).map(([key, value]) => [key, JSON.stringify(value)])),
  );
  return [...texts[0]!.keys()].filter((key) => texts.every((text) => text.get(key) === texts[0]!.get(key)));
}

function describeKeys(path: string, form: JsonSchema, keys: readonly string[]): string[] {
  const properties = form.properties ?? {};
  const rows = keys.map((key) => keyRow(key, properties[key]!, form.required?.includes(key) === true));
  const nested = keys.flatMap((key) => {
    const forms = formsOf(properties[key]!);
    return forms.length === 0
      ? []
      : [`### ${code(`${path}.${key}`)}`, "", ...describeForms(`${path}.${key}`, forms)];
  });
  return [...table(HEADER, rows), ...nested];
}

/**
 * Renders a member of a discriminated union, such as `program: raft`: one table of its keys, then a section for each
 * nested map.
 */
function describeDiscriminatedForm(path: string, form: JsonSchema, shared: readonly string[]): string[] {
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
    ...maps.flatMap(([name, value]) => [
      `### ${code(`${path}.${name}`)} ${condition}`,
      "",
      ...describeForms(`${path}.${name}`, formsOf(value)),
    ]),
  ];
}

/** Renders union members that are identified by a distinct key, such as faults, with one row each. */
function describeKeyedForms(forms: readonly JsonSchema[], shared: readonly string[]): string[] {
  const rows = forms.map((form) => {
    const own = Object.entries(form.properties ?? {}).filter(([key]) => !shared.includes(key));
    const [name, schema] = own.find(([key]) => form.required?.includes(key) === true)!;
    const others = own
      .filter(([key]) => key !== name)
      .map(([key, value]) =>
        `${code(key)}${form.required?.includes(key) === true ? " (required)" : ""}: ${value.description ?? ""}`.trim(),
      );
    return [code(name), capitalize(schema.description ?? ""), describeSyntax(schema), others.join(" ")];
  });
  return table(["one of", "description", "syntax", "other keys"], rows);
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
