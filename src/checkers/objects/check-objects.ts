import { callerName, type Operation } from "../../history/index.ts";
import { Budget } from "../budget.ts";
import { OBJECT_LEVELS, weakerThan } from "../consistency-levels.ts";
import { formatOperationCount, describeOperation } from "../describe.ts";
import { describeExceeded, type LevelOptions, type LevelResult } from "../level-result.ts";
import { isLinearizable } from "../linearizability/linearizable.ts";
import type { AnyModel } from "../model.ts";
import {
  applyAssignment,
  describeSiblings,
  findReadCandidates,
  hasSiblings,
  tryAssignments,
  type ReadCandidates,
  type UnknownReadsFrom,
} from "./read-candidates.ts";
import { findConvergenceViolation, findMemoryViolation } from "./causal/causal-variants.ts";
import { isCausal } from "./causal/causality-search.ts";
import { findCausalViolation } from "./causal/causal.ts";
import { checkLinearizableLevel } from "./linearizable-level.ts";
import { findMonotonicReadsViolation, findReadYourWritesViolation } from "./sessions/read-guarantees.ts";
import { findMonotonicWritesViolation, findWritesFollowReadsViolation } from "./sessions/write-guarantees.ts";
import { SequentialSearch, toModelMachine } from "./sequential-search.ts";
import type { ObservedHistory } from "./observed-history.ts";
import { checkByContent, checkCausalBySearch, checkPramBySearch } from "./check-by-search.ts";
import { findPramViolation } from "./pram.ts";
import { findTotalOrderViolation, findSequentialViolation, SEARCH_STEPS } from "./sequential.ts";
import { orderRelations, shrink, shrinkOperations, toWitness } from "./shrink.ts";
import { SetChecker } from "../sets/check-sets.ts";
import type { FindViolation, Violation } from "./violation.ts";

/**
 * The checkers for the levels that are decided from the reads-from relation. To add a level, create a file and list it
 * here.
 */
const finders: Readonly<Record<string, FindViolation>> = {
  "causal-memory": findMemoryViolation,
  "causal-convergence": findConvergenceViolation,
  causal: findCausalViolation,
  pram: findPramViolation,
  "writes-follow-reads": findWritesFollowReadsViolation,
  "monotonic-reads": findMonotonicReadsViolation,
  "monotonic-writes": findMonotonicWritesViolation,
  "read-your-writes": findReadYourWritesViolation,
};

/** Checks a history of single-object operations against the named levels, which must be ordered strongest first. */
export function checkObjectLevels(
  operations: readonly Operation[],
  model: AnyModel,
  names: readonly string[],
  options: LevelOptions,
): Readonly<Record<string, LevelResult>> {
  const siblings = model.texts === undefined ? undefined : operations.find(hasSiblings);
  if (siblings !== undefined) {
    const why = describeSiblings(siblings);
    return Object.fromEntries(names.map((name) => [name, { verdict: "unknown", why }]));
  }
  const check = new ObjectChecker(operations, model, options);
  for (const name of names) check.check(name);
  return Object.fromEntries(names.map((name) => [name, check.checkOrInferInvalid(name)]));
}

const FAILED_CAS_EXPLANATION =
  "The reads and writes have orders that preserve process order, but none of these orders explains every failed cas.";

/**
 * For histories with at least this many operations, the four session guarantees in `SESSION_GUARANTEES` are checked before
 * stronger levels, because they are fast to check.
 */
const LONG_HISTORY_OPERATIONS = 50_000;
const SESSION_GUARANTEES = ["monotonic-reads", "read-your-writes", "monotonic-writes", "writes-follow-reads"];

const REAL_TIME_NOTE =
  "A write does not count as older just because it completed before another process's write began. To test real-time order, use the linearizable check or the stale-reads metric.";
const STRONGEST_LEVELS = ["linearizable", "sequential"];
/**
 * Limits the quick linearizability check that runs before the slower search for a sequentially consistent order. The
 * check may take this many steps times the number of operations in the history.
 */
const PROBE_STEPS_PER_OPERATION = 16;
/**
 * The step limit for a quick attempt to find a sequential consistency violation before the full search. The attempt
 * uses only the reads whose values identify a single write, so it can prove a violation but can also miss one.
 */
const MAX_RELAXED_SEARCH_STEPS = 200_000;
/**
 * Limits for shrinking a witness. The explanation lists the witness's operations only if there are at most
 * `MAX_LISTED_OPERATIONS`.
 */
const MAX_SHRINK_ATTEMPTS = 500;
const SHRINK_STEPS = 20_000;
const MAX_LISTED_OPERATIONS = 8;

class ObjectChecker {
  readonly #operations: readonly Operation[];
  readonly #model: AnyModel;
  readonly #options: LevelOptions;
  readonly #verdictOnly: boolean;
  readonly #results = new Map<string, LevelResult>();
  #sets: SetChecker | undefined;
  #cachedCandidates:
    | { readonly readings: ReadCandidates | UnknownReadsFrom; readonly isCertain: boolean }
    | undefined;

  /**
   * @param verdictOnly - Whether the operations are a subset being tested during shrinking, so that only the verdict is
   *   needed.
   */
  constructor(operations: readonly Operation[], model: AnyModel, options: LevelOptions, verdictOnly = false) {
    this.#verdictOnly = verdictOnly;
    this.#operations = model.expand?.(operations) ?? operations;
    this.#model = model.inferInitial?.(operations) ?? model;
    this.#options = options;
  }

  /** Returns the candidate writes for each read and whether they are unambiguous. Computed on first use. */
  #readCandidates(): { readonly readings: ReadCandidates | UnknownReadsFrom; readonly isCertain: boolean } {
    if (this.#cachedCandidates === undefined) {
      const readings = findReadCandidates(this.#operations, this.#model);
      const isCertain =
        !("why" in readings) && applyAssignment(readings, new Map()).firstUnassigned === undefined;
      this.#cachedCandidates = { readings, isCertain };
    }
    return this.#cachedCandidates;
  }

  check(name: string): LevelResult {
    const known = this.#results.get(name);
    if (known !== undefined) return known;
    let result = this.#inferValid(name) ?? this.#inferFromCheapLevels(name) ?? this.#checkDirectly(name);
    // A session guarantee can hold although reads go back in real time, which surprises most readers.
    const respectsRealTime = this.#results.get("linearizable")?.verdict === "valid";
    if (result.verdict === "valid" && SESSION_GUARANTEES.includes(name) && !respectsRealTime)
      result = { ...result, why: `${result.why} ${REAL_TIME_NOTE}` };
    this.#results.set(name, result);
    return result;
  }

  /** Checks a level, replacing an `unknown` verdict with `invalid` if a weaker level is known to be violated. */
  checkOrInferInvalid(name: string): LevelResult {
    const result = this.check(name);
    if (result.verdict !== "unknown") return result;
    for (const weaker of weakerThan(OBJECT_LEVELS, name)) {
      const other = this.#results.get(weaker);
      if (other?.verdict !== "invalid") continue;
      return this.#inferInvalid(weaker, other);
    }
    return result;
  }

  /**
   * For long histories, first checks the session guarantees that are weaker than the level `name`, because they are
   * fast to check. If one is violated, `name` is violated too, and an `invalid` result is returned.
   */
  #inferFromCheapLevels(name: string): LevelResult | undefined {
    if (name === "linearizable" || this.#operations.length < LONG_HISTORY_OPERATIONS) return undefined;
    const isCertain = this.#model.isSetRead !== undefined || this.#readCandidates().isCertain;
    const weaker = isCertain
      ? weakerThan(OBJECT_LEVELS, name).filter((one) => SESSION_GUARANTEES.includes(one))
      : [];
    const violated = weaker.find((one) => this.check(one).verdict === "invalid");
    return violated === undefined ? undefined : this.#inferInvalid(violated, this.#results.get(violated)!);
  }

  #inferInvalid(weaker: string, result: LevelResult): LevelResult {
    const why = `The weaker model ${weaker} is violated, so this model is violated too. ${result.why}`;
    return { ...result, why, follows: weaker };
  }

  /** Returns a `valid` result if a stronger level is known to hold. */
  #inferValid(name: string): LevelResult | undefined {
    for (const [stronger, { verdict, why }] of this.#results) {
      if (verdict !== "valid" || !weakerThan(OBJECT_LEVELS, stronger).includes(name)) continue;
      return {
        verdict: "valid",
        why: `The stronger model ${stronger} holds, so this model holds too. ${why}`,
        follows: stronger,
      };
    }
    return undefined;
  }

  #checkDirectly(name: string): LevelResult {
    if (name === "linearizable") return checkLinearizableLevel(this.#operations, this.#model, this.#options);
    const { isSetRead } = this.#model;
    if (isSetRead !== undefined) {
      const nameOf = (operation: Operation): string => this.#nameOf(operation);
      this.#sets ??= new SetChecker(this.#operations, isSetRead, this.#options, nameOf);
      return this.#sets.checkLevel(name);
    }
    const { readings, isCertain } = this.#readCandidates();
    // If a value was written more than once, checking the requested level directly may require trying every way of
    // matching reads to writes. Try linearizability and sequential consistency first. They are usually quick to confirm
    // if they hold, and they imply the weaker levels.
    for (const other of isCertain ? [] : STRONGEST_LEVELS) {
      if (other === name) break;
      this.check(other);
      const inferred = this.#inferValid(name);
      if (inferred !== undefined) return inferred;
    }
    if (name === "sequential") return this.#checkSequential();
    const find = finders[name]!;
    if ("why" in readings) return this.#checkWithoutReadsFrom(name, readings.why);
    return this.#checkWithReadsFrom(readings, name, find);
  }

  /**
   * Checks a consistency level when the results do not reveal which writes each read observed, as with a counter or a
   * queue. The method depends on the level:
   *
   * - PRAM and the causal levels are checked by a backtracking search for an ordering that explains the results, or
   *   from the returned values alone (`checkByContent`).
   * - A session guarantee, such as read-your-writes, holds if a stronger level that implies it (PRAM or causal) holds.
   *   Failing that, it is checked from the returned values alone.
   *
   * If these checks are inconclusive, the verdict is `unknown`, with `why` as the reason.
   */
  #checkWithoutReadsFrom(name: string, why: string): LevelResult {
    const isSearched = name === "pram" || isCausal(name);
    for (const stronger of isSearched ? [] : ["pram", "causal"]) {
      this.check(stronger);
      const inferred = this.#inferValid(name);
      if (inferred !== undefined) return inferred;
    }
    if (name === "causal-memory") {
      const pram = this.check("pram");
      if (pram.verdict === "invalid") return this.#inferInvalid("pram", pram);
    }
    const { callerOf = callerName } = this.#options;
    const found =
      name === "pram"
        ? (checkPramBySearch(this.#operations, this.#model, this.#options, callerOf) ??
          checkByContent(this.#operations, this.#model, name, this.#options))
        : (checkByContent(this.#operations, this.#model, name, this.#options) ??
          (isCausal(name)
            ? checkCausalBySearch(this.#operations, this.#model, name, this.#options)
            : undefined));
    if (found === undefined) return { verdict: "unknown", why };
    const { culprit, pattern, ...result } = found;
    if (result.verdict === "valid") return result;
    if (culprit === undefined) return this.#withWitness(result.why, name);
    return {
      ...result,
      witness: { operations: [culprit], relations: [], ...(pattern === undefined ? {} : { pattern }) },
    };
  }

  #checkSequential(): LevelResult {
    const budget = new Budget(this.#options);
    // Try linearizability first, because it implies sequential consistency. A linearization is much faster to find than
    // an order that is constrained only by process order.
    const quick = budget.child(PROBE_STEPS_PER_OPERATION * this.#operations.length);
    const mayBeLinearizable = !this.#verdictOnly && this.#results.get("linearizable")?.verdict !== "invalid";
    if (mayBeLinearizable && isLinearizable(this.#operations, this.#model, quick))
      return { verdict: "valid", why: this.#orderFound() };
    const { readings, isCertain } = this.#readCandidates();
    if (!("why" in readings)) {
      const { failedCas, candidates } = readings;
      const { history } = applyAssignment(readings, new Map());
      const first = isCertain ? budget : budget.child(MAX_RELAXED_SEARCH_STEPS);
      const violation = findSequentialViolation(history, first);
      if (violation !== undefined) return this.#explain(history, violation, findSequentialViolation, budget);
      if (isCertain && budget.exceeded === undefined) {
        const isBad =
          failedCas.length > 0 &&
          findTotalOrderViolation(history, { failedCas, candidates }, budget) !== undefined;
        if (isBad) return this.#withWitness(FAILED_CAS_EXPLANATION, "sequential");
        if (budget.exceeded === undefined) return { verdict: "valid", why: this.#orderFound() };
      }
    }
    if (budget.exceeded === undefined) {
      const search = new SequentialSearch(toModelMachine(this.#operations, this.#model));
      const found = budget.within(SEARCH_STEPS, (childBudget) => search.run(childBudget));
      if (found === "found") return { verdict: "valid", why: this.#orderFound() };
      if (found === "exhausted") return this.#withWitness(this.#noOrder(), "sequential");
    }
    return {
      verdict: "unknown",
      why: `Whether the ${formatOperationCount(this.#operations.length)} have a valid total order is unknown: ${describeExceeded(budget.exceeded!)}.`,
      budget: budget.exceeded!,
    };
  }

  /**
   * Builds an `invalid` result for a violation that matches no named pattern (such as `WriteCORead`). The witness is
   * the smallest violating subset found.
   */
  #withWitness(why: string, name: string): LevelResult {
    if (this.#verdictOnly) return { verdict: "invalid", why };
    const options = { ...this.#options, maxSteps: SHRINK_STEPS };
    let tries = 0;
    const operations = shrinkOperations(this.#operations, this.#model, (subset) =>
      ++tries > MAX_SHRINK_ATTEMPTS || this.#options.shouldStop?.() === true
        ? undefined
        : new ObjectChecker(subset, this.#model, options, true).check(name).verdict === "invalid",
    );
    const named = operations.map((operation) => this.#nameOf(operation)).join("; ");
    return {
      verdict: "invalid",
      why:
        operations.length <= MAX_LISTED_OPERATIONS
          ? `${why} These operations alone cause the violation: ${named}.`
          : why,
      witness: { operations, relations: orderRelations(operations, false) },
    };
  }

  #orderFound(): string {
    return `An order of the ${formatOperationCount(this.#operations.length)} preserves process order and explains every result.`;
  }

  #noOrder(): string {
    return `Every order of the ${formatOperationCount(this.#operations.length)} that preserves process order was tried, and none explains every result.`;
  }

  #checkWithReadsFrom(readings: ReadCandidates, name: string, find: FindViolation): LevelResult {
    const budget = new Budget(this.#options);
    const tried = tryAssignments(readings, find, budget);
    const size = `${formatOperationCount(readings.layout.operations.length)} of ${readings.layout.processes === 1 ? "1 process" : `${readings.layout.processes} processes`}`;
    switch (tried.verdict) {
      case "valid":
        return {
          verdict: "valid",
          why: `Nothing in the ${size} contradicts ${name}${tried.isCertain ? "" : ", under one assignment of reads to writes (some values were written more than once)"}.`,
        };
      case "invalid":
        return this.#explain(tried.history, tried.violation, find, budget);
      case "exhausted":
        return this.#withWitness(
          `Some values were written more than once, and each of the ${tried.attempts} assignments of reads to writes contradicts ${name}.`,
          name,
        );
      case "unknown":
        return {
          verdict: "unknown",
          why: `Whether the ${size} satisfy ${name} is unknown: ${describeExceeded(budget.exceeded!)}.`,
          budget: budget.exceeded!,
        };
    }
  }

  #explain(history: ObservedHistory, violation: Violation, find: FindViolation, budget: Budget): LevelResult {
    if (this.#verdictOnly) return { verdict: "invalid", why: violation.pattern };
    const shrunk = shrink(history, violation, find, budget);
    const { operations } = shrunk.history.layout;
    return {
      verdict: "invalid",
      why: shrunk.violation.explain((operation) => this.#nameOf(operations[operation]!)),
      witness: toWitness(shrunk),
    };
  }

  #nameOf(operation: Operation): string {
    const { callerOf = callerName } = this.#options;
    return `${describeOperation(operation)} by ${callerOf(operation)}`;
  }
}
