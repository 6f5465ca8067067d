import type { ReactNode } from "react";
import { formatWholePercent } from "./cache-labels.ts";
import { readsOf, type CacheLoad } from "../../../../session/index.ts";
import { StackedBar } from "../stacked-bar.tsx";

/** Breaks down a cache's reads into hits, stale hits, and misses. */
export function CacheReadBreakdown({ now }: { readonly now: CacheLoad }): ReactNode {
  const reads = readsOf(now);
  const parts = [
    { name: "hits", size: now.hits },
    { name: "stale hits", size: now.stale },
    { name: "misses", size: now.misses },
  ].filter(({ size }) => size > 0);
  if (parts.length === 0) return null;
  return (
    <>
      <h3>
        <span>Reads by outcome</span>
      </h3>
      <StackedBar parts={parts.map((part) => ({ ...part, text: formatWholePercent(part.size / reads) }))} />
    </>
  );
}
