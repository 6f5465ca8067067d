import type { Result } from "../../../base/index.ts";
import { toLinkJson } from "../link/link-json.ts";
import type { LinkState } from "../link/link-state.ts";
import { runNow } from "../state/run-store.ts";
import { beginTransaction, withRunDatabase, type StoredRun } from "./database.ts";

/** Runs saved in this browser: all named runs and the most recent autosaves. */

/** Maximum number of autosaves. Each closed tab leaves one. */
const MAX_AUTOSAVES = 3;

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
export function storeUnnamedRun(state: LinkState, previousId?: string): Promise<Result<string, string>> {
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

/** Returns an unused name: the title, with a number appended if necessary. */
export function unusedRunName(title: string, taken: readonly (string | undefined)[]): string {
  let name = title;
  for (let count = 2; taken.includes(name); count++) name = `${title} ${count}`;
  return name;
}

function recordOf(id: string, state: LinkState): StoredRun {
  const { run, position } = state;
  return {
    id,
    title: runNow().info?.title ?? run.file,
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
