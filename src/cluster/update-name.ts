import { valueText } from "../history/index.ts";
import type { PendingUpdate } from "./program.ts";

/** Identifies an update in every system that it reaches. A node that drops a duplicate writes a `deduplicated` note with this text. */
export function updateName({ f, key, value }: PendingUpdate): string {
  return `${f} ${key} ${valueText(value)}`;
}
