import { valuesOf } from "../../base/index.ts";
import { EventKind, type Cluster } from "../../runtime/index.ts";

const ARRIVALS: readonly number[] = [
  EventKind.deliver,
  EventKind.dropLoss,
  EventKind.dropCut,
  EventKind.dropDown,
  EventKind.dropOverflow,
];

/**
 * Returns the distinct combinations of fault kind and message type that a run covered, such as `crash × AppendEntries`.
 * A combination is covered if such a message was delivered or dropped while such a fault was active. Requires a run
 * with a trace.
 */
export function faultMessagePairs({ notes, kernel: { trace }, tagNames }: Cluster): readonly string[] {
  const pairs = new Set<string>();
  for (const { fault: note, timeUs } of valuesOf(notes)) {
    if (note === undefined || note.missed !== undefined) continue;
    const { fault } = note;
    const endUs = timeUs + ("forUs" in fault ? (fault.forUs ?? Infinity) : 0);
    for (let index = trace.firstAfter(timeUs); index < trace.length && trace.timeUs(index) <= endUs; index++)
      if (ARRIVALS.includes(trace.kind(index))) pairs.add(`${fault.do} × ${tagNames[trace.tag(index)]}`);
  }
  return Array.from(pairs);
}
