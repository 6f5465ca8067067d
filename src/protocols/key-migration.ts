/**
 * The commands with which a shard router moves keys between stores. They pass through the log like writes, so they are
 * ordered with them. Each command has a higher epoch than the last, and makes the store reject all earlier epochs. A
 * delayed write therefore cannot change a key that has been exported.
 *
 * | operation | value | result |
 * |---|---|---|
 * | `list-keys` | none | the store's keys |
 * | `export-keys` | keys | their values, with all sessions and fencing tokens |
 * | `import-keys` | the result of an export | none |
 * | `drop-keys` | keys | none |
 */
import { FENCE_KEY_PREFIX, type ClientRequest, type Value } from "../runtime/index.ts";
import type { SessionStore, StoredResult } from "./state-machine.ts";

type Entries<K, V> = readonly (readonly [K, V])[];

/** With the sessions, the new shard recognizes the retry of a request that the old one has executed. */
type Export = readonly [
  values: Entries<string, Value>,
  fences: Entries<string, number>,
  sessions: Entries<number, StoredResult>,
];

export const MIGRATION_COMMANDS: readonly string[] = ["list-keys", "export-keys", "import-keys", "drop-keys"];

/** Executes a command whose epoch is at least the store's, and returns its result. */
export function migrate(machine: SessionStore, { f, value, epoch }: ClientRequest): Value {
  const { store, sessions } = machine;
  const isDuplicate = epoch === machine.epoch;
  machine.epoch = epoch!;
  const isFence = (key: string): boolean => key.startsWith(FENCE_KEY_PREFIX);
  const entriesOf = (keys: readonly string[]): Value => keys.map((key) => [key, store.get(key) ?? null]);
  if (f === "list-keys") return Array.from(store.keys()).filter((key) => !isFence(key));
  if (f === "export-keys") {
    const fences = Array.from(store.keys()).filter(isFence);
    return [
      entriesOf(value as readonly string[]),
      entriesOf(fences),
      Array.from(sessions) as unknown as Value,
    ];
  }
  if (isDuplicate) return null;
  if (f === "import-keys") importKeys(machine, value as unknown as Export);
  else for (const key of value as readonly string[]) store.delete(key);
  return null;
}

/** Returns the keys of an `import-keys` command. */
export function importedKeys({ value }: ClientRequest): string[] {
  return (value as unknown as Export)[0].map(([key]) => key);
}

function importKeys({ store, sessions }: SessionStore, [values, fences, results]: Export): void {
  for (const [key, value] of values) store.set(key, value);
  for (const [key, token] of fences) store.set(key, Math.max(token, (store.get(key) ?? 0) as number));
  for (const [session, result] of results)
    if (result.id > (sessions.get(session)?.id ?? -Infinity)) sessions.set(session, result);
}
