import { hoverTooltip } from "@codemirror/view";
import { explain, type Explanation } from "./explain.ts";
import { currentScenarioSchema } from "./scenario-schema.ts";
import { yamlLocationAt } from "../common/yaml-location.ts";

/** Tooltip with the schema description of the key or value under the pointer. */
export const hoverHelp = hoverTooltip((view, offset) => {
  const schema = currentScenarioSchema();
  const text = view.state.doc.toString();
  const location = schema === undefined ? undefined : yamlLocationAt(text, offset);
  const explanation =
    schema === undefined || location === undefined ? undefined : explain(schema, location, text);
  if (location === undefined || explanation === undefined) return null;
  return { pos: location.from, end: location.to, above: true, create: () => ({ dom: render(explanation) }) };
});

/** Returns the same help as the tooltip for the line below the editor, so that it is accessible without a pointer. */
export function explanationAt(text: string, offset: number): Explanation | undefined {
  const schema = currentScenarioSchema();
  const location = schema === undefined ? undefined : yamlLocationAt(text, offset);
  return schema === undefined || location === undefined ? undefined : explain(schema, location, text);
}

function render({ path, description, kind, defaultValue, accepted, isExhaustive }: Explanation): HTMLElement {
  const box = document.createElement("div");
  box.className = "editor-help";
  box.append(line("editor-help-path", path), line("", description));
  const facts = [kind, defaultValue === undefined ? "" : `default: ${defaultValue}`]
    .filter(Boolean)
    .join("; ");
  if (facts !== "") box.append(line("quiet", facts));
  if (accepted.length > 0)
    box.append(line("quiet", `${isExhaustive ? "one of" : "such as"} ${accepted.join(" · ")}`));
  return box;
}

function line(className: string, text: string): HTMLElement {
  const paragraph = document.createElement("p");
  paragraph.className = className;
  paragraph.textContent = text;
  return paragraph;
}
