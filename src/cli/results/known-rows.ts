import type { SweepRow } from "../../experiments/index.ts";

/** An iterator over previously computed rows. */
export interface KnownRows {
  /** Returns the next row, or undefined at the end. */
  next(): SweepRow | undefined;
}

/** Returns the next rows up to the given limit, or fewer at the end. */
export function takeRows(known: KnownRows | undefined, limit: number): SweepRow[] {
  const rows: SweepRow[] = [];
  while (rows.length < limit) {
    const row = known?.next();
    if (row === undefined) break;
    rows.push(row);
  }
  return rows;
}
