/** The recovery point and recovery time of a restore or failover, and the time to erase a record. */
import { isExclusiveLeadingRole, valueAt } from "../../../base/index.ts";
import type { Operation } from "../../../history/index.ts";
import type { Node, NodeId } from "../../../runtime/index.ts";
import { isUpdate } from "../../evaluate/missing-updates.ts";
import { rightCensored, type Metric, type RunView } from "../metric.ts";
import { createControl } from "../recovery/control-run.ts";
import { runExtra } from "../recovery/extra-run.ts";
import { discardedWritesMetric, findDiscardedWrites } from "./discarded-writes.ts";
import { roleChanges } from "./role-history.ts";

/** The loss of a store's primary. Times are in microseconds. */
interface Disaster {
  /** When the primary stopped or lost its role. Undefined if it was still running when it was replaced. */
  readonly stoppedUs: number | undefined;
  /** When a primary with a higher term took over. Infinity if none has. */
  readonly replacedUs: number;
}

const NO_DISASTER = "no store lost its primary to a restore or failover";

/** Returns the disasters of all stores. A primary that only restarts is not one. */
function disastersOf(view: RunView): Disaster[] {
  const { cluster, notes } = view.whole ?? view;
  const changes = roleChanges(notes).filter(({ node }) => cluster.nodes[node]?.program.store !== undefined);
  const disasters: Disaster[] = [];
  for (const own of Map.groupBy(changes, ({ node }) => cluster.nodes[node]!.spec.group).values()) {
    let primary: { node: NodeId; term: number; stoppedUs?: number } | undefined;
    for (const { node, role, term, isUp, timeUs } of own) {
      const leads = isUp && isExclusiveLeadingRole(role);
      if (leads && primary !== undefined && term > primary.term)
        disasters.push({ stoppedUs: primary.stoppedUs, replacedUs: timeUs });
      if (leads && (primary === undefined || term > primary.term || node === primary.node))
        primary = { node, term };
      else if (!leads && node === primary?.node) primary.stoppedUs ??= timeUs;
    }
    if (primary?.stoppedUs !== undefined)
      disasters.push({ stoppedUs: primary.stoppedUs, replacedUs: Infinity });
  }
  return disasters.sort((a, b) => a.replacedUs - b.replacedUs || 0);
}

function whyNoRpo(view: RunView): string | undefined {
  if (disastersOf(view).some(({ replacedUs }) => replacedUs === Infinity))
    return "a store has no primary at the end of the run, so it is not known what a restore or failover keeps";
  return discardedWritesMetric.compute(view) === null
    ? (discardedWritesMetric.whyUnknown?.(view) ?? discardedWritesMetric.whyNone?.(view))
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
    const disasters = disastersOf(view);
    if (disasters.length === 0 || whyNoRpo(view) !== undefined) return null;
    const byDisaster = Map.groupBy(
      findDiscardedWrites(view),
      ({ invokeUs }) => disasters.find(({ replacedUs }) => replacedUs > invokeUs!) ?? disasters.at(-1)!,
    );
    const agesUs = Array.from(byDisaster, ([{ stoppedUs = 0 }, lost]) => {
      const times = lost.map(({ completeUs }) => completeUs!).sort((a, b) => a - b);
      // A primary that is cut off can keep acknowledging updates.
      return Math.max(stoppedUs, times.at(-1)!) - times[0]!;
    });
    return Math.max(0, ...agesUs) / 1000;
  },
};

/** Returns the start and end of the outage of each disaster. The end is Infinity if no request has succeeded since. */
function outagesOf(view: RunView): (readonly [fromUs: number, toUs: number])[] {
  // A cache can serve reads throughout an outage.
  const updates = view.operations.filter(isUpdate);
  const successes = (updates.length > 0 ? updates : view.operations).flatMap(({ type, completeUs }) =>
    type === "ok" ? completeUs! : [],
  );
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
  whyUnknown: (view) => (disastersOf(view).length === 0 ? NO_DISASTER : undefined),
};

/** Each of these keys is looked up after every event. */
const MAX_ERASED_KEYS = 100;

/** Returns the time of each successful delete in the view that no later write undoes, by key. */
function deletesOf(view: RunView): Map<string, number> {
  const keyOf = ({ invokeEntry }: Operation): string => valueAt(view.cluster.history, invokeEntry)!.key!;
  const isDelete = ({ f, input }: Operation): boolean => f === "write" && input === null;
  const rewritten = new Map<string, number>();
  for (const one of (view.whole ?? view).operations)
    if (isUpdate(one) && one.type !== "fail" && !isDelete(one)) rewritten.set(keyOf(one), one.invokeUs!);
  const deletes = view.operations.filter(
    (one) => isDelete(one) && one.type === "ok" && one.invokeUs! > (rewritten.get(keyOf(one)) ?? -1),
  );
  return new Map(deletes.toReversed().map((one) => [keyOf(one), one.invokeUs!]));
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
  const { untilUs } = view.whole ?? view;
  const cluster = createControl(view.cluster, view.cluster.spec);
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
    faults = cluster.conditionCount;
  }
  for (const node of held.keys()) release(node, untilUs);
  return {
    longestUs: Math.max(...Array.from(deletes.values(), (us, at) => goneUs[at]! - us)),
    isComplete: [...held.values()].flat().every((us) => us <= untilUs),
  };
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
    const erasure = erasureOf(view) ?? "no key was deleted for the rest of the run";
    return typeof erasure === "string" ? erasure : undefined;
  },
};

export const disasterMetrics: readonly Metric[] = [rpo, rto, timeToErase];
