import type { LocatedEntry } from "../entry.ts";

/** The error assigned to a failed cas whose cause is unknown. */
const UNKNOWN_REASON = "no reason given";

const CONDITIONAL_OPERATIONS: readonly string[] = ["cas", "acquire", "lock", "enqueue"];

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

/**
 * Converts an `ok` completion to `fail` if its value says that the operation had no effect: a `cas`, `acquire` or
 * `enqueue` that returned `false`, or a `cas` that returned 0 although 0 is neither of its arguments. Models ignore the
 * results of these operations, and would otherwise treat them as successful.
 *
 * @returns The entries, and as `evidence` the first one that was converted.
 */
export function markRefusals(entries: LocatedEntry[]): {
  entries: LocatedEntry[];
  evidence: LocatedEntry | undefined;
} {
  if (!entries.some(({ f }) => CONDITIONAL_OPERATIONS.includes(f))) return { entries, evidence: undefined };
  const inputs = new Map<number, LocatedEntry["value"]>();
  let evidence: LocatedEntry | undefined;
  const marked = entries.map((entry): LocatedEntry => {
    const { type, process, f, value } = entry;
    if (type === "invoke") inputs.set(process, value);
    if (type !== "ok" || !CONDITIONAL_OPERATIONS.includes(f)) return entry;
    const input = inputs.get(process) ?? null;
    const isRefused =
      value === false
        ? input !== false
        : value === 0 && f === "cas" && Array.isArray(input) && !input.includes(0);
    if (!isRefused) return entry;
    evidence ??= entry;
    return { ...entry, type: "fail", value: input };
  });
  return { entries: marked, evidence };
}
