import { take, valuesOf } from "../base/index.ts";
import { toCanonicalJson, type Value } from "../history/index.ts";
import type { Cluster, Node } from "../runtime/index.ts";
import type { ReplicaValues } from "./api.ts";

/** A store with more keys than this shows only the one that was updated last. */
const MAX_KEYS = 3;
/** Number of history entries that are searched for the latest update. */
const RECENT_ENTRIES = 200;

interface Replica {
  readonly node: Node;
  readonly contents: ReadonlyMap<string, Value>;
  /** The length of each log of applied updates, if the program reports them. */
  readonly applied: readonly number[];
}

/** Returns the values to show on each replica, by node ID. The replicas of a store all show the same keys. */
export function replicaValuesOf(cluster: Cluster): ReadonlyMap<number, ReplicaValues> {
  const stores = new Map<string | undefined, Replica[]>();
  for (const node of cluster.nodes) {
    const { program, state, status, spec } = node;
    if (status === "down" || state === undefined || (program.display.kind ?? "store") !== "store") continue;
    const contents = program.store?.contents?.(state);
    if (contents === undefined) continue;
    const applied = program.store?.appliedLogs?.(state)?.map(({ length }) => length) ?? [];
    stores.set(spec.group, [...(stores.get(spec.group) ?? []), { node, contents, applied }]);
  }
  const values = new Map<number, ReplicaValues>();
  for (const replicas of stores.values()) {
    const keys = shownKeys(replicas, cluster);
    for (const replica of replicas) values.set(replica.node.id, valuesAt(replica, replicas, keys));
  }
  return values;
}

function shownKeys(replicas: readonly Replica[], { history }: Cluster): readonly string[] {
  const keys = [...new Set(replicas.flatMap(({ contents }) => take(contents.keys(), MAX_KEYS + 1)))].sort();
  if (keys.length <= MAX_KEYS) return keys;
  const latest = valuesOf(history, Math.max(0, history.length - RECENT_ENTRIES)).findLast(
    ({ type, f, key = "" }) =>
      type === "ok" && f !== "read" && replicas.some(({ contents }) => contents.has(key)),
  );
  return [latest?.key ?? keys[0]!];
}

function valuesAt(replica: Replica, all: readonly Replica[], keys: readonly string[]): ReplicaValues {
  const { node, contents, applied } = replica;
  const ahead = all.filter((other) => other.applied.some((length, log) => length > (applied[log] ?? 0)));
  const shown = keys
    .filter((key) => contents.has(key) || (node.program.store?.ownsKey?.(node.state, key) ?? true))
    .map((key) => {
      const value = contents.get(key) ?? null;
      const text = toCanonicalJson(value);
      const isBehind = ahead.some((other) => toCanonicalJson(other.contents.get(key) ?? null) !== text);
      return { key, value, isBehind };
    });
  return { shown, otherKeys: contents.size - keys.filter((key) => contents.has(key)).length };
}
