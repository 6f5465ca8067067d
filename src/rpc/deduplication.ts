import {
  createAppendList,
  createDigest,
  foldList,
  forkList,
  mix,
  pushTo,
  valueAt,
  valuesOf,
  type AppendList,
} from "../base/index.ts";
import type { CallId, Disk, Durable, Operation } from "../runtime/index.ts";

/** The unexpired idempotency keys that a server has accepted. Plain data. */
export interface DeduplicationWindow {
  readonly lifetimeUs: number;
  /**
   * The accepted idempotency keys, in arrival order. A server that keeps its keys across restarts also writes this list
   * to a file.
   */
  readonly entries: AppendList<Entry>;
  /** The index of the oldest entry that has not expired. */
  oldest: number;
  readonly byKey: Map<number | undefined, Entry>;
}

/** The first request that carried an operation. */
interface Entry extends CallId {
  readonly key: number | undefined;
  readonly expiresUs: number;
}

type Keyed = Pick<Operation, "operationId" | "idempotencyKey">;

const FILE = "idempotency keys";
/** Expired entries are released in batches of this size. */
const COMPACTION_BATCH = 1_024;

/** Creates a window. After a restart, restores the keys from `durable` with their original expiration times. */
export function createWindow(lifetimeUs: number, durable?: Durable): DeduplicationWindow {
  const stored = durable?.files[FILE] as AppendList<Entry> | undefined;
  const entries = stored === undefined ? createAppendList<Entry>() : forkList(stored);
  const oldest = entries.fold?.count ?? 0;
  const byKey = new Map(valuesOf(entries, oldest).map((entry) => [entry.key, entry]));
  return { lifetimeUs, entries, oldest, byKey };
}

/** Returns the request that first carried the same operation, or undefined if there was none or its key has expired. */
export function findOriginal(
  window: DeduplicationWindow,
  { operationId, idempotencyKey: key = operationId }: Keyed,
  nowUs: number,
): CallId | undefined {
  const { entries, byKey } = window;
  for (; (valueAt(entries, window.oldest)?.expiresUs ?? Infinity) <= nowUs; window.oldest++) {
    const expired = valueAt(entries, window.oldest)!;
    // Remove the operation from the lookup map only if the map still holds this expired entry. The operation may have
    // been accepted again since, and its newer entry must stay.
    if (byKey.get(expired.key)?.expiresUs === expired.expiresUs) byKey.delete(expired.key);
  }
  // Check the expiration time of the request's own idempotency key, because the loop above may have missed it. The loop
  // stops at the first unexpired key, but after a backward clock step, newer keys can expire before older ones.
  const original = key === undefined ? undefined : byKey.get(key);
  return original !== undefined && original.expiresUs > nowUs ? original : undefined;
}

/** Adds the request's idempotency key. If `disk` is given, the key becomes durable with the next sync. */
export function addIdempotencyKey(
  window: DeduplicationWindow,
  { operationId, idempotencyKey: key = operationId, session, id }: Keyed & CallId,
  nowUs: number,
  disk: Disk | undefined,
): void {
  const { entries, oldest } = window;
  const entry = { key, session, id, expiresUs: nowUs + window.lifetimeUs };
  pushTo(entries, entry);
  window.byKey.set(key, entry);
  disk?.append(FILE, entry);
  if (oldest < (entries.fold?.count ?? 0) + COMPACTION_BATCH) return;
  foldList(entries, oldest, null);
  disk?.compact(FILE, oldest, null);
}

/** Returns the key that all retries of a request have in common. */
export function idempotencyKeyOf({ idempotencyKey, operationId, session, id }: Keyed & CallId): number {
  return idempotencyKey ?? operationId ?? deriveKey(session, id);
}

/**
 * Hashes two integers to a negative 52-bit integer. This range avoids collisions with operation IDs and session IDs.
 */
export function deriveKey(key: number, salt: number): number {
  const digest = createDigest();
  for (const number of [key, salt]) {
    mix(digest, number | 0);
    mix(digest, Math.floor(number / 4_294_967_296));
  }
  mix(digest, digest.high);
  return -(((digest.high >>> 13) + 0x80000) * 4_294_967_296 + (digest.low >>> 0));
}
