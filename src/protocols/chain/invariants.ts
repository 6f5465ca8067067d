import { createAppendList, pushTo, truncate, valueAt, type AppendList } from "../../base/index.ts";
import { type Invariant, type NodeNames } from "../../runtime/index.ts";
import {
  beginScan,
  createLogMatching,
  createLogScan,
  isSameRequest,
  isScanned,
  resetScan,
  type LogScan,
} from "../replicated-log/log-matching.ts";
import { entryAt, epochAt, type Entry } from "../replicated-log/log.ts";
import type { ChainState, ServerState } from "./state.ts";

/** A server's configuration number and chain position as of the last check of the `update-propagation` invariant. */
interface Seen {
  /**
   * The server's configuration number and its position in the chain. The position is −1 until the server has copied the
   * updates from before it joined the chain.
   */
  readonly number: number;
  readonly position: number;
}

interface UpdatePropagationGhost {
  readonly scan: LogScan;
  /** The epochs of each node's durable updates, in order. */
  readonly histories: readonly AppendList<number>[];
  readonly seen: (Seen | null)[];
}

/**
 * Checks that each server's history is a prefix of its predecessor's. Given log matching, comparing the successor's
 * last update is sufficient.
 */
const updatePropagation: Invariant<ChainState, UpdatePropagationGhost> = {
  name: "update-propagation",
  description: "The updates that a server has processed are a prefix of those of each of its predecessors.",
  source: "van Renesse & Schneider 2004, §3, Update Propagation Invariant",
  ghost: (nodes) => ({
    scan: createLogScan(nodes),
    histories: Array.from({ length: nodes }, () => createAppendList<number>()),
    seen: new Array<Seen | null>(nodes).fill(null),
  }),
  check(ghost, state, node, names) {
    if (state.kind === "master") return undefined;
    const { configuration, isCurrent, log } = state;
    const position = isCurrent ? configuration.members.indexOf(node) : -1;
    const before = ghost.seen[node];
    const isSameChain = before?.number === configuration.number && before.position === position;
    if (isSameChain && isScanned(ghost.scan, log, log.durable, node)) return undefined;
    if (!isSameChain) ghost.seen[node] = { number: configuration.number, position };
    scanHistory(ghost, state, node);
    return position < 0 ? undefined : compareWithNeighbors(ghost, state, position, names);
  },
  onRestart: ({ scan, seen }, node) => {
    resetScan(scan, node);
    seen[node] = null;
  },
};

function scanHistory({ scan, histories }: UpdatePropagationGhost, { log }: ServerState, node: number): void {
  const from = beginScan(scan, log, log.durable, node);
  const history = histories[node]!;
  truncate(history, from - 1);
  for (let index = from; index <= log.durable; index++) pushTo(history, epochAt(log, index));
}

function compareWithNeighbors(
  { histories, seen }: UpdatePropagationGhost,
  { configuration: { number, members } }: ServerState,
  position: number,
  names: NodeNames,
): string | undefined {
  for (const [earlier, later] of [
    [members[position - 1], members[position]],
    [members[position], members[position + 1]],
  ]) {
    if (earlier === undefined || later === undefined) continue;
    if ([earlier, later].some((node) => seen[node]?.number !== number || seen[node].position < 0)) continue;
    const last = histories[later]!.length - 1;
    if (last < 0 || valueAt(histories[earlier]!, last) === valueAt(histories[later]!, last)) continue;
    return `${names(later)} has update ${last + 1}, which its predecessor ${names(earlier)} in chain ${number} lacks`;
  }
  return undefined;
}

const NO_LOG = { truncations: 0, truncatedFrom: 0 };

/**
 * Checks the log matching property. Entries that are not yet durable are skipped, because the head forwards only
 * durable entries, so no other server can have the head's newer ones.
 */
const logMatching = createLogMatching<ChainState, Entry>(
  {
    name: "log-matching",
    description:
      "If two servers have an update at the same index from the same chain's head, their logs are identical up to that index.",
    source: "van Renesse & Schneider 2004, §3",
  },
  {
    logOf: (state) => (state.kind === "server" ? state.log : NO_LOG),
    lastIndex: (state) => (state.kind === "server" ? state.log.durable : 0),
    entryAt: (state, index) => entryAt((state as ServerState).log, index)!,
    termOf: ({ epoch }) => epoch,
    isSame: (a, b) => a === b || (a.client === b.client && isSameRequest(a.command, b.command)),
  },
);

interface DurabilityGhost {
  /**
   * The updates that have been acknowledged so far. Update i is at index i − 1. Each has two configuration numbers:
   * - `epoch`: the configuration in which the head created the update.
   * - `inChain`: the configuration in which the update was first acknowledged.
   */
  readonly acknowledged: AppendList<{ readonly epoch: number; readonly inChain: number }>;
  /**
   * Both arrays are indexed by node. `compared` is the number of acknowledged updates already checked against the
   * node's log. `truncations` is how often that log had been truncated at the time of the check.
   */
  readonly compared: number[];
  readonly truncations: number[];
}

const durability: Invariant<ChainState, DurabilityGhost> = {
  name: "durability",
  description:
    "Every server that has caught up with its chain has every update acknowledged in that chain or an earlier one.",
  source: "van Renesse & Schneider 2004, §3, §4",
  ghost: (nodes) => ({
    acknowledged: createAppendList(),
    compared: new Array<number>(nodes).fill(0),
    truncations: new Array<number>(nodes).fill(0),
  }),
  check({ acknowledged, compared, truncations }, state, node, names) {
    if (state.kind === "master") return undefined;
    const { log, configuration } = state;
    for (let index = acknowledged.length + 1; index <= state.acknowledged; index++)
      pushTo(acknowledged, { epoch: epochAt(log, index), inChain: configuration.number });
    if (!state.isCurrent) return undefined;
    if (truncations[node] !== log.truncations) {
      truncations[node] = log.truncations;
      compared[node] = 0;
    }
    for (let at = compared[node]!; at < acknowledged.length; at++) {
      const { epoch, inChain } = valueAt(acknowledged, at)!;
      if (inChain > configuration.number) return undefined;
      if (at >= log.durable || epochAt(log, at + 1) !== epoch)
        return `${names(node)} serves chain ${configuration.number} without update ${at + 1}, acknowledged in chain ${inChain}`;
      compared[node] = at + 1;
    }
    return undefined;
  },
  onRestart: ({ compared, truncations }, node) => {
    compared[node] = 0;
    truncations[node] = 0;
  },
};

/**
 * The paper's Update Propagation Invariant (§3), the log matching that it relies on, and the durability that it gives
 * clients.
 */
export const invariants: readonly Invariant[] = [updatePropagation, logMatching, durability];
