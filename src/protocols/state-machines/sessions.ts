import { PersistentMap } from "../../base/index.ts";
import type { ClientRequest, ClientResponse } from "../../runtime/index.ts";
import { createKeyValue, execute, type KeyValue, type Outcome } from "./key-value.ts";

/**
 * A key-value store that executes each request only once, however often it is sent. The session table is part of the
 * replicated state machine, so all replicas agree on it (Ongaro's thesis §6.3).
 *
 * Request IDs increase within a session and only the latest request is in flight, so one stored result per session is
 * enough. Sessions never expire.
 */
export interface SessionStore {
  readonly store: KeyValue;
  readonly sessions: PersistentMap<number, StoredResult>;
}

/** The ID and result of a session's latest executed request. */
export interface StoredResult extends Readonly<Outcome> {
  readonly id: number;
}

export function createSessionStore(): SessionStore {
  return { store: createKeyValue(), sessions: new PersistentMap() };
}

/**
 * Executes a request unless it is a duplicate, and returns its result in either case. Returns undefined for a request
 * older than the session's latest, because its client is no longer waiting.
 */
export function executeOnce(machine: SessionStore, request: ClientRequest): StoredResult | undefined {
  const known = machine.sessions.get(request.session);
  if (known !== undefined && request.id <= known.id) return request.id === known.id ? known : undefined;
  const result = { id: request.id, outcome: "ok" as const, value: null };
  execute(machine.store, request, result);
  machine.sessions.set(request.session, result);
  return result;
}

export function toResponse({ session, id }: ClientRequest, { outcome, value }: Outcome): ClientResponse {
  return { session, id, outcome, value };
}
