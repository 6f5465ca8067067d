import { countLeading } from "../../../base/index.ts";
/** Number of ascending events before `event`. */
export function rank(events: readonly number[], event: number): number {
  return countLeading(events.length, (index) => events[index]! < event);
}
