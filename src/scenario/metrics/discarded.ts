import { groupBy } from "../../base/index.ts";
import type { Node, Note } from "../../cluster/index.ts";
import type { Operation } from "../../history/index.ts";
import {
  appliedUpdates,
  deliveriesOf,
  describeSplitBrain,
  isUpdate,
  type AppliedUpdates,
} from "../delivery.ts";
import { acknowledgedAt, coalescedUpdates, pendingUpdates } from "../pending-updates.ts";
import { publishedTo } from "../published-stores.ts";
import { frontsOf } from "../store-histories.ts";
import { calledReplicas, dataOf, frontsIn, reachedByEveryWrite } from "../stores.ts";
import {
  describeDownStore,
  describeUnloggedStore,
  unknownIfSkipped,
  unknownIfUninspected,
} from "./down-stores.ts";
import { findMissingWrites, STOPPED_REPLICA } from "./lost-updates.ts";
import { discardsOf } from "./recovery-evidence.ts";
import type { RunView } from "./metric.ts";

const missingUpdates = unknownIfUninspected(whyIncomplete, {
  name: "discarded",
  unit: "",
  says:
    "Acknowledged updates that the store threw away, overwritten since or not. Stores with a log: those that are missing in the " +
    "log of the latest leader or, while there is none, in the longest log that continues it. Unknown while replicas have committed conflicting logs. Stores that keep the write with the latest timestamp: " +
    "a lower bound, which counts writes that never reached the store, or were executed once and lost to one that had been acknowledged before they began. It is unknown instead of 0 if other writes are missing from the final state. None for stores that show neither.",
  hasWindow: true,
  needsHistory: true,
  scope: "clients",
  compute(view) {
    const whole = { ...view, ...view.whole };
    const called = storesOfClients(view);
    const unlogged = findUnlogged(whole, called);
    const reached = reachedStores(view);
    const stamped = reached.filter(keepsLatestWrite);
    if (unlogged === undefined && stamped.length === 0) return null;
    const found = new Set([
      ...findUndelivered(whole, reached),
      ...(unlogged ?? []),
      ...(stamped.length === 0 ? [] : [...findUnstamped(whole, stamped), ...findLosers(whole).certain]),
    ]);
    return view.operations.filter((operation) => found.has(operation)).length;
  },
});

export const discarded = unknownIfSkipped(missingUpdates);

/** Without a log, an update that was dropped on its way to the store cannot be found. */
function whyIncomplete(view: RunView): string | undefined {
  const stores = reachedStores(view);
  const hasDrops = discardsOf(view).some((one) => one.discarded + one.unflushed > 0);
  return (
    describeDownStore(stores) ??
    describeSplitBrain(stores, view.cluster) ??
    (hasDrops ? describeUnloggedStore(stores) : undefined) ??
    describeDoubtfulWrite(view, stores.filter(keepsLatestWrite))
  );
}

function keepsLatestWrite({ program, spec }: Node): boolean {
  return program.keepsLatestWrite?.(spec.options) === true;
}

/** Explains why one of the view's writes may have been discarded by a store that keeps the latest write; undefined if none. */
function describeDoubtfulWrite(view: RunView, replicas: readonly Node[]): string | undefined {
  if (replicas.length === 0) return undefined;
  const whole = { ...view, ...view.whole };
  const own = new Set(view.operations);
  const { certain, doubtful } = findMissingWrites(whole, replicas);
  if (certain.some((one) => own.has(one)))
    return "writes are missing from the final state (see `lost-updates`), but the store has no log that shows whether it dropped or overwrote them";
  if (doubtful.some((one) => own.has(one))) return STOPPED_REPLICA;
  const write = Array.from(findLosers(whole).doubtful).find((one) => own.has(one));
  return (
    write &&
    `the store executed a write of ${write.key} several times; it lost to an earlier write at least once, but may also have taken effect`
  );
}

/** Returns the replicas that store the data of the view's clients. */
function storesOfClients({ cluster, clients }: RunView): readonly Node[] {
  if (clients === undefined) return calledReplicas(cluster);
  const fronts = new Set(Array.from(clients, (id) => cluster.nodes[id]!.spec.calls));
  return [...new Set(Array.from(fronts).flatMap((front) => dataOf(front, cluster)))];
}

/** Returns the replicas of {@link storesOfClients} and of the stores that they publish to. */
function reachedStores(view: RunView): Node[] {
  const called = storesOfClients(view);
  return [...called, ...publishedTo(called, view.cluster).flat()];
}

/** Finds the acknowledged updates that each of several stores has lost, as in a dual write. Another store's log does not make up for them. */
function findUndelivered({ cluster, notes, operations }: RunView, stores: readonly Node[]): Operation[] {
  const systems = new Set(stores.map(({ spec }) => spec.group));
  if (systems.size < 2) return [];
  return deliveriesOf(cluster, notes, operations)
    .filter(({ system }) => systems.has(system))
    .flatMap(({ lost }) => lost.filter(({ type }) => type === "ok"));
}

/** Finds acknowledged updates that are neither in their store's log nor pending. Returns undefined if no running store has a log. */
function findUnlogged(
  { cluster, notes, operations }: RunView,
  called: readonly Node[],
): Operation[] | undefined {
  if (!called.some(({ program }) => program.commands !== undefined)) return undefined;
  const restarted = cluster.withAllRestarted();
  const logs = new Map<string | undefined, AppliedUpdates>();
  for (const store of new Set(called.map(({ spec }) => spec.group))) {
    const members = called.filter(({ spec }) => spec.group === store);
    const applied = appliedUpdates(members, notes, restarted);
    if (applied !== undefined) logs.set(store, applied);
  }
  if (logs.size === 0) return undefined;
  const fronts = new Set(frontsIn(cluster));
  for (const front of fronts)
    if (!dataOf(front, cluster).every(({ spec }) => logs.has(spec.group))) fronts.delete(front);
  const pending = pendingUpdates(restarted, operations);
  const isStoredOrPending = (operationId: number): boolean =>
    Array.from(logs).some(([store, log]) => log.has(operationId) || pending.get(store)?.has(operationId));
  const coalesced = coalescedUpdates(cluster, notes, operations, new Set(logs.keys()), isStoredOrPending);
  const frontOf = frontsOf(cluster);
  return operations
    .filter((one) => isUpdate(one) && one.type === "ok" && fronts.has(frontOf(one)))
    .filter(({ index }) => !isStoredOrPending(index) && !coalesced.has(index));
}

/** Finds the acknowledged updates that must reach a store that keeps the latest write, but have not and no longer can. */
function findUnstamped({ cluster, notes, operations }: RunView, replicas: readonly Node[]): Operation[] {
  if (cluster.nodes.every(({ program }) => program.owes === undefined)) return [];
  const pending = pendingUpdates(cluster.withAllRestarted(), operations);
  const versions = groupBy(
    notes.filter(({ kind }) => kind === "version"),
    ({ node }) => cluster.nodes[node]!.spec.group,
  );
  const frontOf = frontsOf(cluster);
  return Array.from(groupBy(replicas, ({ spec }) => spec.group)).flatMap(([store, [first]]) => {
    const fronts = new Set(
      frontsIn(cluster).filter((front) => reachedByEveryWrite(front, cluster).has(first!)),
    );
    const stamped = new Set(versions.get(store)?.map(({ value }) => value));
    const isStoredOrPending = (id: number): boolean =>
      stamped.has(id) || pending.get(store)?.has(id) === true;
    const coalesced = coalescedUpdates(cluster, notes, operations, new Set([store]), isStoredOrPending);
    return operations
      .filter((one) => isUpdate(one) && one.type === "ok" && fronts.has(frontOf(one)))
      .filter(({ index }) => !isStoredOrPending(index) && !coalesced.has(index));
  });
}

/**
 * Finds writes that were dropped in favor of a write that had been acknowledged before they were invoked. A write is `doubtful` if
 * the same store gave it several timestamps, because it may have won with another one. A write that may still be redelivered is left out.
 */
function findLosers({
  cluster,
  notes,
  operations,
}: RunView): Record<"certain" | "doubtful", ReadonlySet<Operation>> {
  const [certain, doubtful] = [new Set<Operation>(), new Set<Operation>()];
  const discards = notes.filter(
    ({ discard, node }) => discard !== undefined && keepsLatestWrite(cluster.nodes[node]!),
  );
  if (discards.length === 0) return { certain, doubtful };
  const versions = groupBy(
    notes.filter(({ kind }) => kind === "version"),
    ({ value }) => value,
  );
  const storeOf = ({ node }: Note): string | undefined => cluster.nodes[node]!.spec.group;
  let pending: ReturnType<typeof pendingUpdates> | undefined;
  for (const note of discards) {
    const [dropped, kept] = [
      operations[note.discard!.dropped.operationId!],
      operations[note.discard!.kept.operationId!],
    ];
    if (dropped?.type !== "ok" || kept === undefined || acknowledgedAt(kept) > dropped.invokeEntry) continue;
    pending ??= pendingUpdates(cluster.withAllRestarted(), operations);
    if (pending.get(storeOf(note))?.has(dropped.index)) continue;
    const own = versions.get(dropped.index)?.filter((version) => storeOf(version) === storeOf(note)) ?? [];
    (own.length > 1 ? doubtful : certain).add(dropped);
  }
  return { certain, doubtful };
}
