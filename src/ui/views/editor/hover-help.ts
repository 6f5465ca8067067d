import { formatPlainValue } from "../../../base/index.ts";
import { hoverTooltip } from "@codemirror/view";
import { currentScenarioSchema } from "./scenario-schema.ts";
import { yamlLocationAt, type YamlLocation } from "../common/yaml-location.ts";
import { declaredAt, formatPath, schemasAt, type JsonSchema } from "../../../session/index.ts";

/** Schema documentation for a key or value. */
interface Explanation {
  /** Dotted path, such as `network.loss`. */
  readonly path: string;
  readonly description: string;
  /** Type description, such as "a probability" or "a list". */
  readonly kind: string;
  readonly defaultValue: string | undefined;
  /** Example values, or all accepted values if `isExhaustive` is set. */
  readonly accepted: readonly string[];
  readonly isExhaustive: boolean;
}

const MAX_ACCEPTED = 12;

/** Returns the documentation for a location, or undefined if the schema does not cover it. */
export function explain(root: JsonSchema, location: YamlLocation, text: string): Explanation | undefined {
  const path =
    location.part === "key" ? [...location.path, text.slice(location.from, location.to)] : location.path;
  const declared = declaredAt(root, path, location.data);
  const [first] = declared;
  if (first === undefined) return undefined;
  const value = location.part === "value" ? text.slice(location.from, location.to) : undefined;
  const forms = schemasAt(root, path, location.data);
  const named = forms.find((form) => form.const !== undefined && formatPlainValue(form.const) === value);
  const choices = forms.flatMap((form) => (form.const === undefined ? (form.enum ?? []) : [form.const]));
  const examples = forms.flatMap((form) => (form.title === "a name" ? [] : (form.examples ?? [])));
  const accepted = [...new Set((choices.length > 0 ? choices : examples).map(formatPlainValue))];
  return {
    path: formatPath(path),
    description: named?.description ?? first.description ?? "",
    kind: Array.from(new Set(forms.map(kindOf)))
      .filter(Boolean)
      .join(", or "),
    defaultValue: first.default === undefined ? undefined : formatPlainValue(first.default),
    accepted: accepted.slice(0, MAX_ACCEPTED),
    isExhaustive: choices.length > 0 && choices.length <= MAX_ACCEPTED,
  };
}

const KINDS: Readonly<Record<string, string>> = {
  object: "a map",
  array: "a list",
  boolean: "true or false",
  number: "a number",
  integer: "an integer",
  string: "text",
};

function kindOf({ title, type, enum: values, const: only }: JsonSchema): string {
  if (title !== undefined) return title;
  if (values !== undefined || only !== undefined) return "";
  return typeof type === "string" ? (KINDS[type] ?? "") : "";
}

/** Tooltip with the schema description of the key or value under the pointer. */
export const hoverHelp = hoverTooltip((view, offset) => {
  const found = explanationAt(view.state.doc.toString(), offset);
  if (found === undefined) return null;
  return { pos: found.from, end: found.to, above: true, create: () => ({ dom: render(found.explanation) }) };
});

/** Returns the help for the key or value at `offset`. The status line shows it too, for keyboard users. */
export function explanationAt(
  text: string,
  offset: number,
): (YamlLocation & { explanation: Explanation }) | undefined {
  const schema = currentScenarioSchema();
  const location = schema && yamlLocationAt(text, offset);
  const explanation = location && explain(schema, location, text);
  return explanation && { ...location, explanation };
}

function render({ path, description, kind, defaultValue, accepted, isExhaustive }: Explanation): HTMLElement {
  const box = document.createElement("div");
  box.className = "editor-help";
  box.append(line("strong", path), line("", description));
  const facts = [kind, defaultValue === undefined ? "" : `default: ${defaultValue}`]
    .filter(Boolean)
    .join("; ");
  if (facts !== "") box.append(line("quiet", facts));
  if (accepted.length > 0)
    box.append(line("quiet", `${isExhaustive ? "one of" : "such as"} ${accepted.join(" · ")}`));
  return box;
}

function line(className: string, text: string): HTMLElement {
  return Object.assign(document.createElement("p"), { className, textContent: text });
}
