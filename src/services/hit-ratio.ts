import type { ProgramMetric } from "../runtime/index.ts";

/** The `hit-ratio` metric. It applies both to caches and to services that have a step with `cache`. */
export const hitRatio: ProgramMetric = {
  name: "hit-ratio",
  kind: "derived",
  isFraction: true,
  description:
    "The fraction of lookups that were served from memory, 0 to 1. A lookup is a read at a cache, or a step with `cache` at a service. Select one system with `of`.",
  compute(span) {
    const sum = (measures: readonly string[]): number =>
      measures.reduce((total, measure) => total + (span.increase(measure) ?? 0), 0);
    const [hits, misses] = [sum(["hits", "stale", "local-hits"]), sum(["misses", "local-misses"])];
    return hits + misses === 0 ? null : hits / (hits + misses);
  },
};
