import type { Budget } from "../../budget.ts";
import { Observations, type Observation } from "../observations.ts";
import { findOlder } from "../older.ts";
import type { ObservedHistory } from "../observed-history.ts";
import type { Violation } from "../violation.ts";

/**
 * Checks monotonic writes (Terry et al., PDIS 1994). If a process writes w1 and then w2, to any keys, a process that
 * has read w2 must not later read a value older than w1 (see `findOlder`). If both writes are to the same key, it must
 * also not read w1 without w2.
 */
export function findMonotonicWritesViolation(
  history: ObservedHistory,
  budget: Budget,
): Violation | undefined {
  const { layout, reads } = history;
  for (const operations of layout.byProcess) {
    const observations = new Observations(history);
    for (const read of operations) {
      if (reads[read]! < 0) continue;
      for (const observation of observations.all) {
        const { process, write } = observation;
        const before = layout.rankWithin(process, layout.key[read]!, layout.position[write]!);
        const missing = findOlder(history, read, process, before);
        if (missing !== undefined) return toViolation(read, missing, observation);
        const earlier = findEarlier(history, read, observation);
        if (earlier !== undefined) return toOverwritten(read, earlier, observation);
      }
      observations.add(read);
      if (!budget.spend(1 + observations.size)) return undefined;
    }
  }
  return undefined;
}

/**
 * Returns a write that `read` saw in place of the newer `write`, which the reader had already observed. The result is
 * an earlier write by the same process to the same key. Returns undefined if there is none or if `read` also saw
 * `write`.
 */
function findEarlier(
  history: ObservedHistory,
  read: number,
  { process, write }: Observation,
): number | undefined {
  const { layout, versions, reads } = history;
  if (layout.key[read] !== layout.key[write] || versions.contains(reads[read]!, write)) return undefined;
  const span = versions.spansOf(reads[read]!).find((one) => one.process === process);
  if (span === undefined || span.oldest > layout.rank[write]!) return undefined;
  return layout.writesOf(process, layout.key[read]!)[span.oldest];
}

function toOverwritten(read: number, earlier: number, { write, read: observer }: Observation): Violation {
  return {
    pattern: "monotonic-writes",
    operations: [earlier, write, observer, read],
    arrows: [],
    explain: (name) =>
      `${name(earlier)} and then ${name(write)} were issued by the same process. The later write is visible to ${name(observer)}, but a subsequent read, ${name(read)}, returns the earlier write without it.`,
  };
}

function toViolation(read: number, missing: number, { write, read: observer }: Observation): Violation {
  return {
    pattern: "monotonic-writes",
    operations: [missing, write, observer, read],
    arrows: [],
    explain: (name) =>
      `${name(missing)} and then ${name(write)} were issued by the same process. The later write is visible to ${name(observer)}, but a subsequent read, ${name(read)}, returns a value older than the earlier write.`,
  };
}
