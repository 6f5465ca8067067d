import { formatDuration, isFaultChange, valuesOf } from "../../base/index.ts";
import { isUnusedShard, type Cluster, type Node, type NodeId } from "../../runtime/index.ts";
import type { RunMetrics } from "../../metrics/index.ts";
import type { CheckResult } from "./checks.ts";
import { SETTLE_US } from "./convergence-description.ts";
import { copiesOf, copiesWith, type Copy } from "./copies.ts";
import { runExtra, type ExtraRunOptions } from "../metrics/recovery/extra-run.ts";
import { copyOf } from "../metrics/recovery/follow-up.ts";
import { pendingUpdates } from "./missing-updates.ts";
import type { Verdict } from "../scenario.ts";
import { plainKeys } from "./store-histories.ts";
import { callsOf } from "../topology/stores.ts";
import { toCanonicalJson, type Value } from "../../history/index.ts";

/** Empty replicas are trivially equal, which says nothing about convergence. */
const NO_KEYS = { verdict: "inapplicable", why: "no replica that is up holds a key" } as const;

/**
 * Checks eventual convergence (Shapiro et al. 2011, §2.1: replicas that have delivered the same updates have equivalent
 * state), to the extent that a single run can show it. Compares the replicas at the end of the run. A difference is a
 * violation only if the replicas were connected and had time to converge. Equal replicas always count as converged,
 * however early the run ends.
 */
export function checkConvergence(
  cluster: Cluster,
  lastUpdateUs: number,
  untilUs: number,
  /** The replicas of one system. Default: all replicas. */
  replicaIds?: ReadonlySet<NodeId>,
  counted?: RunMetrics,
  extraRuns?: ExtraRunOptions,
): Pick<CheckResult, "verdict" | "why"> {
  if (replicaIds !== undefined && Array.from(replicaIds).every((id) => isUnusedShard(cluster.nodes[id]!)))
    return { verdict: "inapplicable", why: "the shard is not in use" };
  const copies = copiesOf(cluster, replicaIds);
  const isEmpty = copies.every(({ contents }) => contents.size === 0);
  if (copies.length < 2) {
    const found = checkTooFewCopies(cluster, copies, replicaIds);
    return isEmpty && found.verdict === "valid" ? NO_KEYS : found;
  }
  if (isEmpty) return NO_KEYS;
  const first = findDifference(copies);
  if (first === undefined) return { verdict: "valid", why: describeAgreement(copies) };
  const isPending = hasAsyncWriter(cluster, replicaIds) ? pendingKeys(cluster, copies) : undefined;
  const settled = isPending === undefined ? first : findDifference(copies, isPending);
  const difference = settled ?? first;
  const partition = describePartition(cluster, copies);
  if (partition !== undefined) return { verdict: "unknown", why: `${difference}, but ${partition}` };
  const quietUs = untilUs - lastChangeUs(cluster, lastUpdateUs);
  const since = `${quietUs === 0 ? "0s" : formatDuration(quietUs)} after the last update or fault`;
  if (quietUs < SETTLE_US) return { verdict: "unknown", why: `${difference}, but the run ends ${since}` };
  if (settled === undefined)
    return { verdict: "unknown", why: `${difference}, but an update of that key is still pending` };
  return isPending === undefined ||
    isPersistent(
      { cluster, untilUs, ...(counted && { counted }) },
      difference,
      replicaIds,
      isPending,
      extraRuns,
    )
    ? { verdict: "invalid", why: `${difference}, ${since}` }
    : {
        verdict: "unknown",
        why: `${difference}, but updates can reach the store after their acknowledgment, and the run does not show that this difference persists for another ${formatDuration(SETTLE_US)}`,
      };
}

/**
 * Returns whether a queue, cache or outbox can deliver an update long after the client's operation. If so, the store
 * may still be receiving updates after all clients have gone idle.
 */
function hasAsyncWriter({ nodes }: Cluster, replicaIds?: ReadonlySet<NodeId>): boolean {
  return nodes.some(
    (node) =>
      node.program.forwarding?.pendingWrites !== undefined &&
      (replicaIds?.has(node.id) === false || callsOf(node).length > 0),
  );
}

/** Returns a predicate for whether an update of a key may still reach one of the copies. */
function pendingKeys(cluster: Cluster, copies: readonly Copy[]): (key: string) => boolean {
  const pending = pendingUpdates(cluster.withAllRestarted(), []);
  const stores = new Set(copies.map(({ id }) => cluster.nodes[id]!.spec.group));
  const keys = new Set(Array.from(stores).flatMap((store) => Array.from(pending.get(store)?.values() ?? [])));
  const plainKey = plainKeys(cluster);
  return (key) => keys.has(plainKey(key));
}

/**
 * Simulates a copy of the run for another `SETTLE_US`. Returns whether the replicas then still disagree exactly as
 * `difference` describes, which is how they disagreed at the end of the run.
 */
function isPersistent(
  run: Parameters<typeof copyOf>[0],
  difference: string,
  replicaIds: ReadonlySet<NodeId> | undefined,
  isPending: (key: string) => boolean,
  extraRuns: ExtraRunOptions | undefined,
): boolean {
  const { cluster } = run;
  const copy = copyOf(run, run.untilUs + SETTLE_US);
  // Continue the copy of the run for `SETTLE_US`, with a budget of three times the original run's number of events. The
  // original run lasted at least `SETTLE_US`, so the budget runs out only if the event rate rises sharply.
  const isFinished =
    runExtra("continuation", copy, extraRuns, copy.spec.untilUs, 3 * cluster.events) === undefined;
  return isFinished && findDifference(copiesOf(copy, replicaIds), isPending) === difference;
}

function checkTooFewCopies(
  cluster: Cluster,
  copies: readonly Copy[],
  replicaIds?: ReadonlySet<NodeId>,
): { verdict: Verdict; why: string } {
  const replicas = cluster.nodes.filter(({ id, isReplica }) => isReplica && replicaIds?.has(id) !== false);
  const unavailable = replicas.filter(({ status }) => status !== "up");
  if (replicas.every(({ program }) => program.store?.contents === undefined))
    return {
      verdict: "unknown",
      why: `${replicas[0]?.program.name} does not expose the data of its replicas`,
    };
  const left = copies.length === 0 ? "no replica with a copy is up" : `only ${copies[0]!.name} has a copy`;
  return unavailable.length === 0
    ? { verdict: "valid", why: `no other node is required to hold the same data as ${copies[0]?.name}` }
    : {
        verdict: "unknown",
        why: `${left} at the end: ${namesOf(unavailable)} ${unavailable.length === 1 ? "is" : "are"} not up`,
      };
}

function describeAgreement(copies: readonly Copy[]): string {
  const keys = new Set(copies.flatMap(({ contents }) => Array.from(contents.keys()))).size;
  return `${namesOf(copies)} agree on ${keys} ${keys === 1 ? "key" : "keys"}`;
}

/** Describes a pair of replicas that are partitioned in at least one direction. Returns undefined if there is none. */
function describePartition({ network }: Cluster, copies: readonly Copy[]): string | undefined {
  for (const from of copies) {
    for (const to of copies) {
      if (from !== to && network.isCutOff(from.id, to.id)) return `${to.name} is cut off from ${from.name}`;
    }
  }
  return undefined;
}

/**
 * Returns the latest of these times, in microseconds: the last client update of the data, the last start or end of a
 * fault, and the last change of a node's status.
 */
function lastChangeUs(cluster: Cluster, lastUpdateUs: number): number {
  const changes = valuesOf(cluster.notes).filter((note) => isFaultChange(note) || note.kind === "status");
  return changes.reduce((last, { timeUs }) => Math.max(last, timeUs), lastUpdateUs);
}

function namesOf(nodes: readonly Pick<Node, "name">[]): string {
  return nodes.map(({ name }) => name).join(", ");
}

/** Describes the first key, in sorted order, on which two copies differ. Returns undefined if all copies agree. */
export function findDifference(
  copies: readonly Copy[],
  isIgnored?: (key: string) => boolean,
): string | undefined {
  const keys = Array.from(new Set(copies.flatMap(({ contents }) => Array.from(contents.keys())))).sort();
  for (const key of keys) {
    if (isIgnored?.(key)) continue;
    const [one, ...others] = copiesWith(copies, key);
    const first = one?.contents.get(key);
    const other = others.find(
      ({ contents }) => formatOptionalValue(contents.get(key)) !== formatOptionalValue(first),
    );
    if (other !== undefined)
      return `${key} ${describe(one!.name, first, other.name, other.contents.get(key))}`;
  }
  return undefined;
}

/**
 * Describes how two values differ. For sets, names an element that only one of them contains. Otherwise, shows both
 * values.
 */
function describe(
  name: string,
  value: Value | undefined,
  otherName: string,
  other: Value | undefined,
): string {
  if (Array.isArray(value) && Array.isArray(other)) {
    const extra = findExtraElement(value, other);
    if (extra !== undefined) return `has ${formatTruncated(extra)} at ${name} and not at ${otherName}`;
    const missing = findExtraElement(other, value);
    if (missing !== undefined) return `has ${formatTruncated(missing)} at ${otherName} and not at ${name}`;
  }
  return `is ${formatTruncated(value)} at ${name} and ${formatTruncated(other)} at ${otherName}`;
}

function findExtraElement(one: readonly Value[], other: readonly Value[]): Value | undefined {
  const held = new Set(other.map(toCanonicalJson));
  return one.find((element) => !held.has(toCanonicalJson(element)));
}

const MAX_VALUE_LENGTH = 60;

function formatTruncated(value: Value | undefined): string {
  const text = formatOptionalValue(value);
  return text.length <= MAX_VALUE_LENGTH ? text : `${text.slice(0, MAX_VALUE_LENGTH - 1)}…`;
}

function formatOptionalValue(value: Value | undefined): string {
  return value === undefined ? "nothing" : toCanonicalJson(value);
}
