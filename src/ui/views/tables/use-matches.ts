import { useEffect, useMemo, useState } from "react";
import { Matches } from "./matches.ts";

export interface MatchResults {
  readonly count: number;
  /** Returns the item index at a row, or -1 if there is none. */
  readonly at: (row: number) => number;
  /** Whether the scan has finished. */
  readonly isComplete: boolean;
}

/** Time limit for one slice of the scan, so that typing stays responsive. */
const SLICE_LIMIT_MS = 8;

/**
 * Incrementally finds the matching items before `end`, which may grow. Changing the predicate restarts the scan.
 * Without a predicate, all items match.
 */
export function useMatches(isMatch: ((index: number) => boolean) | undefined, end: number): MatchResults {
  const search = useMemo(() => ({ isMatch, matches: new Matches() }), [isMatch]);
  const [progress, setProgress] = useState({ search, count: 0, isComplete: false });
  useEffect(() => {
    const { isMatch: test, matches } = search;
    if (test === undefined) return;
    let timer = 0;
    const scan = (): void => {
      const endMs = performance.now() + SLICE_LIMIT_MS;
      const isComplete = matches.extend(end, test, () => performance.now() > endMs);
      setProgress({ search, count: matches.length, isComplete });
      if (!isComplete) timer = window.setTimeout(scan);
    };
    scan();
    return () => clearTimeout(timer);
  }, [search, end]);
  return useMemo((): MatchResults => {
    if (search.isMatch === undefined) return { count: end, at: (row) => row, isComplete: true };
    const isCurrent = progress.search === search;
    return {
      count: isCurrent ? progress.count : 0,
      at: (row) => search.matches.at(row),
      isComplete: isCurrent && progress.isComplete,
    };
  }, [search, progress, end]);
}
