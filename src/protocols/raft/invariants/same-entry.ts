import { isSameRequest } from "../../replicated-log/same-request.ts";
import type { Entry } from "../log.ts";

/** Returns whether two entries have the same term, client and command. */
export function isSameEntry(a: Entry, b: Entry): boolean {
  return a === b || (a.term === b.term && a.client === b.client && isSameRequest(a.command, b.command));
}
