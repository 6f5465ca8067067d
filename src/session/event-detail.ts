/** Describes the event that the user has selected. This module is loaded on demand. */
import { countLeading, formatFaultLabel, valueAt } from "../base/index.ts";
import { EventKind, type Cluster, type Note } from "../runtime/index.ts";
import { NO_CAUSE, NO_NODE, type Trace } from "../kernel/index.ts";
import type { EventDetail } from "./api.ts";
import { formatTraceEvent } from "./text/event-sentence.ts";
import type { Timeline } from "./timeline.ts";

/** Limits on the displayed causal chain, in lines and in events. */
const MAX_LINES = 24;
const MAX_CAUSES = 5_000;

/** Describes a trace record and its causal chain, newest first. Returns undefined if there is no such record. */
export function eventDetail(timeline: Timeline, index: number): EventDetail | undefined {
  const { frontier, trace } = timeline;
  if (!Number.isInteger(index) || index < 0 || index >= trace.length) return undefined;
  const event = timeline.eventsAt(index);
  const first = countLeading(frontier.notes.length, (at) => valueAt(frontier.notes, at)!.event < event);
  const notes: string[] = [];
  for (let at = first; at < frontier.notes.length; at++) {
    const note = valueAt(frontier.notes, at)!;
    if (timeline.recordOf(note.event) !== index) break;
    notes.push(note.node === NO_NODE ? note.text : formatNodeNote(frontier.nameOf(note.node), note));
  }
  const why = causesOf(frontier, trace, index);
  return { index, timeUs: trace.timeUs(index), node: trace.node(index), text: why[0]!.text, notes, why };
}

/**
 * Returns an event's chain of causes, newest first. Consecutive firings of the same timer become one line, which shows
 * the latest firing and the number of firings.
 */
function causesOf(cluster: Cluster, trace: Trace, index: number): EventDetail["why"] {
  const lines: (EventDetail["why"][number] & { times: number })[] = [];
  let at = index;
  for (let count = 0; at !== NO_CAUSE && count < MAX_CAUSES; at = trace.cause(at), count++) {
    const text = formatEventForDisplay(cluster, trace, at);
    const last = lines[lines.length - 1];
    if (trace.kind(at) === EventKind.timer && last?.text === text) {
      last.times++;
      continue;
    }
    if (lines.length === MAX_LINES) break;
    lines.push({ index: at, timeUs: trace.timeUs(at), node: trace.node(at), text, times: 1 });
  }
  return lines;
}

/** Describes an event for the UI. Faults use display labels instead of the scenario syntax that exports use. */
function formatEventForDisplay(cluster: Cluster, trace: Trace, index: number): string {
  const text = formatTraceEvent(cluster, trace, index);
  return trace.kind(index) === EventKind.fault ? formatFaultLabel(text) : text;
}

/** Annotation kinds whose text is a single word and needs the kind as a prefix. */
const STATES: readonly string[] = ["role", "status", "replica"];

/**
 * Formats a remark that a node added to the trace, prefixed with the node's name, such as `n4: commits 12` or
 * `n4: role leader`.
 */
function formatNodeNote(node: string, { kind, text }: Pick<Note, "kind" | "text">): string {
  return STATES.includes(kind) ? `${node}: ${kind} ${text}` : `${node}: ${text}`;
}
