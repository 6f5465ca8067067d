/**
 * An outbox forwards updates from one store to another. If clients call both, they form separate histories, but the clients of the
 * second store also see the updates of the first.
 */
import { groupBy } from "../base/index.ts";
import type { Cluster, NodeId } from "../cluster/index.ts";
import type { Operation } from "../history/index.ts";
import { isUpdate } from "./delivery.ts";
import {
  allDataBehind,
  calledReplicas,
  frontsIn,
  frontsOf,
  keyNames,
  plainKeys,
  reachedByEveryWrite,
  type Store,
} from "./stores.ts";

type Run = Pick<Cluster, "nodes" | "history">;

/** An update as it appears in the history of a store that its client did not call. */
export interface ForwardedUpdate {
  /** A replica of that store. */
  readonly to: NodeId;
  /** Indeterminate, in a process of its own, if the client's outcome says nothing about that store. */
  readonly update: Operation;
}

/** Returns the updates that reach the clients of another store, in order of invocation. Their keys are unchanged. */
export function forwardedUpdates(operations: readonly Operation[], cluster: Run): ForwardedUpdate[] {
  const routes = findRoutes(cluster);
  if (Array.from(routes.values()).every(({ targets }) => targets.length === 0)) return [];
  const frontOf = frontsOf(cluster);
  const updates = operations.filter(isUpdate);
  const writers = Array.from(new Set(updates.map(frontOf)), (front) => routes.get(front)!);
  const writersOf = groupBy(
    writers.flatMap(({ store, targets }) =>
      [store, ...targets.map((one) => one.store)].map((to) => ({ to, from: store })),
    ),
    ({ to }) => to,
  );
  let process = operations.reduce((max, one) => Math.max(max, one.process), 0);
  return updates.flatMap((update) => {
    const { store, targets } = routes.get(frontOf(update))!;
    return targets.map(({ to, store: target, isMandatory }) => {
      // A compare-and-set is executed again, and can find another value if the store has other writers.
      const isCertain =
        isMandatory && (update.f !== "cas" || writersOf.get(target)!.every(({ from }) => from === store));
      const isKept = isCertain || (update.type === "fail" && update.error !== undefined);
      return { to, update: isKept ? update : { ...update, type: "info", output: null, process: ++process } };
    });
  });
}

/** Adds the updates that are forwarded to each store to its operations. */
export function storesWithForwarded(
  stores: readonly Store[],
  operations: readonly Operation[],
  cluster: Run,
): readonly Store[] {
  const forwarded = groupBy(forwardedUpdates(operations, cluster), ({ to }) => to);
  return stores.map((store) => {
    const added = Array.from(store.replicas).flatMap((id) => forwarded.get(id) ?? []);
    return {
      ...store,
      operations: merge(
        store.operations,
        added.map(({ update }) => update),
      ),
    };
  });
}

/**
 * Adds a copy of each forwarded update under the key's name in the receiving store.
 *
 * @param operations - All operations, with the key names of `withKeyNames`.
 */
export function withForwarded(operations: readonly Operation[], cluster: Run): readonly Operation[] {
  const [nameOf, plainKey] = [keyNames(cluster), plainKeys(cluster)];
  return merge(
    operations,
    forwardedUpdates(operations, cluster).map(({ to, update }) => ({
      ...update,
      key: nameOf(plainKey(update.key!), to),
    })),
  );
}

function merge(own: readonly Operation[], added: readonly Operation[]): readonly Operation[] {
  return added.length === 0
    ? own
    : own.concat(added).sort((one, other) => one.invokeEntry - other.invokeEntry);
}

interface Route {
  /** The key prefix that identifies the data that clients see. */
  readonly store: string;
  readonly targets: readonly { readonly store: string; readonly to: NodeId; readonly isMandatory: boolean }[];
}

/** Returns, for each system that clients call, the other called stores that its updates can reach. */
function findRoutes(cluster: Run): ReadonlyMap<string | undefined, Route> {
  const fronts = frontsIn(cluster);
  if (fronts.length < 2) return new Map();
  const nameOf = keyNames(cluster);
  const called = new Set(calledReplicas(cluster));
  const clients = groupBy(
    cluster.nodes.filter(({ isReplica }) => !isReplica),
    ({ spec }) => spec.calls,
  );
  return new Map(
    fronts.map((front) => {
      const store = nameOf("", clients.get(front)![0]!.id);
      const reached = allDataBehind(front, cluster)
        .map(([first]) => first!)
        .filter((node) => called.has(node) && nameOf("", node.id) !== store);
      const targets = Array.from(
        groupBy(reached, ({ id }) => nameOf("", id)),
        ([target, nodes]) => {
          const mandatory = reachedByEveryWrite(front, cluster);
          return { store: target, to: nodes[0]!.id, isMandatory: nodes.some((node) => mandatory.has(node)) };
        },
      );
      return [front, { store, targets }];
    }),
  );
}
