import {
  pendingMessages,
  type ClientRequest,
  type Cluster,
  type Message,
  type Node,
  type Note,
  type PendingUpdate,
} from "../../runtime/index.ts";
import type { Operation } from "../../history/index.ts";
import { entrySystemLookup, plainKeys } from "./store-histories.ts";
import { receiptsFromLog, type Receipt, type Receipts } from "./store-logs.ts";
import {
  entrySystemsOf,
  reachableStores,
  reachedByEveryWrite,
  writtenStores,
} from "../topology/reachability.ts";
import { isResharded, shardLookup } from "../topology/stores.ts";

/** The progress of the clients' updates toward one store. Updates are identified by `Operation.index`. */
export interface StoreTrace {
  /** The first replica of the store. */
  readonly store: Node;
  /**
   * The updates that could end up in this store: those of all clients that call it, directly or through other systems.
   */
  readonly updates: readonly Operation[];
  /**
   * Whether some client must have all of its updates delivered to this store. If false, any update may legitimately
   * bypass the store, so no update counts as lost.
   */
  readonly isRequired: boolean;
  /**
   * Returns whether the store must receive an update. False if `only: reads` or `probability` lets the update bypass
   * the store.
   */
  readonly mustReceive: (update: Operation) => boolean;
  readonly received: Receipts;
  /**
   * The updates that are still on their way to this store, and could arrive if the run continued. Each is held by a
   * client, a message in flight, or a system in front of the store, such as a queue. See {@link pendingUpdates}.
   */
  readonly pending: UpdateKeys;
  /**
   * The writes that a write-behind cache dropped in favor of a later write of the same key. Maps the ID of each dropped
   * write to the ID of its replacement. See {@link coalescedUpdates}.
   */
  readonly coalesced: ReadonlyMap<number, number>;
  /**
   * The IDs of compare-and-sets that a service deliberately did not forward, so they do not count as lost. For example,
   * a service updates a database and then a search index. If the comparison fails in the database, the service skips
   * the call to the index.
   */
  readonly skipped: ReadonlySet<number>;
  /**
   * The operations executed by each store that shares clients with this store, including this store itself. An update
   * that took effect in one of these stores is expected in this store too.
   */
  readonly related: readonly Receipts[];
}

export function isUpdate({ f, key }: Operation): boolean {
  return f !== "read" && key !== undefined;
}

export function isCommitted(receipt: Receipt): boolean {
  return receipt.isCommitted;
}

/**
 * For each store that the clients can reach, determines which of their updates the store has received and which are
 * still on their way.
 *
 * @param operations - All operations, with each key prefixed by its system (see `withKeyNames`).
 * @param receiptsOf - Lists the operations that a store has received. If it returns undefined, the store is omitted.
 */
export function traceUpdates(
  cluster: Cluster,
  notes: readonly Note[],
  operations: readonly Operation[],
  receiptsOf = receiptsFromLog,
): StoreTrace[] {
  const restarted = cluster.withAllRestarted();
  const paths = entrySystemsOf(cluster).flatMap((front) =>
    reachableStores(front, cluster).map((members) => ({ front, members })),
  );
  const stores = Array.from(Map.groupBy(paths, ({ members }) => members[0]!)).flatMap(([store, own]) => {
    const received = receiptsOf(own[0]!.members, notes, restarted);
    return received === undefined ? [] : { store, received, fronts: own.map(({ front }) => front) };
  });
  if (stores.length === 0) return [];
  const entrySystemOf = entrySystemLookup(cluster);
  const pendingByStore = pendingUpdates(restarted, operations);
  const skippedCalls = Map.groupBy(
    notes.filter(({ kind }) => kind === "skipped-call"),
    ({ text }) => text,
  );
  const [shardOf, plainKey] = [shardLookup(restarted), plainKeys(cluster)];
  const updates = operations.filter(isUpdate);
  const byShard = new Map<string, ReadonlyMap<string | undefined, readonly Operation[]>>();
  const updatesAt = (store: Node): readonly Operation[] => {
    const { shard, group } = store.spec;
    if (shard === undefined) return updates;
    if (!byShard.has(shard.of))
      byShard.set(
        shard.of,
        Map.groupBy(updates, ({ key }) => shardOf(store, plainKey(key!))),
      );
    return byShard.get(shard.of)!.get(group) ?? [];
  };
  const written = new Map(
    entrySystemsOf(cluster).map((front) => [front, reachedByEveryWrite(front, cluster, true)]),
  );
  return stores.map(({ store, received, fronts }) => {
    const { group } = store.spec;
    // The logs of a resharded store do not show which shard was responsible for a missing update.
    const hasMovedKeys = isResharded(store);
    const required = hasMovedKeys ? [] : fronts.filter((entrySystem) => written.get(entrySystem)!.has(store));
    const pending = pendingByStore.get(group) ?? new Map<number, string>();
    const isReceivedOrPending = (id: number): boolean => received.has(id) || pending.has(id);
    return {
      store,
      updates: (hasMovedKeys ? updates.filter(({ index }) => received.has(index)) : updatesAt(store)).filter(
        (one) => fronts.includes(entrySystemOf(one)),
      ),
      isRequired: required.length > 0,
      mustReceive: (update) => required.includes(entrySystemOf(update)),
      received,
      pending,
      coalesced: coalescedUpdates(cluster, notes, operations, group, isReceivedOrPending),
      skipped: new Set(
        Array.from(skippedCalls)
          .filter(([callee]) => writtenStores(callee, cluster).includes(group))
          .flatMap(([, skips]) => skips.map(({ value }) => value)),
      ),
      related: stores
        .filter((other) => other.fronts.some((entrySystem) => fronts.includes(entrySystem)))
        .map((other) => other.received),
    };
  });
}

/**
 * Returns the updates that this store should have applied but never will. An update is expected in this store if either
 * of these holds:
 * - It took effect in another store that the same clients can reach.
 * - It was acknowledged to its client. This excludes a compare-and-set whose comparison failed, here or upstream,
 *   because it had nothing to apply.
 *
 * @param isFinal - Selects the executions of an update that cannot be rolled back. If this store's execution of an
 *   update can still be rolled back, the update is undecided, not missing.
 */
export function findMissing(
  { updates, received, pending, coalesced, skipped, related }: StoreTrace,
  isFinal: (receipt: Receipt) => boolean = isCommitted,
): Operation[] {
  return updates.filter(({ index, type }) => {
    const own = received.get(index) ?? [];
    if (own.some((one) => one.hasEffect || !isFinal(one))) return false;
    if (pending.has(index) || coalesced.has(index)) return false;
    if (related.some((other) => other.get(index)?.some((one) => one.hasEffect && isFinal(one)))) return true;
    return type === "ok" && own.length === 0 && !skipped.has(index);
  });
}

/** The key of each update, by `operationId`. */
type UpdateKeys = ReadonlyMap<number, string>;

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
  for (const { system, key, operationId } of heldUpdates(cluster, operations))
    byHolder.set(system, (byHolder.get(system) ?? new Map<number, string>()).set(operationId, key));
  const byStore = new Map<string | undefined, Map<number, string>>();
  for (const [holder, held] of byHolder)
    for (const store of writtenStores(holder, cluster)) {
      const updates = byStore.get(store) ?? new Map<number, string>();
      byStore.set(store, updates);
      for (const [operationId, key] of held) updates.set(operationId, key);
    }
  return byStore;
}

/** An update that a system holds or is about to receive. */
interface HeldUpdate extends Pick<PendingUpdate, "key"> {
  readonly system: string | undefined;
  readonly operationId: number;
  readonly isDeadLetter: true | undefined;
  /** The node that holds the update. Undefined if a client or the network holds it. */
  readonly holder: number | undefined;
}

/** Returns the updates that a client, the network or a component still holds. See {@link pendingUpdates}. */
export function heldUpdates(cluster: Cluster, operations: readonly Operation[]): HeldUpdate[] {
  const held: HeldUpdate[] = [];
  const add = (
    system: string | undefined,
    { f, key, operationId, isDeadLetter }: Omit<PendingUpdate, "value">,
    holder?: number,
  ): void => {
    if (f !== "read" && operationId !== undefined)
      held.push({ system, key, operationId, isDeadLetter, holder });
  };
  const busyLinks = new Set<string>();
  for (const { from, to, payload } of pendingMessages(cluster))
    if ((payload as Message).kind === "Request") add(cluster.nodes[to]!.spec.group, payload as ClientRequest);
    else busyLinks.add(`${from} ${to}`);
  for (const { id, spec, program, state } of cluster.nodes) {
    if (state === undefined) continue;
    for (const update of program.forwarding?.pendingWrites?.(state, cluster.nowUs) ?? []) {
      const { to, sentTo } = update;
      // With at-most-once delivery, this node has handed the update to a consumer (`sentTo.node`), so the update is
      // lost if that consumer has restarted since. Still treat the update as pending while a response from the consumer
      // is in flight. The response could report a failure that makes this node send the update again.
      const isGone =
        sentTo &&
        cluster.nodes[sentTo.node]!.startedUs > sentTo.atUs &&
        !busyLinks.has(`${sentTo.node} ${id}`);
      if (!isGone) for (const system of to ?? [spec.group]) add(system, update, id);
    }
  }
  const [entrySystemOf, plainKey] = [entrySystemLookup(cluster), plainKeys(cluster)];
  for (const operation of operations) {
    const { f, key = "", index, completeEntry } = operation;
    if (completeEntry < 0) add(entrySystemOf(operation), { f, key: plainKey(key), operationId: index });
  }
  return held;
}

/** Returns the index of the history entry that acknowledges an operation, or Infinity if there is none. */
export function acknowledgedAt({ type, completeEntry }: Operation): number {
  return type === "ok" ? completeEntry : Infinity;
}

/**
 * Returns the writes that a write-behind cache legitimately coalesced, so that they do not count as lost. Maps the ID
 * of each dropped write to the ID of the write that replaced it. A dropped write is included only if its replacement:
 *
 * - Is newer than the dropped write or concurrent with it. A late duplicate of an older write does not qualify.
 * - Has reached the store or still can.
 *
 * @param operations - All operations.
 * @param store - The name of the store. Only caches upstream of it are considered.
 */
function coalescedUpdates(
  cluster: Cluster,
  notes: readonly Note[],
  operations: readonly Operation[],
  store: string | undefined,
  isStoredOrPending: (operationId: number) => boolean,
): ReadonlyMap<number, number> {
  const bySystem = Map.groupBy(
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
  // A cache can replace write A with B, and then B with C. Dropping A is legitimate if both of these hold for the chain
  // B, C:
  // - The last write, C, has reached the store or still can.
  // - Neither write is older than A. A write is older if it was acknowledged before A was invoked.
  //
  // `firstAcknowledged` is the history index of the earliest acknowledgment in a chain. If A has several chains, keep
  // the one with the highest value. That chain is the most likely to also justify dropping the writes that A replaced.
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
 * Returns the writes that a write-behind cache dropped from its buffer because a newer write of the same key arrived.
 * Each pair holds the IDs of the dropped write and its replacement.
 *
 * Writes are ordered by their first arrival. If the arrivals are A, B and a duplicate of A, the cache drops B in favor
 * of an older write. That is data loss, so the pair is omitted.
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
