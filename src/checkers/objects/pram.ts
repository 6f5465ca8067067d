import type { Budget } from "../budget.ts";
import { NOTHING, type ObservedHistory } from "./observed-history.ts";
import { Saturation } from "./saturation.ts";
import { findThinAir, type Violation } from "./violation.ts";

/**
 * Checks PRAM (Lipton & Sandberg 1988): each process needs an order of all writes and its own reads that respects
 * process order and explains its reads. The algorithm is the one for causal memory, but it starts from process order
 * alone and ignores the reads of other processes.
 */
export function findPramViolation(history: ObservedHistory, budget: Budget): Violation | undefined {
  const thinAir = findThinAir(history);
  if (thinAir !== undefined) return thinAir;
  const { operations, processes, byProcess } = history.layout;
  if (!budget.reserveMemory(4 * operations.length * processes)) return undefined;
  for (const processOperations of byProcess) {
    const readers = processOperations.filter((operation) => history.reads[operation] !== NOTHING);
    if (readers.length === 0) continue;
    if (!budget.spend(operations.length)) return undefined;
    const saturation = new Saturation(history, budget);
    for (const reader of readers) saturation.addReadsFrom(reader);
    const violation = saturation.saturate(readers, { cyclic: "CyclicPRAM", initial: "WritePRAMInitRead" });
    if (violation !== undefined) return violation;
  }
  return undefined;
}
