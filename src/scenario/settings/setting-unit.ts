import { parseBandwidth, parseBytes, parseExactDuration, parseRate, type Result } from "../../base/index.ts";
import { schemasAt } from "../schema/json-schema.ts";
import { parsePath } from "../parse/source-location.ts";
import type { Scenario } from "../scenario.ts";
import type { JsonSchema } from "../schema/schema-walk.ts";
import { readYaml } from "../parse/yaml-text.ts";
import { findParam } from "../migrate/v1-params.ts";

/** The unit in which a setting's values are tabulated. `number` is a count, a factor or a fraction (`1%` is 0.01). */
export type SettingUnit = "ms" | "per s" | "bytes" | "bytes per s" | "number";

/**
 * The kind of quantity that a setting holds. It is derived from the scenario format, never from the values in a sweep.
 */
export interface SettingQuantity {
  readonly unit: SettingUnit;
  /**
   * Whether the setting accepts only numbers and percentages, as opposed to also accepting values with a unit, names or
   * maps.
   */
  readonly isPlainNumber: boolean;
}

const PARSERS: Readonly<Record<SettingUnit, (text: string) => number | undefined>> = {
  ms: (text) => scaled(parseExactDuration(text), 1e-3),
  "per s": (text) => scaled(parseRate(text), 1e6),
  bytes: (text) => scaled(parseBytes(text), 1),
  "bytes per s": (text) => scaled(parseBandwidth(text), 1e6),
  number(text) {
    const value = Number(text.replace(/%$/, ""));
    if (text.trim() === "" || !Number.isFinite(value)) return undefined;
    return text.endsWith("%") ? Number((value / 100).toPrecision(15)) : value;
  },
};

/**
 * Returns the unit, such as milliseconds or bytes, of the setting that each parameter name or path refers to. The entry
 * is undefined for a non-numeric setting, such as a name or a flag.
 */
export function settingQuantities(
  { text, file, params }: Scenario,
  names: readonly string[],
): (SettingQuantity | undefined)[] {
  if (names.length === 0) return [];
  const yaml = readYaml(text, file);
  return names.map((name) => {
    const path = parsePath(findParam(params, name)?.path ?? name);
    const forms = (yaml.ok && path !== undefined ? schemasAt(path, yaml.value.data) : []).flatMap(unitsOf);
    const unit = (Object.keys(PARSERS) as SettingUnit[]).find((one) => forms.includes(one));
    return unit && { unit, isPlainNumber: forms.every((form) => form === "number") };
  });
}

/** Parses a value as a number in `unit`. Returns undefined for anything else, such as a distribution or a map. */
export function parseQuantity(text: string, unit: SettingUnit): number | undefined {
  return PARSERS[unit](text.trim().replace(/^(["'])(.*)\1$/, "$2"));
}

/** Returns the unit of each syntax that the schema accepts. */
function unitsOf({ type, examples = [] }: JsonSchema): (SettingUnit | undefined)[] {
  if (type === "integer" || type === "number") return ["number"];
  if (examples.length === 0) return [undefined];
  const units = (Object.keys(PARSERS) as SettingUnit[]).toReversed();
  return examples.map((example) => units.find((unit) => parseQuantity(String(example), unit) !== undefined));
}

function scaled(parsed: Result<number, unknown>, factor: number): number | undefined {
  return parsed.ok ? Number((parsed.value * factor).toPrecision(15)) : undefined;
}
