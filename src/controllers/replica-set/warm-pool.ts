/**
 * Replicas that are initialized before they are needed, modeled on the warm pools of Amazon EC2 Auto Scaling. They
 * serve no requests and have no node until they leave the pool.
 */
import { startupTimeOf, type ControllerOptions } from "./options.ts";
import type { Controller } from "./state.ts";

export interface WarmPool {
  version: string;
  /** The time at which each replica in the pool is, or will be, initialized. In ascending order. */
  initializedUs: number[];
}

/** Returns the target size of the pool. */
export function warmPoolSize({ warmPool, maxReplicas }: ControllerOptions, desired: number): number {
  const { minSize, maxPreparedCapacity = maxReplicas } = warmPool!;
  return Math.max(minSize, maxPreparedCapacity - desired);
}

/** Removes an initialized replica of a version from the pool. Returns false if there is none. */
export function takeFromWarmPool({ state: { warmPool }, ctx }: Controller, version: string): boolean {
  const isWarm =
    warmPool?.version === version && (warmPool.initializedUs[0] ?? Infinity) <= ctx.monotonicTime();
  if (isWarm) warmPool.initializedUs.shift();
  return isWarm;
}

/** Resizes the pool to its target size, and replaces its replicas if another version has been deployed. */
export function refillWarmPool({ state, ctx }: Controller): void {
  const { warmPool: pool, options, version, desired } = state;
  if (pool === undefined) return;
  const size = warmPoolSize(options, desired);
  if (pool.version === version && pool.initializedUs.length === size) return;
  const kept = pool.version === version ? pool.initializedUs.slice(0, size) : [];
  const startupTime = startupTimeOf(options, version)!;
  const added = Array.from(
    { length: size - kept.length },
    () => ctx.monotonicTime() + ctx.sampleUs(startupTime),
  );
  pool.version = version;
  pool.initializedUs = [...kept, ...added].sort((a, b) => a - b);
}
