import { useEffect, useMemo, useState } from "react";

export interface MatchResults {
  readonly count: number;
  /** Returns the item index at a row, or -1 if there is none. */
  readonly at: (row: number) => number;
  /** Whether all items have been tested against the search predicate. If not, `count` may still grow. */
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

/** Number of items to scan between deadline checks. */
const SLICE = 1_024;

/** The ascending indexes of the items that match a predicate. The scan runs in slices and resumes as the list grows. */
export class Matches {
  readonly #found: number[] = [];
  #next = 0;

  get length(): number {
    return this.#found.length;
  }

  /** Scans the items before `end`. Returns false if it ran out of time before finishing. */
  extend(end: number, isMatch: (index: number) => boolean, isOutOfTime: () => boolean): boolean {
    while (this.#next < end) {
      const stop = Math.min(end, this.#next + SLICE);
      for (; this.#next < stop; this.#next++) if (isMatch(this.#next)) this.#found.push(this.#next);
      if (this.#next < end && isOutOfTime()) return false;
    }
    return true;
  }

  /** Returns the index of the match at `row`, or -1 if there is none. */
  at(row: number): number {
    return this.#found[row] ?? -1;
  }
}
