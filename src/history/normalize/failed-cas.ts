import type { LocatedEntry } from "../entry.ts";

/** The error assigned to a failed cas whose cause is unknown. */
const UNKNOWN_REASON = "no reason given";

/**
 * Adds an "unknown reason" error to each failed `cas` that has no error, but only if some other kind of operation also
 * failed without an error. The first such failure is returned as `because`.
 *
 * Jepsen's `fail` means only that the operation did not take effect. A recorder that logs errors omits the error when
 * the store rejected the comparison, so a failed `cas` without an error normally proves that the register held a
 * different value. If reads or writes also fail without an error, the omission proves nothing: a node without a leader
 * rejects all operations alike.
 */
export function markAmbiguousCasFailures(entries: LocatedEntry[]): {
  entries: LocatedEntry[];
  because: LocatedEntry | undefined;
} {
  const isBare = ({ type, error }: LocatedEntry): boolean => type === "fail" && error === undefined;
  const because = entries.find((entry) => isBare(entry) && entry.f !== "cas");
  if (because === undefined || !entries.some((entry) => isBare(entry) && entry.f === "cas"))
    return { entries, because: undefined };
  const marked = entries.map((entry) =>
    isBare(entry) && entry.f === "cas" ? { ...entry, error: UNKNOWN_REASON } : entry,
  );
  return { entries: marked, because };
}
