import type { HistoryEntry, Value } from "../../src/history/index.ts";

/**
 * Parses a compact history with one entry per line: `process type f value error`, where the value is JSON without
 * spaces. `key` is applied to every entry.
 */
export function entriesOf(text: string, key?: string): HistoryEntry[] {
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  return lines.map((line) => {
    const [process, type, f, value = "null", error] = line.trim().split(/\s+/);
    return {
      process: Number(process),
      type: type as HistoryEntry["type"],
      f: f!,
      ...(key === undefined ? {} : { key }),
      value: JSON.parse(value) as Value,
      ...(error === undefined ? {} : { error }),
    };
  });
}
