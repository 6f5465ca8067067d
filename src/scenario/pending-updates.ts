import { addToGroup } from "../base/index.ts";
import {
  EventKind,
  kindOf,
  type ClientRequest,
  type Cluster,
  type Message,
  type Note,
  updateName,
} from "../cluster/index.ts";
import type { Operation } from "../history/index.ts";
import { frontsOf, plainKeys } from "./store-histories.ts";
import { allDataBehind, frontsIn } from "./stores.ts";

/** Number of updates by {@link updateName}. Several updates share a name if they write the same value to the same key. */
export type UpdateCounts = ReadonlyMap<string, number>;

/** The updates that need not be applied. See {@link coalescedUpdates}. */
export interface Coalesced {
  readonly counts: UpdateCounts;
  /** The names of deduplicated updates that may not be immediate repetitions: a concurrent or indeterminate update may lie in between. */
  readonly doubtful: ReadonlySet<string>;
}

/** Returns the keys that an {@link updateName} can refer to: several if it has further spaces, and none for a read. */
export function updatedKeys(name: string): string[] {
  const [f, ...words] = name.split(" ");
  return f === "read" ? [] : words.slice(1).map((_, index) => words.slice(0, index + 1).join(" "));
}

/** Returns a function that gives the {@link updateName} of a client's operation. */
export function operationNames(cluster: Cluster): (operation: Operation) => string {
  const plainKey = plainKeys(cluster);
  return ({ f, key = "", input }) => updateName({ f, key: plainKey(key), value: input });
}

function increment(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

/** Visits the messages that will arrive at a node, or have arrived and wait for it to handle them. */
export function forEachMessageInFlight(
  { kernel: { queue }, nodes }: Cluster,
  visit: (to: number, message: Message) => void,
): void {
  const visitEvent = (node: number, kind: number, payload: unknown): void => {
    if (kindOf(kind) === EventKind.deliver) visit(node, payload as Message);
  };
  queue.forEachWaiting((slot) => visitEvent(queue.node[slot]!, queue.kind[slot]!, queue.payload[slot]));
  for (const { id, backlog } of nodes) for (const { kind, payload } of backlog) visitEvent(id, kind, payload);
}

/**
 * Counts the updates that may still reach each store, by the store's name: those that a client, a message in flight or a component
 * in front of the store still holds. They are censored, not lost. An update that is held in several places counts several times, so
 * the counts are upper bounds.
 *
 * @param cluster - The result of `Cluster.withAllRestarted`, so that the disks of crashed nodes are included.
 * @param operations - All operations, with the key names of `withKeyNames`.
 */
export function pendingUpdates(
  cluster: Cluster,
  operations: readonly Operation[],
): ReadonlyMap<string | undefined, UpdateCounts> {
  const byHolder = new Map<string | undefined, Map<string, number>>();
  const add = (system: string | undefined, name: string): void => {
    if (!byHolder.has(system)) byHolder.set(system, new Map());
    increment(byHolder.get(system)!, name);
  };
  forEachMessageInFlight(cluster, (to, message) => {
    if (message.kind === "Request") add(cluster.nodes[to]!.spec.group, updateName(message as ClientRequest));
  });
  for (const { spec, program, state } of cluster.nodes) {
    if (state === undefined) continue;
    for (const update of program.owes?.(state, cluster.nowUs) ?? []) {
      const { to, sentTo } = update;
      if (sentTo === undefined || cluster.nodes[sentTo.node]!.startedUs <= sentTo.atUs)
        add(to ?? spec.group, updateName(update));
    }
  }
  const [frontOf, nameOf] = [frontsOf(cluster), operationNames(cluster)];
  for (const operation of operations)
    if (operation.completeEntry < 0) add(frontOf(operation), nameOf(operation));

  const byStore = new Map<string | undefined, Map<string, number>>();
  for (const [holder, held] of byHolder)
    for (const [store] of allDataBehind(holder, cluster)) {
      const counts = byStore.get(store!.spec.group) ?? new Map<string, number>();
      byStore.set(store!.spec.group, counts);
      for (const [name, count] of held) counts.set(name, (counts.get(name) ?? 0) + count);
    }
  return byStore;
}

/**
 * Counts the updates that need not be applied because another one stands for them: writes that a write-behind cache replaced with
 * a newer write that reached the store or still can, and immediate repetitions of an update that a component deduplicated.
 *
 * @param stores - The names of the stores in question. Only the components on the way to one of them count.
 */
export function coalescedUpdates(
  cluster: Cluster,
  notes: readonly Note[],
  operations: readonly Operation[],
  stores: ReadonlySet<string | undefined>,
  isStoredOrPending: (name: string) => boolean,
): Coalesced {
  const { nodes } = cluster;
  const relevant = notes.filter(({ kind }) => kind === "discard" || kind === "deduplicated");
  const upstream = new Set(
    Array.from(new Set(relevant.map(({ node }) => nodes[node]!.spec.group))).filter((system) =>
      allDataBehind(system, cluster).some(([first]) => stores.has(first!.spec.group)),
    ),
  );
  const coalesced = new Map<string, number>();
  const doubtful = new Set<string>();
  /** The times at which duplicates were dropped, latest first, µs. */
  const deduplicated = new Map<string, number[]>();
  // Newest first: the replacement may itself have been replaced.
  for (const { discard, node, text, timeUs } of relevant.toReversed()) {
    const { spec, program } = nodes[node]!;
    if (!upstream.has(spec.group)) continue;
    if (discard === undefined) addToGroup(deduplicated, text, timeUs);
    else if (program.owes !== undefined) {
      const { key, kept, dropped } = discard;
      const replacement = updateName({ f: "write", key, value: kept });
      if (coalesced.has(replacement) || isStoredOrPending(replacement))
        increment(coalesced, updateName({ f: "write", key, value: dropped }));
    }
  }
  if (deduplicated.size === 0) return { counts: coalesced, doubtful };
  const nameOf = operationNames(cluster);
  const [frontOf, plainKey] = [frontsOf(cluster), plainKeys(cluster)];
  // Clients of different systems can repeat each other's update in a store that both reach.
  const reached = new Map(
    frontsIn(cluster).map((front) => [front, allDataBehind(front, cluster).map(([first]) => first!.id)]),
  );
  // For each store and key: the last acknowledged update, whether it certainly follows all other values, and the last acknowledgment.
  const previous = new Map<string, { name: string | undefined; isLatest: boolean; lastEntry: number }>();
  for (const operation of operations.filter(({ f, type }) => f !== "read" && type !== "fail")) {
    const [name, isAcknowledged] = [nameOf(operation), operation.type === "ok"];
    const slots = reached.get(frontOf(operation))!.map((store) => {
      const id = `${store} ${plainKey(operation.key ?? "")}`;
      if (!previous.has(id)) previous.set(id, { name: undefined, isLatest: false, lastEntry: -1 });
      return previous.get(id)!;
    });
    const dropsUs = deduplicated.get(name) ?? [];
    // A drop before the update started was that of an earlier update's retry.
    while ((dropsUs.at(-1) ?? Infinity) < operation.invokeUs!) dropsUs.pop();
    const repeated = isAcknowledged ? slots.filter((slot) => slot.name === name) : [];
    if (repeated.length > 0 && dropsUs.pop() !== undefined) {
      increment(coalesced, name);
      if (repeated.some(({ isLatest }) => !isLatest)) doubtful.add(name);
    }
    for (const slot of slots) {
      if (slot.name !== name) slot.isLatest = isAcknowledged && slot.lastEntry < operation.invokeEntry;
      if (isAcknowledged) slot.name = name;
      slot.lastEntry = Math.max(slot.lastEntry, isAcknowledged ? operation.completeEntry : Infinity);
    }
  }
  return { counts: coalesced, doubtful };
}
