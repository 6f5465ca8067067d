/** The recovery point and recovery time of a restore or failover, and the time to erase a record. */
import { isExclusiveLeadingRole, valueAt, valuesOf } from "../../../base/index.ts";
import type { Operation } from "../../../history/index.ts";
import type { Node, NodeId } from "../../../runtime/index.ts";
import { isUpdate, pendingUpdates } from "../../evaluate/missing-updates.ts";
import { rightCensored, type Metric, type RunView } from "../metric.ts";
import { createControl } from "../recovery/control-run.ts";
import { runExtra } from "../recovery/extra-run.ts";
import { discardedWritesMetric, findDiscardedWrites } from "./discarded-writes.ts";
import { roleChanges } from "./role-history.ts";

/** The loss of a store's primary. Times are in microseconds. */
interface Disaster {
  /** When the primary stopped serving. Undefined if it was still running when it was replaced. */
  readonly stoppedUs: number | undefined;
  /** When a primary with a higher term took over. Infinity if none has. */
  readonly replacedUs: number;
  /** Whether the primary was down when a restore began, and took its role back before the restore ended. */
  readonly hasReturned: boolean;
}

const NO_DISASTER = "no store lost its primary to a restore or failover";

/** Returns the disasters of all stores. A primary that only restarts is not one. */
function disastersOf(view: RunView): Disaster[] {
  const { cluster, notes } = view.whole ?? view;
  const changes = roleChanges(notes).filter(({ node }) => cluster.nodes[node]?.program.store !== undefined);
  const disasters: Disaster[] = [];
  const probes = probesOf(view);
  const restoresUs = notes.filter(({ kind }) => kind === "restore").map(({ timeUs }) => timeUs);
  for (const own of Map.groupBy(changes, ({ node }) => cluster.nodes[node]!.spec.group).values()) {
    let primary: { node: NodeId; term: number; stoppedUs?: number } | undefined;
    const stopsUs: number[] = [];
    let hasReturned = false;
    const add = (stoppedUs: number | undefined, replacedUs: number): void => {
      const sinceUs = disasters.findLast((one) => one.replacedUs < replacedUs)?.replacedUs ?? 0;
      disasters.push({
        stoppedUs: stoppedUs && startOfOutage(probes, stopsUs, sinceUs, stoppedUs),
        replacedUs,
        hasReturned,
      });
      hasReturned = false;
    };
    for (const { node, role, term, isUp, timeUs } of own) {
      const leads = isUp && isExclusiveLeadingRole(role);
      if (leads && primary !== undefined && term > primary.term) add(primary.stoppedUs, timeUs);
      if (leads && node === primary?.node && term === primary.term)
        hasReturned ||= restoresUs.some((us) => us >= (primary!.stoppedUs ?? Infinity) && us <= timeUs);
      if (leads && (primary === undefined || term > primary.term || node === primary.node))
        primary = { node, term };
      else if (!leads && node === primary?.node) stopsUs.push((primary.stoppedUs ??= timeUs));
    }
    if (primary?.stoppedUs !== undefined) add(primary.stoppedUs, Infinity);
  }
  return disasters.sort((a, b) => a.replacedUs - b.replacedUs || 0);
}

/** A request that waits this long without a response is part of an outage, µs. */
const STALLED_US = 1_000_000;

/**
 * Returns the start of the outage in which a primary stopped for the last time, at `stoppedUs`. It is earlier if requests
 * had already stopped succeeding, for example because of a stalled disk or a restart that served nothing.
 *
 * @param stopsUs - All times at which the store's primaries stopped, in order.
 * @param sinceUs - The earliest possible result.
 */
function startOfOutage(
  probes: readonly Operation[],
  stopsUs: readonly number[],
  sinceUs: number,
  stoppedUs: number,
): number {
  const servedUs = probes.reduce(
    (last, { type, invokeUs, completeUs }) =>
      type === "ok" && invokeUs! <= stoppedUs ? Math.max(last, completeUs!) : last,
    sinceUs,
  );
  const failed = probes.find(
    ({ type, invokeUs, completeUs = Infinity }) =>
      type !== "ok" && invokeUs! >= servedUs && Math.min(completeUs, invokeUs! + STALLED_US) < stoppedUs,
  );
  return failed === undefined
    ? stoppedUs
    : Math.min(failed.invokeUs!, stopsUs.find((us) => us >= servedUs) ?? stoppedUs);
}

/** Returns the times at which a node crashed whose disk can lose acknowledged writes. */
function lossyCrashesOf(view: RunView): number[] {
  const { cluster, notes } = view.whole ?? view;
  const hasFault = cluster.spec.faults.some(({ fault }) => fault.do === "disk-lose-writes");
  return notes.flatMap(({ kind, text, node, timeUs }) => {
    if (kind !== "status" || text !== "down") return [];
    const { program, spec } = cluster.nodes[node]!;
    const isLazy = (spec.disk ?? cluster.spec.disk).flushIntervalUs !== undefined;
    return program.store !== undefined && (hasFault || isLazy) ? timeUs : [];
  });
}

/** A disaster, and the times at which the updates that it lost were acknowledged, in ascending order. */
type Loss = readonly [Disaster, readonly number[]];

function lossesOf(view: RunView): Loss[] {
  const disasters = disastersOf(view);
  const byDisaster = Map.groupBy(
    findDiscardedWrites(view),
    ({ invokeUs }) => disasters.find(({ replacedUs }) => replacedUs > invokeUs!) ?? disasters.at(-1)!,
  );
  return Array.from(byDisaster, ([disaster, lost]) => [
    disaster,
    lost.map(({ completeUs }) => completeUs!).sort((a, b) => a - b),
  ]);
}

function whyNoRpo(view: RunView): string | undefined {
  if (disastersOf(view).some(({ replacedUs }) => replacedUs === Infinity))
    return "a store has no primary at the end of the run, so it is not known what a restore or failover keeps";
  if (discardedWritesMetric.compute(view) === null)
    return discardedWritesMetric.whyUnknown?.(view) ?? discardedWritesMetric.whyNone?.(view);
  const crashesUs = lossyCrashesOf(view);
  const isAmbiguous = ([{ stoppedUs, replacedUs }, times]: Loss): boolean =>
    crashesUs.some(
      (us) =>
        (times[0]! < us && us < (stoppedUs ?? replacedUs)) ||
        (replacedUs < times.at(-1)! && times.at(-1)! < us),
    );
  return lossesOf(view).some(isAmbiguous)
    ? "some updates may have been lost in another crash, and not in the restore or failover"
    : undefined;
}

const rpo: Metric = {
  name: "rpo",
  unit: "ms",
  description:
    "Recovery point: the age of the oldest acknowledged update that a restore or failover lost, at the time at which the old primary stopped. 0 if none was lost. With several, the greatest.",
  hasWindow: false,
  needsHistory: true,
  whyNone: () => NO_DISASTER,
  whyUnknown: (view) => (disastersOf(view).length === 0 ? undefined : whyNoRpo(view)),
  compute(view) {
    if (disastersOf(view).length === 0 || whyNoRpo(view) !== undefined) return null;
    // A primary that is cut off can keep acknowledging updates.
    const agesUs = lossesOf(view).map(
      ([{ stoppedUs = 0 }, times]) => Math.max(stoppedUs, times.at(-1)!) - times[0]!,
    );
    return Math.max(0, ...agesUs) / 1000;
  },
};

/** Returns the operations whose success shows a recovery. A cache can serve reads throughout an outage. */
function probesOf({ operations }: RunView): readonly Operation[] {
  const updates = operations.filter(isUpdate);
  return updates.length > 0 ? updates : operations;
}

function whyNoRto(view: RunView): string | undefined {
  const [disasters, probes] = [disastersOf(view), probesOf(view)];
  if (disasters.length === 0) return NO_DISASTER;
  for (const { stoppedUs = Infinity, replacedUs, hasReturned } of disasters) {
    if (hasReturned && stoppedUs === Infinity)
      return "the old primary came back before the restore ended, so the restore did not end the outage";
    if (probes.some((one) => one.type === "ok" && one.invokeUs! > stoppedUs && one.completeUs! < replacedUs))
      return "requests succeeded while a store had no primary, for example at a queue or another shard, so they do not show when it recovered. Select clients that depend on it";
    if (replacedUs < Infinity && probes.every(({ completeUs = Infinity }) => completeUs < replacedUs))
      return `no ${probes.some(isUpdate) ? "update" : "request"} was sent after the restore or failover`;
  }
  return undefined;
}

/** Returns the start and end of the outage of each disaster. The end is Infinity if no request has succeeded since. */
function outagesOf(view: RunView): (readonly [fromUs: number, toUs: number])[] {
  if (whyNoRto(view) !== undefined) return [];
  const successes = probesOf(view).flatMap(({ type, completeUs }) => (type === "ok" ? completeUs! : []));
  return disastersOf(view).map(({ stoppedUs, replacedUs }) => [
    stoppedUs ?? successes.reduce((last, us) => (us < replacedUs ? Math.max(last, us) : last), 0),
    successes.reduce((first, us) => (us >= replacedUs ? Math.min(first, us) : first), Infinity),
  ]);
}

const rto: Metric = {
  name: "rto",
  unit: "ms",
  description:
    "Recovery time: from the moment a store's primary stops until the first update succeeds after a restore or failover, or the first read if the clients only read. With several, the greatest.",
  hasWindow: false,
  needsHistory: true,
  scope: "clients",
  compute(view) {
    const longestUs = Math.max(...outagesOf(view).map(([fromUs, toUs]) => toUs - fromUs));
    return Number.isFinite(longestUs) ? longestUs / 1000 : null;
  },
  ...rightCensored((view) => {
    const open = outagesOf(view).find(([, toUs]) => toUs === Infinity);
    return open && view.untilUs - open[0];
  }),
  whyUnknown: whyNoRto,
};

/** Each of these keys is looked up after every event. */
const MAX_ERASED_KEYS = 100;

function keyOf({ cluster }: RunView, { invokeEntry }: Operation): string {
  return valueAt(cluster.history, invokeEntry)!.key!;
}

function isDelete({ f, input }: Operation): boolean {
  return f === "write" && input === null;
}

/** Returns the time of each successful delete in the view that no later write undoes, by key. */
function deletesOf(view: RunView): Map<string, number> {
  const rewritten = new Map<string, number>();
  for (const one of (view.whole ?? view).operations)
    if (isUpdate(one) && one.type !== "fail" && !isDelete(one))
      rewritten.set(keyOf(view, one), one.invokeUs!);
  const deletes = view.operations.filter(
    (one) => isDelete(one) && one.type === "ok" && one.invokeUs! > (rewritten.get(keyOf(view, one)) ?? -1),
  );
  return new Map(deletes.toReversed().map((one) => [keyOf(view, one), one.invokeUs!]));
}

/** Returns until when a running node can produce a value for a key, in microseconds. */
function retainsUntilUs({ program, state }: Node, keys: Iterable<string>): number[] {
  const contents = program.erasure === undefined ? program.store?.contents?.(state) : undefined;
  return Array.from(
    keys,
    (key) =>
      program.erasure?.retainsUntilUs(state, key) ?? ((contents?.get(key) ?? null) === null ? 0 : Infinity),
  );
}

interface Erasure {
  /** The longest time from a delete until the last copy was gone, or until the end of the run. */
  readonly longestUs: number;
  readonly isComplete: boolean;
}

const erasures = new WeakMap<RunView, Erasure | string | undefined>();

/** Simulates the run again, and follows the copies of the deleted keys. Returns the reason if that is not possible. */
function erasureOf(view: RunView): Erasure | string | undefined {
  if (!erasures.has(view)) erasures.set(view, followCopies(view));
  return erasures.get(view);
}

function followCopies(view: RunView): Erasure | string | undefined {
  const deletes = deletesOf(view);
  if (deletes.size === 0) return undefined;
  if (deletes.size > MAX_ERASED_KEYS)
    return `it follows at most ${MAX_ERASED_KEYS} deleted keys, but there are ${deletes.size}. Select a time span or a client`;
  const { untilUs, operations } = view.whole ?? view;
  const pending = [...pendingUpdates(view.cluster.withAllRestarted(), operations).values()];
  const isOnItsWay = (one: Operation): boolean =>
    !isDelete(one) && deletes.has(keyOf(view, one)) && pending.some((held) => held.has(one.index));
  if (operations.filter(isUpdate).some(isOnItsWay))
    return "a value of a deleted key is still on its way to a store. Increase run.until";
  const cluster = createControl(view.cluster, view.cluster.spec, new Set(["status"]));
  cluster.samples.stop();
  const goneUs = Array.from(deletes.values());
  const held = new Map<NodeId, number[]>();
  const release = (node: NodeId, nowUs: number): void =>
    held.get(node)?.forEach((us, at) => (goneUs[at] = Math.max(goneUs[at]!, Math.min(us, nowUs))));
  const inspect = (node: Node): void => {
    const { id, program, state } = node;
    if (!node.isReplica || (state === undefined && (program.erasure?.isDurable ?? program.store))) return;
    release(id, cluster.nowUs);
    held.set(id, state === undefined ? [] : retainsUntilUs(node, deletes.keys()));
  };
  for (let faults = 0; cluster.kernel.queue.earliestUs() <= untilUs;) {
    const noted = cluster.notes.length;
    const stop = runExtra(
      "run that follows deleted keys",
      cluster,
      { shouldStop: view.extraRuns?.shouldStop },
      untilUs,
      cluster.events + 1,
    );
    if (stop !== undefined && !stop.isAtMaxEvents) return stop.reason;
    if (faults === cluster.conditionCount) inspect(cluster.nodes[cluster.lastNode]!);
    else cluster.nodes.forEach(inspect);
    // A fault can restart any node, which may then have lost the delete.
    for (const { kind, node } of valuesOf(cluster.notes, noted))
      if (kind === "status") inspect(cluster.nodes[node]!);
    faults = cluster.conditionCount;
  }
  for (const node of held.keys()) release(node, untilUs);
  const isComplete = [...held.values()].flat().every((us) => us <= untilUs);
  const lastWriteUs = operations.reduce(
    (last, one) =>
      isUpdate(one) && !isDelete(one) && deletes.has(keyOf(view, one))
        ? Math.max(last, one.completeUs ?? 0)
        : last,
    0,
  );
  const behind = cluster.nodes.find(
    ({ program, state }) =>
      state !== undefined && (program.erasure?.copiedUntilUs?.(state) ?? Infinity) < lastWriteUs,
  );
  if (isComplete && behind !== undefined)
    return `${behind.name} has yet to archive the log that may have a deleted value. Increase run.until`;
  return { longestUs: Math.max(...Array.from(deletes.values(), (us, at) => goneUs[at]! - us)), isComplete };
}

const timeToErase: Metric = {
  name: "time-to-erase",
  unit: "ms",
  description:
    "The longest time from a delete until no store, cache, backup or log archive has a value for the key. Keys that are written again are left out. Copies in queues, streams, a store's own log and the caches of services are not counted.",
  hasWindow: true,
  needsHistory: true,
  scope: "clients",
  compute(view) {
    const erasure = erasureOf(view);
    return typeof erasure === "object" && erasure.isComplete ? erasure.longestUs / 1000 : null;
  },
  ...rightCensored((view) => {
    const erasure = erasureOf(view);
    return typeof erasure === "object" ? erasure.longestUs : undefined;
  }),
  whyUnknown(view) {
    const erasure =
      erasureOf(view) ?? "no delete succeeded whose key stayed unwritten for the rest of the run";
    return typeof erasure === "string" ? erasure : undefined;
  },
};

export const disasterMetrics: readonly Metric[] = [rpo, rto, timeToErase];
