import { openDB, type DBSchema, type IDBPDatabase } from "idb";
import type { SweepRow } from "../../../experiments/index.ts";

/** A batch of cached sweep results. */
interface CachedBatch {
  readonly sweep: string;
  /** Number of seeds per combination, which determines the row indices. */
  readonly seeds: number;
  readonly rows: readonly SweepRow[];
}

interface Schema extends DBSchema {
  readonly rows: { readonly key: number; readonly value: CachedBatch; readonly indexes: { sweep: string } };
}

/** Maximum number of sweeps cached in the browser. The oldest are evicted first. */
const MAX_CACHED_SWEEPS = 5;

/**
 * Loads cached results, so that they survive a reload. `sweep` is a hash of all inputs except the number of seeds, so
 * rows are reused when `seeds` changes. Returns no rows if storage is unavailable.
 */
export async function loadCachedRows(sweep: string, seeds: number): Promise<readonly SweepRow[]> {
  const batches = await withStore([], (store) => store.getAllFromIndex("rows", "sweep", sweep));
  return batches.flatMap((part) => part.rows.flatMap((row) => withSeeds(row, part.seeds, seeds)));
}

/**
 * Recomputes a row's index after the number of seeds per combination has changed from `before` to `now`. Returns an
 * empty array if the row's seed is no longer part of the sweep.
 */
export function withSeeds(row: SweepRow, before: number, now: number): SweepRow[] {
  const seed = row.index % before;
  return seed < now ? [{ ...row, index: Math.floor(row.index / before) * now + seed }] : [];
}

export async function cacheRows(sweep: string, seeds: number, rows: readonly SweepRow[]): Promise<void> {
  await withStore(undefined, async (store) => void (await store.add("rows", { sweep, seeds, rows })));
}

/** Evicts all but the newest sweeps. */
export async function evictOldSweeps(): Promise<void> {
  await withStore(undefined, async (store) => {
    const transaction = store.transaction("rows", "readwrite");
    const newest = new Set<string>();
    let cursor = await transaction.store.openCursor(null, "prev");
    while (cursor !== null) {
      const { sweep } = cursor.value;
      if (newest.has(sweep) || newest.size < MAX_CACHED_SWEEPS) newest.add(sweep);
      else await cursor.delete();
      cursor = await cursor.continue();
    }
    await transaction.done;
  });
}

let opened: Promise<IDBPDatabase<Schema>> | undefined;

async function withStore<T>(fallback: T, work: (store: IDBPDatabase<Schema>) => Promise<T>): Promise<T> {
  try {
    opened ??= openDB<Schema>("lightcone-sweeps", 1, {
      upgrade: (store) =>
        void store.createObjectStore("rows", { autoIncrement: true }).createIndex("sweep", "sweep"),
      terminated: () => (opened = undefined),
    });
    return await work(await opened);
  } catch {
    opened = undefined;
    return fallback;
  }
}
