import type { Columns } from "../trace/columns.ts";
import { isDrop } from "../../../runtime/index.ts";
import { NO_CAUSE } from "../../../kernel/index.ts";
import type { EventClasses } from "../trace/event-classes.ts";
import type { RunData } from "../run-data.ts";

/**
 * The light cone of an event: its causal past and future.
 *
 * Happens-before is the order of events on each node plus the edges from send to delivery (Lamport 1978), so one bound
 * per node defines each half of the cone. The past is every event on a node up to `past[node]`, and the future is every
 * event from `future[node]` on. A dropped message creates no edge.
 */
export interface LightCone {
  readonly event: number;
  /**
   * For each node, the index of its last trace record that happens before the cone's `event`, or −1 if there is none.
   */
  readonly past: Int32Array;
  /**
   * For each node, the index of its first trace record that happens after the cone's `event`, or `NEVER` if none has
   * been found yet.
   */
  readonly future: Float64Array;
  /**
   * The trace index down to which the backward scan for the causal past has progressed. It is 0 when the scan is
   * complete.
   */
  pastScannedTo: number;
  /** Highest record that the forward scan for the causal future has reached. */
  futureScannedTo: number;
}

const NEVER = Infinity;

/**
 * Creates the light cone of the trace record at index `event`: the events that happen before it (its past) and after it
 * (its future), in Lamport's sense. Scans at most `maxRecords` records of the past. Call `extendPast` to finish the
 * past and `extendCone` to compute the future.
 */
export function coneOf(columns: Columns, event: number, nodes: number, maxRecords = Infinity): LightCone {
  const past = new Int32Array(nodes).fill(-1);
  const future = new Float64Array(nodes).fill(NEVER);
  const node = columns.node[event]!;
  // Start both the past and the future at the event itself, unless it is a message drop. A drop is not an event on the
  // receiving node, so its causal past consists only of the send and the events before the send.
  if (node < nodes && !isDrop(columns.kind[event]!)) {
    past[node] = event;
    future[node] = event;
  }
  const first = columns.causeOf(event);
  if (first !== NO_CAUSE) raise(past, columns.node[first]!, first);
  const cone = { event, past, future, pastScannedTo: event + 1, futureScannedTo: event };
  extendPast(cone, columns, maxRecords);
  return cone;
}

/**
 * Scans up to `maxRecords` more trace records, going backward, for events that happen before `cone.event`. Returns true
 * when all of them have been found.
 */
export function extendPast(cone: LightCone, columns: Columns, maxRecords: number): boolean {
  const { past } = cone;
  const end = Math.max(0, cone.pastScannedTo - maxRecords);
  let floor = lowest(past);
  let record = cone.pastScannedTo - 1;
  for (; record >= end; record--) {
    // End the backward scan once it reaches `floor`. On every node, all events up to that index are already known to be
    // in the causal past, so earlier records can add nothing.
    if (record <= floor) return finishPast(cone);
    if (record > (past[columns.node[record]!] ?? -1) || isDrop(columns.kind[record]!)) continue;
    const cause = columns.causeOf(record);
    if (cause !== NO_CAUSE && raise(past, columns.node[cause]!, cause)) floor = lowest(past);
  }
  cone.pastScannedTo = record + 1;
  return cone.pastScannedTo === 0;
}

function finishPast(cone: LightCone): true {
  cone.pastScannedTo = 0;
  return true;
}

/**
 * Scans the trace for events that happen after `cone.event`, up to and including the record at index `end`. Resumes
 * where the last call stopped.
 */
export function extendCone(cone: LightCone, columns: Columns, end: number): void {
  const { future } = cone;
  // Only each node's first event in the causal future is stored, so the scan can be skipped once every node has one.
  const isEverywhere = future.every((first) => first <= cone.futureScannedTo);
  for (
    let record = isEverywhere ? end + 1 : cone.futureScannedTo + 1;
    record < Math.min(end + 1, columns.length);
    record++
  ) {
    const node = columns.node[record]!;
    if (node >= future.length || future[node]! <= record || isDrop(columns.kind[record]!)) continue;
    const cause = columns.causeOf(record);
    if (cause === NO_CAUSE) continue;
    const isCaused = cause === cone.event || (future[columns.node[cause]!] ?? NEVER) <= cause;
    if (isCaused) future[node] = record;
  }
  cone.futureScannedTo = Math.max(cone.futureScannedTo, Math.min(end, columns.length - 1));
}

export function isInPast(cone: LightCone, columns: Columns, record: number): boolean {
  if (record === cone.event) return true;
  return !isDrop(columns.kind[record]!) && record <= (cone.past[columns.node[record]!] ?? -1);
}

export function isInFuture(cone: LightCone, columns: Columns, record: number): boolean {
  if (record === cone.event) return true;
  const cause = columns.causeOf(record);
  if (isDrop(columns.kind[record]!))
    return (
      cause !== NO_CAUSE && (cause === cone.event || (cone.future[columns.node[cause]!] ?? NEVER) <= cause)
    );
  return (cone.future[columns.node[record]!] ?? NEVER) <= record;
}

/** Returns whether both the send and the delivery of a message are in the cone. */
export function isFlightInCone(cone: LightCone, columns: Columns, record: number): boolean {
  if (isInPast(cone, columns, record)) return true;
  const cause = columns.causeOf(record);
  return cause !== NO_CAUSE && isInFuture(cone, columns, record) && isInFuture(cone, columns, cause);
}

/**
 * Makes `record` the node's latest record in the causal past, if it is later than the one stored in `past`. Returns
 * whether `past` changed.
 */
function raise(past: Int32Array, node: number, record: number): boolean {
  if (node >= past.length || past[node]! >= record) return false;
  past[node] = record;
  return true;
}

function lowest(past: Int32Array): number {
  return past.reduce((low, bound) => Math.min(low, bound), Infinity);
}

/**
 * Counts the events on all nodes that happen before, happen after, or are concurrent with `cone.event`. Does not scan
 * the trace. Dropped messages and `cone.event` itself are excluded.
 *
 * @param seenEvent - The index of the last trace record to count.
 */
export function coneCounts(
  cone: LightCone,
  { classes, columns }: RunData,
  seenEvent: number,
): { readonly past: number; readonly future: number; readonly concurrent: number } {
  const end = seenEvent + 1;
  let past = 0;
  let future = 0;
  let all = 0;
  for (let node = 0; node < cone.past.length; node++) {
    const nodeEvents = eventsBefore(classes, node, end);
    past += eventsBefore(classes, node, Math.min(end, cone.past[node]! + 1));
    future += nodeEvents - eventsBefore(classes, node, Math.min(end, cone.future[node]!));
    all += nodeEvents;
  }
  const isCounted =
    cone.event < end &&
    !isDrop(columns.kind[cone.event]!) &&
    cone.past[columns.node[cone.event]!] === cone.event;
  const own = isCounted ? 1 : 0;
  return { past: past - own, future: future - own, concurrent: all - past - future + own };
}

function eventsBefore(classes: EventClasses, node: number, end: number): number {
  const isWanted = Uint8Array.from(classes.list, (one) => (one.node === node && !isDrop(one.kind) ? 1 : 0));
  return classes.countWanted(isWanted, end);
}
