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
 * Kinds of message that arrived, or were lost, while a kind of fault was in force: `crash × AppendEntries`, each once. Of a run that
 * has a trace.
 */
export function meetingsOf({ notes, kernel: { trace }, tagNames }: Cluster): readonly string[] {
  const met = new Set<string>();
  for (const { fault: note, timeUs } of valuesOf(notes)) {
    if (note === undefined || note.missed !== undefined) continue;
    const { fault } = note;
    const endUs = timeUs + ("forUs" in fault ? (fault.forUs ?? Infinity) : 0);
    for (let index = trace.firstAfter(timeUs); index < trace.length && trace.timeUs(index) <= endUs; index++)
      if (ARRIVALS.includes(trace.kind(index))) met.add(`${fault.do} × ${tagNames[trace.tag(index)]}`);
  }
  return Array.from(met);
}
