import { payloadOf, type Cluster, type Node } from "../../../runtime/index.ts";
import { toCanonicalJson, type Operation, type Value } from "../../../history/index.ts";
import { copiesOf, copiesWith, type Copy } from "../../evaluate/copies.ts";
import { isUpdate, pendingUpdates } from "../../evaluate/missing-updates.ts";
import { entrySystemLookup, keyNames } from "../../evaluate/store-histories.ts";
import { describeSplitBrain, executedEntries, logOf, replayLog } from "../../evaluate/store-logs.ts";
import {
  entrySystemsOf,
  entrySystemsReaching,
  reachedByEveryWrite,
  writtenStores,
} from "../../topology/reachability.ts";
import { calledReplicas, isResharded } from "../../topology/stores.ts";
import { describeDownStore, unknownIfSkipped, unknownIfUninspected } from "./down-stores.ts";
import type { RunView } from "../metric.ts";
import { findLatestLeader } from "./role-history.ts";

/**
 * Counts acknowledged updates that are definitely lost. The count is a lower bound: a missing update does not count if
 * another operation may have overwritten or removed it.
 */
const missingUpdates = unknownIfUninspected(whyIncomplete, {
  name: "lost-updates",
  unit: "",
  description:
    "Acknowledged updates that are certainly missing from every running replica at the end. Registers: writes that started after " +
    "the last write of each replica's final value was acknowledged. Sets: added elements that no client tried to remove. Counters: the amount " +
    "by which the highest replica is below the acknowledged total, assuming that every indeterminate subtraction took effect. " +
    "Texts: inserted characters that no deletion returned, less those that indeterminate deletions may have removed. " +
    "A subtraction or deletion that is applied twice counts as a loss. Updates that are in flight, queued, or logged but not " +
    "yet applied do not count, nor do the writes that they overwrite, or compare-and-sets that pass through a queue or stream. Unknown if a stopped replica may hold the updates, " +
    "unless the latest leader and at least half of the replicas are running and no replica that is paused or will restart has a conflicting log. None for transactions, and for " +
    "programs that do not expose their data.",
  hasWindow: false,
  needsHistory: true,
  compute(view) {
    const copies = copiesOf(view.cluster);
    const count = countLostUpdates(view, copies);
    const stale = count === null || count === 0 ? new Set() : findStaleStores(view);
    if (stale.size === 0) return count;
    return (
      countLostUpdates(
        view,
        copies.filter(({ id }) => !stale.has(view.cluster.nodes[id]!.spec.group)),
      ) ?? 0
    );
  },
});

export const lostUpdates = unknownIfSkipped(missingUpdates);

function whyIncomplete(view: RunView): string | undefined {
  const down = describeDownStore(calledReplicas(view.cluster));
  if (down !== undefined || findStaleStores(view).size === 0) return down;
  return (countLostUpdates(view, copiesOf(view.cluster)) ?? 0) === 0 ? undefined : STOPPED_REPLICA;
}

export const STOPPED_REPLICA =
  "the running replicas lack acknowledged updates, but a replica that is down or paused may hold them. End the fault before the run ends";

/**
 * Finds the acknowledged register writes that are missing from the final state of the running replicas. A write is
 * `doubtful` if a down or paused replica may hold it, and `certain` otherwise.
 *
 * @param replicas - The replicas to examine. A key is checked only if all of its copies are on these replicas.
 */
export function findMissingWrites(
  view: RunView,
  replicas: readonly Node[],
): Record<"certain" | "doubtful", Operation[]> {
  const ids = new Set(replicas.map(({ id }) => id));
  const found = { certain: [] as Operation[], doubtful: [] as Operation[] };
  let stale: ReadonlySet<string | undefined> | undefined;
  for (const { updates, copies, finalValues, pendingEntry } of finalKeys(view, copiesOf(view.cluster)) ??
    []) {
    if (rules[updates[0]!.f] !== lostWrites || !copies.every(({ id }) => ids.has(id))) continue;
    for (const write of findLostWrites(updates, finalValues, pendingEntry)) {
      const isStale = copies.some(({ id }) =>
        (stale ??= findStaleStores(view)).has(view.cluster.nodes[id]!.spec.group),
      );
      found[isStale ? "doubtful" : "certain"].push(write);
    }
  }
  return found;
}

/**
 * Returns the stores whose running replicas may be out of date, because a down or paused replica could hold newer data.
 *
 * A store's running replicas count as up to date if its stopped replicas hold no data, or if all of these hold:
 *
 * - The leader with the highest term is running.
 * - At least half of the replicas are up.
 * - The replicas' logs are consistent with each other.
 */
function findStaleStores({ cluster, notes }: RunView): ReadonlySet<string | undefined> {
  const replicas = calledReplicas(cluster).filter(({ program }) => program.store?.contents !== undefined);
  let restarted: Cluster | undefined;
  // To find out whether a stopped replica holds data, restart it in a copy of the cluster and check its log. A node
  // without persistence restarts with an empty log, so it holds nothing.
  const mayHoldData = ({ id, status }: Node): boolean =>
    status !== "up" && logOf((restarted ??= cluster.withAllRestarted()).nodes[id]!)?.length !== 0;
  const stale = Array.from(Map.groupBy(replicas, ({ spec }) => spec.group)).filter(
    ([, members]) =>
      members.some(mayHoldData) &&
      (findLatestLeader(members, notes)?.supersedesStopped !== true ||
        describeSplitBrain(members, cluster) !== undefined),
  );
  return new Set(stale.map(([store]) => store));
}

/**
 * Counts the acknowledged updates that are missing from all of the given replicas. Returns null if lost updates cannot
 * be determined, as with transactions (see `finalKeys`).
 *
 * @param copies - The final contents of each replica.
 */
function countLostUpdates(view: RunView, copies: readonly Copy[]): number | null {
  const counts = finalKeys(view, copies)?.map(({ updates, finalValues, pendingEntry }) => {
    const [first] = updates as [Operation];
    const rule = rules[first.f === "add" && view.kindOf?.(first) === "counter" ? "counter" : first.f];
    return rule?.(updates, finalValues, pendingEntry) ?? 0;
  });
  return counts?.reduce((sum, count) => sum + count, 0) ?? null;
}

/** The updates of one key, and its state at the end of the run. See {@link Rule}. */
interface FinalKey {
  readonly updates: Operation[];
  readonly copies: readonly Copy[];
  readonly finalValues: readonly ReplicaValue[];
  readonly pendingEntry: number;
}

/**
 * Collects the input for counting lost updates: for each updated key, its updates and its final value on each of the
 * given replicas.
 *
 * Returns undefined if such a count is impossible, which is the case if any of these holds:
 *
 * - There are no replicas to examine.
 * - The run has transactions.
 * - Writes can bypass these replicas by design, for example through a call with `only: reads`.
 *
 * @param copies - The final contents of each replica.
 */
function finalKeys({ cluster, operations }: RunView, copies: readonly Copy[]): FinalKey[] | undefined {
  if (copies.length === 0 || operations.some(({ f }) => f === "txn")) return undefined;
  // A write that is missing from a replica is lost only if every write is supposed to reach that replica. If that is
  // true of none of the replicas, as in a store that receives only reads, lost updates cannot be counted.
  const written = entrySystemsOf(cluster).map((entrySystem) =>
    reachedByEveryWrite(entrySystem, cluster, true),
  );
  const isWritten = ({ id }: Copy): boolean => written.some((nodes) => nodes.has(cluster.nodes[id]!));
  if (written.length > 0 && !copies.some(isWritten)) return undefined;
  const all = operations.filter((operation) => isUpdate(operation) && operation.type !== "fail");
  const pending = findPending(cluster, copies, all);
  const unapplied = findUnapplied(cluster, copies, all);
  const isOpen = ({ index }: Operation): boolean => pending.has(index) || unapplied.has(index);
  // Treat two kinds of acknowledged updates as having an unknown outcome (`info`), so that they do not count as lost:
  // - An update that the store has not applied yet.
  // - A compare-and-set that a queue or stream has acknowledged, because its comparison may still fail at the store.
  const [entrySystemOf, brokered] = [entrySystemLookup(cluster), findBrokeredEntrySystems(cluster, copies)];
  const isIndeterminate = (one: Operation): boolean =>
    isOpen(one) || (one.f === "cas" && brokered.has(entrySystemOf(one)));
  const updates = all.map((one): Operation => (isIndeterminate(one) ? { ...one, type: "info" } : one));
  const pendingUntil = new Map<string, number>();
  for (const { key = "", type, completeEntry } of all.filter(isOpen))
    pendingUntil.set(key, Math.max(type === "ok" ? completeEntry : Infinity, pendingUntil.get(key) ?? -1));
  return Array.from(Map.groupBy(updates, ({ key = "" }) => key)).flatMap(([key, group]) => {
    const own = copiesWith(copies, key);
    const finalValues = own.map(({ contents }) => payloadOf(contents.get(key)));
    // Skip a key whose replicas are all down, because its final value is unknown.
    return own.length === 0
      ? []
      : { updates: group, copies: own, finalValues, pendingEntry: pendingUntil.get(key) ?? -1 };
  });
}

/**
 * Returns the client-facing systems whose updates can pass through a queue or stream on their way to one of the
 * replicas in `copies`.
 */
function findBrokeredEntrySystems(
  cluster: Cluster,
  copies: readonly Copy[],
): ReadonlySet<string | undefined> {
  const stores = new Set(copies.map(({ id }) => cluster.nodes[id]!.spec.group));
  const brokers = new Set(
    cluster.nodes.flatMap(({ program, spec }) => (program.forwarding?.isAsync ? (spec.group ?? []) : [])),
  );
  return new Set(
    Array.from(brokers)
      .filter((broker) => writtenStores(broker, cluster).some((store) => stores.has(store)))
      .flatMap((broker) => entrySystemsReaching(broker, cluster)),
  );
}

/**
 * Returns whether `lost-updates` can count a single update as more than 1, as with a counter increment or an insertion
 * of several characters.
 */
export function hasSizedUpdates({ operations, kindOf }: RunView): boolean {
  return operations.some((one) =>
    one.f === "insert"
      ? charactersOf((one.input as readonly Value[])[1]).length > 1
      : one.f === "add" && one.input !== 1 && kindOf?.(one) === "counter",
  );
}

/**
 * Returns the IDs of the updates that may still be on their way to the replicas, for example in a queue or a
 * write-behind cache.
 */
function findPending(
  cluster: Cluster,
  copies: readonly Copy[],
  updates: readonly Operation[],
): ReadonlySet<number> {
  if (cluster.nodes.every(({ program }) => program.forwarding?.pendingWrites === undefined)) return new Set();
  const stores = new Set(copies.map(({ id }) => cluster.nodes[id]!.spec.group));
  const pending = pendingUpdates(cluster.withAllRestarted(), updates);
  return new Set(Array.from(stores).flatMap((store) => Array.from(pending.get(store)?.keys() ?? [])));
}

/**
 * Returns the IDs of the writes that a running replica has logged but not yet applied. For example, a Raft follower
 * applies an acknowledged write only after it learns from a leader that the write is committed.
 */
function findUnapplied(
  cluster: Cluster,
  copies: readonly Copy[],
  updates: readonly Operation[],
): ReadonlySet<number | undefined> {
  const nameOf = keyNames(cluster);
  const unapplied = new Set<number | undefined>();
  const laggingKeys = new Set<string | undefined>();
  for (const { id, contents } of copies) {
    const { program, state } = cluster.nodes[id]!;
    if (isResharded(cluster.nodes[id]!)) {
      // A key's writes can be in the log of another shard, so compare the result of this log with the contents.
      for (const [key, value] of replayLog(program.store?.log?.(state) ?? [], program))
        if (toCanonicalJson(value) !== toCanonicalJson(contents.get(nameOf(key, id)) ?? null))
          laggingKeys.add(nameOf(key, id));
      continue;
    }
    const applied = new Set<string>();
    for (const { command, hasEffect } of executedEntries(
      program.store?.log?.(state) ?? [],
      program,
    ).reverse()) {
      if (!hasEffect) continue;
      const { f, value } = command;
      const key = nameOf(command.key, id);
      if (toCanonicalJson(writtenBy({ f, input: value })) === toCanonicalJson(contents.get(key) ?? null))
        applied.add(key);
      if (!applied.has(key)) unapplied.add(command.operationId);
    }
  }
  for (const { key, index } of updates) if (laggingKeys.has(key)) unapplied.add(index);
  return unapplied;
}

/**
 * A function that counts the lost updates of one key.
 *
 * @param held - The key's final value at each replica.
 * @param pendingEntry - A cutoff in the operation history. An update that started before it may have been replaced by
 *   an update that is still on its way to the store, such as in a queue. The cutoff is the index at which the last
 *   in-transit update was acknowledged to its client. It is Infinity if any such update is unacknowledged, and -1 if no
 *   update is in transit.
 */
type Rule = (updates: readonly Operation[], held: readonly ReplicaValue[], pendingEntry: number) => number;

/** A replica's value for a key, or undefined if it has none. */
type ReplicaValue = Value | undefined;

/** The function that counts a key's lost updates, by the operation type of the key's first update. */
const rules: Readonly<Record<string, Rule>> = {
  write: lostWrites,
  cas: lostWrites,
  add: lostElements,
  remove: lostElements,
  counter: lostAmount,
  insert: lostCharacters,
  delete: lostCharacters,
};

function lostWrites(
  writes: readonly Operation[],
  finalValues: readonly ReplicaValue[],
  pendingEntry: number,
): number {
  return findLostWrites(writes, finalValues, pendingEntry).length;
}

/**
 * Returns the acknowledged writes that were lost. For example, if `write 1` completes, `write 2` then starts and is
 * acknowledged, and every replica ends with 1, then `write 2` is lost. In general, a write is lost if it started after
 * all writes of the replicas' final values had completed.
 *
 * Returns no writes if a final value may come from a write with an unknown outcome. That write could have taken effect
 * at any later time and overwritten the others.
 */
function findLostWrites(
  writes: readonly Operation[],
  finalValues: readonly ReplicaValue[],
  pendingEntry: number,
): Operation[] {
  const finals = new Set(finalValues.map((value) => toCanonicalJson(value ?? null)));
  const writers = writes.filter((write) => finals.has(toCanonicalJson(writtenBy(write))));
  const explained = new Set(["null", ...writers.map((write) => toCanonicalJson(writtenBy(write)))]);
  if (writers.some(({ type }) => type !== "ok") || Array.from(finals).some((final) => !explained.has(final)))
    return [];
  // A write-behind cache acknowledges writes immediately, but later sends only the latest write of each key to the store.
  // The writes that it skips are overwritten, not lost. So if a write is still buffered, only writes that started after
  // its acknowledgment (`pendingEntry`) can count as lost.
  const sinceEntry = writers.reduce((last, { completeEntry }) => Math.max(last, completeEntry), pendingEntry);
  return writes.filter(({ type, invokeEntry }) => type === "ok" && invokeEntry > sinceEntry);
}

function writtenBy({ f, input }: Pick<Operation, "f" | "input">): Value {
  return f === "cas" ? (input as readonly Value[])[1]! : input;
}

function lostElements(updates: readonly Operation[], finalValues: readonly ReplicaValue[]): number {
  const accountedFor = new Set(
    finalValues.flatMap((value) =>
      Array.isArray(value) ? (value as readonly Value[]).map(toCanonicalJson) : [],
    ),
  );
  for (const { f, input } of updates) if (f === "remove") accountedFor.add(toCanonicalJson(input));
  const added = updates
    .filter(({ f, type }) => f === "add" && type === "ok")
    .map(({ input }) => toCanonicalJson(input));
  return Array.from(new Set(added)).filter((element) => !accountedFor.has(element)).length;
}

function lostAmount(updates: readonly Operation[], finalValues: readonly ReplicaValue[]): number {
  const amounts = updates.map(({ type, input }) =>
    type === "ok" ? Number(input) : Math.min(0, Number(input)),
  );
  const minTotal = amounts.reduce((sum, amount) => sum + amount, 0);
  const highest = finalValues.reduce<number>((max, value) => Math.max(max, Number(value ?? 0)), -Infinity);
  return Math.max(0, minTotal - highest);
}

function lostCharacters(updates: readonly Operation[], finalValues: readonly ReplicaValue[]): number {
  const missing = new Map<string, number>();
  const count = (text: ReplicaValue, by: number): void => {
    for (const character of charactersOf(text)) missing.set(character, (missing.get(character) ?? 0) + by);
  };
  let doubtful = 0;
  for (const { f, type, input, output } of updates) {
    if (f === "delete" && type === "ok") count(output, -1);
    else if (f === "delete") doubtful += Number((input as readonly Value[])[1]);
    else if (type === "ok") count((input as readonly Value[])[1], 1);
  }
  let lost = 0;
  for (const [character, number] of missing)
    lost += Math.max(0, number - maxOccurrences(character, finalValues));
  return Math.max(0, lost - doubtful);
}

/**
 * Counts the occurrences of `character` in each replica's final string (`finalValues`), and returns the highest count.
 */
function maxOccurrences(character: string, finalValues: readonly ReplicaValue[]): number {
  return finalValues.reduce<number>((highest, text) => {
    const count = charactersOf(text).filter((one) => one === character).length;
    return Math.max(highest, count);
  }, 0);
}

function charactersOf(text: ReplicaValue): string[] {
  return typeof text === "string" ? Array.from(text) : [];
}
