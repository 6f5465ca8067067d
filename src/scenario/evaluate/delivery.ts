import { counted, formatInstant, formatList, groupBy } from "../../base/index.ts";
import { describeOperation, type Cluster, type Note } from "../../runtime/index.ts";
import type { Operation } from "../../history/index.ts";
import { DELIVERY_CHECKS } from "./delivery-checks.ts";
import { describeDownStore, describeUnloggedStore } from "../metrics/stores/down-stores.ts";
import { findMissing, isCommitted, traceUpdates, type StoreTrace } from "./missing-updates.ts";
import { acknowledgedAt } from "./pending-updates.ts";
import type { CheckVerdict } from "../scenario.ts";
import { updatedFronts } from "./store-histories.ts";
import { describeSplitBrain, hadCrashOrFailover, type Receipt } from "./store-logs.ts";
import { allDataBehind, frontsIn } from "../topology/stores.ts";

const ANOMALIES = ["lost", "doubled", "reordered"] as const;

export type Anomaly = (typeof ANOMALIES)[number];

/** The outcome of the clients' updates in one store. */
export interface Delivery {
  readonly system: string;
  /** False if every client's updates can bypass this store by design (`only: reads` or `share`), so that none counts as lost. */
  readonly isRequired: boolean;
  /** False if no update for this store was acknowledged or reached a store, so that there is nothing to check. */
  readonly hasUpdates: boolean;
  /** Acknowledged, or applied in another store, but neither applied here nor still pending. */
  readonly lost: readonly Operation[];
  /** Applied more than once. */
  readonly doubled: readonly Operation[];
  /** Applied after an update of the same key that was invoked after they had been acknowledged. */
  readonly reordered: readonly Operation[];
  /** Not applied yet, but in flight, queued (including dead letters) or on the disk of a crashed node. */
  readonly open: readonly Operation[];
  /** The anomalies that follow only from the uncommitted end of a log. It may yet be discarded, or have been committed before a crash. */
  readonly uncommitted: readonly Anomaly[];
  /** Whether the store may have applied updates that it now lacks, any number of times, and then lost them in a crash or failover. */
  readonly mayHaveRolledBack: boolean;
}

/**
 * Returns one result for each store with a log that the clients' updates can reach. Stores without a running node are left out.
 *
 * @param operations - All operations, with the key names of `withKeyNames`.
 */
export function deliveriesOf(
  cluster: Cluster,
  notes: readonly Note[],
  operations: readonly Operation[],
): readonly Delivery[] {
  return traceUpdates(cluster, notes, operations).map((trace) => {
    const { store, updates, pending, received, related, isDue } = trace;
    const committed = findAnomalies(trace, isCommitted);
    const logged = findAnomalies(trace, () => true);
    const lacksUpdates = logged.lost.length > 0 || findMissing(trace).some(({ type }) => type === "ok");
    return {
      system: store.spec.group ?? store.program.name,
      isRequired: updates.length === 0 ? trace.isRequired : updates.some(isDue),
      hasUpdates: updates.some(({ index, type }) => type === "ok" || related.some((one) => one.has(index))),
      ...committed,
      open: updates.filter(({ index }) => !received.has(index) && pending.has(index)),
      uncommitted: ANOMALIES.filter((kind) => logged[kind].length > 0 && committed[kind].length === 0),
      mayHaveRolledBack: lacksUpdates && hadCrashOrFailover(store.spec.group, cluster, notes),
    };
  });
}

/** Finds the anomalies of one store, assuming that only the log entries that satisfy `isFinal` are final. */
function findAnomalies(trace: StoreTrace, isFinal: (entry: Receipt) => boolean): Pick<Delivery, Anomaly> {
  const { updates, received, coalesced, isDue } = trace;
  const applied = updates
    .map((update) => ({
      update,
      effects: received.get(update.index)?.filter((entry) => entry.hasEffect && isFinal(entry)) ?? [],
    }))
    .filter(({ effects }) => effects.length > 0);
  return {
    lost: findMissing(trace, isFinal).filter(isDue),
    doubled: applied.filter(({ effects }) => effects.length > 1).map(({ update }) => update),
    reordered: findReordered(
      applied.sort((a, b) => a.effects[0]!.position - b.effects[0]!.position).map(({ update }) => update),
      groupBy(
        updates.filter(({ index }) => !received.has(index)),
        ({ index }) => coalesced.get(index),
      ),
    ),
  };
}

/** Explains why the stores may have more anomalies of a kind than their committed logs show; undefined if they cannot. */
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
 * Explains why {@link deliveriesOf} leaves out a store that the clients' updates can reach; undefined if it covers all.
 *
 * @param systems - Limits the question to these stores.
 */
export function whyUninspected(
  cluster: Cluster,
  systems?: ReadonlySet<string | undefined>,
): string | undefined {
  const replicas = (systems === undefined ? updatedFronts(cluster) : frontsIn(cluster))
    .flatMap((front) => allDataBehind(front, cluster).flat())
    .filter(({ spec }) => systems?.has(spec.group) !== false);
  return (
    describeUnloggedStore(replicas) ?? describeDownStore(replicas) ?? describeSplitBrain(replicas, cluster)
  );
}

/** An update that is younger than this at the end of a run is in transit, not stuck, µs. */
export const MAX_TRANSIT_US = 1_000_000;

/** Returns the most updates that one store has yet to apply at `endUs`; 0 if all the acknowledged ones among them are recent. */
export function countUndelivered(deliveries: readonly Delivery[], endUs: number): number {
  const isStuck = ({ type, completeUs }: Operation): boolean =>
    type === "ok" && endUs - completeUs! > MAX_TRANSIT_US;
  return Math.max(0, ...deliveries.map(({ open }) => (open.some(isStuck) ? open.length : 0)));
}

/**
 * Given updates in the order of their first effect, returns those that follow an update that started after their acknowledgment.
 *
 * @param replaced - By operation ID, the coalesced writes that take effect together with an update.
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

function waitingWords(deliveries: readonly Delivery[]): string {
  const open = Math.max(...deliveries.map((delivery) => delivery.open.length));
  return open === 0 ? "" : `; ${counted(open, "update")} not delivered yet`;
}

/** The verdict of one of these checks, with the first update that breaks it. `down` describes a store that cannot be inspected. */
export function judgeDelivery(
  name: string,
  all: readonly Delivery[],
  down?: string,
): { readonly verdict: CheckVerdict; readonly why: string; readonly witness?: readonly number[] } {
  const { breaks, words } = DELIVERY_CHECKS[name]!;
  if (all.length === 0)
    return { verdict: "unknown", why: down ?? "no system that is up has a log of what took effect" };
  const deliveries = all.filter(({ isRequired }) => isRequired || breaks !== "lost");
  if (deliveries.length === 0)
    return {
      verdict: "unknown",
      why: down ?? "no store with a log must receive every update, because of `only: reads` or `probability`",
    };
  const broken = deliveries.find((delivery) => delivery[breaks].length > 0);
  const doubt = down ?? whyUndercounted(deliveries, breaks);
  if (broken === undefined && doubt !== undefined) return { verdict: "unknown", why: doubt };
  if (!deliveries.some(({ hasUpdates }) => hasUpdates))
    return { verdict: "inapplicable", why: "no update was acknowledged or applied" };
  if (broken === undefined)
    return {
      verdict: "valid",
      why: `it holds for ${formatList(deliveries.map(({ system }) => system))}${waitingWords(deliveries)}`,
    };
  const offenders = broken[breaks];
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
    why: `${list} ${words} ${broken.system}`,
    witness: [first!.invokeEntry, first!.completeEntry].filter((entry) => entry >= 0),
  };
}
