import type { SweepRow } from "../../experiments/index.ts";

/** Rows that were computed before, one after another. */
export interface KnownRows {
  /** Undefined after the last one. */
  next(): SweepRow | undefined;
}

/** The next rows: `most` of them, or fewer where there are no more. */
export function takeRows(known: KnownRows | undefined, most: number): SweepRow[] {
  const rows: SweepRow[] = [];
  while (rows.length < most) {
    const row = known?.next();
    if (row === undefined) break;
    rows.push(row);
  }
  return rows;
}
