import { pluralize, formatInstant, formatList } from "../../base/index.ts";
import { describeOperation, type Cluster, type Note } from "../../runtime/index.ts";
import type { Operation } from "../../history/index.ts";
import { DELIVERY_CHECKS, type CheckResult } from "./checks.ts";
import {
  describeDownStore,
  describeReshardedStore,
  describeUnloggedStore,
} from "../metrics/stores/down-stores.ts";
import {
  acknowledgedAt,
  findMissing,
  isCommitted,
  traceUpdates,
  type StoreTrace,
} from "./missing-updates.ts";
import { updatedEntrySystems } from "./store-histories.ts";
import { describeSplitBrain, hadCrashOrFailover, type Receipt } from "./store-logs.ts";
import { reachableStores, entrySystemsOf } from "../topology/reachability.ts";

const ANOMALIES = ["lost", "doubled", "reordered"] as const;

export type Anomaly = (typeof ANOMALIES)[number];

/**
 * Reports which of the clients' updates one store lost, applied more than once, applied out of order or has yet to
 * apply.
 */
export interface Delivery {
  readonly system: string;
  /**
   * Whether the store must receive all updates of at least one client. If false, no update counts as lost.
   *
   * An update may legitimately bypass the store if a call on its path is made only for reads (`only: reads`) or only
   * for a fraction of requests (`probability`).
   */
  readonly isRequired: boolean;
  /**
   * Whether there is anything to check for this store. Considers the updates of the clients that can reach the store,
   * and is true if any of them was acknowledged or was received by some store.
   */
  readonly hasUpdates: boolean;
  /**
   * The updates that this store should have applied but never will. Each was acknowledged to its client or applied by
   * another store, and is no longer queued or in flight anywhere.
   */
  readonly lost: readonly Operation[];
  /** Updates that were applied more than once. */
  readonly doubled: readonly Operation[];
  /**
   * Updates that were applied out of order: update A is listed if it was acknowledged before an update B of the same
   * key was invoked, but was applied after B.
   */
  readonly reordered: readonly Operation[];
  /**
   * Updates that are not applied yet but are in flight, queued (including dead letters) or on the disk of a crashed
   * node.
   */
  readonly pending: readonly Operation[];
  /**
   * The kinds of anomaly that are suspected but not confirmed, because the only evidence for them is log entries that
   * no replica knows to be committed. Such entries could still be discarded. They could also be committed already, if a
   * crash erased the commit index.
   */
  readonly uncommitted: readonly Anomaly[];
  /**
   * Whether the store may have applied updates and then rolled them back, which leaves no evidence in its log. True if
   * the store has had a crash or failover and some updates are missing from its log. Duplicate or reordered updates may
   * then have gone undetected.
   */
  readonly mayHaveRolledBack: boolean;
}

/**
 * Returns a report of the lost, duplicated, reordered and pending updates for each store that keeps a log and that the
 * clients' updates can reach. Omits stores without a running node.
 *
 * @param operations - All operations, with each key prefixed by its system (see `withKeyNames`).
 */
export function deliveriesOf(
  cluster: Cluster,
  notes: readonly Note[],
  operations: readonly Operation[],
): readonly Delivery[] {
  return traceUpdates(cluster, notes, operations).map((trace) => {
    const { store, updates, pending, received, related, mustReceive } = trace;
    const committed = findAnomalies(trace, isCommitted);
    const logged = findAnomalies(trace, () => true);
    const lacksUpdates = logged.lost.length > 0 || findMissing(trace).some(({ type }) => type === "ok");
    return {
      system: store.spec.group ?? store.program.name,
      isRequired: updates.length === 0 ? trace.isRequired : updates.some(mustReceive),
      hasUpdates: updates.some(({ index, type }) => type === "ok" || related.some((one) => one.has(index))),
      ...committed,
      pending: updates.filter(({ index }) => !received.has(index) && pending.has(index)),
      uncommitted: ANOMALIES.filter((kind) => logged[kind].length > 0 && committed[kind].length === 0),
      mayHaveRolledBack: lacksUpdates && hadCrashOrFailover(store.spec.group, cluster, notes),
    };
  });
}

/**
 * Finds the updates that one store lost, applied more than once or applied out of order.
 *
 * @param isFinal - Selects the log entries to treat as permanent, meaning that they cannot be rolled back.
 */
function findAnomalies(trace: StoreTrace, isFinal: (entry: Receipt) => boolean): Pick<Delivery, Anomaly> {
  const { updates, received, coalesced, mustReceive } = trace;
  const applied = updates
    .map((update) => ({
      update,
      effects: received.get(update.index)?.filter((entry) => entry.hasEffect && isFinal(entry)) ?? [],
    }))
    .filter(({ effects }) => effects.length > 0);
  return {
    lost: findMissing(trace, isFinal).filter(mustReceive),
    doubled: applied.filter(({ effects }) => effects.length > 1).map(({ update }) => update),
    reordered: findReordered(
      applied.sort((a, b) => a.effects[0]!.position - b.effects[0]!.position).map(({ update }) => update),
      Map.groupBy(
        updates.filter(({ index }) => !received.has(index)),
        ({ index }) => coalesced.get(index),
      ),
    ),
  };
}

/**
 * Explains why the reported number of lost, duplicated or reordered updates (`kind`) may be too low. That number is
 * based only on committed log entries. Returns undefined if the number is exact.
 */
export function whyUndercounted(deliveries: readonly Delivery[], kind: Anomaly): string | undefined {
  const pending = deliveries.find(({ uncommitted }) => uncommitted.includes(kind));
  if (kind === "lost")
    return (
      pending &&
      `${pending.system} lacks updates that another store has logged, but that are not known to be committed`
    );
  const anomalies = `${kind === "doubled" ? "duplicate" : kind} updates`;
  if (pending !== undefined)
    return `the log of ${pending.system} has ${anomalies} that are not known to be committed`;
  const partial = deliveries.find(({ mayHaveRolledBack }) => mayHaveRolledBack);
  return partial && `a crash or failover may have removed ${anomalies} from the log of ${partial.system}`;
}

/**
 * Returns the reason why some store's log cannot be checked: the store has no log, is down, was resharded, or its
 * replicas have conflicting logs. {@link deliveriesOf} omits such a store. Returns undefined if every store can be checked.
 *
 * @param systems - The names of the stores to consider. Default: all stores that the clients' updates can reach.
 */
export function whyUninspected(
  cluster: Cluster,
  systems?: ReadonlySet<string | undefined>,
): string | undefined {
  const replicas = (systems === undefined ? updatedEntrySystems(cluster) : entrySystemsOf(cluster))
    .flatMap((entrySystem) => reachableStores(entrySystem, cluster).flat())
    .filter(({ spec }) => systems?.has(spec.group) !== false);
  return (
    describeUnloggedStore(replicas) ??
    describeDownStore(replicas) ??
    describeSplitBrain(replicas, cluster) ??
    describeReshardedStore(replicas)
  );
}

/**
 * An update that is still undelivered at the end of a run counts as stuck if it was acknowledged longer ago than this.
 * Otherwise it counts as in transit.
 */
export const MAX_TRANSIT_US = 1_000_000;

/**
 * Returns the largest number of updates that any one store has yet to apply at `endUs`.
 *
 * A store is considered only if one of its pending updates was acknowledged more than `MAX_TRANSIT_US` ago. All of its
 * pending updates then count, including recent ones.
 */
export function countUndelivered(deliveries: readonly Delivery[], endUs: number): number {
  const isStuck = ({ type, completeUs }: Operation): boolean =>
    type === "ok" && endUs - completeUs! > MAX_TRANSIT_US;
  return Math.max(0, ...deliveries.map(({ pending }) => (pending.some(isStuck) ? pending.length : 0)));
}

/**
 * Returns the updates that were applied out of order. Update A is out of order if it was acknowledged before an update
 * B of the same key was invoked, but was applied after B. `updates` must be sorted by when they first took effect.
 *
 * @param replaced - For each update, by operation ID, the writes that a write-behind cache coalesced into it. They
 *   count as applied together with that update.
 */
function findReordered(
  updates: readonly Operation[],
  replaced: ReadonlyMap<number | undefined, readonly Operation[]>,
): Operation[] {
  const lastInvoked = new Map<string | undefined, number>();
  return updates.filter((update) => {
    const before = lastInvoked.get(update.key) ?? -1;
    for (const { key, invokeEntry } of [update, ...(replaced.get(update.index) ?? [])])
      lastInvoked.set(key, Math.max(lastInvoked.get(key) ?? -1, invokeEntry));
    return before > acknowledgedAt(update);
  });
}

function formatPendingUpdates(deliveries: readonly Delivery[]): string {
  const open = Math.max(...deliveries.map((delivery) => delivery.pending.length));
  return open === 0 ? "" : `; ${pluralize(open, "update")} not delivered yet`;
}

/**
 * Evaluates a delivery check, with the first violating update as the witness.
 *
 * @param all - The delivery report of each store whose log could be inspected.
 * @param whyIncomplete - If some store could not be inspected, the reason. See {@link whyUninspected}.
 */
export function checkDelivery(
  name: string,
  all: readonly Delivery[],
  whyIncomplete?: string,
): Pick<CheckResult, "verdict" | "why" | "witness" | "violationTimesUs"> {
  const { anomaly, violationText } = DELIVERY_CHECKS[name]!;
  if (all.length === 0)
    return { verdict: "unknown", why: whyIncomplete ?? "no running system has a log of applied updates" };
  const deliveries = all.filter(({ isRequired }) => isRequired || anomaly !== "lost");
  if (deliveries.length === 0)
    return {
      verdict: "unknown",
      why:
        whyIncomplete ??
        "a route, `only: reads` or `probability` may let updates bypass every store that has a log",
    };
  const broken = deliveries.find((delivery) => delivery[anomaly].length > 0);
  const uncertainty = whyIncomplete ?? whyUndercounted(deliveries, anomaly);
  if (broken === undefined && uncertainty !== undefined) return { verdict: "unknown", why: uncertainty };
  if (!deliveries.some(({ hasUpdates }) => hasUpdates))
    return { verdict: "inapplicable", why: "no update was acknowledged or applied" };
  if (broken === undefined)
    return {
      verdict: "valid",
      why: `it holds for ${formatList(deliveries.map(({ system }) => system))}${formatPendingUpdates(deliveries)}`,
    };
  const offenders = broken[anomaly];
  const [first] = offenders;
  const shown = offenders
    .slice(0, 3)
    .map(
      ({ f, key = "", input, invokeUs }) =>
        `${describeOperation({ f, key, value: input })} (at ${formatInstant(invokeUs!)})`,
    );
  const list =
    offenders.length > shown.length
      ? `${shown.join(", ")} and ${offenders.length - shown.length} more`
      : shown.join(", ");
  return {
    verdict: "invalid",
    why: `${list} ${violationText} ${broken.system}`,
    witness: [first!.invokeEntry, first!.completeEntry].filter((entry) => entry >= 0),
    violationTimesUs: offenders.map(({ invokeUs }) => invokeUs!),
  };
}
