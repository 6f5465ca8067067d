import type { Frame, InFlight } from "../../api.ts";
import type { Columns } from "./columns.ts";
import { EventKind, isMessage } from "../../../runtime/index.ts";
import type { RunData } from "../run-data.ts";

/** Returns the record at which a message is delivered or dropped, or −1 if it has not been simulated yet. */
export function recordOfFlight(columns: Columns, { from, to, cause, tag, arrivesUs }: InFlight): number {
  return findAt(
    columns,
    arrivesUs,
    (record) =>
      columns.node[record] === to &&
      columns.peer[record] === from &&
      columns.tag[record] === tag &&
      columns.causeOf(record) === cause &&
      isMessage(columns.kind[record]!),
  );
}

/** Returns the record at which a timer due at `dueUs` fires, or −1 if it was reset or canceled. */
export function recordOfTimer(columns: Columns, node: number, tag: number, dueUs: number): number {
  return findAt(
    columns,
    dueUs,
    (record) =>
      columns.node[record] === node &&
      columns.tag[record] === tag &&
      columns.kind[record] === EventKind.timer,
  );
}

/** Returns the first fault record at time `us`, or −1 if there is none. */
export function recordOfFault(columns: Columns, us: number): number {
  let first = -1;
  for (let record = columns.lastAt(us); record >= 0 && columns.timeUs[record] === us; record--) {
    if (columns.kind[record] === EventKind.fault) first = record;
  }
  return first;
}

/** Returns the last record at time `us` that satisfies the predicate, or −1. */
function findAt(columns: Columns, us: number, isWanted: (record: number) => boolean): number {
  for (let record = columns.lastAt(us); record >= 0 && columns.timeUs[record] === us; record--) {
    if (isWanted(record)) return record;
  }
  return -1;
}

/** An entry in a node's replicated log. */
export interface LogEntry {
  readonly node: number;
  readonly index: number;
  readonly term: number;
}

/** The state to search for: the node stores the entry, or knows that it is committed. */
export type EntryState = "held" | "committed";

/**
 * Finds the event at which a node stored a log entry (if `state` is "held") or learned that the entry is committed (if
 * `state` is "committed"). Searches the trace up to the index `event`.
 *
 * Programs do not report log appends, so this does a binary search over frames (snapshots of node state). That takes
 * about 20 queries even for a long run. If the entry was removed and appended again, any one of the transitions may be
 * returned.
 *
 * @returns The trace index of the transition, or -1 if the entry is not in that state at the end of the searched range.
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
    // Each step of this binary search fetches a snapshot of the node's state, which is expensive. Only the node's own
    // events can change its log. So if the node has no event after `lastWithout` and up to `middle`, its log is the
    // same at both, and the lower bound can advance without a fetch.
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

/**
 * Returns the trace index at which to read a node's log. That is normally `event` itself. A crashed node exposes no
 * log, so if the node is down at `event`, returns the last event before the crash.
 */
function lastEventWhileUp(data: RunData, node: number, event: number): number {
  const phase = data.nodes.at(node, event);
  return phase.status === "down" || phase.status === "stopped" ? phase.event - 1 : event;
}

function hasEntryState(
  frame: Frame | undefined,
  { node, index, term }: LogEntry,
  state: EntryState,
): boolean {
  const log = frame?.nodes[node]?.log ?? [];
  const cell = log.find((one) => one.index === index);
  if (cell !== undefined) return cell.term === term && (state === "held" || cell.committed);
  // A frame shows only the last few entries of a node's log. If all of them come after `index`, the entry that we are
  // looking for is too old to be shown. Assume that the node has it, because a log has no gaps.
  const first = log[0];
  return first !== undefined && first.index > index && (state === "held" || first.committed);
}
