/**
 * Computes the time spans of a run's faults for the timeline, exports and violation explanations. Faults that overlap
 * on the same target keep separate spans here, whereas the recovery analysis merges them.
 */
import { valuesOf } from "../base/index.ts";
import type { Cluster, Note } from "../runtime/index.ts";
import type { Trace } from "../kernel/index.ts";
import { disturbancesOf, sparePeriodsOf } from "../scenario/index.ts";
import type { FaultSpan } from "./api.ts";
import type { Branch } from "./branches/branch.ts";
import type { Timeline } from "./timeline.ts";

/**
 * Fault kinds that put a node or setting into a new state that can be permanent, such as a new load or a restarted
 * node. A permanent change is shown as an instant, rather than as a span that lasts to the end of the run. A temporary
 * change is shown as a span.
 */
const SETTINGS: readonly string[] = ["load", "clock-step", "restart"];

/**
 * Returns the time span of each fault so far, in the order of their start. A fault on several targets lasts until the
 * last target is repaired.
 *
 * @param recordOf - Converts an event number to an index in `trace`. The two are equal, except in a metrics-only run,
 *   whose trace has only periodic records that each cover many events.
 */
export function faultSpansOf(
  cluster: Cluster,
  trace: Trace,
  recordOf = (event: number) => event,
): FaultSpan[] {
  const endsUs = new Map<number | undefined, number>();
  const extend = (id: number | undefined, us: number): unknown =>
    endsUs.set(id, Math.max(endsUs.get(id) ?? 0, us));
  // A change that a permanent one replaces is a step toward it, such as a stage of a migration, and was never undone.
  const permanentUs = new Set<number>();
  for (const { id, kind, fromUs, toUs, isLasting, entries } of disturbancesOf(cluster, Infinity).toSorted(
    (a, b) => b.fromUs - a.fromUs,
  )) {
    if (kind === "reconfigure" && (isLasting || permanentUs.has(toUs))) {
      permanentUs.add(fromUs);
      continue;
    }
    if (isLasting && SETTINGS.includes(kind)) continue;
    if (entries === undefined) extend(id, isLasting ? Infinity : toUs);
    else for (const { note, endUs } of entries) extend(note.value, endUs);
  }
  for (const { note, toUs } of sparePeriodsOf(cluster)) extend(note.value, toUs);
  const starts: Note[] = [];
  // Index the events that can end a fault, so that a fault's end time can be mapped to an event. There are two kinds of
  // keys:
  //
  // - `<time> <fault ID>` maps to the event that explicitly ends that fault.
  // - `<time>` is the fallback for a fault without such an event, such as a crash that ends when the node restarts. It
  //   maps to the last event at that time that starts a fault, ends a fault or changes a node's status.
  const events = new Map<string, number>();
  for (const note of valuesOf(cluster.notes)) {
    const { kind, timeUs, value, event } = note;
    if (kind === "fault") starts.push(note);
    if (kind === "fault-end") events.set(`${timeUs} ${value}`, event);
    if (kind === "fault" || kind === "fault-end" || kind === "status") events.set(`${timeUs}`, event);
  }
  return starts.map(({ event, timeUs: startUs, text, value: id, fault: details }) => {
    const { fault, nodes, groups } = details!;
    const span = {
      id,
      event: recordOf(event),
      startUs,
      text,
      kind: fault.do,
      nodes,
      ...(groups && { groups }),
    };
    const endUs = endsUs.get(id) ?? startUs;
    if (endUs > cluster.nowUs) return span;
    const end = endUs === startUs ? event : (events.get(`${endUs} ${id}`) ?? events.get(`${endUs}`));
    // A disk stall or a gradual change in load ends without an event, so use the first trace record at or after its end
    // time.
    return { ...span, endUs, endEvent: end === undefined ? trace.firstAfter(endUs - 1) : recordOf(end) };
  });
}

/**
 * The cost of updating the faults' start and end times grows with the number of annotations in the run. Above this many
 * annotations, the times are updated only when that number has grown by 10%.
 */
const THROTTLE_THRESHOLD = 20_000;
const notesAtUpdate = new WeakMap<Branch["sent"], number>();

/**
 * Returns the current start and end times of a run's faults, for the next result of `SessionApi.advance`. Returns
 * undefined if the run is long and has grown too little since the last computation to justify another.
 */
export function updatedSpans(
  timeline: Timeline,
  sent: Branch["sent"],
  hasStopped: boolean,
): FaultSpan[] | undefined {
  const { frontier, trace } = timeline;
  const notes = frontier.notes.length;
  if (!hasStopped && notes > THROTTLE_THRESHOLD && notes < 1.1 * (notesAtUpdate.get(sent) ?? 0))
    return undefined;
  notesAtUpdate.set(sent, notes);
  return faultSpansOf(frontier, trace, (event) => timeline.recordOf(event));
}
