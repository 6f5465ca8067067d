import { formatDuration } from "../base/index.ts";
import { stepAt, type Cluster } from "../cluster/index.ts";
import { createRun, type Run } from "../scenario/index.ts";
import { ENDED_TEXT } from "./ending.ts";
import { tell, thousands } from "./print.ts";

/** Number of events that can be replayed, evaluated and exported in a fraction of a second. */
export const PREFIX_EVENTS = 5_000;

/** Number of times that nodes can be sampled in a few hundredths of a second. */
const SLICE_NODE_SAMPLES = 20_000;

/**
 * Returns the virtual time up to which a cluster can run without spending long on samples, µs. Each sample measures every node and
 * is not an event, so a limit on events alone does not bound the work of a run with many idle nodes.
 */
export function sliceEndUs({ samples: { nextUs }, nodes }: Cluster): number {
  if (nextUs === Infinity) return Infinity;
  return nextUs + stepAt(nextUs) * Math.floor(SLICE_NODE_SAMPLES / Math.max(1, nodes.length));
}

/**
 * Replays the start of an interrupted run that is too large to process within a second, and tells the user how to get all of it.
 *
 * @param what - What will be made from the replay, such as "The export".
 */
export function replayPrefix({ scenario, seed, cluster }: Run, what: string): Run {
  const prefix = createRun(scenario, { seed, untilUs: cluster.spec.untilUs, record: "full", trace: "full" });
  prefix.advance({ maxEvents: Math.min(PREFIX_EVENTS, cluster.events), untilUs: sliceEndUs(prefix.cluster) });
  const until = formatDuration(cluster.nowUs);
  tell(
    `Stopped ${ENDED_TEXT.interrupted} after ${thousands(cluster.events)} events. ${what} covers only the first ${thousands(prefix.cluster.events)} events; --until ${until} reproduces all of them.`,
    true,
  );
  return prefix;
}
