import { openDB, type DBSchema, type IDBPDatabase, type IDBPTransaction } from "idb";
import { err, ok, type Result } from "../../../base/index.ts";
import type { LinkJson } from "../link/link-json.ts";

/** A run in browser storage. A run without a name is an autosave. */
export interface StoredRun {
  readonly id: string;
  readonly name?: string;
  readonly title: string;
  /** Wall-clock time of the save, in milliseconds since the Unix epoch. */
  readonly savedMs: number;
  readonly branches: number;
  readonly timeUs: number;
  readonly state: LinkJson;
}

interface Schema extends DBSchema {
  readonly runs: { readonly key: string; readonly value: StoredRun };
}

type RunDatabase = IDBPDatabase<Schema>;

let opened: Promise<RunDatabase> | undefined;

/**
 * Runs `work` against the database. Storage failures are expected, so they are returned as user-facing messages instead
 * of being thrown.
 */
export async function withRunDatabase<T>(
  work: (library: RunDatabase) => Promise<T>,
): Promise<Result<T, string>> {
  try {
    opened ??= openRunDatabase();
    return ok(await work(await opened));
  } catch (error) {
    opened = undefined;
    return err(formatStorageError(error));
  }
}

export function beginTransaction(db: RunDatabase): IDBPTransaction<Schema, ["runs"], "readwrite"> {
  const transaction = db.transaction("runs", "readwrite");
  // Ignore this rejection, because the request that failed already reports the same error.
  transaction.done.catch(() => undefined);
  return transaction;
}

function openRunDatabase(): Promise<RunDatabase> {
  return new Promise((resolve, reject) => {
    openDB<Schema>("lightcone", 1, {
      upgrade: (db) => void db.createObjectStore("runs", { keyPath: "id" }),
      blocked: () => reject(new Error("another tab has an older Lightcone open: close it")),
      // Another tab needs to upgrade the schema. Close this connection so that it does not block the upgrade.
      blocking: (_, __, event) => {
        (event.target as IDBDatabase).close();
        opened = undefined;
      },
      terminated: () => (opened = undefined),
    }).then(resolve, reject);
  });
}

function formatStorageError(error: unknown): string {
  const name = error instanceof DOMException ? error.name : "";
  if (name === "QuotaExceededError")
    return "Browser storage for this page is full. Delete a saved run, or download a run file.";
  const isForbidden = ["SecurityError", "InvalidStateError", "NotAllowedError", "UnknownError"].includes(
    name,
  );
  if (isForbidden || globalThis.indexedDB === undefined)
    return "Browser storage is unavailable: the window is private, or storage is disabled. Download a run file instead.";
  return `Cannot save in this browser: ${error instanceof Error ? error.message : String(error)}.`;
}
