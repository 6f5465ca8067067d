import type { ProgramMetric } from "../runtime/index.ts";

/** The metric that caches share with the services whose steps have `cache`. */
export const hitRatio: ProgramMetric = {
  name: "hit-ratio",
  kind: "derived",
  isFraction: true,
  description:
    "The fraction of lookups that were served from memory, 0 to 1: the reads at caches, and the steps with `cache` at services. Select one system with `of`.",
  compute(span) {
    const sum = (measures: readonly string[]): number =>
      measures.reduce((total, measure) => total + (span.increase(measure) ?? 0), 0);
    const [hits, misses] = [sum(["hits", "stale", "local-hits"]), sum(["misses", "local-misses"])];
    return hits + misses === 0 ? null : hits / (hits + misses);
  },
};
