/** Estimates the cost of parts of a request that run concurrently. */
import { inSequence, type Demand, type DemandContext } from "../runtime/index.ts";

/** Returns the demand of running all branches and waiting for the slowest. */
export function inParallel(branches: readonly Demand[], context: DemandContext): Demand {
  const all = inSequence(branches);
  const longestUs = branches.reduce((us, one) => Math.max(us, one.latencyUs), 0);
  // The variance of a maximum is at most the sum of the variances.
  return {
    ...all,
    latencyUs: Math.min(all.latencyUs, longestUs + stragglerUs(all, branches.length, context)),
  };
}

/**
 * Returns by how much the mean time of the slowest of `count` parallel parts exceeds their highest mean: 0 at best, and
 * the bound of Aven (1985) at worst. `all` is their sum.
 */
export function stragglerUs({ variance = 0 }: Demand, count: number, { isBestCase }: DemandContext): number {
  return isBestCase || count < 2 ? 0 : Math.sqrt((variance * (count - 1)) / count);
}
