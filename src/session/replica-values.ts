import { isLeadingRole, take, valuesOf } from "../base/index.ts";
import { toCanonicalJson, type Value } from "../history/index.ts";
import {
  commonLength,
  FENCE_KEY_PREFIX,
  LEASE_KEY_PREFIX,
  parseLeaseRecord,
  RELEASED_US,
  type AppliedLog,
  type Cluster,
  type Node,
} from "../runtime/index.ts";
import { siblingsOf } from "./analysis/trace/operations.ts";
import type { ReplicaValues } from "./api.ts";

/** A store with more keys than this shows only those that a script uses, or else the one that was updated last. */
const MAX_KEYS = 3;
/** Number of history entries that are searched for the latest update. */
const RECENT_ENTRIES = 200;

interface Replica {
  readonly node: Node;
  readonly contents: ReadonlyMap<string, Value>;
  /** The logs of applied updates, if the program reports them. */
  readonly applied: readonly AppliedLog[];
}

/** Returns the values to show on each replica, by node ID. The replicas of a store all show the same keys. */
export function replicaValuesOf(cluster: Cluster): ReadonlyMap<number, ReplicaValues> {
  const stores = new Map<string | undefined, Replica[]>();
  const running = cluster.nodes.filter(
    ({ program, state, status }) =>
      status !== "down" && state !== undefined && (program.display.kind ?? "store") === "store",
  );
  for (const node of running) {
    const { program, spec } = node;
    const isPeer = (other: Node): boolean => other.program === program && other.spec.group === spec.group;
    const state =
      program.store?.displayedState?.(
        node.state,
        running.filter(isPeer).map((peer) => peer.state),
      ) ?? node.state;
    const contents = program.store?.contents?.(state);
    if (contents === undefined) continue;
    const applied = program.store?.appliedLogs?.(state) ?? [];
    stores.set(spec.group, [...(stores.get(spec.group) ?? []), { node, contents, applied }]);
  }
  const values = new Map<number, ReplicaValues>();
  for (const replicas of stores.values()) {
    const keys = shownKeys(replicas, cluster);
    for (const replica of replicas) values.set(replica.node.id, valuesAt(replica, replicas, keys));
  }
  return values;
}

function shownKeys(replicas: readonly Replica[], { history, nodes }: Cluster): readonly string[] {
  const keys = [...new Set(replicas.flatMap(({ contents }) => take(contents.keys(), MAX_KEYS + 1)))].sort();
  // A label may have room for only one key, so the data comes before the fencing tokens.
  keys.sort((a, b) => Number(a.startsWith(FENCE_KEY_PREFIX)) - Number(b.startsWith(FENCE_KEY_PREFIX)));
  const recent = valuesOf(history, Math.max(0, history.length - RECENT_ENTRIES));
  if (keys.length === 0 && replicas[0]!.node.spec.group === undefined) {
    // The run's only system is empty. If it has acknowledged a write, show that the key is missing.
    const key = recent.findLast(({ type, f }) => type === "ok" && f === "write")?.key;
    return key === undefined ? [] : [key];
  }
  if (keys.length <= MAX_KEYS) return keys;
  const scripted = [...new Set(nodes.map(({ program }) => program.display))]
    .flatMap(({ scriptedKeys = [] }) => scriptedKeys)
    .filter((key) => replicas.some(({ contents }) => contents.has(key)));
  if (scripted.length > 0) return take(new Set(scripted).values(), MAX_KEYS);
  const latest = recent.findLast(
    ({ type, f, key = "" }) =>
      type === "ok" && f !== "read" && replicas.some(({ contents }) => contents.has(key)),
  );
  return [latest?.key ?? keys[0]!];
}

function valuesAt(replica: Replica, all: readonly Replica[], keys: readonly string[]): ReplicaValues {
  const { node, contents } = replica;
  // The extra updates of a replaced primary will be discarded, so the others are not behind it.
  const ahead = all.filter((other) => isAhead(other, replica) && !isReplaced(other, all));
  const shown = keys
    .filter((key) => contents.has(key) || (node.program.store?.ownsKey?.(node.state, key) ?? true))
    .map((key) => {
      const stored = contents.get(key) ?? null;
      const isBehind = ahead.some((other) => differAt(key, replica, other));
      return { key, stored, value: displayedValue(key, stored), isBehind };
    });
  const conflictsWith = (other: Replica): boolean =>
    shown.some(({ key }) => contents.has(key) && differAt(key, replica, other));
  const hasDiverged = isReplaced(replica, all)
    ? all.some((other) => isLatestLeader(other, all) && !isPrefix(replica, other) && conflictsWith(other))
    : all.some((other) => isLevel(replica, other) && !isReplaced(other, all) && conflictsWith(other));
  return {
    shown,
    ...(hasDiverged && { hasDiverged }),
    ...(isLatestLeader(replica, all) && { isLatestLeader: true }),
    otherKeys: contents.size - keys.filter((key) => contents.has(key)).length,
  };
}

function displayedValue(key: string, stored: Value): Value {
  const lease = key.startsWith(LEASE_KEY_PREFIX) ? parseLeaseRecord(stored) : undefined;
  if (lease !== undefined) return lease.expiresUs === RELEASED_US ? "free" : "leased";
  return siblingsOf(stored) ?? stored;
}

function differAt(key: string, one: Replica, other: Replica): boolean {
  return toCanonicalJson(one.contents.get(key) ?? null) !== toCanonicalJson(other.contents.get(key) ?? null);
}

function isAhead(one: Replica, other: Replica): boolean {
  return one.applied.some(({ length }, log) => length > (other.applied[log]?.length ?? 0));
}

function isLevel(one: Replica, other: Replica): boolean {
  return one.applied.length > 0 && !isAhead(one, other) && !isAhead(other, one);
}

/** Returns whether `other` has every update that `one` has applied. Lengths cannot tell, because logs can fork. */
function isPrefix(one: Replica, other: Replica): boolean {
  return one.applied.every(
    (log, index) => commonLength(log, other.applied[index] ?? { length: 0 }) === log.length,
  );
}

/**
 * Returns whether a replica still acts as the leader although another one leads a later term. Returns false if the
 * protocol commits by majority, because the new leader then keeps every update that the old one has applied.
 */
function isReplaced(replica: Replica, all: readonly Replica[]): boolean {
  const term = leadingTerm(replica);
  const { program, spec } = replica.node;
  if (term === undefined || program.replication?.needsMajority?.(spec.options) === true) return false;
  return all.some((other) => (leadingTerm(other) ?? term) > term);
}

function isLatestLeader(replica: Replica, all: readonly Replica[]): boolean {
  const term = leadingTerm(replica) ?? 0;
  return term > 0 && all.every((other) => (leadingTerm(other) ?? 0) <= term);
}

function leadingTerm({ node: { program, state } }: Replica): number | undefined {
  const { role = "", term } = program.replication?.roleOf?.(state) ?? {};
  return isLeadingRole(role) ? term : undefined;
}
