import { formatPlainValue } from "../../../../base/index.ts";
import { replicasOf } from "../../editor/names.ts";
import { declaredAt, keysAt, valueAtPath, type JsonSchema } from "../../../../session/index.ts";
import { parseSliderQuantity } from "../../../shared/format/quantity.ts";
import type { Setting } from "./parameter-field.tsx";

/** The scalar settings in one section of a scenario. */
export interface SettingGroup {
  readonly title: string;
  readonly settings: readonly Setting[];
}

type Path = readonly string[];

interface FormSection {
  readonly title: string;
  readonly path: Path;
}

/** Maximum number of systems, and of client groups, in the form. Each has about 20 fields. */
const MAX_GROUPS = 24;

/** Returns the number of systems and client groups that the form omits. */
export function countOmittedGroups(data: unknown): number {
  const omitted = (key: string): number =>
    Object.keys(valueAtPath(data, [key]) ?? {}).slice(MAX_GROUPS).length;
  return omitted("services") + omitted("clients");
}

/** Returns the form's sections in display order. Each named system and client group gets its own. */
function listSections(data: unknown, component: string | undefined): readonly FormSection[] {
  const keysOf = (path: Path): string[] =>
    Object.keys(valueAtPath(data, path) ?? {}).filter((name, index) =>
      component === undefined ? index < MAX_GROUPS : name === component,
    );
  const systems = keysOf(["services"]).flatMap((name): FormSection[] => [
    { title: name, path: ["services", name] },
    { title: `Program of ${name}`, path: ["services", name, "options"] },
  ]);
  const clients = keysOf(["clients"]).map((name): FormSection => ({ title: name, path: ["clients", name] }));
  if (component !== undefined) return [...systems, ...clients];
  const one: FormSection[] = [
    { title: "Cluster", path: ["cluster"] },
    { title: "Program", path: ["cluster", "options"] },
  ];
  return [
    ...(systems.length === 0 ? one : systems),
    { title: "Network", path: ["network"] },
    ...(valueAtPath(data, ["workload"]) === undefined ? clients : [{ title: "Clients", path: ["workload"] }]),
    { title: "Run", path: ["run"] },
  ];
}

/** Keys that change the meaning of other keys. They can only be edited in the scenario text. */
const EXCLUDED_KEYS = new Set(["program", "kind", "calls", "consumer"]);

/**
 * Builds the settings form from the schema. Sections that do not apply to the scenario are omitted.
 *
 * @param data - The current scenario.
 * @param opened - The scenario as it was opened, or as of the last change to its list of components.
 * @param shown - Paths to skip, such as those already shown as parameters.
 * @param component - Limits the form to the system or client group of this name.
 */
export function settingGroups(
  root: JsonSchema,
  data: unknown,
  opened: unknown,
  shown: ReadonlySet<string>,
  component?: string,
): readonly SettingGroup[] {
  return listSections(data, component).flatMap(({ title, path }) => {
    const settings = keysAt(root, path, data).flatMap((key) => {
      const full = [...path, key];
      if (EXCLUDED_KEYS.has(key) || shown.has(full.join("."))) return [];
      return settingAt(root, full, data, opened) ?? [];
    });
    return settings.length === 0 ? [] : [{ title, settings }];
  });
}

function settingAt(root: JsonSchema, path: Path, data: unknown, opened: unknown): Setting | undefined {
  const [declared] = declaredAt(root, path, data);
  if (declared === undefined) return undefined;
  const forms = declared.anyOf ?? declared.oneOf ?? [declared];
  const scalar = forms.find(({ type }) => type !== undefined && type !== "object" && type !== "array");
  const now = valueAtPath(data, path);
  if (scalar === undefined || (typeof now === "object" && now !== null)) return undefined;
  const value = formatPlainValue(now ?? defaultAt(declared, path, data));
  return {
    label: path.at(-1)!,
    path: path.join("."),
    value,
    initialValue: formatPlainValue(valueAtPath(opened, path) ?? defaultAt(declared, path, opened)),
    description: declared.description,
    range: rangeOf(scalar, value),
    choices: choicesOf(scalar, () => replicasOf(root, data, path).map(({ name }) => name)),
    example: formatPlainValue(scalar.title === "a name" ? undefined : scalar.examples?.[0]),
  };
}

/** Returns the default of a setting. With `endpoints`, `serviceTime` defaults to 0, which the schema cannot express. */
function defaultAt(declared: JsonSchema, path: Path, data: unknown): unknown {
  const hasEndpoints = valueAtPath(data, [...path.slice(0, -1), "endpoints"]) !== undefined;
  return hasEndpoints && path.at(-1) === "serviceTime" ? "0ms" : declared.default;
}

function choicesOf(schema: JsonSchema, replicas: () => string[]): readonly string[] | undefined {
  const { enum: values, type, description = "" } = schema;
  if (values !== undefined) return values.map(formatPlainValue);
  if (type === "boolean") return ["false", "true"];
  return /\bthe replica\b/i.test(description) ? replicas() : undefined;
}

/**
 * Returns the range of a setting's slider:
 *
 * - A probability starts at 0.
 * - A count starts at its minimum.
 * - A quantity with a unit spans three orders of magnitude around its current value.
 */
function rangeOf(schema: JsonSchema, value: string): readonly [string, string] | undefined {
  const { title, type, minimum = 0, maximum = Infinity } = schema;
  if (title === "a probability") return ["0", Number(value) > 0.5 ? "1" : "0.5"];
  const now = parseSliderQuantity(value);
  if (now === undefined || now.unit === "%") return undefined;
  if (type === "integer") return [String(minimum), String(Math.min(maximum, Math.max(9, now.value * 4)))];
  if (type === "number" || now.value <= 0) return undefined;
  const amount = Number(/[\d.]+/.exec(value)![0]);
  const decade = 10 ** Math.floor(Math.log10(amount));
  return [`${tidy(decade / 10)}${now.unit}`, `${tidy(decade * 100)}${now.unit}`];
}

const tidy = (value: number): number => Number(value.toPrecision(3));
