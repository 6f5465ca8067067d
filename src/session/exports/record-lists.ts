import { EventKind, isDrop, type PendingMessage } from "../../runtime/index.ts";
import { NO_CAUSE, type Trace } from "../../kernel/index.ts";

/**
 * The indices of trace records, sorted into numbered lists (groups), such as one list per sending node. Each list is in
 * trace order. Uses 4 bytes per record and per list.
 */
export interface RecordLists {
  readonly count: (group: number) => number;
  readonly at: (group: number, index: number) => number;
}

/** Returns whether a record kind is a message delivery or drop. */
export function isMessage(kind: number): boolean {
  return kind === EventKind.deliver || isDrop(kind);
}

/** Groups delivery and drop records by the record that sent the message. Messages still in flight are not included. */
export function messagesByCause(trace: Trace): RecordLists {
  return groupRecords(trace, trace.length, (index) => {
    const cause = isMessage(trace.kind(index)) ? trace.cause(index) : NO_CAUSE;
    return cause === NO_CAUSE ? -1 : cause;
  });
}

/** Groups records by `groupOf`, skipping those for which it returns a negative number. */
function groupRecords(trace: Trace, groups: number, groupOf: (index: number) => number): RecordLists {
  const ends = new Uint32Array(groups + 1);
  for (let index = 0; index < trace.length; index++) {
    const group = groupOf(index);
    if (group >= 0) ends[group + 1]!++;
  }
  for (let group = 0; group < groups; group++) ends[group + 1]! += ends[group]!;
  const records = new Uint32Array(ends[groups]!);
  const next = ends.slice();
  for (let index = 0; index < trace.length; index++) {
    const group = groupOf(index);
    if (group >= 0) records[next[group]!++] = index;
  }
  return {
    count: (group) => ends[group + 1]! - ends[group]!,
    at: (group, position) => records[ends[group]! + position]!,
  };
}

const NAMES = new Map<number, string>(Object.entries(EventKind).map(([name, kind]) => [kind, name]));

/** Returns the name of an event kind, such as `deliver` or `dropLoss`. */
export function kindName(kind: number): string {
  return NAMES.get(kind) ?? String(kind);
}

/**
 * Returns the state of a message that has been neither delivered nor dropped yet: in flight, or queued at a busy or
 * paused node.
 */
export function pendingKindName({ isQueued }: PendingMessage): string {
  return isQueued ? "queued" : "inFlight";
}
