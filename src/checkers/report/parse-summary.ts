import type { AnyModel } from "../index.ts";
import type { Operation, Recording } from "../../history/index.ts";

/** A summary of a parsed history file. */
export interface ParseSummary {
  readonly format: Recording["format"];
  readonly model: string;
  readonly operations: number;
  readonly ok: number;
  readonly fail: number;
  readonly unknown: number;
  readonly processes: number;
  readonly keys: number;
  /** Complete sentences describing anything that was skipped, reordered or ambiguous. */
  readonly notes: readonly string[];
  /** Timestamps of the first and last entries, if present. */
  readonly startUs?: number;
  readonly endUs?: number;
}

export function summarizeRecording(
  { format, notes, entries }: Recording,
  operations: readonly Operation[],
  { name }: AnyModel,
): ParseSummary {
  const counts = { ok: 0, fail: 0, info: 0 };
  const processes = new Set<number>();
  const keys = new Set<string | undefined>();
  for (const { type, process, key } of operations) {
    counts[type]++;
    processes.add(process);
    keys.add(key);
  }
  const startUs = entries[0]?.timeUs;
  const endUs = entries.at(-1)?.timeUs;
  return {
    format,
    model: name,
    operations: operations.length,
    ok: counts.ok,
    fail: counts.fail,
    unknown: counts.info,
    processes: processes.size,
    keys: keys.size,
    notes,
    ...(startUs === undefined ? {} : { startUs }),
    ...(endUs === undefined ? {} : { endUs }),
  };
}
