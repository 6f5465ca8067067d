import { isUnusedShard, NO_NODE, type Node } from "../../../runtime/index.ts";
import { hasUnstoredWrites } from "../../topology/reachability.ts";
import { historyMismatchOf, isResharded } from "../../topology/stores.ts";
import type { Metric, RunView } from "../metric.ts";

/** Describes a store among `replicas` that has no running node at the end of the run, if any. */
export function describeDownStore(replicas: readonly Node[]): string | undefined {
  const running = new Set(replicas.filter(({ status }) => status === "up").map(({ spec }) => spec.group));
  const down = replicas.find(
    (node) =>
      node.program.store?.contents !== undefined && !isUnusedShard(node) && !running.has(node.spec.group),
  );
  if (down === undefined) return undefined;
  const store = down.spec.group === undefined ? "every node" : `"${down.spec.group}"`;
  return `${store} is down or paused at the end, so its data cannot be inspected. End the fault before the run ends`;
}

/** Describes a store among `replicas` whose logs do not account for its keys because some have moved, if any. */
export function describeReshardedStore(replicas: readonly Node[]): string | undefined {
  const shard = replicas.find(isResharded)?.spec.shard;
  return (
    shard && `it does not follow the keys that a resharding of "${shard.of}" moved; see \`lost-updates\``
  );
}

/** Describes a store among `replicas` that does not expose a log of its updates, if any. */
export function describeUnloggedStore(replicas: readonly Node[]): string | undefined {
  const unlogged = replicas.find(
    ({ program }) => program.store?.contents !== undefined && program.store.log === undefined,
  );
  if (unlogged === undefined) return undefined;
  const { spec, program } = unlogged;
  return `the updates that ${spec.group === undefined ? "the store" : `"${spec.group}"`} applied cannot be listed, because the model of \`${program.name}\` exposes no log`;
}

/**
 * Wraps a metric that counts problems, such as lost updates, by examining the final contents of stores. A count of 0
 * proves nothing if a store could not be examined, for example because it is down. The wrapped metric is then unknown.
 *
 * @param whyUninspected - Returns the reason why a store could not be examined, or undefined if all could.
 */
export function unknownIfUninspected(
  whyUninspected: (view: RunView) => string | undefined,
  metric: Metric,
): Metric {
  return {
    ...metric,
    description: `${metric.description} Unknown instead of 0 if a store has no running node at the end.`,
    compute(view) {
      if (awaitsRestore(view)) return null;
      const count = metric.compute(view);
      return count === 0 && whyUninspected(view) !== undefined ? null : count;
    },
    whyUnknown(view) {
      if (awaitsRestore(view))
        return "a restore has not begun or finished, so it is not known what it brings back";
      const reason = whyUninspected(view);
      return reason !== undefined && (metric.compute(view) ?? 0) === 0 ? reason : undefined;
    },
  };
}

/** Returns whether a restore is running, or a destroyed store can still be restored. */
function awaitsRestore({ cluster: { nodes } }: RunView): boolean {
  return nodes.some(({ program: { recovery }, state }) => {
    if (state === undefined) return false;
    const source = nodes[recovery?.restorable?.(state) ?? NO_NODE];
    const isDestroyed =
      source?.state !== undefined && source.program.replication?.roleOf?.(source.state)?.role === "offline";
    return isDestroyed || recovery?.isRestoring?.(state) === true;
  });
}

/**
 * Wraps a metric that counts the updates missing from the stores. The wrapped metric is unknown if the scenario
 * intentionally lets some writes reach no store, through a call's `probability` or `only` setting.
 */
export function unknownIfSkipped(metric: Metric): Metric {
  const isUnknown = (view: RunView): boolean => hasUnstoredWrites(view.cluster, view.clients);
  return {
    ...metric,
    description: `${metric.description} Unknown if a route, or a call's \`probability\` or \`only\`, may let writes bypass every store.`,
    compute: (view) => (isUnknown(view) ? null : metric.compute(view)),
    whyUnknown: (view) =>
      isUnknown(view)
        ? "a route, or a call's `probability` or `only`, may let writes bypass every store, so a missing write need not be lost"
        : metric.whyUnknown?.(view),
  };
}

/**
 * Wraps a metric about stored data, so that it is unknown if the selected clients' history does not describe that data.
 */
export function unknownIfMismatched(metric: Metric): Metric {
  const mismatchOf = ({ cluster, clients }: RunView): string | undefined =>
    historyMismatchOf(cluster, ({ id }) => clients?.has(id) !== false);
  return {
    ...metric,
    compute: (view) => (mismatchOf(view) === undefined ? metric.compute(view) : null),
    whyUnknown: (view) => mismatchOf(view) ?? metric.whyUnknown?.(view),
  };
}
