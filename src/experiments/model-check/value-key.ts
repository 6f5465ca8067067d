import { isAppendList, isDenseMap, isPersistentMap, sortedKeys, valuesOf } from "../../base/index.ts";

/**
 * Returns a key that is equal for two plain values if and only if they are equal. Insertion order in objects, maps and
 * sets is ignored, so the order in which a node learned things does not distinguish its states.
 */
export function valueKey(value: unknown): string {
  switch (typeof value) {
    case "string":
      return JSON.stringify(value);
    case "number":
    case "boolean":
    case "undefined":
      return String(value);
    default:
      return value === null ? "null" : keyOfObject(value as object);
  }
}

function keyOfObject(value: object): string {
  if (Array.isArray(value)) return keyOfList(value);
  if (isAppendList(value)) return keyOfList(valuesOf(value));
  if (value instanceof Set) return `S${Array.from(value, valueKey).sort().join(",")}}`;
  if (value instanceof Map || isPersistentMap(value) || isDenseMap(value)) {
    const entries = Array.from(value as Iterable<readonly [unknown, unknown]>, keyOfEntry);
    return `M${entries.sort().join(",")}}`;
  }
  if (ArrayBuffer.isView(value)) return keyOfList(Array.from(value as Uint8Array));
  let text = "{";
  for (const name of sortedKeys(value)) {
    const child = (value as Record<string, unknown>)[name];
    if (child !== undefined) text += `${name}:${valueKey(child)},`;
  }
  return `${text}}`;
}

function keyOfList(values: readonly unknown[]): string {
  let text = "[";
  for (let index = 0; index < values.length; index++) text += `${valueKey(values[index])},`;
  return `${text}]`;
}

function keyOfEntry([key, child]: readonly [unknown, unknown]): string {
  return `${valueKey(key)}=${valueKey(child)}`;
}
