import { InvalidInputError } from "../base/index.ts";
import { sortedElements, type Value } from "../history/index.ts";
import type { Clock } from "./answer-question.ts";
import { judgeFile } from "./judge-file.ts";
import type { Judgement } from "./judgement.ts";
import type { Question } from "./question.ts";

/** What a test recorded: one entry when a client asks, and one when it knows the outcome. */
export interface RecordedEntry {
  /** `fail`: it certainly did not take effect; `info`: nobody knows, a time-out for one. */
  readonly type: "invoke" | "ok" | "fail" | "info";
  /** One sequential caller, by number or name: it has one operation open at a time. */
  readonly process: number | string;
  /** `read`, `write`, `cas`, `add`, `txn`, …: see the models. */
  readonly f: string;
  /** The object, where there are several. */
  readonly key?: string | number;
  /** Input on `invoke`, the answer on `ok`: plain data, a `Set` or a `Map`. Undefined is nothing, as null is. */
  readonly value?: unknown;
  /** When it happened, µs from any moment on; left out, the order of the entries counts alone. */
  readonly timeUs?: number;
  /** Why, on `fail` and `info`. */
  readonly error?: unknown;
}

export interface CheckOptions extends Omit<Question, "model" | "level"> {
  /** Wall time in ms, required with `timeUs`. Left out, steps are counted: then the same history has the same verdict on any machine. */
  readonly clock?: Clock;
}

/**
 * Is this history what the model promises at this consistency level? For tests: what they recorded goes in, a judgement comes out,
 * whose `verdict` is to be `valid` and whose `why` says what is wrong.
 *
 * `history` is an array of entries, or a file's text or bytes in any format that is read. `model` and `level` are as in
 * {@link Question}. Throws an {@link InvalidInputError} when there is nothing to judge by; never for what a history shows.
 */
export function check(
  history: readonly RecordedEntry[] | string | Uint8Array,
  model?: string,
  level?: string,
  { clock, ...more }: CheckOptions = {},
): Judgement {
  if (more.timeUs !== undefined && clock === undefined) {
    const problem = "a time limit requires a clock, such as `clock: () => performance.now()`";
    throw new InvalidInputError([{ file: "timeUs", line: 0, column: 0, problem }]);
  }
  const source = typeof history === "string" || history instanceof Uint8Array ? history : toLines(history);
  const question = {
    ...more,
    ...(model === undefined ? {} : { model }),
    ...(level === undefined ? {} : { level }),
  };
  const judged = judgeFile(source, "history", question, clock);
  if (judged.ok) return judged.value;
  throw new InvalidInputError(
    judged.error.map((error) => ({
      ...error,
      file: error.file.replace(/^--/, "").replace("max-staleness", "maxStaleness"),
    })),
  );
}

/** One entry a line, so that lines in a judgement are places in the array. */
function toLines(entries: unknown): string {
  if (!Array.isArray(entries))
    throw malformed(0, "expected an array of entries, or the text or bytes of a file");
  return Array.from(entries, (entry: unknown, index) => {
    if (typeof entry !== "object" || entry === null)
      throw malformed(index + 1, "expected an entry such as { process, type, f, value }");
    try {
      return JSON.stringify("value" in entry ? { ...entry, value: entry.value ?? null } : entry, toPlain);
    } catch {
      throw malformed(index + 1, "an entry must be plain data, without circular references");
    }
  }).join("\n");
}

function malformed(line: number, problem: string): InvalidInputError {
  return new InvalidInputError([{ file: "history", line, column: Math.min(line, 1), problem }]);
}

/** JSON has no word for these, refuses them, or makes `{}` or null of them, so that different answers would be the same. */
function toPlain(_name: string, value: unknown): unknown {
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (typeof value === "number" && !Number.isFinite(value)) return String(value);
  if (value instanceof Set) return sortedElements([...value] as Value[]);
  if (value instanceof Map) return Object.fromEntries(value);
  return value instanceof Error ? value.message : value;
}
