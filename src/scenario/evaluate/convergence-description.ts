import { formatDuration } from "../../base/index.ts";

/** The grace period, in virtual time, that replicas get for converging after the last update or fault. */
export const SETTLE_US = 1_000_000;

/** The description of the convergence check. */
export const CONVERGENCE_DESCRIPTION =
  "At the end of the run, all running replicas that store a copy have the same value for every key. Unknown while they " +
  `differ and some of them cannot reach each other, or the last update or fault is less than ${formatDuration(SETTLE_US)} ago. ` +
  `Behind a queue, cache or service, a difference must also last another ${formatDuration(SETTLE_US)}. Not applicable if none of them holds a key.`;
