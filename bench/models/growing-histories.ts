import type { HistoryEntry, Value } from "../../src/history/index.ts";

/**
 * Generates a non-linearizable history, in which a read returns the initial value after a write, followed by `cas`
 * failed compare-and-sets.
 */
export function failedCasHistory(cas: number): HistoryEntry[] {
  const refused = Array.from({ length: cas }, (_, index) =>
    call(2 + (index % 8), "cas", [-1, index], "fail"),
  );
  return timed([call(0, "write", 7), call(1, "read", null), ...refused].flat());
}

/** Generates a history in which every write is followed by a read that returns the initial value. */
export function laggingHistory(writes: number): HistoryEntry[] {
  const pairs = Array.from({ length: writes }, (_, index) => [
    ...call(0, "write", index),
    ...call(1, "read", null),
  ]);
  return timed(pairs.flat());
}

/** Generates a register history with only five values, so that the writers per value grow linearly with its length. */
export function repeatingHistory(operations: number): HistoryEntry[] {
  const calls = Array.from({ length: operations }, (_, index) =>
    call(index % 2, index % 2 === 0 ? "write" : "read", (index >> 1) % 5),
  );
  // End with a stale read by another client. Otherwise every level would follow from linearizability.
  return timed([...calls, call(2, "read", ((operations >> 1) + 2) % 5)].flat());
}

function call(process: number, f: string, value: Value, type: "ok" | "fail" = "ok"): HistoryEntry[] {
  return [
    { type: "invoke", process, f, value: f === "read" ? null : value },
    { type, process, f, value },
  ];
}

function timed(entries: readonly HistoryEntry[]): HistoryEntry[] {
  // Use a plain literal, as runs and parsers do. Objects created by a spread are slower to read.
  return entries.map(({ type, process, f, value }, timeUs) => ({ type, process, f, value, timeUs }));
}
