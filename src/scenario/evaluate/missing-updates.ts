import { groupBy } from "../../base/index.ts";
import type { Cluster, Node, Note } from "../../runtime/index.ts";
import type { Operation } from "../../history/index.ts";
import { coalescedUpdates, pendingUpdates, type UpdateKeys } from "./pending-updates.ts";
import { entrySystemLookup } from "./store-histories.ts";
import { receiptsFromLog, type Receipt, type Receipts } from "./store-logs.ts";
import { reachedByEveryWrite, writtenStores } from "../topology/request-paths.ts";
import { reachableStores, entrySystemsOf } from "../topology/stores.ts";

/** The progress of the clients' updates toward one store. Updates are identified by `Operation.index`. */
export interface StoreTrace {
  /** The first replica of the store. */
  readonly store: Node;
  /** The updates of all clients that can reach the store. */
  readonly updates: readonly Operation[];
  /** Whether the store must receive every update of at least one client. */
  readonly isRequired: boolean;
  /**
   * Returns whether the store must receive an update. False if `only: reads` or `probability` lets the update bypass
   * the store.
   */
  readonly mustReceive: (update: Operation) => boolean;
  readonly received: Receipts;
  /** See {@link pendingUpdates}. */
  readonly pending: UpdateKeys;
  /** See {@link coalescedUpdates}. */
  readonly coalesced: ReadonlyMap<number, number>;
  /** The compare-and-sets that a service did not forward to the store, because they had failed in an earlier call. */
  readonly skipped: ReadonlySet<number>;
  /**
   * The receipts (executions of operations) of every store that shares a client with this store, including this store.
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
 * Returns a trace for each store that the clients can reach.
 *
 * @param operations - All operations, with keys qualified by `withKeyNames`.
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
  const stores = Array.from(groupBy(paths, ({ members }) => members[0]!)).flatMap(([store, own]) => {
    const received = receiptsOf(own[0]!.members, notes, restarted);
    return received === undefined ? [] : { store, received, fronts: own.map(({ front }) => front) };
  });
  if (stores.length === 0) return [];
  const entrySystemOf = entrySystemLookup(cluster);
  const pendingByStore = pendingUpdates(restarted, operations);
  const skippedCalls = groupBy(
    notes.filter(({ kind }) => kind === "skipped-call"),
    ({ text }) => text,
  );
  return stores.map(({ store, received, fronts }) => {
    const { group } = store.spec;
    const required = fronts.filter((entrySystem) => reachedByEveryWrite(entrySystem, cluster).has(store));
    const pending = pendingByStore.get(group) ?? new Map<number, string>();
    const isReceivedOrPending = (id: number): boolean => received.has(id) || pending.has(id);
    return {
      store,
      updates: operations.filter((one) => isUpdate(one) && fronts.includes(entrySystemOf(one))),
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
 * Returns the updates that this store should have applied but never will. An update is expected here if it was
 * acknowledged, or if it took effect in a store that shares a client with this one. Exception: a compare-and-set that
 * failed in this store or in an upstream call is expected only if it succeeded in another store.
 *
 * @param isFinal - Selects the receipts that cannot be rolled back. An update that has a non-final receipt in this
 *   store is undecided, not missing.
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
