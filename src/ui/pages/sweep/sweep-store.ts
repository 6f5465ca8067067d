import { openDB, type DBSchema, type IDBPDatabase } from "idb";
import type { SweepRow } from "../../../experiments/index.ts";

/** Runs of a sweep that were computed together. */
interface KeptRows {
  readonly sweep: string;
  /** Runs of each combination, from which the rows' indexes follow. */
  readonly seeds: number;
  readonly rows: readonly SweepRow[];
}

interface Schema extends DBSchema {
  readonly rows: { readonly key: number; readonly value: KeptRows; readonly indexes: { sweep: string } };
}

/** Sweeps that a browser keeps; the oldest make room. */
const MOST_SWEEPS = 5;

/**
 * What was computed outlives a reload. `sweep` names all that the rows follow from but their number: with other `seeds` they count again.
 * A browser that keeps nothing has them computed again: that is no error.
 */
export async function keptRows(sweep: string, seeds: number): Promise<readonly SweepRow[]> {
  const kept = await withStore([], (store) => store.getAllFromIndex("rows", "sweep", sweep));
  return kept.flatMap((part) => part.rows.flatMap((row) => withSeeds(row, part.seeds, seeds)));
}

/** The row among so many runs of each combination; none for a seed that is not among them. */
export function withSeeds(row: SweepRow, before: number, now: number): SweepRow[] {
  const seed = row.index % before;
  return seed < now ? [{ ...row, index: Math.floor(row.index / before) * now + seed }] : [];
}

export async function keepRows(sweep: string, seeds: number, rows: readonly SweepRow[]): Promise<void> {
  await withStore(undefined, async (store) => void (await store.add("rows", { sweep, seeds, rows })));
}

/** Forgets all but the newest sweeps. */
export async function forgetOldRows(): Promise<void> {
  await withStore(undefined, async (store) => {
    const transaction = store.transaction("rows", "readwrite");
    const newest = new Set<string>();
    let cursor = await transaction.store.openCursor(null, "prev");
    while (cursor !== null) {
      const { sweep } = cursor.value;
      if (newest.has(sweep) || newest.size < MOST_SWEEPS) newest.add(sweep);
      else await cursor.delete();
      cursor = await cursor.continue();
    }
    await transaction.done;
  });
}

let opened: Promise<IDBPDatabase<Schema>> | undefined;

async function withStore<T>(otherwise: T, work: (store: IDBPDatabase<Schema>) => Promise<T>): Promise<T> {
  try {
    opened ??= openDB<Schema>("lightcone-sweeps", 1, {
      upgrade: (store) =>
        void store.createObjectStore("rows", { autoIncrement: true }).createIndex("sweep", "sweep"),
      terminated: () => (opened = undefined),
    });
    return await work(await opened);
  } catch {
    opened = undefined;
    return otherwise;
  }
}
