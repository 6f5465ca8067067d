/** Reads the options of a node, which `reconfigure` faults can change. */
import { asRecord, isDeepEqual, isRecord } from "../../base/index.ts";
import type { SettingPart } from "../program/capabilities.ts";
import type { Node } from "./node.ts";

/** Returns new settings in which each of the program's `partialOptions` has the keys that it keeps from `current`. */
export function completeSettings(
  { config }: Node["program"],
  current: Readonly<Record<string, unknown>>,
  settings: Readonly<Record<string, unknown>>,
): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [
      name,
      config?.partialOptions?.[name] !== undefined && isRecord(value)
        ? { ...(current[name] as object | undefined), ...value }
        : value,
    ]),
  );
}

export function currentOptions({ spec, changed }: Node): Record<string, unknown> {
  return { ...(spec.options as object), ...changed };
}

export function partsOfSettings(
  { config }: Node["program"],
  settings: Readonly<Record<string, unknown>>,
): SettingPart[] {
  return Object.entries(settings).flatMap(([option, value]): SettingPart[] =>
    config?.partialOptions?.[option] !== undefined && isRecord(value)
      ? Object.entries(value).map(([key, one]) => ({ option, key, value: one }))
      : [{ option, value }],
  );
}

/** Returns the value in `options` of the option or key that a part sets. */
export function valueOfPart(
  { config }: Node["program"],
  options: unknown,
  { option, key }: SettingPart,
): unknown {
  const value = asRecord(options)[option] ?? config?.defaults?.[option];
  return key === undefined ? value : asRecord(value)[key];
}

/** Returns whether the options of a node already have the value of a part. */
export function hasPart(node: Node, part: SettingPart): boolean {
  return isDeepEqual(valueOfPart(node.program, currentOptions(node), part), part.value);
}
