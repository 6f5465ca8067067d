import { counted, formatInstant, formatList, groupBy, isLeadingRole, valuesOf } from "../base/index.ts";
import {
  describeOperation,
  type ClientRequest,
  type Cluster,
  type Node,
  type Note,
  type Program,
} from "../cluster/index.ts";
import type { Operation } from "../history/index.ts";
import { createSessionStore, executeOnce } from "../protocols/index.ts";
import { DELIVERY_CHECKS } from "./delivery-checks.ts";
import { scheduledFaults } from "./metrics/disturbances.ts";
import { describeDownStore, describeUnloggedStore } from "./metrics/down-stores.ts";
import { findLatestLeader } from "./metrics/role-history.ts";
import { acknowledgedAt, coalescedUpdates, pendingUpdates, type UpdateKeys } from "./pending-updates.ts";
import type { Verdict } from "./scenario.ts";
import { frontsOf } from "./store-histories.ts";
import { allDataBehind, frontsIn, reachedByEveryWrite, writtenStores } from "./stores.ts";

const ANOMALIES = ["lost", "doubled", "reordered"] as const;

export type Anomaly = (typeof ANOMALIES)[number];

/** The outcome of the clients' updates in one store. */
export interface Delivery {
  readonly system: string;
  /** False if every client's updates can bypass this store by design (`only: reads` or `share`), so that none counts as lost. */
  readonly isRequired: boolean;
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

/** The entries of a store's log, by `operationId`, in log order. */
export type AppliedUpdates = ReadonlyMap<number | undefined, readonly LogEntry[]>;

interface LogEntry {
  readonly position: number;
  /** False for a read, and for a compare-and-set that found another value: it reached the store, but changed nothing. */
  readonly hasEffect: boolean;
  /** True if no replica knows that it is committed. */
  readonly isUncommitted?: boolean;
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
  const restarted = cluster.withAllRestarted();
  const stores = new Map<Node, { fronts: Set<string | undefined>; applied: AppliedUpdates | undefined }>();
  for (const front of frontsIn(cluster))
    for (const members of allDataBehind(front, cluster)) {
      const first = members[0]!;
      if (!stores.has(first))
        stores.set(first, { fronts: new Set(), applied: appliedUpdates(members, notes, restarted) });
      stores.get(first)!.fronts.add(front);
    }
  if (stores.size === 0) return [];
  const frontOf = frontsOf(cluster);
  const pendingByStore = pendingUpdates(restarted, operations);
  const skippedCalls = groupBy(
    notes.filter(({ kind }) => kind === "skipped-call"),
    ({ text }) => text,
  );
  return Array.from(stores).flatMap(([store, { fronts: own, applied }]) => {
    if (applied === undefined) return [];
    const { spec, program } = store;
    const required = Array.from(own).filter((front) => reachedByEveryWrite(front, cluster).has(store));
    const updates = operations.filter((one) => isUpdate(one) && own.has(frontOf(one)));
    const pending = pendingByStore.get(spec.group) ?? new Map<number, string>();
    const related = Array.from(stores).filter(
      ([, other]) => other.applied !== undefined && Array.from(other.fronts).some((front) => own.has(front)),
    );
    const evidence = {
      applied,
      pending,
      skipped: new Set(
        Array.from(skippedCalls)
          .filter(([callee]) => writtenStores(callee, cluster).includes(spec.group))
          .flatMap(([, skips]) => skips.map(({ value }) => value)),
      ),
      isDue: (update: Operation) => required.includes(frontOf(update)),
      coalesced: coalescedUpdates(
        cluster,
        notes,
        operations,
        new Set([spec.group]),
        (id) => pending.has(id) || applied.has(id),
      ),
      related: related.map(([, other]) => other.applied!),
    };
    const logged = classify(updates, evidence);
    const anomalies = ANOMALIES.filter((kind) => logged[kind].length > 0);
    const { lacksAcknowledged, ...committed } =
      anomalies.length === 0
        ? logged
        : classify(updates, {
            ...evidence,
            applied: markUncommitted(applied, spec.group, cluster),
            related: related.map(([node, other]) =>
              markUncommitted(other.applied!, node.spec.group, cluster),
            ),
          });
    return [
      {
        system: spec.group ?? program.name,
        isRequired: updates.length === 0 ? required.length > 0 : updates.some(evidence.isDue),
        ...committed,
        uncommitted: anomalies.filter((kind) => committed[kind].length === 0),
        mayHaveRolledBack:
          (lacksAcknowledged || logged.lost.length > 0) && hadCrashOrFailover(spec.group, cluster, notes),
      },
    ];
  });
}

/** Marks the entries of a store's log that no replica knows to be committed. */
function markUncommitted(log: AppliedUpdates, store: string | undefined, { nodes }: Cluster): AppliedUpdates {
  const length = nodes
    .filter(({ isReplica, spec, state }) => isReplica && spec.group === store && state !== undefined)
    .reduce((max, { program, state }) => Math.max(max, program.committedCommands?.(state) ?? Infinity), 0);
  return new Map(
    Array.from(log, ([operationId, entries]) => [
      operationId,
      entries.map((entry) =>
        entry.position < length ? entry : { ...entry, hasEffect: false, isUncommitted: true },
      ),
    ]),
  );
}

function isCrash({ kind, text }: Note): boolean {
  return kind === "status" && text === "down";
}

function hadCrashOrFailover(store: string | undefined, { nodes }: Cluster, notes: readonly Note[]): boolean {
  const own = notes.filter(({ node }) => nodes[node]?.isReplica && nodes[node].spec.group === store);
  const leaders = own.filter(({ kind, text }) => kind === "role" && isLeadingRole(text));
  return own.some(isCrash) || leaders.some(({ node }) => node !== leaders[0]!.node);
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
 * Explains why {@link deliveriesOf} leaves out a store that the clients can reach; undefined if it covers all.
 *
 * @param systems - Limits the question to these stores.
 */
export function whyUninspected(
  cluster: Cluster,
  systems?: ReadonlySet<string | undefined>,
): string | undefined {
  const replicas = frontsIn(cluster)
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

export function isUpdate({ f, key }: Operation): boolean {
  return f !== "read" && key !== undefined;
}

/**
 * Returns the executed entries of a store's latest log (see {@link findFinalLog}).
 * Returns undefined if the store has no log, no running node or conflicting logs.
 */
export function appliedUpdates(
  members: readonly Node[],
  notes: readonly Note[],
  restarted: Cluster,
): AppliedUpdates | undefined {
  const { log, hasRival } = members.some(({ status }) => status === "up")
    ? findFinalLog(members, notes, restarted)
    : {};
  if (log === undefined || hasRival) return undefined;
  return groupBy(executedEntries(log, members[0]!.program), ({ command }) => command.operationId);
}

/** Replays a log, and returns its entries except the retries and stale requests that the store's session table skips. */
export function executedEntries(
  log: Log,
  { ignoresSessions }: Program,
): (LogEntry & { readonly command: ClientRequest })[] {
  const machine = createSessionStore();
  return log.flatMap((command, position) => {
    if (command === null) return [];
    if (ignoresSessions) machine.sessions.delete(command.session);
    const previous = machine.sessions.get(command.session);
    const answer = executeOnce(machine, command);
    if (answer === undefined || answer === previous) return [];
    return { command, position, hasEffect: command.f !== "read" && answer.outcome === "ok" };
  });
}

/**
 * Returns the log of the latest leader. If that node no longer leads, returns the log that has the longest prefix in common with its own,
 * and of several the longest. Paused nodes and the disks of crashed nodes count.
 *
 * `hasRival` is true if another replica may have committed entries that this log lacks, so that either log may prevail.
 */
function findFinalLog(
  members: readonly Node[],
  notes: readonly Note[],
  restarted: Cluster,
): { readonly log?: Log; readonly hasRival?: boolean } {
  const leader = findLatestLeader(members, notes);
  const logs = members.flatMap((node) => {
    const log = node.program.commands?.(restarted.nodes[node.id]!.state);
    return log === undefined ? [] : { node, log };
  });
  const reference = logs.find(({ node }) => node.id === leader?.node)?.log;
  const log = leader?.isRunning
    ? reference
    : logs
        .map((one) => ({ ...one, common: commonLength(one.log, reference ?? []) }))
        .sort((a, b) => b.common - a.common || b.log.length - a.log.length)[0]?.log;
  if (log === undefined) return {};
  const diverged = logs
    .map((one) => ({ ...one, common: commonLength(one.log, log) }))
    .filter((one) => one.log.length > one.common);
  const alive = diverged.filter(({ node }) => node.status !== "down");
  // A replica that has crashed no longer knows how much of its log was committed, and the others may never have learned it.
  const mayBeCommitted = diverged.some(({ node }) =>
    notes.some((note) => note.node === node.id && isCrash(note)),
  );
  const hasRival = mayBeCommitted
    ? alive.length > 0 ||
      leader?.supersedesStopped !== true ||
      diverged.some(({ node }) => mayRestart(node, restarted))
    : alive.some(
        ({ node: { program, state }, common }) => (program.committedCommands?.(state) ?? Infinity) > common,
      );
  return { log, hasRival };
}

/** Whether a crashed node may restart after the end of the run. Without fencing, it can then take over again. */
function mayRestart({ outages }: Node, cluster: Cluster): boolean {
  return scheduledFaults(cluster).some(
    ({ id, fault }) => fault?.do === "restart" || outages.some((outage) => outage.id === id),
  );
}

/** Explains that a store has two conflicting logs at the end of the run; undefined if none among `replicas` does. */
export function describeSplitBrain(replicas: readonly Node[], cluster: Cluster): string | undefined {
  const notes = valuesOf(cluster.notes);
  let restarted: Cluster | undefined;
  const split = Array.from(groupBy(replicas, ({ spec }) => spec.group)).find(
    ([store, members]) =>
      hadCrashOrFailover(store, cluster, notes) &&
      findFinalLog(members, notes, (restarted ??= cluster.withAllRestarted())).hasRival,
  );
  if (split === undefined) return undefined;
  const store = split[0] === undefined ? "the store" : `"${split[0]}"`;
  return `replicas of ${store} have conflicting logs, and either log may prevail. End the faults before the run ends`;
}

function commonLength(a: Log, b: Log): number {
  const end = a.findIndex(
    (command, at) => at >= b.length || command?.session !== b[at]?.session || command?.id !== b[at]?.id,
  );
  return end < 0 ? a.length : end;
}

type Log = readonly (ClientRequest | null)[];

interface Evidence {
  readonly applied: AppliedUpdates;
  readonly pending: UpdateKeys;
  readonly coalesced: ReadonlyMap<number, number>;
  /** The IDs of the compare-and-sets that a service did not forward to this store, because they had failed in an earlier call. */
  readonly skipped: ReadonlySet<number>;
  /** Whether an update must be passed on to this store. */
  readonly isDue: (update: Operation) => boolean;
  /** The logs of all stores that receive updates from the same clients. */
  readonly related: readonly AppliedUpdates[];
}

function classify(
  updates: readonly Operation[],
  { applied, pending, coalesced, skipped, related, isDue }: Evidence,
): Pick<Delivery, Anomaly | "open"> & { readonly lacksAcknowledged: boolean } {
  const unlogged = updates.filter(({ index }) => !applied.has(index));
  const hasEffectAnywhere = (id: number): boolean =>
    related.some((log) => log.get(id)?.some(({ hasEffect }) => hasEffect));
  const effectsOf = ({ index }: Operation): LogEntry[] =>
    applied.get(index)?.filter(({ hasEffect }) => hasEffect) ?? [];
  const isMismatch = ({ hasEffect, isUncommitted }: LogEntry): boolean => !hasEffect && !isUncommitted;
  // A compare-and-set that failed here, or in a call on the way here, is missing only if it succeeded somewhere.
  const missing = updates
    .filter(
      ({ index }) =>
        (applied.get(index) ?? []).every(isMismatch) && !pending.has(index) && !coalesced.has(index),
    )
    .filter(
      ({ index, type }) =>
        hasEffectAnywhere(index) || (type === "ok" && !applied.has(index) && !skipped.has(index)),
    );
  const replaced = groupBy(unlogged, ({ index }) => coalesced.get(index));
  return {
    lost: missing.filter(isDue),
    lacksAcknowledged: missing.some(({ type }) => type === "ok"),
    open: unlogged.filter(({ index }) => pending.has(index)),
    doubled: updates.filter((update) => effectsOf(update).length > 1),
    reordered: findReordered(
      updates
        .flatMap((update) =>
          effectsOf(update)
            .slice(0, 1)
            .map(({ position }) => ({ update, position })),
        )
        .sort((one, other) => one.position - other.position)
        .map(({ update }) => update),
      replaced,
    ),
  };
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
): { readonly verdict: Verdict; readonly why: string; readonly witness?: readonly number[] } {
  const { breaks, words } = DELIVERY_CHECKS[name]!;
  if (all.length === 0)
    return { verdict: "unknown", why: down ?? "no system that is up has a log of what took effect" };
  const deliveries = all.filter(({ isRequired }) => isRequired || breaks !== "lost");
  if (deliveries.length === 0)
    return {
      verdict: "unknown",
      why: down ?? "no store with a log must receive every update, because of `only: reads` or `share`",
    };
  const broken = deliveries.find((delivery) => delivery[breaks].length > 0);
  const doubt = down ?? whyUndercounted(deliveries, breaks);
  if (broken === undefined && doubt !== undefined) return { verdict: "unknown", why: doubt };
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
