import { callRandom, retryBackoffUs, type LatencyBreakdown } from "../rpc/index.ts";
import type { ClientOptions } from "./workload.ts";

/**
 * A read-modify-write under optimistic concurrency control (Kung & Robinson 1981). The client reads a key and replaces
 * its value with a compare-and-set. After a conflict, it backs off and starts over. Each request is a separate
 * operation in the history.
 */
export interface Update {
  /** An id that is unique across clients. */
  readonly id: number;
  /** The start time on the monotonic clock, in microseconds. */
  readonly startUs: number;
  /** The latency breakdown of the operations completed so far. */
  readonly latency: LatencyBreakdown;
  readonly key: string;
  /**
   * Random numbers that select the target node and the backoff jitter. They are drawn for the first read and reused for
   * all of the update's requests.
   */
  readonly node: number;
  readonly jitter: number;
  /** The number of failed compare-and-sets. */
  conflicts: number;
  /** The last backoff, in microseconds. */
  lastBackoffUs: number;
}

/**
 * Returns the backoff after a conflict in microseconds, or -1 to abandon the update. Uses the client's retry settings.
 * `conflicts` must be at least 1.
 */
export function conflictBackoffUs(
  { policy, retry, backoffUs, ordinal }: ClientOptions,
  { conflicts, lastBackoffUs, jitter }: Update,
  id: number,
): number {
  const spread = callRandom(jitter, ordinal, id, 1);
  if (policy === undefined)
    return retry ? backoffUs * (1 << Math.min(conflicts - 1, 4)) * (0.5 + spread) : -1;
  if (policy.retry === undefined || conflicts >= policy.retry.maxAttempts) return -1;
  return retryBackoffUs(
    policy.retry,
    conflicts,
    false,
    lastBackoffUs,
    spread,
    callRandom(jitter, ordinal, id, 2),
  );
}
