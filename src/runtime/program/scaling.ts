/** Describes how a program behaves in a scaled run, which simulates a fraction of the load on a fraction of the replicas. */
import type { Distribution } from "../../kernel/index.ts";

export interface Scaling {
  /**
   * - `divided`: the replicas are a fleet. Their number is divided like the load, so each receives the same load.
   * - `kept`: the replicas have no capacity limit, so their number stays the same.
   */
  readonly replicas: "divided" | "kept";
  /** The number of requests that one replica serves at a time. Default: 1. */
  readonly concurrency?: number;
  /** The times for which requests occupy a replica. A scaled run is refused if any has a heavy tail. */
  readonly serviceTimes?: readonly Distribution[];
  /** The system that each call goes to, for the calls that one request can make at the same time. */
  readonly parallelCalls?: readonly string[];
  /** The system over whose replicas each node spreads its requests evenly instead of at random, as round robin does. */
  readonly rotatesOver?: string | undefined;
  /** The options in use that reject or delay requests when a replica receives a burst, such as a rate limit. */
  readonly limits?: readonly string[];
  /** Whether a rare event can block one replica for a long time, as a deadlock or a slow endpoint does. */
  readonly canStall?: boolean;
  /** Whether requests fail at random, whatever the load. */
  readonly failsAtRandom?: boolean;
  /** The options in use that do not scale. If there are any, a scaled run is refused. */
  readonly obstacles: readonly ScalingObstacle[];
}

export interface ScalingObstacle {
  /** The path of the option, relative to the program's options. */
  readonly at: readonly (string | number)[];
  /** Why it does not scale, as a clause without a final period. */
  readonly reason: string;
}

export const NOT_VALIDATED = "its scaled runs have not been validated against full-size runs";

/**
 * Returns the obstacles in a table of options.
 *
 * @param reasons - For each option, why it does not scale, or false if it is unset or scales. Name every option, so
 *   that the compiler requires a decision for a new one.
 */
export function obstaclesIn<Options>(reasons: Record<keyof Options, string | false>): ScalingObstacle[] {
  return Object.entries<string | false>(reasons).flatMap(([option, reason]) =>
    reason === false ? [] : [{ at: [option], reason }],
  );
}
