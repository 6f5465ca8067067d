import type { LocatedEntry } from "../entry.ts";

/** The error that a failed cas gets when nothing tells why it failed. */
const UNTOLD = "no reason given";

/**
 * Takes a failed `cas` without an error as an answer ("the register held another value") only where nothing else fails
 * without an error.
 *
 * Decision: Jepsen's `fail` says "did not take effect", no more. Who records errors leaves one out where the store itself
 * refused the cas. Where reads or writes fail without an error too, that is no sign of anything: a node without a leader
 * refuses all alike. `because` is the first such entry.
 */
export function withoutDoubtfulRefusals(entries: LocatedEntry[]): {
  entries: LocatedEntry[];
  because: LocatedEntry | undefined;
} {
  const isBare = ({ type, error }: LocatedEntry): boolean => type === "fail" && error === undefined;
  const because = entries.find((entry) => isBare(entry) && entry.f !== "cas");
  if (because === undefined || !entries.some((entry) => isBare(entry) && entry.f === "cas"))
    return { entries, because: undefined };
  const marked = entries.map((entry) =>
    isBare(entry) && entry.f === "cas" ? { ...entry, error: UNTOLD } : entry,
  );
  return { entries: marked, because };
}
