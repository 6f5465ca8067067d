import { drawFor, retryWaitUs, type TimeParts } from "../rpc/index.ts";
import type { ClientOptions } from "./workload.ts";

/**
 * An update under optimistic concurrency control (Kung & Robinson 1981): a client reads a key and replaces what it found by a
 * compare-and-set. Where another client was first it begins again, after a wait. Each request is an operation of its own in the history.
 */
export interface Update {
  /** Unique among all clients. */
  readonly id: number;
  /** Start time on the monotonic clock, µs. */
  readonly startUs: number;
  /** Latency breakdown of the operations that have completed so far. */
  readonly time: TimeParts;
  readonly key: string;
  /** Drawn with its first read, for all its requests. */
  readonly node: number;
  readonly jitter: number;
  /** Times that another client was first. */
  conflicts: number;
  /** The last wait, µs. */
  waitedUs: number;
}

/**
 * The wait after a conflict, µs; -1: the update is given up. It follows the schedule by which the client tries failed requests again, and
 * `conflicts` is 1 or more.
 */
export function waitAfterConflict(
  { policy, retry, backoffUs, ordinal }: ClientOptions,
  { conflicts, waitedUs, jitter }: Update,
  id: number,
): number {
  const spread = drawFor(jitter, ordinal, id, 1);
  if (policy === undefined)
    return retry ? backoffUs * (1 << Math.min(conflicts - 1, 4)) * (0.5 + spread) : -1;
  if (policy.retry === undefined || conflicts >= policy.retry.maxAttempts) return -1;
  return retryWaitUs(policy.retry, conflicts, false, waitedUs, spread, drawFor(jitter, ordinal, id, 2));
}
