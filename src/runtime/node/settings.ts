/** Reads the options of a node, which `reconfigure` faults can change. */
import { isRecord } from "../../base/index.ts";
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

/** Returns whether the options of a node already have these values. */
export function hasSettings(node: Node, settings: Readonly<Record<string, unknown>>): boolean {
  const { program } = node;
  const current = currentOptions(node);
  return Object.keys(settings).every(
    (key) =>
      JSON.stringify(current[key] ?? program.config?.defaults?.[key]) === JSON.stringify(settings[key]),
  );
}

export function currentOptions({ spec, changed }: Node): Record<string, unknown> {
  return { ...(spec.options as object), ...changed };
}
