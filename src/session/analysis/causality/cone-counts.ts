import type { EventClasses } from "../trace/event-classes.ts";
import { isDrop } from "../../../runtime/index.ts";
import type { LightCone } from "./light-cone.ts";
import type { RunData } from "../run-data.ts";

/**
 * Counts the node events up to `seenEvent` that happen before, happen after, or are concurrent with `cone.event`. Does
 * not scan the trace. Dropped messages and `cone.event` itself are excluded.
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
