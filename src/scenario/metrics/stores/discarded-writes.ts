import type { Node } from "../../../runtime/index.ts";
import type { Operation } from "../../../history/index.ts";
import {
  acknowledgedAt,
  findMissing,
  traceUpdates,
  type StoreTrace,
} from "../../evaluate/missing-updates.ts";
import { publishedTo } from "../../topology/published-stores.ts";
import { entrySystemLookup, updatedEntrySystems } from "../../evaluate/store-histories.ts";
import {
  describeSplitBrain,
  logOf,
  receiptsFromLog,
  receiptsFromTimestamps,
} from "../../evaluate/store-logs.ts";
import { reachableStores, writtenStores } from "../../topology/reachability.ts";
import { calledReplicas, dataReplicasOf } from "../../topology/stores.ts";
import {
  describeDownStore,
  describeReshardedStore,
  describeUnloggedStore,
  unknownIfSkipped,
  unknownIfUninspected,
} from "./down-stores.ts";
import { findMissingWrites, STOPPED_REPLICA } from "./lost-updates.ts";
import { discardsOf } from "../recovery/recovery-evidence.ts";
import type { RunView } from "../metric.ts";

const missingUpdates = unknownIfUninspected(whyIncomplete, {
  name: "discarded-writes",
  unit: "",
  description:
    "Acknowledged updates that the store discarded, whether or not they were later overwritten. Stores with a log: those that are missing in the " +
    "log of the latest leader or, while there is none, in the longest log that continues it. Unknown while replicas have committed conflicting logs. Stores that keep the write with the latest timestamp: " +
    "a lower bound, which counts writes that never reached the store, or were executed once and superseded by a write that had been acknowledged before they began. It is unknown instead of 0 if other writes are missing from the final state. None if another kind of store receives updates, unless some are known to be discarded.",
  hasWindow: true,
  needsHistory: true,
  scope: "clients",
  whyNone: (view) => describeUnloggedStore(reachedStores(view).filter((node) => !keepsLatestWrite(node))),
  compute(view) {
    const traces = reachedTraces(view);
    if (traces.length === 0) return null;
    const count = findDiscardedWrites(view, traces).length;
    return count === 0 && hasUntracedUpdates(view, traces) ? null : count;
  },
});

export const discardedWritesMetric = unknownIfSkipped(missingUpdates);

function reachedTraces(view: RunView): StoreTrace[] {
  const reached = new Set(reachedStores(view));
  return traceStores({ ...view, ...view.whole }).filter(({ store }) => reached.has(store));
}

/** Returns the operations that `discarded-writes` counts. */
export function findDiscardedWrites(view: RunView, traces = reachedTraces(view)): Operation[] {
  const losers = findLosers({ ...view, ...view.whole }, traces).certain;
  const found = new Set([...traces.flatMap(findDiscarded), ...losers]);
  return view.operations.filter((operation) => found.has(operation));
}

/**
 * Counts the acknowledged updates that are discarded if the latest leader's log prevails. Returns 0 unless replicas end
 * the run with conflicting logs.
 */
export function countDisputedUpdates(view: RunView): number {
  if (describeSplitBrain(reachedStores(view), view.cluster) === undefined) return 0;
  return new Set(traceStores(view, true).flatMap(findDiscarded)).size;
}

function findDiscarded(trace: StoreTrace): Operation[] {
  return findMissing(trace).filter((one) => one.type === "ok" && trace.mustReceive(one));
}

/**
 * Returns whether any acknowledged update can reach a store that is missing from `traces`. There is no way to tell
 * which updates such a store applied.
 *
 * @param traces - The updates that each store received, for the stores where this is known.
 */
function hasUntracedUpdates({ cluster, operations }: RunView, traces: readonly StoreTrace[]): boolean {
  const unused = cluster.nodes.filter(({ inUse }) => inUse?.length === 0);
  const traced = new Set([...traces.map(({ store }) => store), ...unused].map(({ spec }) => spec.group));
  const entrySystems = new Set(
    operations.filter(({ f, type }) => f !== "read" && type === "ok").map(entrySystemLookup(cluster)),
  );
  return Array.from(entrySystems).some((entrySystem) =>
    writtenStores(entrySystem, cluster).some((store) => !traced.has(store)),
  );
}

/**
 * Explains why the number of discarded writes may be too low, or returns undefined. For example, if a store exposes no
 * log of the updates that it applied, an update that was dropped on its way to that store cannot be detected.
 */
function whyIncomplete(view: RunView): string | undefined {
  const { cluster } = view;
  const updated = new Set(
    updatedEntrySystems(cluster).flatMap((entrySystem) => reachableStores(entrySystem, cluster).flat()),
  );
  const stores = reachedStores(view).filter((node) => view.clients !== undefined || updated.has(node));
  const hasDrops = discardsOf(view).some((one) => one.discarded + one.unflushed > 0);
  return (
    describeDownStore(stores) ??
    describeReshardedStore(stores) ??
    describeSplitBrain(stores, cluster) ??
    (hasDrops ? describeUnloggedStore(stores) : undefined) ??
    describeDoubtfulWrite(view, stores.filter(keepsLatestWrite))
  );
}

/** Describes an acknowledged update that only stopped replicas have. A failover after the run can discard it. */
export function describeStrandedUpdate(view: RunView): string | undefined {
  const logged = reachedStores(view).filter(({ program }) => program.store?.log !== undefined);
  if (logged.every(({ status }) => status === "up")) return undefined;
  const byStore = Map.groupBy(logged, ({ spec }) => spec.group);
  const stranded = traceStores({ ...view, ...view.whole }).find(({ store, received }) => {
    const running = byStore.get(store.spec.group)?.filter(({ status }) => status === "up");
    const kept = new Set(running?.flatMap((node) => logOf(node)?.map((entry) => entry?.operationId)));
    return (
      running !== undefined &&
      view.operations.some(
        ({ index, f, type }) => f !== "read" && type === "ok" && received.has(index) && !kept.has(index),
      )
    );
  });
  return (
    stranded &&
    "only replicas that are down or paused at the end have some acknowledged updates, so the run does not show whether these survive a failover. Increase run.until"
  );
}

function keepsLatestWrite({ program, spec }: Node): boolean {
  return program.store?.keepsLatestWrite?.(spec.options) === true;
}

/**
 * Explains why the number of writes that a last-write-wins store discarded is unknown, or returns undefined if it is
 * known.
 *
 * For example, a write is missing from the store's final state. The store has no log, so there is no way to tell
 * whether the write was dropped or legitimately overwritten.
 */
function describeDoubtfulWrite(view: RunView, replicas: readonly Node[]): string | undefined {
  if (replicas.length === 0) return undefined;
  const whole = { ...view, ...view.whole };
  const own = new Set(view.operations);
  const { certain, doubtful } = findMissingWrites(whole, replicas);
  if (certain.some((one) => own.has(one)))
    return "writes are missing from the final state (see `lost-updates`), but the store has no log that shows whether it dropped or overwrote them";
  if (doubtful.some((one) => own.has(one))) return STOPPED_REPLICA;
  const write = Array.from(findLosers(whole, traceStores(whole)).doubtful).find((one) => own.has(one));
  return (
    write &&
    `the store executed a write of ${write.key} several times; an earlier write took precedence over it at least once, but it may also have taken effect`
  );
}

/**
 * Returns the replicas that store the data of the clients that a metric selects. If the metric selects no specific
 * clients (`clients` is undefined), covers all clients.
 */
function storesOfClients({ cluster, clients }: RunView): readonly Node[] {
  if (clients === undefined) return calledReplicas(cluster);
  const entrySystems = new Set(Array.from(clients, (id) => cluster.nodes[id]!.spec.calls));
  return [
    ...new Set(Array.from(entrySystems).flatMap((entrySystem) => dataReplicasOf(entrySystem, cluster))),
  ];
}

/**
 * Returns the replicas that store the data of the selected clients, plus the replicas of downstream stores that receive
 * their changes, for example through an outbox.
 */
function reachedStores(view: RunView): Node[] {
  const called = storesOfClients(view);
  return [...called, ...publishedTo(called, view.cluster).flat()];
}

/**
 * Determines which client updates each store received. Covers only stores that expose a log of their updates or use
 * last-write-wins.
 */
function traceStores({ cluster, notes, operations }: RunView, ignoresRivals = false): StoreTrace[] {
  return traceUpdates(cluster, notes, operations, (members, _, restarted) =>
    members.some(keepsLatestWrite)
      ? receiptsFromTimestamps(members, notes)
      : receiptsFromLog(members, notes, restarted, ignoresRivals),
  );
}

/**
 * Finds the writes that a last-write-wins store wrongly dropped. That happens if the store keeps write B over write A,
 * although B was acknowledged before A was invoked.
 *
 * Write A is classified as follows:
 *
 * - `certain` if the store received A only once.
 * - `doubtful` if the store received A several times. Another delivery of A may have had a later timestamp and taken
 *   effect.
 * - Neither if an upstream system, such as a queue, may still deliver A again.
 */
function findLosers(
  { cluster, notes, operations }: RunView,
  traces: readonly StoreTrace[],
): Record<"certain" | "doubtful", ReadonlySet<Operation>> {
  const [certain, doubtful] = [new Set<Operation>(), new Set<Operation>()];
  const byStore = new Map(traces.map((trace) => [trace.store.spec.group, trace]));
  for (const { discard, node } of notes) {
    if (discard === undefined || !keepsLatestWrite(cluster.nodes[node]!)) continue;
    const trace = byStore.get(cluster.nodes[node]!.spec.group);
    const [dropped, winner] = [
      operations[discard.dropped.operationId!],
      operations[discard.kept.operationId!],
    ];
    if (dropped?.type !== "ok" || winner === undefined || acknowledgedAt(winner) > dropped.invokeEntry)
      continue;
    if (trace === undefined || trace.pending.has(dropped.index)) continue;
    ((trace.received.get(dropped.index)?.length ?? 0) > 1 ? doubtful : certain).add(dropped);
  }
  return { certain, doubtful };
}
