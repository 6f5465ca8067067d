import { createAppendList, pushTo, truncate, valueAt, type AppendList } from "../../../base/index.ts";
import type { Invariant, NodeNames } from "../../../runtime/index.ts";
import {
  beginScan,
  createLogScan,
  resetScan,
  isScanned,
  type LogScan,
} from "../../replicated-log/log-scan.ts";
import { epochAt } from "../../replicated-log/log.ts";
import type { ChainState, ServerState } from "../state.ts";

/** The role of a server at the previous check. */
interface Seen {
  /** The server's configuration number and its position in the chain. The position is −1 unless it has caught up. */
  readonly number: number;
  readonly position: number;
}

interface Ghost {
  readonly scan: LogScan;
  /** The epochs of each node's durable updates, in order. */
  readonly histories: readonly AppendList<number>[];
  readonly seen: (Seen | null)[];
}

/**
 * Checks that each server's history is a prefix of its predecessor's. Given log matching, comparing the successor's
 * last update is sufficient.
 */
export const updatePropagation: Invariant<ChainState, Ghost> = {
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

function scanHistory({ scan, histories }: Ghost, { log }: ServerState, node: number): void {
  const from = beginScan(scan, log, log.durable, node);
  const history = histories[node]!;
  truncate(history, from - 1);
  for (let index = from; index <= log.durable; index++) pushTo(history, epochAt(log, index));
}

function compareWithNeighbors(
  { histories, seen }: Ghost,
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
