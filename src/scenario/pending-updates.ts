import { groupBy } from "../base/index.ts";
import {
  pendingMessages,
  type ClientRequest,
  type Cluster,
  type Message,
  type Note,
  type PendingUpdate,
} from "../cluster/index.ts";
import type { Operation } from "../history/index.ts";
import { frontsOf, plainKeys } from "./store-histories.ts";
import { allDataBehind } from "./stores.ts";

/** The key of each update, by its `operationId`. */
export type UpdateKeys = ReadonlyMap<number, string>;

/**
 * Returns the updates that may still reach each store, by the store's name: those that a client, a message in flight or a component
 * in front of the store still holds. They are censored, not lost.
 *
 * @param cluster - The result of `Cluster.withAllRestarted`, so that the disks of crashed nodes are included.
 * @param operations - All operations, with the key names of `withKeyNames`.
 */
export function pendingUpdates(
  cluster: Cluster,
  operations: readonly Operation[],
): ReadonlyMap<string | undefined, UpdateKeys> {
  const byHolder = new Map<string | undefined, Map<number, string>>();
  const add = (system: string | undefined, { f, key, operationId }: Omit<PendingUpdate, "value">): void => {
    if (f === "read" || operationId === undefined) return;
    if (!byHolder.has(system)) byHolder.set(system, new Map());
    byHolder.get(system)!.set(operationId, key);
  };
  for (const { to, payload } of pendingMessages(cluster))
    if ((payload as Message).kind === "Request") add(cluster.nodes[to]!.spec.group, payload as ClientRequest);
  for (const { spec, program, state } of cluster.nodes) {
    if (state === undefined) continue;
    for (const update of program.owes?.(state, cluster.nowUs) ?? []) {
      const { to, sentTo } = update;
      if (sentTo === undefined || cluster.nodes[sentTo.node]!.startedUs <= sentTo.atUs)
        for (const system of to ?? [spec.group]) add(system, update);
    }
  }
  const [frontOf, plainKey] = [frontsOf(cluster), plainKeys(cluster)];
  for (const operation of operations) {
    const { f, key = "", index, completeEntry } = operation;
    if (completeEntry < 0) add(frontOf(operation), { f, key: plainKey(key), operationId: index });
  }

  const byStore = new Map<string | undefined, Map<number, string>>();
  for (const [holder, held] of byHolder)
    for (const [store] of allDataBehind(holder, cluster)) {
      const updates = byStore.get(store!.spec.group) ?? new Map<number, string>();
      byStore.set(store!.spec.group, updates);
      for (const [operationId, key] of held) updates.set(operationId, key);
    }
  return byStore;
}

/** The index of the history entry that acknowledges an operation; Infinity if there is none. */
export function acknowledgedAt({ type, completeEntry }: Operation): number {
  return type === "ok" ? completeEntry : Infinity;
}

/**
 * Returns the ids of the writes that need not be applied, because a write-behind cache replaced them with a later or concurrent write
 * that reached the store or still can. A duplicate of an earlier write does not excuse the write that it replaces.
 *
 * @param operations - All operations.
 * @param stores - The names of the stores in question. Only the caches on the way to one of them count.
 */
export function coalescedUpdates(
  cluster: Cluster,
  notes: readonly Note[],
  operations: readonly Operation[],
  stores: ReadonlySet<string | undefined>,
  isStoredOrPending: (operationId: number) => boolean,
): ReadonlySet<number> {
  const bySystem = groupBy(
    notes.filter(
      ({ discard, node }) => discard !== undefined && cluster.nodes[node]!.program.defersWrites !== undefined,
    ),
    ({ node }) => cluster.nodes[node]!.spec.group,
  );
  const newestFirst = Array.from(bySystem)
    .filter(([system]) => allDataBehind(system, cluster).some(([first]) => stores.has(first!.spec.group)))
    .flatMap(([, own]) =>
      own.map(({ discard }) => [discard!.dropped.operationId!, discard!.kept.operationId!] as const),
    )
    .reverse();
  // A replacement may itself have been replaced. For each write: the earliest acknowledgment on its best path to the store.
  const supersededUntil = new Map<number, number>();
  for (let hasChanged = true; hasChanged;) {
    hasChanged = false;
    for (const [dropped, kept] of newestFirst) {
      const onward = isStoredOrPending(kept) ? Infinity : (supersededUntil.get(kept) ?? -1);
      const entry = Math.min(onward, acknowledgedAt(operations[kept]!));
      if (entry <= (supersededUntil.get(dropped) ?? -1)) continue;
      supersededUntil.set(dropped, entry);
      hasChanged = true;
    }
  }
  return new Set(
    Array.from(supersededUntil).flatMap(([id, entry]) => (entry > operations[id]!.invokeEntry ? id : [])),
  );
}
