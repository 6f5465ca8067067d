import { percentile } from "../../base/index.ts";
import type { Staleness } from "../index.ts";

interface Percentiles {
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
  readonly max: number;
}

/** Lower bounds on read staleness, over all reads for which it can be measured. */
export interface StalenessReport {
  readonly reads: number;
  readonly stale: number;
  readonly versions: Percentiles;
  /** Staleness in microseconds. Absent if the history has no timestamps. */
  readonly us?: Percentiles;
}

/**
 * Summarizes read staleness, or returns undefined if there are no measurements. `isTimed` is whether all operations
 * have timestamps.
 */
export function reportStaleness(all: readonly Staleness[], isTimed: boolean): StalenessReport | undefined {
  if (all.length === 0) return undefined;
  return {
    reads: all.length,
    stale: all.filter(({ versions }) => versions > 0).length,
    versions: toPercentiles(all.map(({ versions }) => versions)),
    ...(isTimed ? { us: toPercentiles(all.map(({ us }) => us)) } : {}),
  };
}

function toPercentiles(values: readonly number[]): Percentiles {
  const sorted = values.toSorted((a, b) => a - b);
  const [p50, p90, p99] = [0.5, 0.9, 0.99].map((quantile) => percentile(sorted, quantile));
  return { p50: p50!, p90: p90!, p99: p99!, max: sorted.at(-1)! };
}
