import type { Budget } from "../budget.ts";
import type { Violation } from "../objects/violation.ts";
import type { SetHistory } from "./set-history.ts";
import { Tally, type ChooseAdd } from "./choices.ts";

/**
 * Checks PRAM (Lipton & Sandberg 1988) for sets: each process needs an order of all adds and its own reads that
 * respects process order and explains those reads.
 *
 * No search is needed. Once a process has read an element, it has also seen every earlier add by the process that added
 * the element, on any key. It has also seen its own earlier adds. The history is valid if every read contains all the
 * adds to its key that its process has seen, and none that its process issues later.
 */
export function findPramViolation(
  history: SetHistory,
  budget: Budget,
  choose: ChooseAdd,
): Violation | undefined {
  const { layout, reads, writersOf } = history;
  const tally = new Tally(history, choose);
  const known = new Int32Array(layout.processes);
  for (const [own, operations] of layout.byProcess.entries()) {
    const seen: number[] = [];
    for (const read of operations) {
      if (reads[read] === undefined) continue;
      tally.loadRead(read);
      for (const writer of tally.writers) {
        const newest = tally.newestOf(writer);
        if (writer === own && layout.position[newest]! > layout.position[read]!)
          return toFuture(read, newest);
        if (known[writer] === 0) seen.push(writer);
        known[writer] = Math.max(known[writer]!, layout.position[newest]! + 1);
      }
      const key = layout.key[read]!;
      for (const writer of writersOf[key]!) {
        const count = writer === own ? layout.position[read]! : known[writer]!;
        if (count === 0) continue;
        const missing = tally.findMissing(writer, layout.rankWithin(writer, key, count) + 1);
        if (missing >= 0) return toMissing(history, read, missing, choose);
      }
      if (!budget.spend(1 + (reads[read].size >> 4) + writersOf[key]!.length)) return undefined;
    }
    for (const writer of seen) known[writer] = 0;
  }
  return undefined;
}

function toFuture(read: number, add: number): Violation {
  return {
    pattern: "CyclicPRAM",
    operations: [read, add],
    arrows: [],
    explain: (name) =>
      `${name(read)} contains an element that its own process added only later, with ${name(add)}.`,
  };
}

/**
 * Builds the PRAM violation for a read that lacks an element. `missing` is the operation that added the element. The
 * explanation gives one of these reasons why the read had to contain it:
 *
 * - The reader added the element itself.
 * - The reader had already seen the element.
 * - The reader had seen an element that the same writer added later.
 *
 * In the last two cases, the violation also lists the read in which the reader first saw that element.
 */
function toMissing(history: SetHistory, read: number, missing: number, choose: ChooseAdd): Violation {
  const { layout, reads } = history;
  const writer = layout.process[missing]!;
  const tally = new Tally(history, choose);
  const own = layout.byProcess[layout.process[read]!]!;
  for (const earlier of own.slice(0, layout.position[read]! + 1)) {
    if (writer === layout.process[read] || reads[earlier] === undefined) continue;
    tally.loadRead(earlier);
    if (!tally.writers.includes(writer)) continue;
    const newest = tally.newestOf(writer);
    if (layout.position[newest]! < layout.position[missing]!) continue;
    return {
      pattern: "WritePRAMRead",
      operations: [missing, newest, earlier, read],
      arrows: [],
      explain: (name) =>
        `${name(read)} lacks ${name(missing)}, which must be visible to its process: ${newest === missing ? `it observed ${name(earlier)}` : `${name(earlier)} observed ${name(newest)}, which was issued after it`}.`,
    };
  }
  return {
    pattern: "WritePRAMRead",
    operations: [missing, read],
    arrows: [],
    explain: (name) => `${name(read)} lacks ${name(missing)}, which the same process issued earlier.`,
  };
}
