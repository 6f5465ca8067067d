import { PersistentMap } from "../base/index.ts";
import {
  FENCE_KEY_PREFIX,
  FENCED_READ,
  operationName,
  toCanonicalJson,
  type AfterRead,
  type ClientRequest,
  type ClientResponse,
  type Context,
  type ErrorCode,
  type Fence,
  type Value,
} from "../runtime/index.ts";
import { importedKeys, migrate, MIGRATION_COMMANDS } from "./key-migration.ts";

/**
 * A key-value store as a deterministic state machine, in plain data. The same commands in the same order produce the
 * same store on every replica. A key that was never written holds null.
 *
 * | operation | value | result |
 * |---|---|---|
 * | `read` | none | ok, with the key's value |
 * | `write` | new value | ok |
 * | `cas` | [expected, new] | ok, or fail without an error if the key holds another value |
 * | `fenced-read` | none | like `read`, but ordered with the writes, because the store records its fencing token |
 *
 * A request with a fencing token fails with `fenced` if the store has seen a higher token for the same lock (Kleppmann,
 * "How to do distributed locking", 2016).
 */
export type KeyValue = PersistentMap<string, Value>;

export interface Outcome {
  outcome: "ok" | "fail";
  value: Value;
  error?: "fenced" | "stale-epoch";
}

export function createKeyValue(): KeyValue {
  return new PersistentMap();
}

/** Returns the error for a request that the store can never execute, or undefined if the request is valid. */
export function requestErrorOf(request: ClientRequest): ErrorCode | undefined {
  if (request.f === "read" || request.f === "write" || request.f === FENCED_READ) return undefined;
  if (request.f !== "cas") return MIGRATION_COMMANDS.includes(request.f) ? undefined : "unknown-operation";
  return Array.isArray(request.value) && request.value.length === 2 ? undefined : "cas-takes-a-pair";
}

/** Passes the records that a logged command stores to the node's storage engine. */
export function putRecords(command: ClientRequest | null, ctx: Context): void {
  // A write without a key only carries data for another protocol, such as a write set.
  if ((command?.f === "write" || command?.f === "cas") && command.key !== "") ctx.disk.put(command.key);
  else if (command?.f === "import-keys") for (const key of importedKeys(command)) ctx.disk.put(key);
}

/** Returns the sender for the response to a command, which waits until the storage engine has read what the command needs. */
export function afterReadsOf({ f, key, value }: ClientRequest, ctx: Context): AfterRead {
  if (f === "export-keys") return ctx.afterRead(value as readonly string[]);
  return f === "read" || f === "cas" || f === FENCED_READ ? ctx.afterRead(key) : ctx;
}

export function readKey(store: KeyValue, key: string): Value {
  return store.get(key) ?? null;
}

/** Executes a valid request and stores its outcome in the last argument. */
export function execute(store: KeyValue, request: ClientRequest, result: Outcome): void {
  result.outcome = "ok";
  result.value = request.value;
  if (request.fence !== undefined && !raiseFence(store, request.fence))
    Object.assign(result, { outcome: "fail", error: "fenced" });
  else if (request.f === "write") store.set(request.key, request.value);
  else if (request.f === "read" || request.f === FENCED_READ) result.value = readKey(store, request.key);
  else compareAndSet(store, request.key, request.value as readonly [Value, Value], result);
}

/** Records a fencing token. Returns false if the store has seen a higher one. */
function raiseFence(store: KeyValue, { lock, token }: Fence): boolean {
  const key = FENCE_KEY_PREFIX + lock;
  if (token < ((store.get(key) ?? 0) as number)) return false;
  store.set(key, token);
  return true;
}

function compareAndSet(
  store: KeyValue,
  key: string,
  [expected, fresh]: readonly [Value, Value],
  result: Outcome,
): void {
  if (isSame(readKey(store, key), expected)) store.set(key, fresh);
  else result.outcome = "fail";
}

function isSame(a: Value, b: Value): boolean {
  return (
    a === b || (typeof a === "object" && typeof b === "object" && toCanonicalJson(a) === toCanonicalJson(b))
  );
}

/** Returns the operation and the summary of a request, such as `write x 7`. */
export function describeCommand(request: ClientRequest): string {
  return `${operationName(request.f)} ${describeRequest(request)}`;
}

/** Returns a short summary of a request, such as `x 7`, `x 3 to 4` or `x ?`. */
export function describeRequest({ f, key, value, epoch }: ClientRequest): string {
  if (f === "read" || f === FENCED_READ) return `${key} ?`;
  if (f === EXPIRE_SESSIONS) return "expiry";
  if (MIGRATION_COMMANDS.includes(f)) return `epoch ${epoch}`;
  if (f === "cas" && Array.isArray(value))
    return `${key} ${value.map((one) => toCanonicalJson(one as Value)).join(" to ")}`;
  return `${key} ${toCanonicalJson(value)}`;
}

/**
 * A key-value store that executes each request only once, however often it is sent. The session table is part of the
 * replicated state machine, so all replicas agree on it (Ongaro's thesis §6.3).
 *
 * Request IDs increase within a session and only the latest request is in flight, so one stored result per session is
 * enough. A session lasts until an `EXPIRE_SESSIONS` command removes it.
 */
export interface SessionStore {
  readonly store: KeyValue;
  readonly sessions: PersistentMap<number, StoredResult>;
  /** The epoch of the latest migration command, if the store is a shard that has executed one. */
  epoch?: number;
}

/** The ID and result of a session's latest executed request. */
export interface StoredResult extends Readonly<Outcome> {
  readonly id: number;
}

/**
 * The command with which a leader removes idle sessions. Its value lists each session with the ID of its latest request.
 * A session that has executed another request in the meantime remains.
 */
export const EXPIRE_SESSIONS = "expire-sessions";

export function createSessionStore(): SessionStore {
  return { store: createKeyValue(), sessions: new PersistentMap() };
}

/**
 * Executes a request unless it is a duplicate, and returns its result in either case. Returns undefined for a request
 * older than the session's latest, because its client is no longer waiting, and for `EXPIRE_SESSIONS`.
 */
export function executeOnce(machine: SessionStore, request: ClientRequest): StoredResult | undefined {
  if (request.f === EXPIRE_SESSIONS) {
    for (const [session, id] of request.value as readonly (readonly [number, number])[])
      if (machine.sessions.get(session)?.id === id) machine.sessions.delete(session);
    return undefined;
  }
  const known = machine.sessions.get(request.session);
  if (known !== undefined && request.id <= known.id) return request.id === known.id ? known : undefined;
  const result = { id: request.id, outcome: "ok" as const, value: null };
  if (request.epoch !== undefined) {
    // The session does not record the rejection, because the router sends the request again.
    if (request.epoch < (machine.epoch ?? 0)) return { ...result, outcome: "fail", error: "stale-epoch" };
    if (MIGRATION_COMMANDS.includes(request.f)) return { ...result, value: migrate(machine, request) };
    // Even a failed request must make its key migrate, so that its session reaches the key's new shard.
    if (!machine.store.has(request.key)) machine.store.set(request.key, null);
  }
  execute(machine.store, request, result);
  machine.sessions.set(request.session, result);
  return result;
}

export function toResponse(
  { session, id }: ClientRequest,
  { outcome, value, error }: Outcome,
): ClientResponse {
  return { session, id, outcome, value, error };
}
