import type { CallGroup } from "./call-graph.ts";
import { RATE_WINDOW_US, type RateWindow, type RunLoad } from "./run-load.ts";

/** A cache's load at one sample. Rates are per second, averaged over the last few seconds. */
export interface CacheLoad {
  readonly hits: number;
  readonly misses: number;
  /** Reads served from an expired entry. */
  readonly stale: number;
  readonly writes: number;
  readonly evicted: number;
  readonly entries: number;
  readonly capacity: number;
  /** Acknowledged writes that have not yet reached the store. */
  readonly unwritten: number;
}

export function cacheLoad(
  load: RunLoad,
  { name }: CallGroup,
  row: number,
  window: RateWindow = RATE_WINDOW_US,
): CacheLoad {
  const rate = (measure: string): number => load.rate(name, measure, row, window) ?? 0;
  const level = (measure: string, at = row): number => load.series(name).at(measure, at) ?? 0;
  return {
    hits: rate("hits"),
    misses: rate("misses"),
    stale: rate("stale"),
    writes: rate("writes"),
    evicted: rate("evicted"),
    entries: level("entries"),
    capacity: level("limit", Math.max(0, row)),
    unwritten: level("unwritten"),
  };
}

export const readsOf = ({ hits, misses, stale }: CacheLoad): number => hits + misses + stale;

/** Returns the fraction of reads served from the cache, including stale hits, or undefined if there were no reads. */
export function hitRatio(now: CacheLoad): number | undefined {
  const reads = readsOf(now);
  return reads > 0 ? (now.hits + now.stale) / reads : undefined;
}

/** A queue's load at one sample. Rates are per second, averaged over the last few seconds. */
export interface QueueLoad {
  readonly arrived: number;
  readonly acknowledged: number;
  readonly redelivered: number;
  /**
   * `rejected` is the rate of messages that the queue refused because it was full. `dropped` is the rate of messages
   * that it discarded, either because it was full or because their TTL expired.
   */
  readonly rejected: number;
  readonly dropped: number;
  readonly waiting: number;
  /** Messages in flight at consumers. */
  readonly out: number;
  /** Producers blocked on a full queue. */
  readonly blocked: number;
  readonly dead: number;
  /** Messages lost so far, in a crash or because a consumer acknowledged them and then failed. */
  readonly lost: number;
  /** Age of the oldest queued message. */
  readonly ageUs: number;
  /** Maximum queue length, or 0 if unbounded. */
  readonly capacity: number;
  /** The highest limit on queue length that any single replica has. `capacity` is the sum over all replicas. */
  readonly replicaCapacity: number;
}

export function queueLoad(
  load: RunLoad,
  { name, nodes }: CallGroup,
  row: number,
  window: RateWindow = RATE_WINDOW_US,
): QueueLoad {
  const rate = (measure: string): number => load.rate(name, measure, row, window) ?? 0;
  const level = (measure: string, at = row): number => load.series(name).at(measure, at) ?? 0;
  return {
    arrived: rate("offered"),
    acknowledged: rate("acknowledged"),
    redelivered: rate("redelivered"),
    rejected: rate("rejected"),
    dropped: rate("dropped"),
    waiting: level("queued"),
    out: level("in-flight-deliveries"),
    blocked: level("blocked"),
    dead: level("dead-letters"),
    lost: level("lost"),
    ageUs: Math.max(0, ...load.levels("age", nodes, row)),
    capacity: level("limit", Math.max(0, row)),
    replicaCapacity: Math.max(0, ...load.levels("limit", nodes, Math.max(0, row))),
  };
}

/** A stream's load and consumer lag at one sample. Rates are per second, averaged over the last few seconds. */
export interface StreamLoad {
  readonly arrived: number;
  readonly processed: number;
  readonly redelivered: number;
  /**
   * The number of messages so far that a consumer group will never process, for example because they expired or were
   * lost in a crash. Summed over all groups.
   */
  readonly lost: number;
  /** Messages not yet processed by the slowest consumer group. */
  readonly lag: number;
  /** Age of the oldest unprocessed message. */
  readonly ageUs: number;
  /** Number of rebalances so far, caused by consumers joining or leaving. */
  readonly rebalances: number;
}

export function streamLoad(
  load: RunLoad,
  { name, nodes }: CallGroup,
  row: number,
  window: RateWindow = RATE_WINDOW_US,
): StreamLoad {
  const rate = (measure: string): number => load.rate(name, measure, row, window) ?? 0;
  const valueAtRow = (measure: string): number => load.series(name).at(measure, row) ?? 0;
  return {
    arrived: rate("offered"),
    processed: rate("processed"),
    redelivered: rate("redelivered"),
    lost: valueAtRow("lost"),
    lag: valueAtRow("consumer-lag"),
    ageUs: Math.max(0, ...load.levels("age", nodes, row)),
    rebalances: valueAtRow("rebalances"),
  };
}
