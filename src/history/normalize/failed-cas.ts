import type { LocatedEntry } from "../entry.ts";

/** The error assigned to a failed cas whose cause is unknown. */
const UNKNOWN_REASON = "no reason given";

/**
 * Keeps a checker from mistaking a `cas` that failed during an outage for a failed comparison.
 *
 * A `cas` that failed without an error normally proves that the register held a different value. But if a read or write
 * also failed without an error, the recorder evidently omits errors, so a `cas` may have failed for any reason. Each
 * failed `cas` without an error then gets the error "no reason given".
 *
 * @returns The entries, and as `evidence` the first non-`cas` entry that failed without an error. `evidence` is
 *   undefined if no entry was changed.
 */
export function markAmbiguousCasFailures(entries: LocatedEntry[]): {
  entries: LocatedEntry[];
  evidence: LocatedEntry | undefined;
} {
  const failedWithoutError = ({ type, error }: LocatedEntry): boolean =>
    type === "fail" && error === undefined;
  const evidence = entries.find((entry) => failedWithoutError(entry) && entry.f !== "cas");
  if (evidence === undefined || !entries.some((entry) => failedWithoutError(entry) && entry.f === "cas"))
    return { entries, evidence: undefined };
  const marked = entries.map((entry) =>
    failedWithoutError(entry) && entry.f === "cas" ? { ...entry, error: UNKNOWN_REASON } : entry,
  );
  return { entries: marked, evidence };
}
