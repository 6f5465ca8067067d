import { InvalidInputError } from "../../base/index.ts";
import { sortedElements, type Value } from "../../history/index.ts";
import type { Clock } from "./run-checks.ts";
import { checkHistoryFile } from "./check-file.ts";
import type { CheckReport } from "./check-report.ts";
import type { HistoryCheckOptions } from "./check-options.ts";

/** An entry recorded by a test. Each operation has one entry for its invocation and one for its completion. */
export interface RecordedEntry {
  /**
   * `fail` means that the operation definitely did not take effect. `info` means that the outcome is indeterminate, as
   * after a timeout.
   */
  readonly type: "invoke" | "ok" | "fail" | "info";
  /** The number or name of a sequential client, which has at most one open operation. */
  readonly process: number | string;
  /** The operation name, such as `read`, `write`, `cas`, `add` or `txn`. Valid names depend on the model. */
  readonly f: string;
  /** The object's key, if the history has several objects. */
  readonly key?: string | number;
  /** The input for `invoke` or the result for `ok`: a JSON value, a `Set` or a `Map`. Undefined is treated as null. */
  readonly value?: unknown;
  /** Timestamp in microseconds from an arbitrary origin. Without timestamps, only the order of entries is used. */
  readonly timeUs?: number;
  /** The cause of a `fail` or `info`. */
  readonly error?: unknown;
}

export interface CheckOptions extends Omit<HistoryCheckOptions, "model" | "level"> {
  /**
   * Wall clock in milliseconds. Required with `timeUs`. Without it, the check is limited by step count and gives the
   * same verdict on every machine.
   */
  readonly clock?: Clock;
}

/**
 * Checks a history against a model at a consistency level. Intended for tests: assert that the report's `verdict` is
 * `valid`, and use `why` as the failure message.
 *
 * `history` is an array of entries, or the text or bytes of a file in any supported format. `model` and `level` are as
 * in {@link HistoryCheckOptions}. Throws an {@link InvalidInputError} if the history or the options are malformed. A
 * consistency violation is reported in the result and never throws.
 */
export function checkHistory(
  history: readonly RecordedEntry[] | string | Uint8Array,
  model?: string,
  level?: string,
  { clock, ...more }: CheckOptions = {},
): CheckReport {
  if (more.timeUs !== undefined && clock === undefined) {
    const problem = "a time limit requires a clock, such as `clock: () => performance.now()`";
    throw new InvalidInputError([{ file: "timeUs", line: 0, column: 0, problem }]);
  }
  const source = typeof history === "string" || history instanceof Uint8Array ? history : toLines(history);
  const options = {
    ...more,
    ...(model === undefined ? {} : { model }),
    ...(level === undefined ? {} : { level }),
  };
  const result = checkHistoryFile(source, "history", options, clock);
  if (result.ok) return result.value;
  throw new InvalidInputError(
    result.error.map((error) => ({
      ...error,
      file: error.file.replace(/^--/, "").replace("max-staleness", "maxStaleness"),
    })),
  );
}

/** Serializes the entries as JSON Lines, so that line numbers in the report correspond to positions in the array. */
function toLines(entries: unknown): string {
  if (!Array.isArray(entries))
    throw malformed(0, "expected an array of entries, or the text or bytes of a file");
  return Array.from(entries, (entry: unknown, index) => {
    if (typeof entry !== "object" || entry === null)
      throw malformed(index + 1, "expected an entry such as { process, type, f, value }");
    try {
      return JSON.stringify(
        "value" in entry ? { ...entry, value: entry.value ?? null } : entry,
        jsonReplacer,
      );
    } catch {
      throw malformed(
        index + 1,
        "an entry must be plain data, without circular references or opaque objects such as promises",
      );
    }
  }).join("\n");
}

function malformed(line: number, problem: string): InvalidInputError {
  return new InvalidInputError([{ file: "history", line, column: Math.min(line, 1), problem }]);
}

/**
 * Converts values that `JSON.stringify` rejects or turns into `{}` or null, which would make distinct results look
 * equal. Throws for a value whose content cannot be read.
 */
function jsonReplacer(_name: string, value: unknown): unknown {
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (typeof value === "number" && !Number.isFinite(value)) return String(value);
  if (value instanceof Set) return sortedElements([...value] as Value[]);
  if (value instanceof Map) return Object.fromEntries(value);
  if (value instanceof Error) return value.message;
  if (value instanceof RegExp) return String(value);
  if (value instanceof ArrayBuffer) return new Uint8Array(value);
  if (typeof value === "function" || typeof value === "symbol" || isOpaque(value))
    throw new TypeError("opaque value");
  return value;
}

/** Returns whether a value is an instance of a class that keeps all of its content out of sight, such as a `Blob`. */
function isOpaque(value: unknown): boolean {
  if (typeof value !== "object" || value === null || Array.isArray(value) || "length" in value) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  // Comparing with `Object.prototype` would reject plain objects from another realm, such as Jest's.
  return prototype !== null && Object.getPrototypeOf(prototype) !== null && Object.keys(value).length === 0;
}
