import type { Value } from "./value.ts";

/**
 * The type of a history entry. Each operation of a process is an `invoke` followed by `ok`, `fail` or `info`.
 *
 * - `ok`: the operation took effect, and `value` is its result.
 * - `fail`: the operation definitely did not take effect. A `cas` that fails without an `error` observed that the
 *   register did not hold the expected value, and checkers verify this. Any other `fail` imposes no constraint.
 * - `info`: the outcome is indeterminate. The operation may take effect at any later time, or never. Its process is
 *   never reused.
 */
export type EntryType = "invoke" | "ok" | "fail" | "info";

export const ENTRY_TYPES: readonly EntryType[] = ["invoke", "ok", "fail", "info"];

/**
 * One entry of a history. `timeUs` is virtual time in microseconds, and is absent if the source records only an order.
 */
export interface HistoryEntry {
  readonly type: EntryType;
  readonly process: number;
  /** The process name, if the source uses names instead of numbers. */
  readonly processName?: string;
  /** The operation name, such as `read`, `write`, `cas`, `get`, `put` or `append`. */
  readonly f: string;
  /** The independent object that the operation accesses. Absent if there is only one. */
  readonly key?: string;
  /** Input on `invoke`; result on `ok`. `cas` takes `[expected, new]`. */
  readonly value: Value;
  readonly timeUs?: number;
  /** The reason for a `fail` or `info`, such as `timeout` or `not-leader`. */
  readonly error?: string;
}

/** An entry with its source location. `line` and `column` start at 1. */
export interface LocatedEntry extends HistoryEntry {
  readonly line: number;
  readonly column: number;
  /** The entry's `:index` in the file, if it has one. */
  readonly index?: number;
}

/** Returns whether the client received a result. This includes a `cas` that found a different value. */
export function hasDefiniteResult({
  type,
  error,
}: {
  readonly type: string;
  readonly error?: string | undefined;
}): boolean {
  return type === "ok" || (type === "fail" && error === undefined);
}
