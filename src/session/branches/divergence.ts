import { isDeepEqual, valueAt } from "../../base/index.ts";
import type { RecordedEntry } from "../../runtime/index.ts";
import { toCanonicalJson } from "../../history/index.ts";
import type { Divergence } from "../api.ts";
import type { Timeline } from "../timeline.ts";
import { formatTraceEvent } from "../text/event-sentence.ts";

/** The prefix in which two runs are known to be equal. Later comparisons resume from its end. */
export interface CommonPrefix {
  records: number;
  /** The number of leading entries of the client history that are known to be equal in both runs. */
  entries: number;
}

/**
 * Returns the first event at which two runs differ, as far as both have been simulated.
 *
 * @param equal - How much of the two runs earlier calls have found to be identical. The comparison resumes there, and
 *   updates this object.
 */
export function findBranchDivergence(a: Timeline, b: Timeline, equal: CommonPrefix): Divergence | undefined {
  const left = a.trace;
  const right = b.trace;
  const end = Math.min(left.length, right.length);
  let at = Math.max(equal.records, left.sharedWith(right));
  while (at < end && isSameRecord(a, b, at)) at++;
  equal.records = at;
  const earlier = historyDivergence(a, b, equal);
  if (earlier !== undefined) return earlier;
  // One trace may be a prefix of the other. That counts as a divergence only if the shorter run has finished.
  // Otherwise, the shorter run just has not been simulated as far yet.
  const isOpen = at === end && !(left.length > at ? b.isOver : right.length > at ? a.isOver : false);
  if (isOpen) return undefined;
  const timeUs = Math.min(timeAt(a, at), timeAt(b, at));
  // A message's fields matter only if the events would otherwise read the same.
  const showsPayload = textAt(a, at) === textAt(b, at);
  return { event: at, timeUs, a: textAt(a, at, showsPayload), b: textAt(b, at, showsPayload) };
}

/**
 * Finds the first difference between the client histories of two runs, within the part where their traces match. The
 * same event can have different effects: for example, a timeout fires in both runs, but one client retries while the
 * other gives up and records a failure.
 */
function historyDivergence(a: Timeline, b: Timeline, equal: CommonPrefix): Divergence | undefined {
  for (; ; equal.entries++) {
    const [left, right] = [a, b].map(({ frontier }) => valueAt(frontier.history, equal.entries));
    const event = Math.min(left?.event ?? Infinity, right?.event ?? Infinity);
    if (event >= equal.records) return undefined;
    const [one, other] = [formatOutcome(left, event), formatOutcome(right, event)];
    if (one !== other)
      return {
        event,
        timeUs: timeAt(a, event),
        a: `${textAt(a, event)}; ${one}`,
        b: `${textAt(b, event)}; ${other}`,
      };
  }
}

function formatOutcome(entry: RecordedEntry | undefined, event: number): string {
  if (entry?.event !== event) return "nothing is added to the history";
  const { type, f, key, value } = entry;
  return `the history records ${type} ${f} ${key === undefined ? "" : `${key} `}${toCanonicalJson(value)}`;
}

function isSameRecord(a: Timeline, b: Timeline, at: number): boolean {
  const left = a.trace;
  const right = b.trace;
  return (
    left.timeUs(at) === right.timeUs(at) &&
    left.kind(at) === right.kind(at) &&
    left.node(at) === right.node(at) &&
    left.peer(at) === right.peer(at) &&
    left.cause(at) === right.cause(at) &&
    a.frontier.tagNames[left.tag(at)] === b.frontier.tagNames[right.tag(at)] &&
    isDeepEqual(left.payload(at), right.payload(at))
  );
}

function timeAt({ trace }: Timeline, index: number): number {
  return index < trace.length ? trace.timeUs(index) : Infinity;
}

function textAt({ frontier, trace }: Timeline, index: number, showsPayload = false): string {
  return index < trace.length ? formatTraceEvent(frontier, trace, index, showsPayload) : "the run is over";
}
