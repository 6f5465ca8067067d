/**
 * Options for the additional runs that check a verdict, such as a lookahead (a continuation past the end) or a control
 * run (the same run without faults). They have the same limits as the main run.
 */
import type { Cluster } from "../../../runtime/index.ts";
import {
  findExceededLimit,
  HEAP_LIMIT,
  nextLimitCheck,
  nextWorkCheck,
  type RunLimits,
} from "../../run/limits.ts";

export interface ExtraRunOptions {
  /**
   * The resource limits, such as the maximum number of events. They apply separately to each simulation that checks the
   * main run's result.
   */
  readonly limits?: RunLimits;
  /** The run that is being evaluated. It shares the heap with all of its additional runs. */
  readonly main?: Cluster;
  /** See `EvaluateOptions.acceptsOutage`. */
  readonly acceptsOutage?: boolean | undefined;
  /** Polled every few thousand events. Returning true stops the additional run. */
  readonly shouldStop?: (() => boolean) | undefined;
  /**
   * The name of the limit that `shouldStop` enforces, as shown in the text that tells the user why the simulation
   * stopped. Set only for a built-in limit, as opposed to a time limit that the user requested.
   */
  readonly limitName?: string | undefined;
  /**
   * Called every few thousand events of a simulation that checks the main run's result. Receives that simulation's
   * name, such as "control run", and its virtual end time.
   */
  readonly onProgress?: ((name: string, cluster: Cluster, untilUs: number) => void) | undefined;
}

/** The reason why an additional run did not finish. */
export interface Stop {
  /**
   * Text that names the simulation and says why it stopped, such as "the control run exceeded the limit of 1000
   * events".
   */
  readonly reason: string;
  /** An imperative sentence without a final period. */
  readonly advice: string;
  /**
   * Whether the run stopped at the internal event limit passed to `runExtra` (`maxEvents`), rather than at a limit that
   * the user controls.
   */
  readonly isAtMaxEvents: boolean;
}

/**
 * Runs a cluster until `untilUs` or until it has executed `maxEvents` events in total. Returns undefined if it reached
 * `untilUs`. Otherwise, returns the reason why it stopped early.
 */
export function runExtra(
  name: string,
  cluster: Cluster,
  options: ExtraRunOptions | undefined,
  untilUs: number,
  maxEvents = Infinity,
): Stop | undefined {
  const { limits, shouldStop, limitName, onProgress } = options ?? {};
  const stop = (problem: string, advice: string, isAtMaxEvents = false): Stop => ({
    reason: `the ${name} ${problem}`,
    advice,
    isAtMaxEvents,
  });
  for (;;) {
    if (shouldStop?.() === true)
      return limitName === undefined
        ? stop("was interrupted", "Let `lightcone run` finish, without a time limit")
        : stop(`reached ${limitName}`, "Use `lightcone run`, or reduce the load or run.until");
    const nextCheckAt = Math.min(maxEvents, limits?.events ?? Infinity, nextLimitCheck(cluster.events));
    if (cluster.run(untilUs, nextCheckAt, nextWorkCheck(cluster))) return undefined;
    const exceeded = findLimit(cluster, options);
    if (exceeded !== undefined) return stopAtLimit(name, exceeded);
    if (cluster.events >= maxEvents) return stop(`exceeded ${maxEvents} events`, "Increase run.until", true);
    if (cluster.events >= nextCheckAt) onProgress?.(name, cluster, untilUs);
  }
}

/** Returns why an additional run cannot start from a copy of `cluster`, if the heap has no room for that copy. */
export function checkRoomForCopy(
  name: string,
  cluster: Cluster,
  options: ExtraRunOptions | undefined,
): Stop | undefined {
  return findLimit(cluster, options) === HEAP_LIMIT ? stopAtLimit(name, HEAP_LIMIT) : undefined;
}

function stopAtLimit(name: string, limit: string): Stop {
  const advice =
    limit === HEAP_LIMIT ? "Reduce the load or run.until, or use a larger heap" : RAISE_LIMITS_ADVICE;
  return { reason: `the ${name} exceeded the limit of ${limit}`, advice, isAtMaxEvents: false };
}

/**
 * For each evaluation, the sizes of its runs and their total, in bytes. A run that has ended still counts, because the
 * evaluation may keep it for another metric.
 */
const heapUses = new WeakMap<ExtraRunOptions, { readonly sizes: WeakMap<Cluster, number>; total: number }>();

/** Like `findExceededLimit`, but also counts the other runs of the evaluation toward the heap. */
function findLimit(cluster: Cluster, options: ExtraRunOptions | undefined): string | undefined {
  if (options?.limits === undefined) return undefined;
  if (!heapUses.has(options)) {
    heapUses.set(options, { sizes: new WeakMap(), total: 0 });
    if (options.main !== undefined) findLimit(options.main, options);
  }
  const use = heapUses.get(options)!;
  return findExceededLimit({ limits: options.limits }, cluster, 0, (bytes) => {
    use.total += bytes - (use.sizes.get(cluster) ?? 0);
    use.sizes.set(cluster, bytes);
    return use.total;
  });
}

/** The advice for an additional run that exceeds the scenario's `run.limits`. */
export const RAISE_LIMITS_ADVICE = "Raise run.limits, or reduce the load or run.until";
