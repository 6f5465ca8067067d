import { useRetry } from "../../shared/browser/use-retry.ts";
import { useFilter } from "../../run/state/filter-store.ts";
import { useRunData } from "../../run/state/run-store.ts";
import { LogicalTime, type RunData } from "../../../session/index.ts";

/**
 * Vector timestamp: for each node name, the number of that node's events in the causal past of an event, including the
 * event itself.
 */
type NamedVector = readonly (readonly [name: string, count: number])[];

/**
 * Returns an event's logical timestamps if they are enabled. `vector` is undefined for a trace record that no node
 * handled, such as a dropped message.
 */
export function useLogicalTimes(
  event: number,
): { readonly lamport: number; readonly vector: NamedVector | undefined } | undefined {
  const isEnabled = useFilter(({ timestamps }) => timestamps === "lamport" || timestamps === "vector");
  const { info, data } = useRunData();
  const now =
    isEnabled && info !== undefined && data !== undefined
      ? currentLogicalTimes(data, info.nodes.length)
      : undefined;
  useRetry(now?.isComplete === false);
  if (now === undefined || info === undefined) return undefined;
  const vector = now.times
    .vector(event)
    ?.map((count, node) => [info.nodes[node]?.name ?? "", count] as const);
  return { lamport: now.times.lamport(event), vector };
}

/** Formats a vector timestamp, such as `n1 217, n2 47, c1 2`. */
export function formatNamedVector(vector: NamedVector): string {
  return vector.map(([name, count]) => `${name} ${count}`).join(", ");
}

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
