import type { Frame } from "../../api.ts";
import type { RunData } from "../run-data.ts";

/** An entry in a node's replicated log. */
export interface LogEntry {
  readonly node: number;
  readonly index: number;
  readonly term: number;
}

/** The state to search for: the node stores the entry, or knows that it is committed. */
export type EntryState = "held" | "committed";

/**
 * Finds the trace record at which a log entry reached `state`, searching backward from record `event`.
 *
 * Programs do not report log appends, so this does a binary search over frames (snapshots of node state). That takes
 * about 20 queries even for a long run. If the entry was removed and appended again, any one of the transitions may be
 * returned.
 *
 * @returns -1 if the entry is not in that state after `event`.
 */
export async function findEntryTransition(
  data: RunData,
  entry: LogEntry,
  state: EntryState,
  event: number,
  frameAt: (event: number) => Promise<Frame | undefined>,
): Promise<number> {
  const now = await frameAt(lastEventWhileUp(data, entry.node, event));
  if (!hasEntryState(now, entry, state)) return -1;
  let lastWithout = -1;
  let firstWith = event;
  while (firstWith - lastWithout > 1) {
    const middle = (lastWithout + firstWith) >>> 1;
    // A node's state changes only at its own records.
    const at = data.lanes.previous(entry.node, middle + 1);
    if (at <= lastWithout) {
      lastWithout = middle;
      continue;
    }
    const frame = await frameAt(lastEventWhileUp(data, entry.node, at));
    if (hasEntryState(frame, entry, state)) firstWith = at;
    else lastWithout = middle;
  }
  return firstWith;
}

/** Returns `event`, or the last event before the crash if the node is down, since a crashed node exposes no log. */
function lastEventWhileUp(data: RunData, node: number, event: number): number {
  const phase = data.nodes.at(node, event);
  return phase.status === "down" ? phase.event - 1 : event;
}

function hasEntryState(
  frame: Frame | undefined,
  { node, index, term }: LogEntry,
  state: EntryState,
): boolean {
  const log = frame?.nodes[node]?.log ?? [];
  const cell = log.find((one) => one.index === index);
  if (cell !== undefined) return cell.term === term && (state === "held" || cell.committed);
  // A frame contains only the newest log entries. If they all come after the requested index, the node also has the
  // requested entry.
  const first = log[0];
  return first !== undefined && first.index > index && (state === "held" || first.committed);
}
