/**
 * Adds forwarded updates to the history of the store that receives them.
 *
 * Each store's history is checked separately. If an outbox forwards updates from store A to store B, clients of B read
 * values that were written only in A's history. Copying those updates into B's history lets the checkers explain such
 * reads.
 */
import type { Cluster, NodeId } from "../../runtime/index.ts";
import type { Operation } from "../../history/index.ts";
import { isUpdate } from "./missing-updates.ts";
import { entrySystemLookup, keyNames, plainKeys, type Store } from "./store-histories.ts";
import { entrySystemsOf, reachableStores, reachedByEveryWrite } from "../topology/reachability.ts";
import { calledReplicas } from "../topology/stores.ts";

type Run = Pick<Cluster, "nodes" | "history">;

/**
 * An update that a client sent to one store and that was then forwarded to a second store, for example by an outbox. It
 * describes the update as it appears in the second store's history.
 */
export interface ForwardedUpdate {
  /** A replica of the store that the update was forwarded to. */
  readonly to: NodeId;
  /**
   * The client's operation, as it appears in the history of the receiving store.
   *
   * It is recorded as indeterminate (type `info` and, as in Jepsen, a new process ID) in two cases:
   * - Only some updates are forwarded, so this update may never have arrived.
   * - It is a compare-and-set on a key with other writers, so its comparison may have a different result in the
   *   receiving store.
   */
  readonly update: Operation;
  /**
   * Explains why the update's outcome is unknown in the store that it was forwarded to. Undefined if the outcome is
   * known.
   */
  readonly whyUncertain?: string;
}

/**
 * Returns the updates that were sent to one store but are also visible to the clients of another, in order of
 * invocation. The returned updates have plain keys, such as `x`.
 *
 * @param operations - All operations, with each key prefixed by its system, as in `orders/x` (see `withKeyNames`).
 */
export function forwardedUpdates(operations: readonly Operation[], cluster: Run): ForwardedUpdate[] {
  const routes = findRoutes(cluster);
  if (Array.from(routes.values()).every(({ targets }) => targets.length === 0)) return [];
  const entrySystemOf = entrySystemLookup(cluster);
  const plainKey = plainKeys(cluster);
  const updates = operations.filter(isUpdate).map((one) => ({ ...one, key: plainKey(one.key!) }));
  const slotOf = (store: string, { key }: Operation): string => store + key!;
  const sources = new Map<string, Set<string>>();
  for (const update of updates) {
    const { store, targets } = routes.get(entrySystemOf(update))!;
    for (const slot of [store, ...targets.map((one) => one.store)].map((one) => slotOf(one, update)))
      sources.set(slot, (sources.get(slot) ?? new Set<string>()).add(store));
  }
  let process = operations.reduce((max, one) => Math.max(max, one.process), 0);
  return updates.flatMap((update) =>
    routes.get(entrySystemOf(update))!.targets.map(({ to, store, isMandatory }): ForwardedUpdate => {
      const isRejected = update.type === "fail" && update.error !== undefined;
      // The store that receives a forwarded compare-and-set repeats the comparison. If the key has other writers, that
      // store may hold a different value than the first store did, so the outcome can differ.
      const isContended = update.f === "cas" && sources.get(slotOf(store, update))!.size > 1;
      if (isRejected || (isMandatory && !isContended)) return { to, update };
      const whyUncertain = isMandatory
        ? "a forwarded compare-and-set is executed again on a key that has other writers, so its outcome in this store is unknown"
        : "a call's `probability` or `only` forwards only some updates to this store, so a read need not return the latest one";
      return { to, update: { ...update, type: "info", output: null, process: ++process }, whyUncertain };
    }),
  );
}

/** Explains why some reads cannot be classified as fresh or stale. Returns undefined if all can. */
export function whyStalenessIsUnknown(
  reads: readonly Operation[],
  all: readonly Operation[],
  cluster: Run,
): string | undefined {
  const nameOf = keyNames(cluster);
  const reasonsByKey = new Map<string | undefined, string>();
  for (const { to, update, whyUncertain } of forwardedUpdates(all, cluster))
    if (whyUncertain !== undefined) reasonsByKey.set(nameOf(update.key!, to), whyUncertain);
  const read =
    reasonsByKey.size === 0 ? undefined : reads.find(({ f, key }) => f === "read" && reasonsByKey.has(key));
  return read && reasonsByKey.get(read.key);
}

/**
 * Returns the stores, each with its history extended by the updates that clients sent to another store and that were
 * forwarded to it, for example by an outbox.
 */
export function storesWithForwarded(
  stores: readonly Store[],
  operations: readonly Operation[],
  cluster: Run,
): readonly Store[] {
  const forwarded = Map.groupBy(forwardedUpdates(operations, cluster), ({ to }) => to);
  return stores.map((store) => {
    const added = Array.from(store.replicas).flatMap((id) => forwarded.get(id) ?? []);
    return {
      ...store,
      whyUncertain: added.find(({ whyUncertain }) => whyUncertain !== undefined)?.whyUncertain,
      operations: merge(
        store.operations,
        added.map(({ update }) => update),
      ),
    };
  });
}

/**
 * Returns the operations, plus a copy of each update that one store forwarded to another, for example through an
 * outbox. The key of the copy is prefixed with the name of the store that received it.
 *
 * @param operations - All operations, with each key prefixed by its system (see `withKeyNames`).
 */
export function withForwarded(operations: readonly Operation[], cluster: Run): readonly Operation[] {
  const nameOf = keyNames(cluster);
  return merge(
    operations,
    forwardedUpdates(operations, cluster).map(({ to, update }) => ({
      ...update,
      key: nameOf(update.key!, to),
    })),
  );
}

function merge(own: readonly Operation[], added: readonly Operation[]): readonly Operation[] {
  return added.length === 0
    ? own
    : own.concat(added).sort((one, other) => one.invokeEntry - other.invokeEntry);
}

interface Route {
  /**
   * The store that one system's clients read and write, identified by the store's key prefix, such as `orders/` (see
   * `keyNames`).
   */
  readonly store: string;
  readonly targets: readonly { readonly store: string; readonly to: NodeId; readonly isMandatory: boolean }[];
}

/**
 * Returns a route for each system that clients call. A route names the store that those clients read and write
 * (`store`), and the other stores to which their updates can be forwarded, for example by an outbox (`targets`). A
 * target is listed only if it has clients of its own, which could observe the forwarded updates.
 */
function findRoutes(cluster: Run): ReadonlyMap<string | undefined, Route> {
  const entrySystems = entrySystemsOf(cluster);
  if (entrySystems.length < 2) return new Map();
  const nameOf = keyNames(cluster);
  const called = new Set(calledReplicas(cluster));
  const clients = Map.groupBy(
    cluster.nodes.filter(({ isReplica }) => !isReplica),
    ({ spec }) => spec.calls,
  );
  return new Map(
    entrySystems.map((entrySystem) => {
      const store = nameOf("", clients.get(entrySystem)![0]!.id);
      const reached = reachableStores(entrySystem, cluster)
        .map(([first]) => first!)
        .filter((node) => called.has(node) && nameOf("", node.id) !== store);
      const targets = Array.from(
        Map.groupBy(reached, ({ id }) => nameOf("", id)),
        ([target, nodes]) => {
          const mandatory = reachedByEveryWrite(entrySystem, cluster);
          return { store: target, to: nodes[0]!.id, isMandatory: nodes.some((node) => mandatory.has(node)) };
        },
      );
      return [entrySystem, { store, targets }];
    }),
  );
}
