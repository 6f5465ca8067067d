import { parseJsonValue, type Cursor } from "../json-syntax.ts";
import { walkArray, walkObject } from "../json-text.ts";
import { createSourceLocator, HistorySyntaxError } from "../source.ts";
import type { MicroOperation } from "../../transaction.ts";
import { toCanonicalJson, type Value } from "../../value.ts";
import { shorten } from "../../../base/index.ts";
import type { SessionHistory, SessionTransaction } from "./session-history.ts";

/** Returns whether the text starts with an array of sessions or an object that contains one. */
export function isDbcopJson(head: string): boolean {
  return (
    /^\{\s*"(?:params|data)"\s*:/.test(head) || /^\[\s*\[\s*(?:\]\s*,\s*\[\s*)*\{\s*"events"\s*:/.test(head)
  );
}

/**
 * Parses dbcop's JSON format: an array of sessions, either at the top level or in the `data` field of an object. Each
 * session is an array of transactions such as `{"events": […], "committed": true}`. The event format depends on the
 * dbcop version; see `readEvent`.
 */
export function parseDbcopJson(text: string): SessionHistory {
  const cursor: Cursor = { text, offset: text.search(/\S/) };
  const transactions: SessionTransaction[] = [];
  if (text[cursor.offset] === "[") readSessions(cursor, transactions);
  else
    walkObject(cursor, "the history", (name) => {
      if (name === "data") readSessions(cursor, transactions);
      else parseJsonValue(cursor);
    });
  const rest = text.slice(cursor.offset).search(/\S/);
  if (rest >= 0) throw new HistorySyntaxError(cursor.offset + rest, "unexpected data after the history");
  return { transactions, initial: 0, notes: [] };
}

function readSessions(cursor: Cursor, transactions: SessionTransaction[]): void {
  const locations = createSourceLocator("", cursor.text);
  let session = 0;
  walkArray(cursor, "the list of sessions", () => {
    session++;
    walkArray(cursor, "a session", () => {
      const location = locations.at(cursor.offset);
      transactions.push({ session, ...readTransaction(cursor), ...location });
    });
  });
}

function readTransaction(cursor: Cursor): Pick<SessionTransaction, "type" | "steps"> {
  const start = cursor.offset;
  let steps: MicroOperation[] | undefined;
  let isCommitted: Value | undefined;
  walkObject(cursor, "a transaction", (name) => {
    if (name === "events") steps = readEvents(cursor);
    else if (name === "committed" || name === "success") isCommitted = parseJsonValue(cursor);
    else parseJsonValue(cursor);
  });
  if (steps === undefined || typeof isCommitted !== "boolean")
    throw new HistorySyntaxError(start, "a transaction must have events and a committed flag", {
      accepted: ['{"events": […], "committed": true}'],
    });
  return { type: isCommitted ? "ok" : "fail", steps };
}

function readEvents(cursor: Cursor): MicroOperation[] {
  const steps: MicroOperation[] = [];
  walkArray(cursor, "the list of events", () => {
    const offset = cursor.offset;
    const event = parseJsonValue(cursor);
    const step = readEvent(event);
    if (step === undefined) {
      const found = shorten(toCanonicalJson(event));
      throw new HistorySyntaxError(offset, `${found} is neither a read nor a write`, {
        found,
        accepted: ['{"Write": {"variable": 1, "version": 2}}', '["r", 1, 2]'],
      });
    }
    if (step !== "failed") steps.push(step);
  });
  return steps;
}

type Fields = { readonly [name: string]: Value };

/**
 * Parses an event in one of these forms:
 *
 * - `{"Read": {"variable": 1, "version": null}}`
 * - `["r", 1, null]`
 * - `{"write": false, "variable": 1, "value": 0, "success": true}`, the 2019 format, in which an unsuccessful event has
 *   no effect
 */
function readEvent(event: Value): MicroOperation | "failed" | undefined {
  if (Array.isArray(event)) {
    const [f, key, value] = event as readonly Value[];
    return (f === "r" || f === "w") && event.length === 3 ? [f, key!, value!] : undefined;
  }
  if (typeof event !== "object" || event === null) return undefined;
  const { Read: read, Write: write, ...flat } = event as Fields;
  if (read !== undefined) return fromFields("r", read as Fields);
  if (write !== undefined) return fromFields("w", write as Fields);
  const { write: isWrite, variable, value, success } = flat;
  if (variable === undefined || value === undefined) return undefined;
  return success === false ? "failed" : [isWrite === true ? "w" : "r", variable, value];
}

function fromFields(f: "r" | "w", fields: Fields | null): MicroOperation | undefined {
  const { variable, version = null } = fields ?? {};
  return variable === undefined || (f === "w" && version === null) ? undefined : [f, variable, version];
}
