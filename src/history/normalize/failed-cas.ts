import type { LocatedEntry } from "../entry.ts";

/** The error assigned to a failed cas whose cause is unknown. */
const UNKNOWN_REASON = "no reason given";

/**
 * Marks a failed `cas` that has no error as failing for an unknown reason if other operations also fail without an
 * error. Otherwise such a `cas` counts as evidence that the register held a different value.
 *
 * Jepsen's `fail` means only that the operation did not take effect. A recorder that logs errors omits the error when
 * the store rejected the comparison. If reads or writes also fail without an error, the omission proves nothing: a node
 * without a leader rejects all operations alike. `because` is the first such entry.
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
