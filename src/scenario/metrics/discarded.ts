import { groupBy } from "../../base/index.ts";
import type { Node, Note } from "../../cluster/index.ts";
import { valueText, type Operation, type Value } from "../../history/index.ts";
import {
  acknowledgedAt,
  appliedUpdates,
  deliveriesOf,
  describeSplitBrain,
  isUpdate,
  type AppliedUpdates,
} from "../delivery.ts";
import { coalescedUpdates, pendingUpdates } from "../pending-updates.ts";
import { publishedTo } from "../published-stores.ts";
import { frontsOf, keyNames } from "../store-histories.ts";
import { calledReplicas, dataOf, frontsIn } from "../stores.ts";
import {
  describeDownStore,
  describeUnloggedStore,
  unknownIfSkipped,
  unknownIfUninspected,
} from "./down-stores.ts";
import { discardsOf } from "./recovery-evidence.ts";
import type { RunView } from "./metric.ts";

const missingUpdates = unknownIfUninspected(whyIncomplete, {
  name: "discarded",
  unit: "",
  says:
    "Acknowledged updates that the store threw away, overwritten since or not. Stores with a log: those that are missing in the " +
    "log of the latest leader or, while there is none, in the longest log that continues it. Unknown while replicas have committed conflicting logs. Stores that keep the write with the latest timestamp: " +
    "writes that lost to one that had been acknowledged before they began, a lower bound. None for stores that show neither.",
  hasWindow: true,
  needsHistory: true,
  scope: "clients",
  compute(view) {
    const whole = { ...view, ...view.whole };
    const called = storesOfClients(view);
    const unlogged = findUnlogged(whole, called);
    const reached = reachedStores(view);
    const isStamped = reached.some(({ program, spec }) => program.keepsLatestWrite?.(spec.options));
    if (unlogged === undefined && !isStamped) return null;
    const found = new Set([
      ...findUndelivered(whole, reached),
      ...(unlogged ?? []),
      ...(isStamped ? findLosers(whole) : []),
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
    (hasDrops ? describeUnloggedStore(stores) : undefined)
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
  const coalesced = coalescedUpdates(cluster, notes, new Set(logs.keys()), isStoredOrPending);
  const frontOf = frontsOf(cluster);
  return operations
    .filter((one) => isUpdate(one) && one.type === "ok" && fronts.has(frontOf(one)))
    .filter(({ index }) => !isStoredOrPending(index) && !coalesced.has(index));
}

/** Finds writes that were dropped in favor of a write that had been acknowledged before they were invoked. */
function findLosers({ cluster, notes, operations }: RunView): Operation[] {
  const writes = groupBy(
    operations.filter(({ f, type }) => f === "write" && type !== "fail"),
    ({ key = "", input }) => writeName(key, input),
  );
  // If a value repeats, assume the least harmful case: its first write was dropped, and its last write was kept.
  const lastAcknowledged = new Map(
    Array.from(writes, ([name, same]) => [
      name,
      same.reduce((last, write) => Math.max(last, acknowledgedAt(write)), -1),
    ]),
  );
  const nameKey = keyNames(cluster);
  return notes.flatMap(({ discard, node }: Note) => {
    if (discard === undefined) return [];
    const key = nameKey(discard.key, node);
    const [dropped] = writes.get(writeName(key, discard.dropped)) ?? [];
    const keptAt = lastAcknowledged.get(writeName(key, discard.kept)) ?? Infinity;
    return dropped?.type === "ok" && keptAt < dropped.invokeEntry ? [dropped] : [];
  });
}

function writeName(key: string, value: Value): string {
  return `${key} ${valueText(value)}`;
}
