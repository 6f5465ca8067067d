import { LogicalTime, type RunData } from "../../../session/index.ts";

/** Maximum number of records processed per frame. */
const MAX_RECORDS_PER_FRAME = 400_000;

const cache = new WeakMap<RunData, LogicalTime>();

/** Returns a run's logical timestamps and whether they are complete. If they are not, call again in the next frame. */
export function currentLogicalTimes(
  data: RunData,
  nodes: number,
): { readonly times: LogicalTime; readonly isComplete: boolean } {
  let times = cache.get(data);
  if (times === undefined) cache.set(data, (times = new LogicalTime(data, nodes)));
  return { times, isComplete: times.extend(MAX_RECORDS_PER_FRAME) };
}
