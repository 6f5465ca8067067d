import type { Budget } from "../../budget.ts";
import { CausalOrder } from "./causal-order.ts";
import { findCausalViolationInOrder } from "./causal.ts";
import { NOTHING, type ObservedHistory } from "../observed-history.ts";
import { Saturation } from "../saturation.ts";
import { findThinAir, type Violation } from "../violation.ts";

/**
 * Checks causal memory (CM): for each process, a single order of its causal past must explain all of its reads. The
 * check extends the causal order with the write order that the process's reads imply. Besides the bad patterns of
 * causal consistency (see `findCausalViolation`), there are only two violations (Bouajjani et al., POPL 2017, §5.3):
 *
 * - WriteHBInitRead: the extended order has a write before a read of the initial value.
 * - CyclicHB: the extended order has a cycle.
 */
export function findMemoryViolation(history: ObservedHistory, budget: Budget): Violation | undefined {
  const thinAir = findThinAir(history);
  if (thinAir !== undefined) return thinAir;
  const order = CausalOrder.of(history, budget);
  if (order === undefined) return undefined;
  const weaker = findCausalViolationInOrder(history, order, budget);
  if (weaker !== undefined) return weaker;
  for (const operations of history.layout.byProcess) {
    if (budget.exceeded !== undefined) return undefined;
    const violation = findForProcess(history, order, operations, budget);
    if (violation !== undefined) return violation;
  }
  return undefined;
}

function findForProcess(
  history: ObservedHistory,
  order: CausalOrder,
  processOperations: readonly number[],
  budget: Budget,
): Violation | undefined {
  const readers = processOperations.filter((operation) => history.reads[operation] !== NOTHING);
  const last = readers.at(-1);
  if (last === undefined || !budget.spend(history.reads.length)) return undefined;
  const saturation = new Saturation(history, budget);
  saturation.addPast(last, order);
  for (const reader of readers) saturation.addReadsFrom(reader);
  return saturation.saturate(readers, { cyclic: "CyclicHB", initial: "WriteHBInitRead" });
}
