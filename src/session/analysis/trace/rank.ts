import { countLeading } from "../../../base/index.ts";
/** Counts the elements of the sorted array `events` that are less than `event`. */
export function rank(events: readonly number[], event: number): number {
  return countLeading(events.length, (index) => events[index]! < event);
}
