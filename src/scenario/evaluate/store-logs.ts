import { formatList, isLeadingRole, valuesOf } from "../../base/index.ts";
import type { ClientRequest, Cluster, Node, Note, Program, Value } from "../../runtime/index.ts";
import { createSessionStore, executeOnce } from "../../protocols/index.ts";
import { disturbancesOf, mayRestart, scheduledFaults } from "../metrics/recovery/disturbances.ts";
import { findLatestLeader, findRivalLeader, rolesAt } from "../metrics/stores/role-history.ts";

/** One execution of an operation by a store. */
export interface Receipt {
  /** The index of the operation's entry in the store's log. */
  readonly position: number;
  /** Whether the entry changed the state. False for a read and for a compare-and-set whose comparison failed. */
  readonly hasEffect: boolean;
  /** Whether any replica knows that the entry is committed. */
  readonly isCommitted: boolean;
}

/** The executions of each operation by one store, by `operationId`, in log order. */
export type Receipts = ReadonlyMap<number | undefined, readonly Receipt[]>;

type Log = readonly (ClientRequest | null)[];

/**
 * Returns the executed entries of a store's latest log (see {@link findFinalLog}).
 * Returns undefined if the store has no log, no running node or conflicting logs.
 *
 * @param restarted - The result of `Cluster.withAllRestarted`.
 * @param ignoresRivals - Whether to assume that the latest log prevails over conflicting ones.
 */
export function receiptsFromLog(
  members: readonly Node[],
  notes: readonly Note[],
  restarted: Cluster,
  ignoresRivals = false,
): Receipts | undefined {
  const log = ignoresRivals
    ? findFinalLog(members, notes, restarted).log
    : undisputedLog(members, notes, restarted);
  if (log === undefined) return undefined;
  const committedLength = members
    .filter(({ state }) => state !== undefined)
    .reduce(
      (max, { program, state }) => Math.max(max, program.store?.committedCount?.(state) ?? Infinity),
      0,
    );
  return Map.groupBy(
    executedEntries(log, members[0]!.program).map((entry) => ({
      ...entry,
      isCommitted: entry.position < committedLength,
    })),
    ({ command }) => command.operationId,
  );
}

/**
 * Replays a store's latest log and returns the resulting values. Returns undefined if the store has no log, no running
 * node or conflicting logs.
 */
export function contentsFromLog(
  members: readonly Node[],
  notes: readonly Note[],
  restarted: Cluster,
): ReadonlyMap<string, Value> | undefined {
  const log = undisputedLog(members, notes, restarted);
  return log && replayLog(log, members[0]!.program);
}

/** Returns the values that result from a log. */
export function replayLog(log: Log, program: Program): ReadonlyMap<string, Value> {
  const machine = createSessionStore();
  executedEntries(log, program, machine);
  return machine.store;
}

function undisputedLog(
  members: readonly Node[],
  notes: readonly Note[],
  restarted: Cluster,
): Log | undefined {
  if (members.every(({ status }) => status !== "up")) return undefined;
  const { log, hasRival } = findFinalLog(members, notes, restarted);
  return hasRival ? undefined : log;
}

/**
 * The equivalent of `receiptsFromLog` for a last-write-wins store, which has no log. Each write to which the store has
 * assigned a timestamp counts as one committed execution.
 */
export function receiptsFromTimestamps(members: readonly Node[], notes: readonly Note[]): Receipts {
  const ids = new Set(members.map(({ id }) => id));
  return Map.groupBy(
    notes
      .filter(({ kind, node }) => kind === "version" && ids.has(node))
      .map(({ value }, position) => ({ operationId: value, position, hasEffect: true, isCommitted: true })),
    ({ operationId }) => operationId,
  );
}

/**
 * Returns the log of a node that is not down, or undefined if its program has none. The log is empty until the node has
 * started.
 */
export function logOf({ program, state }: Node): Log | undefined {
  return state === undefined ? program.store?.log && [] : program.store?.log?.(state);
}

/**
 * Replays a log and returns its entries, except for the retries and stale requests that the store's session table
 * skips.
 */
export function executedEntries(
  log: Log,
  { store: { ignoresSessions } = {} }: Program,
  machine = createSessionStore(),
): (Pick<Receipt, "position" | "hasEffect"> & { readonly command: ClientRequest })[] {
  return log.flatMap((command, position) => {
    if (command === null) return [];
    if (ignoresSessions) machine.sessions.delete(command.session);
    const previous = machine.sessions.get(command.session);
    const response = executeOnce(machine, command);
    if (response === undefined || response === previous) return [];
    return { command, position, hasEffect: command.f !== "read" && response.outcome === "ok" };
  });
}

/**
 * Returns the log that a store's replicas are expected to converge to:
 *
 * - If the most recent leader is still running as the leader, its log.
 * - Otherwise, the log that shares the longest prefix with that leader's log. Ties go to the longer log.
 *
 * The logs of paused nodes and on the disks of crashed nodes are candidates too.
 *
 * `hasRival` reports a possible split brain: another replica has different entries that may be committed, so its log
 * could win instead. That includes a leader with a lower term that was promoted later, whose log is then the latest.
 */
function findFinalLog(
  members: readonly Node[],
  notes: readonly Note[],
  restarted: Cluster,
): { readonly log?: Log; readonly hasRival?: boolean } {
  const leader = findLatestLeader(members, notes);
  const logs = members.flatMap((node) => {
    const log = logOf(restarted.nodes[node.id]!);
    return log === undefined ? [] : { node, log };
  });
  const rivalId = findRivalLeader(members, notes);
  const rival = logs.find(({ node }) => node.id === rivalId)?.log;
  const reference = logs.find(({ node }) => node.id === leader?.node)?.log;
  const log = leader?.isRunning
    ? reference
    : logs
        .map((one) => ({ ...one, common: commonLength(one.log, reference ?? []) }))
        .sort((a, b) => b.common - a.common || b.log.length - a.log.length)[0]?.log;
  if (log === undefined) return {};
  if (rival !== undefined && commonLength(rival, log) < Math.max(log.length, rival.length))
    return { log: rival, hasRival: true };
  const diverged = logs
    .map((one) => ({ ...one, common: commonLength(one.log, log) }))
    .filter((one) => one.log.length > one.common);
  const alive = diverged.filter(({ node }) => node.status !== "down");
  // `log` is the expected final log, but each replica in `diverged` has entries that `log` lacks. That is a split brain
  // if those entries are committed, which the replica's commit index normally shows. A crash erases the commit index,
  // so if the replica has ever crashed, assume that the entries may be committed.
  const mayBeCommitted = diverged.some(({ node }) =>
    notes.some((note) => note.node === node.id && isCrash(note)),
  );
  const hasRival = mayBeCommitted
    ? alive.length > 0 ||
      leader?.supersedesStopped !== true ||
      diverged.some(({ node }) => mayRestart(node, restarted))
    : alive.some(
        ({ node: { program, state }, common }) =>
          (program.store?.committedCount?.(state) ?? Infinity) > common,
      );
  return { log, hasRival };
}

/**
 * Describes a store among `replicas` that has conflicting logs at the end of the run. Returns undefined if there is
 * none.
 */
export function describeSplitBrain(replicas: readonly Node[], cluster: Cluster): string | undefined {
  const notes = valuesOf(cluster.notes);
  let restarted: Cluster | undefined;
  const split = Array.from(Map.groupBy(replicas, ({ spec }) => spec.group)).find(
    ([store, members]) =>
      hadCrashOrFailover(store, cluster, notes) &&
      findFinalLog(members, notes, (restarted ??= cluster.withAllRestarted())).hasRival,
  );
  if (split === undefined) return undefined;
  const store = split[0] === undefined ? "the store" : `"${split[0]}"`;
  const roles = rolesAt(notes, Infinity);
  const hasSeveralLeaders =
    split[1].filter(({ id, status }) => status === "up" && isLeadingRole(roles.get(id)?.role ?? "")).length >
    1;
  const stopped = cluster.nodes.filter(({ status, spec }) => status !== "up" && spec.slot === undefined);
  const isFaultActive =
    scheduledFaults(cluster).length > 0 ||
    cluster.network.conditions.length > 0 ||
    (!hasSeveralLeaders && stopped.length > 0);
  const names = formatList(stopped.map(({ name }) => name));
  const advice = isFaultActive
    ? "End the faults before the run ends"
    : (describeOpenCommands(cluster) ??
      `The replicas have not reconciled their logs${stopped.length === 0 ? "" : `. Still down or paused: ${names}`}`);
  return `replicas of ${store} have conflicting logs, and either log may prevail. ${advice}`;
}

/** Names the admin commands that no later command has undone by the end of the run. */
function describeOpenCommands(cluster: Cluster): string | undefined {
  const { untilUs } = cluster.spec;
  const open = disturbancesOf(cluster, untilUs).flatMap(({ fault, nodes, toUs, isLasting, hadEffect }) => {
    if (fault?.do !== "admin" || !hadEffect || (!isLasting && toUs < untilUs)) return [];
    return nodes.flatMap((id) => {
      const { name, program } = cluster.nodes[id]!;
      const undo = program.admin?.undoCommands?.[fault.request];
      return undo === undefined ? [] : `\`${fault.request}\` at ${name} with \`${undo}\``;
    });
  });
  return open.length === 0 ? undefined : `Before the run ends, undo ${formatList(open)}`;
}

function commonLength(a: Log, b: Log): number {
  const end = a.findIndex(
    (command, at) => at >= b.length || command?.session !== b[at]?.session || command?.id !== b[at]?.id,
  );
  return end < 0 ? a.length : end;
}

function isCrash({ kind, text }: Note): boolean {
  return kind === "status" && text === "down";
}

/** Returns whether a replica of the store has crashed or more than one replica has been its leader. */
export function hadCrashOrFailover(
  store: string | undefined,
  { nodes }: Cluster,
  notes: readonly Note[],
): boolean {
  const own = notes.filter(({ node }) => nodes[node]?.isReplica && nodes[node].spec.group === store);
  const leaders = own.filter(({ kind, text }) => kind === "role" && isLeadingRole(text));
  return own.some(isCrash) || leaders.some(({ node }) => node !== leaders[0]!.node);
}
