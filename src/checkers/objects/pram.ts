import type { Budget } from "../budget.ts";
import { NOTHING, type ObservedHistory } from "./observed-history.ts";
import { Saturation } from "./saturation.ts";
import { findThinAir, type Violation } from "./violation.ts";
import { isObservedMismatch, type Operation } from "../../history/index.ts";
import type { AnyModel } from "../model.ts";
import { Transitions } from "../linearizability/transitions.ts";
import { SequentialSearch, type Machine } from "./sequential-search.ts";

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

/** The step limit for each process's search. */
const MAX_STEPS = 300_000;

/**
 * Checks PRAM by trying orders of the operations, which works for any data type. For each process, there must be an
 * order of all writes and its own operations that respects process order and produces its own results (pipelined
 * consistency in Perrin, Mostéfaoui and Jard, PPoPP 2016).
 *
 * The results of other processes are ignored. For example, another process's dequeue may be placed where the queue is
 * empty, and then it does nothing.
 *
 * Returns a process that has no such order, or undefined if every process has one or the budget is exhausted.
 */
export function findUnexplainedProcess(
  operations: readonly Operation[],
  model: AnyModel,
  budget: Budget,
): number | undefined {
  const counted = operations.filter((one) => one.type !== "fail" || isObservedMismatch(one));
  for (const process of new Set(counted.map((one) => one.process))) {
    const machine = toProcessView(counted, process, model);
    const result = budget.within(MAX_STEPS, (childBudget) => new SequentialSearch(machine).run(childBudget));
    if (result === "running") return undefined;
    if (result === "exhausted") return process;
  }
  return undefined;
}

function toProcessView(operations: readonly Operation[], process: number, model: AnyModel): Machine {
  const isObserver = (one: Operation): boolean => model.isObserver(one) || isObservedMismatch(one);
  const seen = operations
    .map((one): Operation => (one.process === process ? one : { ...one, type: "info", output: null }))
    .filter((one) => one.process === process || !isObserver(one));
  const isOwn = seen.map((one) => one.process === process);
  const keys = Array.from(new Set(seen.map(({ key }) => key)));
  const numbers = new Map(keys.map((key, number) => [key, number]));
  const transitions = new Transitions(model, seen);
  const byProcess = new Map<number, number[]>();
  for (const [index, operation] of seen.entries()) {
    const group = byProcess.get(operation.process);
    if (group === undefined) byProcess.set(operation.process, [index]);
    else group.push(index);
  }
  return {
    byProcess: Array.from(byProcess.values()),
    key: seen.map(({ key }) => numbers.get(key)!),
    keys: keys.length,
    initialOf: () => transitions.initial,
    step(state, index) {
      const next = transitions.step(state, index);
      return next < 0 && isOwn[index] === false ? state : next;
    },
    isObserver: (index) => isOwn[index] === true && isObserver(seen[index]!),
    isOptional: (index) => seen[index]!.type === "info",
    rankOf(index) {
      const { completeEntry } = seen[index]!;
      return completeEntry < 0 ? Infinity : completeEntry;
    },
  };
}
