import { toCanonicalJson, type Value } from "../../runtime/index.ts";
import type { Copy } from "./copies.ts";

/** Returns the value for a client, or the sorted siblings if concurrent writes left different values. */
export function valueOf({ versions }: Copy): Value {
  if (versions.length === 1) return versions[0]!.value;
  const byText = new Map(versions.map(({ value }) => [toCanonicalJson(value), value]));
  if (byText.size === 1) return versions[0]!.value;
  return {
    siblings: Array.from(byText.keys())
      .sort()
      .map((text) => byText.get(text)!),
  };
}
