import type { SweepRow } from "../../experiments/index.ts";

/** An iterator over previously computed rows. */
export interface KnownRows {
  /** Returns the next row, or undefined at the end. */
  next(): SweepRow | undefined;
}

/** Returns the next rows up to the given limit, or fewer at the end. */
export function takeRows(known: KnownRows | undefined, most: number): SweepRow[] {
  const rows: SweepRow[] = [];
  while (rows.length < most) {
    const row = known?.next();
    if (row === undefined) break;
    rows.push(row);
  }
  return rows;
}
