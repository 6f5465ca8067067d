import { toCanonicalJson } from "../../runtime/index.ts";
import type { Write } from "./messages.ts";

/** Formats a write as its key and value, such as `x 7`. */
export function describeWrite({ key, value }: Write): string {
  return `${key} ${toCanonicalJson(value)}`;
}
