import { pushAll } from "../../base/index.ts";
import type { Budget } from "../budget.ts";
import type { LevelWitness, Relation } from "../level-result.ts";
import { writesSeen } from "./causal/causal-paths.ts";
import { restrict, type ObservedHistory } from "./observed-history.ts";
import type { FindViolation, Violation } from "./violation.ts";

/** A violation and the shrunk history that contains it. */
export interface ShrunkViolation {
  readonly history: ObservedHistory;
  readonly violation: Violation;
}

/** The step limit for shrinking. */
const MAX_STEPS = 3_000_000;

/**
 * Shrinks a violating history by delta debugging (Zeller & Hildebrandt, IEEE TSE 2002). It first removes every
 * operation that the violation does not mention, then chunks from half the remainder down to single operations, as long
 * as a violation remains. The result is 1-minimal unless the budget runs out.
 */
export function shrink(
  whole: ObservedHistory,
  found: Violation,
  find: FindViolation,
  budget: Budget,
): ShrunkViolation {
  const childBudget = budget.child(MAX_STEPS);
  let shrunk = attempt(whole, withBases(whole, found.operations), find, childBudget) ?? {
    history: whole,
    violation: found,
  };
  for (let size = shrunk.history.reads.length >> 1; size >= 1; size >>= 1) {
    let isSmaller = true;
    while (isSmaller) {
      const smaller = removeChunk(shrunk, size, find, childBudget);
      isSmaller = smaller !== undefined;
      shrunk = smaller ?? shrunk;
    }
  }
  return shrunk;
}

function removeChunk(
  { history }: ShrunkViolation,
  size: number,
  find: FindViolation,
  budget: Budget,
): ShrunkViolation | undefined {
  const all = Array.from(history.reads.keys());
  for (let end = all.length; end > 0 && budget.exceeded === undefined; end -= size) {
    const rest = [...all.slice(0, Math.max(0, end - size)), ...all.slice(end)];
    const smaller = attempt(history, rest, find, budget);
    if (smaller !== undefined && smaller.history.reads.length < all.length) return smaller;
  }
  return undefined;
}

function attempt(
  history: ObservedHistory,
  retained: Iterable<number>,
  find: FindViolation,
  budget: Budget,
): ShrunkViolation | undefined {
  const part = restrict(history, retained);
  if (!budget.spend(part.reads.length)) return undefined;
  const violation = find(part, budget);
  return violation === undefined ? undefined : { history: part, violation };
}

/**
 * Returns the operations plus the base write of each version that they read. The base is the overwrite that the version
 * starts with, before any appends.
 */
function withBases({ versions, reads }: ObservedHistory, operations: readonly number[]): Set<number> {
  const retained = new Set(operations);
  for (const operation of operations) {
    const base = reads[operation]! < 0 ? -1 : versions.baseOf(reads[operation]!);
    if (base >= 0) retained.add(base);
  }
  return retained;
}

/** Builds a witness from a shrunk violation, with process-order, reads-from and inferred edges. */
export function toWitness({ history, violation }: ShrunkViolation): LevelWitness {
  const { layout } = history;
  const relations: Relation[] = layout.byProcess.flatMap((processOperations) =>
    processOperations
      .slice(1)
      .map((to, index) => ({ from: processOperations[index]!, to, kind: "process order" })),
  );
  for (let reader = 0; reader < history.reads.length; reader++)
    pushAll(
      relations,
      writesSeen(history, reader).map((from) => ({ from, to: reader, kind: "reads from" })),
    );
  return {
    operations: layout.operations,
    relations: [...relations, ...violation.arrows],
    pattern: violation.pattern,
  };
}
