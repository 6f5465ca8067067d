import type { Budget } from "../../budget.ts";
import { CausalOrder, causalPath } from "./causal-order.ts";
import { findCausalViolationInOrder, missingWrites } from "./causal.ts";
import { Graph, PROCESS_ORDER, READS_FROM, type Step } from "../graph.ts";
import { NOTHING, type ObservedHistory } from "../observed-history.ts";
import { findThinAir, type Violation } from "../violation.ts";
import { Saturation } from "../saturation.ts";

/**
 * Checks causal convergence (CCv): there must be one order of all writes, shared by all processes, in which each read
 * returns the last write in its causal past (Bouajjani et al., POPL 2017, §5.2).
 *
 * Reads constrain that order. If a read returned w2 and also has w1, a write to the same key, in its causal past, then
 * w1 must precede w2. This constraint is called a conflict edge. A history violates CCv if the conflict edges and the
 * causal order form a cycle (CyclicCF), or if it violates causal consistency (see `findCausalViolation`).
 *
 * Appends add similar constraints. For example, suppose that a read returned "abc", the result of put "a", append "b",
 * and append "c". Those three writes must be in that order. Any other write to the key in the read's causal past must
 * precede the put.
 */
export function findConvergenceViolation(history: ObservedHistory, budget: Budget): Violation | undefined {
  const thinAir = findThinAir(history);
  if (thinAir !== undefined) return thinAir;
  const order = CausalOrder.of(history, budget);
  if (order === undefined) return undefined;
  const weaker = findCausalViolationInOrder(history, order, budget);
  if (weaker !== undefined || budget.exceeded !== undefined) return weaker;
  const graph = new Graph(history);
  if (!addEdges(graph, history, order, budget)) return undefined;
  const { cyclic } = graph.sort();
  if (cyclic.length === 0) return undefined;
  return toViolation(history, order, graph.findShortestCycle(cyclic, budget.child(MAX_CYCLE_SEARCH_STEPS)));
}

/** The step limit for finding a shorter cycle. */
const MAX_CYCLE_SEARCH_STEPS = 2_000_000;

/**
 * Adds reads-from and conflict edges, labeling each conflict with the read that implies it. Returns false if the budget
 * is exhausted.
 */
function addEdges(graph: Graph, history: ObservedHistory, order: CausalOrder, budget: Budget): boolean {
  const { layout, versions, reads } = history;
  const added = new Set<number>();
  for (let read = 0; read < reads.length; read++) {
    const version = reads[read]!;
    if (version < 0 || versions.lastOf(version) < 0) continue;
    graph.add(versions.lastOf(version), read, READS_FROM);
    for (let at = version; versions.parentOf(at) >= 0 && !added.has(at); at = versions.parentOf(at)) {
      added.add(at);
      const before = versions.lastOf(versions.parentOf(at));
      if (before >= 0) graph.add(before, versions.lastOf(at), read);
    }
    const base = versions.baseOf(version);
    if (base < 0) continue;
    for (const missing of missingWrites(history, order, read)) {
      if (!order.reaches(missing, base)) graph.add(missing, base, read);
    }
    if (!budget.spend(layout.processes)) return false;
  }
  return true;
}

function toViolation(history: ObservedHistory, order: CausalOrder, cycle: readonly Step[]): Violation {
  const conflicts = cycle.filter(({ label }) => label !== PROCESS_ORDER && label !== READS_FROM);
  const operations = new Set(cycle.flatMap(({ from, to }) => [from, to]));
  for (const { from, to, label } of conflicts) {
    for (const one of causalPath(history, order, from, label)) operations.add(one);
    operations.add(label).add(to);
  }
  return {
    pattern: "CyclicCF",
    operations: Array.from(operations),
    arrows: conflicts.map(({ from, to }) => ({ from, to, kind: "write order" })),
    explain: (name) =>
      `${conflicts.map(({ from, to, label }) => `${name(label)} requires ${name(from)} to precede ${name(to)}`).join(", and ")}. Together with the causal order, this forms a cycle: no single write order explains every read.`,
  };
}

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
