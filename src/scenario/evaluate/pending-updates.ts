import { groupBy } from "../../base/index.ts";
import {
  pendingMessages,
  type ClientRequest,
  type Cluster,
  type Message,
  type Note,
  type PendingUpdate,
} from "../../runtime/index.ts";
import type { Operation } from "../../history/index.ts";
import { entrySystemLookup, plainKeys } from "./store-histories.ts";
import { writtenStores } from "../topology/request-paths.ts";

/** The key of each update, by `operationId`. */
export type UpdateKeys = ReadonlyMap<number, string>;

/**
 * Returns the updates that may still reach each store, by store name. Such an update is held by a client, a message in
 * flight or an upstream component, so it does not count as lost.
 *
 * @param cluster - The result of `Cluster.withAllRestarted`, so that the disks of crashed nodes are included.
 * @param operations - All operations, with keys qualified by `withKeyNames`.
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
  const busyLinks = new Set<string>();
  for (const { from, to, payload } of pendingMessages(cluster))
    if ((payload as Message).kind === "Request") add(cluster.nodes[to]!.spec.group, payload as ClientRequest);
    else busyLinks.add(`${from} ${to}`);
  for (const { id, spec, program, state } of cluster.nodes) {
    if (state === undefined) continue;
    for (const update of program.forwarding?.pendingWrites?.(state, cluster.nowUs) ?? []) {
      const { to, sentTo } = update;
      // The update is gone if the receiver has restarted since it was sent. Exception: a response that the receiver
      // sent before restarting is still in flight, and can trigger a redelivery.
      const isGone =
        sentTo &&
        cluster.nodes[sentTo.node]!.startedUs > sentTo.atUs &&
        !busyLinks.has(`${sentTo.node} ${id}`);
      if (!isGone) for (const system of to ?? [spec.group]) add(system, update);
    }
  }
  const [entrySystemOf, plainKey] = [entrySystemLookup(cluster), plainKeys(cluster)];
  for (const operation of operations) {
    const { f, key = "", index, completeEntry } = operation;
    if (completeEntry < 0) add(entrySystemOf(operation), { f, key: plainKey(key), operationId: index });
  }

  const byStore = new Map<string | undefined, Map<number, string>>();
  for (const [holder, held] of byHolder)
    for (const store of writtenStores(holder, cluster)) {
      const updates = byStore.get(store) ?? new Map<number, string>();
      byStore.set(store, updates);
      for (const [operationId, key] of held) updates.set(operationId, key);
    }
  return byStore;
}

/** Returns the index of the history entry that acknowledges an operation, or Infinity if there is none. */
export function acknowledgedAt({ type, completeEntry }: Operation): number {
  return type === "ok" ? completeEntry : Infinity;
}

/**
 * Returns the writes that a write-behind cache coalesced, as a map from the ID of each dropped write to the ID of its
 * replacement. The store need not apply a dropped write if its replacement:
 *
 * - is a later or concurrent write, not a duplicate of an earlier one, and
 * - has reached the store or still can.
 *
 * @param operations - All operations.
 * @param store - The name of the store. Only caches upstream of it are considered.
 */
export function coalescedUpdates(
  cluster: Cluster,
  notes: readonly Note[],
  operations: readonly Operation[],
  store: string | undefined,
  isStoredOrPending: (operationId: number) => boolean,
): ReadonlyMap<number, number> {
  const bySystem = groupBy(
    notes.filter(
      ({ kind, node }) =>
        (kind === "discard" || kind === "buffered") &&
        cluster.nodes[node]!.program.forwarding?.defersWrites !== undefined,
    ),
    ({ node }) => cluster.nodes[node]!.spec.group,
  );
  const newestFirst = Array.from(bySystem)
    .filter(([system]) => writtenStores(system, cluster).includes(store))
    .flatMap(([, own]) => findReplacements(own))
    .reverse();
  // A replacement may itself have been replaced, which forms a chain. A dropped write can have several chains that
  // reach the store. Keep the most recent chain: the one whose earliest acknowledgment is latest.
  const chains = new Map<number, { readonly last: number; readonly firstAcknowledged: number }>();
  for (let hasChanged = true; hasChanged;) {
    hasChanged = false;
    for (const [dropped, replacement] of newestFirst) {
      const rest = isStoredOrPending(replacement)
        ? { last: replacement, firstAcknowledged: Infinity }
        : chains.get(replacement);
      if (rest === undefined) continue;
      const firstAcknowledged = Math.min(rest.firstAcknowledged, acknowledgedAt(operations[replacement]!));
      if (firstAcknowledged <= (chains.get(dropped)?.firstAcknowledged ?? operations[dropped]!.invokeEntry))
        continue;
      chains.set(dropped, { last: rest.last, firstAcknowledged });
      hasChanged = true;
    }
  }
  return new Map(Array.from(chains, ([dropped, { last }]) => [dropped, last]));
}

/**
 * Returns the writes that a cache dropped, each paired with the write that replaced it. Skips a pair if the replacement
 * is a duplicate whose original arrived before the dropped write.
 */
function findReplacements(notes: readonly Note[]): (readonly [dropped: number, kept: number])[] {
  const firstArrival = new Map<number, number>();
  return notes.flatMap(({ discard, value }, index) => {
    if (discard === undefined) {
      if (!firstArrival.has(value)) firstArrival.set(value, index);
      return [];
    }
    const [dropped, replacement] = [discard.dropped.operationId!, discard.kept.operationId!];
    return firstArrival.get(replacement)! < firstArrival.get(dropped)!
      ? []
      : [[dropped, replacement] as const];
  });
}
