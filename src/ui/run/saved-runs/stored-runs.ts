import { openDB, type DBSchema, type IDBPDatabase, type IDBPTransaction } from "idb";
import { err, ok, type Result } from "../../../base/index.ts";
import { toLessonRun, type SavedRun } from "../../../session/index.ts";
import { linkHash, toLinkJson, type LinkJson } from "../link/write-link.ts";
import { DEFAULT_SAVED_VIEW, type LinkState } from "../link/link-state.ts";
import { runNow } from "../state/run-store.ts";
import { galleryText } from "../../shared/catalog/scenarios.ts";
import { notifyStorageProblem } from "../../shared/browser/persisted-store.ts";

/** This module stores runs in the browser's IndexedDB. It keeps all named runs and the most recent autosaves. */

/** Maximum number of autosaves. Each closed tab leaves one. */
export const MAX_AUTOSAVES = 50;

/** Lists the saved runs, newest first. */
export function listStoredRuns(): Promise<Result<readonly StoredRun[], string>> {
  return withRunDatabase(async (db) => {
    const runs = await db.getAll("runs");
    return runs.sort((a, b) => b.savedMs - a.savedMs);
  });
}

/** Saves a run under a name, replacing any run with that name. Resolves to its ID. */
export function storeNamedRun(
  name: string,
  state: LinkState,
  autosaveId?: string,
): Promise<Result<string, string>> {
  return withRunDatabase(async (db) => {
    const transaction = beginTransaction(db);
    const existing = (await transaction.store.getAll()).find((run) => run.name === name);
    const id = existing?.id ?? newId();
    await transaction.store.put({ ...recordOf(id, state), name });
    if (autosaveId !== undefined) await transaction.store.delete(autosaveId);
    await transaction.done;
    return id;
  });
}

/**
 * Autosaves a run and resolves to its ID. Overwrites the earlier autosave `previousId`, unless the user has since given
 * that run a name.
 */
function storeUnnamedRun(state: LinkState, previousId?: string): Promise<Result<string, string>> {
  return withRunDatabase(async (db) => {
    const transaction = beginTransaction(db);
    const all = await transaction.store.getAll();
    const isNamed = all.some((run) => run.id === previousId && run.name !== undefined);
    const id = previousId === undefined || isNamed ? newId() : previousId;
    await transaction.store.put(recordOf(id, state));
    const others = all
      .filter((run) => run.name === undefined && run.id !== id)
      .sort((a, b) => b.savedMs - a.savedMs);
    for (const run of others.slice(MAX_AUTOSAVES - 1)) await transaction.store.delete(run.id);
    await transaction.done;
    return id;
  });
}

/** Writes a run record, to restore or rename it. */
export function putStoredRun(run: StoredRun): Promise<Result<string, string>> {
  return withRunDatabase((db) => db.put("runs", run));
}

export function deleteStoredRun(id: string): Promise<Result<void, string>> {
  return withRunDatabase((db) => db.delete("runs", id));
}

/** Looks up a saved run. The value is undefined if the run no longer exists on this device. */
export function findStoredRun(id: string): Promise<Result<StoredRun | undefined, string>> {
  return withRunDatabase((db) => db.get("runs", id));
}

/** Returns the URL fragment that starts a saved run's own lesson on any device, if the run has such a lesson. */
export async function lessonHashOf({ lessonRun: run, state }: StoredRun): Promise<string | undefined> {
  const view = { ...DEFAULT_SAVED_VIEW, workspace: "lesson" } as const;
  const position = { timeUs: 0, selection: { kind: "none" }, view } as const;
  return run && linkHash({ ...state, run, position }, await galleryText(run.file));
}

/** Returns an unused name: the title, with a number appended if necessary. */
export function unusedRunName(title: string, taken: readonly (string | undefined)[]): string {
  let name = title;
  for (let count = 2; taken.includes(name); count++) name = `${title} ${count}`;
  return name;
}

function recordOf(id: string, state: LinkState): StoredRun {
  const { run, position } = state;
  const { info } = runNow();
  return {
    id,
    title: info?.title ?? run.file,
    ...(info && (state.lesson !== undefined || info.hasOwnQuestion) && { lessonRun: toLessonRun(run, info) }),
    savedMs: Date.now(),
    branches: run.branches.length + 1,
    timeUs: position.timeUs,
    // Always embed the scenario text so that a saved run is unaffected by changes to the gallery.
    state: toLinkJson(state, undefined),
  };
}

function newId(): string {
  const random = crypto.getRandomValues(new Uint32Array(2));
  return Array.from(random, (word) => word.toString(36)).join("");
}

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
  /** The run that the user's own lesson text or question describes, if there is one. */
  readonly lessonRun?: SavedRun;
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
async function withRunDatabase<T>(work: (library: RunDatabase) => Promise<T>): Promise<Result<T, string>> {
  try {
    opened ??= openRunDatabase();
    return ok(await work(await opened));
  } catch (error) {
    opened = undefined;
    return err(formatStorageError(error));
  }
}

function beginTransaction(db: RunDatabase): IDBPTransaction<Schema, ["runs"], "readwrite"> {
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

let hasReportedFailure = false;

/**
 * Autosaves edits in case the tab is closed. Resolves to the run's ID, or to undefined if storage fails. Only the first
 * failure is reported.
 */
export async function autosaveRun(state: LinkState, previousId?: string): Promise<string | undefined> {
  const saved = await storeUnnamedRun(state, previousId);
  if (saved.ok) return saved.value;
  if (!hasReportedFailure) notifyStorageProblem(saved.error);
  hasReportedFailure = true;
  return undefined;
}
