import { formatDuration } from "../../base/index.ts";
import type { RunView } from "./metric.ts";

/** The times that a metric or claim function refers to. `toUs` is exclusive. */
interface NamedTimes {
  readonly atUs?: number | undefined;
  readonly fromUs?: number | undefined;
  readonly toUs?: number | undefined;
}

/**
 * Returns a reason if any of the named times has not been simulated, because the run ended early or is still in progress.
 * A span without `toUs` ends where the run does, so only its start must have been reached.
 */
export function whyUnreached({ atUs, fromUs, toUs }: NamedTimes, run: RunView): string | undefined {
  const lastUs = toUs === undefined ? atUs : toUs - 1;
  // An unfinished run can still have pending events at its current time.
  const isPending =
    lastUs !== undefined && (lastUs > run.untilUs || lastUs >= run.cluster.kernel.queue.earliestUs());
  return isPending || (fromUs !== undefined && fromUs >= run.untilUs)
    ? `the run only reached ${formatDuration(run.untilUs)}`
    : undefined;
}
