import { pluralize, pushAll } from "../../base/index.ts";
import type { Operation } from "../../history/index.ts";
import { Budget } from "../budget.ts";
import {
  describeExceeded,
  type LevelOptions,
  type LevelResult,
  type LevelWitness,
  type Relation,
} from "../level-result.ts";
import type { Violation } from "../objects/violation.ts";
import { findCausalViolation } from "./causal.ts";
import { withAssignmentSearch, type FindSetViolation } from "./choices.ts";
import { findPramViolation } from "./pram.ts";
import { findSequentialViolation } from "./sequential.ts";
import {
  findMonotonicReadsViolation,
  findMonotonicWritesViolation,
  findReadYourWritesViolation,
  findWritesFollowReadsViolation,
} from "./sessions.ts";
import { addOf, toSetHistory, type SetHistory } from "./set-history.ts";
import { shrinkSets, type ShrunkSetViolation } from "./shrink-sets.ts";

const causal = withThinAirCheck(withAssignmentSearch(findCausalViolation));

/** The set checkers for the levels weaker than linearizability. To add a level, create a file and list it here. */
export const setFinders: Readonly<Record<string, FindSetViolation>> = {
  sequential: withThinAirCheck(findSequentialViolation),
  "causal-memory": causal,
  "causal-convergence": causal,
  causal,
  pram: withThinAirCheck(withAssignmentSearch(findPramViolation)),
  "writes-follow-reads": findWritesFollowReadsViolation,
  "monotonic-reads": findMonotonicReadsViolation,
  "monotonic-writes": findMonotonicWritesViolation,
  "read-your-writes": findReadYourWritesViolation,
};

/** Checks a history of grow-only sets against levels weaker than linearizability. */
export class SetChecker {
  readonly #operations: readonly Operation[];
  readonly #isRead: (operation: Operation) => boolean;
  readonly #options: LevelOptions;
  readonly #nameOf: (operation: Operation) => string;
  #history: SetHistory | undefined;
  /** Results cached by checker function, because some levels use the same one. */
  readonly #results = new Map<FindSetViolation, LevelResult>();

  constructor(
    operations: readonly Operation[],
    isRead: (operation: Operation) => boolean,
    options: LevelOptions,
    nameOf: (operation: Operation) => string,
  ) {
    this.#operations = operations;
    this.#isRead = isRead;
    this.#options = options;
    this.#nameOf = nameOf;
  }

  checkLevel(name: string): LevelResult {
    const find = setFinders[name]!;
    const result = this.#results.get(find) ?? this.#find(find);
    this.#results.set(find, result);
    return result;
  }

  #find(find: FindSetViolation): LevelResult {
    const budget = new Budget(this.#options);
    const history = (this.#history ??= toSetHistory(this.#operations, this.#isRead));
    const violation = find(history, budget);
    const size = `${pluralize(history.layout.operations.length, "operation")} of ${history.layout.processes} processes`;
    if (violation === "unknown")
      return {
        verdict: "unknown",
        why: `Some elements were added more than once, and there are too many possible assignments of reads to adds in the ${size}.`,
      };
    if (violation !== undefined) return this.#explain(history, violation, find, budget);
    if (budget.exceeded !== undefined)
      return {
        verdict: "unknown",
        why: `Whether the reads of the ${size} can be explained is unknown: ${describeExceeded(budget.exceeded)}.`,
        budget: budget.exceeded,
      };
    return {
      verdict: "valid",
      why: `Every read of the ${size} contains the required adds and no others.`,
    };
  }

  #explain(history: SetHistory, violation: Violation, find: FindSetViolation, budget: Budget): LevelResult {
    const shrunk = shrinkSets(history, violation, find, this.#isRead, budget) ?? { history, violation };
    const wanted = new Set(shrunk.history.layout.operations.map(({ index }) => index));
    const originals = history.layout.operations.filter(({ index }) => wanted.has(index));
    return {
      verdict: "invalid",
      why: shrunk.violation.explain((operation) => this.#nameOf(originals[operation]!)),
      witness: toWitness(shrunk, originals),
    };
  }
}

/**
 * Adds a check for thin-air reads (reads of an element that was never added), which PRAM and all stronger levels
 * forbid.
 */
function withThinAirCheck(find: FindSetViolation): FindSetViolation {
  return (history, budget) => findThinAir(history) ?? find(history, budget);
}

function findThinAir(history: SetHistory): Violation | undefined {
  const { layout, adds, reads, startOf } = history;
  if (!adds.includes(-1)) return undefined;
  const read = reads.findIndex((set, index) => {
    const count = set?.copyTo(history.buffer) ?? 0;
    const start = startOf[layout.key[index]!]!;
    for (let at = 0; at < count; at++) if (adds[start + history.buffer[at]!]! < 0) return true;
    return false;
  });
  return {
    pattern: "ThinAirRead",
    operations: [read],
    arrows: [],
    explain: (name) =>
      `${name(read)} contains an element that was never added, or was added only by failed operations.`,
  };
}

/** Builds a witness with process-order, reads-from and inferred edges. */
function toWitness(
  { history, violation }: ShrunkSetViolation,
  operations: readonly Operation[],
): LevelWitness {
  const { layout, reads } = history;
  const relations: Relation[] = layout.byProcess.flatMap((processOperations) =>
    processOperations
      .slice(1)
      .map((to, index) => ({ from: processOperations[index]!, to, kind: "process order" })),
  );
  for (let read = 0; read < reads.length; read++) {
    const count = reads[read]?.copyTo(history.buffer) ?? 0;
    const adds = Array.from(history.buffer.subarray(0, count), (element) => addOf(history, read, element));
    pushAll(
      relations,
      adds.filter((add) => add >= 0).map((from) => ({ from, to: read, kind: "reads from" })),
    );
  }
  return {
    operations,
    relations: [...relations, ...violation.arrows],
    pattern: violation.pattern,
  };
}
