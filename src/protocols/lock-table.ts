/**
 * Shared and exclusive locks on keys, with wound-wait deadlock prevention (Rosenkrantz, Stearns & Lewis, TODS 1978,
 * §3). Plain data.
 *
 * An older transaction wounds (aborts) a younger one that holds a conflicting lock, and a younger transaction waits for
 * an older one. Waits therefore cannot form a cycle.
 *
 * Owners are numbers, and smaller means older. The table only reports which owners to wound. If a wounded owner can no
 * longer be aborted, the requester waits for it, and the program must ensure that this owner finishes.
 */
export interface LockTable {
  readonly locks: Map<string, Lock>;
  /** The keys that each owner holds or is waiting for. */
  readonly keysByOwner: Map<number, Set<string>>;
}

export type LockMode = "shared" | "exclusive";

interface Lock {
  /** One exclusive holder, or any number of shared ones. */
  readonly holders: LockRequest[];
  /** Waiting requests, oldest owner first. A holder in this queue is waiting for an upgrade. */
  readonly queue: LockRequest[];
}

interface LockRequest {
  readonly owner: number;
  mode: LockMode;
}

export interface Grant {
  readonly owner: number;
  readonly key: string;
}

export function createLockTable(): LockTable {
  return { locks: new Map(), keysByOwner: new Map() };
}

/**
 * Requests a lock. If it is not granted, the owner is queued, and `wounded` lists the younger holders that block it.
 */
export function acquire(
  table: LockTable,
  key: string,
  owner: number,
  mode: LockMode,
): { readonly granted: boolean; readonly wounded: readonly number[] } {
  const lock = lockOf(table, key);
  if (holds(table, key, owner, mode)) return { granted: true, wounded: [] };
  touch(table, owner, key);
  const request: LockRequest = { owner, mode };
  const blockers = lock.holders.filter((holder) => conflicts(holder, request));
  const hasOlderWaiter = lock.queue.some((other) => other.owner < owner && conflicts(other, request));
  if (blockers.length === 0 && !hasOlderWaiter) {
    grant(lock, request);
    return { granted: true, wounded: [] };
  }
  enqueue(lock.queue, request);
  return {
    granted: false,
    wounded: blockers.map((holder) => holder.owner).filter((other) => other > owner),
  };
}

/** Releases all of an owner's locks and cancels its waiting requests. Returns the locks granted as a result. */
export function release(table: LockTable, owner: number): readonly Grant[] {
  const grants: Grant[] = [];
  for (const key of table.keysByOwner.get(owner) ?? []) {
    const lock = table.locks.get(key)!;
    removeOwner(lock.holders, owner);
    removeOwner(lock.queue, owner);
    grantWaiting(lock, key, grants);
    if (lock.holders.length === 0 && lock.queue.length === 0) table.locks.delete(key);
  }
  table.keysByOwner.delete(owner);
  return grants;
}

/** Returns whether the owner holds the lock in the given mode or a stronger one. */
export function holds(table: LockTable, key: string, owner: number, mode: LockMode): boolean {
  const held = table.locks.get(key)?.holders.find((holder) => holder.owner === owner);
  return held !== undefined && (held.mode === "exclusive" || mode === "shared");
}

/** Describes the holders and waiters of a lock, such as `T3 exclusive; T5 waits`. */
export function describeLock(table: LockTable, key: string, nameOf: (owner: number) => string): string {
  const { holders, queue } = table.locks.get(key)!;
  const held = holders.map(({ owner, mode }) => `${nameOf(owner)} ${mode}`).join(", ");
  return queue.length === 0 ? held : `${held}; ${queue.map(({ owner }) => nameOf(owner)).join(", ")} waits`;
}

function lockOf(table: LockTable, key: string): Lock {
  let lock = table.locks.get(key);
  if (lock === undefined) table.locks.set(key, (lock = { holders: [], queue: [] }));
  return lock;
}

function touch({ keysByOwner }: LockTable, owner: number, key: string): void {
  const keys = keysByOwner.get(owner);
  if (keys === undefined) keysByOwner.set(owner, new Set([key]));
  else keys.add(key);
}

function conflicts(one: LockRequest, other: LockRequest): boolean {
  return one.owner !== other.owner && (one.mode === "exclusive" || other.mode === "exclusive");
}

function grant(lock: Lock, request: LockRequest): void {
  const held = lock.holders.find((holder) => holder.owner === request.owner);
  if (held === undefined) lock.holders.push(request);
  else held.mode = request.mode;
}

/**
 * Queues a request, ordered by the age of its owner. An owner makes no other requests while it waits, so a second
 * request from the same owner is a duplicate and is ignored.
 */
function enqueue(queue: LockRequest[], request: LockRequest): void {
  if (queue.some(({ owner }) => owner === request.owner)) return;
  const behind = queue.findIndex(({ owner }) => owner > request.owner);
  queue.splice(behind < 0 ? queue.length : behind, 0, request);
}

function grantWaiting(lock: Lock, key: string, grants: Grant[]): void {
  while (lock.queue.length > 0) {
    const next = lock.queue[0]!;
    if (lock.holders.some((holder) => conflicts(holder, next))) return;
    lock.queue.shift();
    grant(lock, next);
    grants.push({ owner: next.owner, key });
  }
}

function removeOwner(requests: LockRequest[], owner: number): void {
  const at = requests.findIndex((request) => request.owner === owner);
  if (at >= 0) requests.splice(at, 1);
}
