import { toCanonicalJson, type Operation } from "../../history/index.ts";
import { Budget } from "../budget.ts";
import { describeOperation } from "../describe.ts";
import { modelForKey } from "../initial-value.ts";
import type { LevelOptions } from "../level-result.ts";
import type { AnyModel } from "../model.ts";
import { isCounterConsistent } from "../sets/counters.ts";
import { CausalitySearch, type CausalLevel } from "./causal/causality-search.ts";
import { setFinders } from "../sets/check-sets.ts";
import { findUnexplainedProcess } from "./pram.ts";

/**
 * Maximum history lengths for the PRAM search and the causality search. These searches are too expensive for longer
 * histories and are skipped. Their levels can still be inferred to hold from linearizability or sequential consistency.
 */
const MAX_PRAM_OPERATIONS = 5_000;
const MAX_CAUSAL_OPERATIONS = 300;

/**
 * The verdict on one consistency level. `culprit` is set only if a single operation violates the level on its own, such
 * as a dequeue of an element that was never enqueued. `pattern` is the name of that violation, such as `ThinAirRead`.
 */
export interface SearchVerdict {
  readonly verdict: "valid" | "invalid";
  readonly why: string;
  readonly culprit?: Operation;
  readonly pattern?: string;
}

/**
 * Checks PRAM by search, for objects whose results do not reveal the reads-from relation. Returns undefined if the
 * search is too expensive or if initial values differ by key.
 */
export function checkPramBySearch(
  operations: readonly Operation[],
  model: AnyModel,
  options: LevelOptions,
  callerOf: (operation: Operation) => string,
): SearchVerdict | undefined {
  if (operations.length > MAX_PRAM_OPERATIONS || model.forKey !== undefined) return undefined;
  const budget = new Budget(options);
  const process = findUnexplainedProcess(operations, model, budget);
  if (budget.exceeded !== undefined) return undefined;
  if (process === undefined)
    return { verdict: "valid", why: "For each process, there is an order that explains its results." };
  const caller = callerOf(operations.find((one) => one.process === process)!);
  return {
    verdict: "invalid",
    why: `No order of the updates explains the results that ${caller} received.`,
  };
}

/** The step limit for the causality search. */
const CAUSALITY_STEPS = 100_000;

/**
 * Checks a causal level by search, for objects whose results do not reveal the reads-from relation. Returns undefined
 * if the search is too expensive.
 */
export function checkCausalBySearch(
  operations: readonly Operation[],
  model: AnyModel,
  level: CausalLevel,
  options: LevelOptions,
): SearchVerdict | undefined {
  const wrong = model.blame && operations.find((one) => one.type === "ok" && model.blame!(one, operations));
  if (wrong !== undefined)
    return {
      verdict: "invalid",
      why: `${describeOperation(wrong)} ${model.blame!(wrong, operations)}, regardless of which operations it observed.`,
      culprit: wrong,
    };
  if (operations.length > MAX_CAUSAL_OPERATIONS || model.forKey !== undefined) return undefined;
  const budget = new Budget(options).child(CAUSALITY_STEPS);
  const found = new CausalitySearch(operations, model, level, budget).run();
  if (found === "running") return undefined;
  return found === "found"
    ? { verdict: "valid", why: "Each operation has a causal past that explains its result." }
    : {
        verdict: "invalid",
        why: "No choice of causal pasts explains every result.",
      };
}

/**
 * Checks the consistency level `name` for a counter or a queue by examining the returned values, without searching
 * through orders of the operations.
 *
 * - Counter: for each read, there must be some set of adds that the level allows the read to observe and whose sum
 *   matches the result.
 * - Queue (causal levels only): every dequeued element must have been enqueued.
 *
 * Returns undefined if the values are inconclusive.
 */
export function checkByContent(
  operations: readonly Operation[],
  model: AnyModel,
  name: string,
  options: LevelOptions,
): SearchVerdict | undefined {
  const { amountOf, elementOf } = model;
  if (elementOf !== undefined && name.startsWith("causal")) {
    const culprit = findThinAirDequeue(operations, elementOf);
    if (culprit === undefined) return undefined;
    const why = `${toCanonicalJson(culprit.output)} was dequeued but never enqueued.`;
    return { verdict: "invalid", why, culprit, pattern: "ThinAirRead" };
  }
  if (amountOf === undefined) return undefined;
  const counter = {
    amountOf,
    initialOf: (key: string | undefined) => modelForKey(model, key).init as number,
  };
  const isSatisfiable = isCounterConsistent(operations, counter, setFinders[name]!, new Budget(options));
  if (isSatisfiable === undefined) return undefined;
  return isSatisfiable
    ? { verdict: "valid", why: "Each read returned the sum of a set of adds that it may have observed." }
    : {
        verdict: "invalid",
        why: "The values read do not match the sums of any adds that this level allows the reads to observe.",
      };
}

/** Returns a dequeue of an element that was never enqueued. */
function findThinAirDequeue(
  operations: readonly Operation[],
  elementOf: (operation: Operation) => string,
): Operation | undefined {
  const nameOf = (one: Operation): string => `${one.key ?? ""} ${elementOf(one)}`;
  const known = new Set(operations.filter(({ f, type }) => f === "enqueue" && type !== "fail").map(nameOf));
  return operations.find(
    (one) => one.f === "dequeue" && one.type === "ok" && one.output !== null && !known.has(nameOf(one)),
  );
}
