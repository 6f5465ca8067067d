import type { LocatedEntry } from "../entry.ts";

/** The error assigned to a failed cas whose cause is unknown. */
const UNKNOWN_REASON = "no reason given";

/**
 * Marks failed `cas` operations as ambiguous if the recorder does not log errors.
 *
 * Jepsen's `fail` means only that the operation did not take effect. A `cas` that failed without an error normally
 * proves more: the comparison failed, so the register held a different value. That inference is unsafe if reads or
 * writes also fail without an error, because the cause may be an outage, such as a node without a leader.
 *
 * In that case, this function adds an "unknown reason" error to each failed `cas` that has none, and returns the first
 * failed non-`cas` entry without an error as `evidence`.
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
