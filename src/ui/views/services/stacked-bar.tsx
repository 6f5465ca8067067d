import type { ReactNode } from "react";
import { formatWholePercent } from "./data/system-labels.ts";
import { readsOf, type CacheLoad } from "../../../session/index.ts";

interface Part {
  readonly name: string;
  readonly size: number;
  readonly text: string;
}

/** Draws a stacked bar with a legend. */
export function StackedBar({ parts }: { readonly parts: readonly Part[] }): ReactNode {
  return (
    <>
      <p className="time-bar" aria-hidden="true">
        {parts.map(({ name, size }) => (
          <i key={name} data-part={name} style={{ flexGrow: size }} />
        ))}
      </p>
      <ul className="time-parts">
        {parts.map(({ name, text }) => (
          <li key={name}>
            <i data-part={name} aria-hidden="true" />
            {name} {text}
          </li>
        ))}
      </ul>
    </>
  );
}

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
