import { valueText, type Operation } from "../../history/index.ts";
import { Budget } from "../budget.ts";
import { describeOperation } from "../describe.ts";
import { modelUnder } from "../initial-value.ts";
import type { LevelOptions } from "../level-result.ts";
import type { AnyModel } from "../model.ts";
import { canCount } from "../sets/counters.ts";
import { CausalitySearch, type CausalLevel } from "./causal/causality-search.ts";
import { setFinders } from "../sets/judge-sets.ts";
import { findUnexplainedProcess } from "./own-view.ts";

/** Longer histories are judged under the strongest levels only, and those for causality. */
const MOST_SEARCHED = 5_000;
const MOST_RELATED = 300;

/** An answer without its witness; `stranger`: an operation that is a violation by itself, and the name of that. */
export interface Unread {
  readonly verdict: "valid" | "invalid";
  readonly why: string;
  readonly stranger?: Operation;
  readonly pattern?: string;
}

/**
 * PRAM of an object whose answers do not tell who read from whom, by search; undefined when that takes too long, or when keys begin with
 * different values.
 */
export function judgeOwnViews(
  operations: readonly Operation[],
  model: AnyModel,
  options: LevelOptions,
  callerOf: (operation: Operation) => string,
): Unread | undefined {
  if (operations.length > MOST_SEARCHED || model.under !== undefined) return undefined;
  const budget = new Budget(options);
  const process = findUnexplainedProcess(operations, model, budget);
  if (budget.exceeded !== undefined) return undefined;
  if (process === undefined)
    return { verdict: "valid", why: "For each process an order was found that explains its own answers." };
  const caller = callerOf(operations.find((one) => one.process === process)!);
  return {
    verdict: "invalid",
    why: `No order of what all have changed explains what ${caller} was answered.`,
  };
}

/** A search for a causality is worth no more. */
const CAUSALITY_STEPS = 100_000;

/** Causal levels of an object whose answers do not tell who read from whom; undefined when that takes too long. */
export function judgeCausality(
  operations: readonly Operation[],
  model: AnyModel,
  level: CausalLevel,
  options: LevelOptions,
): Unread | undefined {
  const wrong = model.blame && operations.find((one) => one.type === "ok" && model.blame!(one, operations));
  if (wrong !== undefined)
    return {
      verdict: "invalid",
      why: `${describeOperation(wrong)} ${model.blame!(wrong, operations)}, whatever it has seen.`,
      stranger: wrong,
    };
  if (operations.length > MOST_RELATED || model.under !== undefined) return undefined;
  const budget = new Budget(options).aside(CAUSALITY_STEPS);
  const found = new CausalitySearch(operations, model, level, budget).run();
  if (found === "running") return undefined;
  return found === "found"
    ? { verdict: "valid", why: "For each operation a past was found that explains its answer." }
    : {
        verdict: "invalid",
        why: "Whatever each operation may have seen, that does not explain every answer.",
      };
}

/** What a counter's sums and a queue's elements tell of the other levels; undefined when it is nothing. */
export function judgeByContent(
  operations: readonly Operation[],
  model: AnyModel,
  name: string,
  options: LevelOptions,
): Unread | undefined {
  const { amountOf, elementOf } = model;
  if (elementOf !== undefined && name.startsWith("causal")) {
    const stranger = findStranger(operations, elementOf);
    if (stranger === undefined) return undefined;
    const why = `${valueText(stranger.output)} was taken out of the queue, and never put in.`;
    return { verdict: "invalid", why, stranger, pattern: "ThinAirRead" };
  }
  if (amountOf === undefined) return undefined;
  const counter = { amountOf, initialOf: (key: string | undefined) => modelUnder(model, key).init as number };
  const canBe = canCount(operations, counter, setFinders[name]!, new Budget(options));
  if (canBe === undefined) return undefined;
  return canBe
    ? { verdict: "valid", why: "What was read is the sum of adds that each read may have seen." }
    : { verdict: "invalid", why: "Whichever adds this level lets the reads see, their sums are others." };
}

/** A dequeue of what nobody enqueued. */
function findStranger(
  operations: readonly Operation[],
  elementOf: (operation: Operation) => string,
): Operation | undefined {
  const nameOf = (one: Operation): string => `${one.key ?? ""} ${elementOf(one)}`;
  const known = new Set(operations.filter(({ f, type }) => f === "enqueue" && type !== "fail").map(nameOf));
  return operations.find(
    (one) => one.f === "dequeue" && one.type === "ok" && one.output !== null && !known.has(nameOf(one)),
  );
}
