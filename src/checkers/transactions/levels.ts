import type { Operation } from "../../history/index.ts";
import type { Budget } from "../budget.ts";
import { describeExceeded, type LevelResult } from "../level-result.ts";
import { findCycle, classifyCycleInHistory, type Dependency } from "./cycles.ts";
import {
  buildGraph,
  splitLayout,
  wholeLayout,
  type DependencyGraph,
  type TimeOrder,
} from "./dependencies.ts";
import { findComponents, KIND } from "./graph.ts";
import { explainCases, explainCycle, type ExplainedDependency } from "./explain.ts";
import type { Finding, Inference } from "./inference.ts";
import { hasRealTimeOrder } from "./real-time-order.ts";
import { findCore, findEitherOrder } from "./order/core.ts";
import { findOrder } from "./order/find-order.ts";
import type { OrderForm } from "./order/problem.ts";
import { saturate } from "./saturate.ts";
import { findVisibilityCycle } from "./visibility.ts";

/** The state shared by all level checks of one history. The names of detected anomalies accumulate in `anomalies`. */
export interface CheckState {
  readonly inference: Inference;
  /**
   * Infers the dependencies among only the transactions that are known to have committed, treating every indeterminate
   * transaction as aborted.
   */
  readonly inferCertain: () => Inference;
  readonly budget: Budget;
  readonly callerOf: (operation: Operation) => string;
  readonly anomalies: Set<string>;
  /** Cached results of checks that several levels use. */
  readonly resultCache: Map<string, LevelResult>;
  /** Whether only the verdict is needed, so that witness shrinking can be skipped. */
  readonly isVerdictOnly: boolean;
}

/** The levels that require a total order of transactions, or of snapshots and commits if `isSplit` is set. */
const ORDERS = {
  "strict-serializable": { isSplit: false, isExclusive: false, time: "real-time" },
  "strong-session-serializable": { isSplit: false, isExclusive: false, time: "sessions" },
  serializable: { isSplit: false, isExclusive: false, time: "none" },
  // Checked in the same way as serializable. The two levels differ only in phantoms, which require predicate reads, and
  // the supported workloads read only by key.
  "repeatable-read": { isSplit: false, isExclusive: false, time: "none" },
  // Cursor stability protects only a read that the transaction follows with a write to the same key: no other write may
  // come in between. It uses the serializability check, on input that `restrictToCursorReads` has rewritten to let
  // unprotected reads be stale.
  "cursor-stability": { isSplit: false, isExclusive: false, time: "none" },
  "strong-snapshot-isolation": { isSplit: true, isExclusive: true, time: "real-time" },
  "strong-session-snapshot-isolation": { isSplit: true, isExclusive: true, time: "sessions" },
  "snapshot-isolation": { isSplit: true, isExclusive: true, time: "none" },
  prefix: { isSplit: true, isExclusive: false, time: "sessions" },
} as const;
export type OrderLevel = keyof typeof ORDERS;

/**
 * A potentially unbounded search may use the step budget divided by this number, so that no level starves the others.
 */
const BUDGET_DIVISOR = 5;

const ALL_KINDS = KIND.ww | KIND.wr | KIND.rw | KIND.process | KIND.realTime | KIND.gate;

/** Runs a check that several levels use, caching its result. */
export function checkOnce(state: CheckState, cacheKey: string, runCheck: () => LevelResult): LevelResult {
  const known = state.resultCache.get(cacheKey);
  if (known !== undefined) return known;
  const outcome = runCheck();
  state.resultCache.set(cacheKey, outcome);
  return outcome;
}

/**
 * Looks among the anomalies that were detected without a cycle search, such as aborted reads, for one that violates
 * `violatedLevel`. Returns an `invalid` result for the first match, or undefined if there is none.
 */
export function checkFindings(
  { inference }: CheckState,
  violatedLevel: Finding["violatedLevel"],
): LevelResult | undefined {
  const finding = inference.findings.find((one) => one.violatedLevel === violatedLevel);
  if (finding === undefined) return undefined;
  const { why, operations, relations, anomaly } = finding;
  return { verdict: "invalid", why, witness: { operations, relations, pattern: anomaly } };
}

/** Checks PL-1 or PL-2 by looking for a cycle of the edge kinds in `mask`. */
export function checkCycles(state: CheckState, mask: number): LevelResult {
  const cyclic = checkEdgeKinds(state, mask, "none");
  const kinds = mask === KIND.ww ? "The order of writes has" : "The graph of write and read dependencies has";
  return cyclic ?? valid(`${kinds} no cycle among ${formatTransactionCount(state.inference)}.`);
}

function checkEdgeKinds(state: CheckState, mask: number, time: TimeOrder): LevelResult | undefined {
  const layout = wholeLayout(state.inference.transactions.length);
  const cycle = findAnyCycle(state, { layout, time }, mask);
  if (state.budget.exceeded !== undefined) return unknown(state);
  return cycle === undefined ? undefined : invalid(state, cycle, time);
}

/** Checks that each transaction observes either all or none of another transaction's writes. */
export function checkReadAtomic(state: CheckState): LevelResult {
  return checkVisibility(state, "direct") ?? validVisibility(state, "whole");
}

/**
 * Checks that once a transaction has observed a write of another, its later reads observe all of that transaction's
 * writes.
 */
export function checkMonotonicAtomicView(state: CheckState): LevelResult {
  return (
    checkVisibility(state, "monotonic") ??
    validVisibility(state, "including all writes of a transaction once it has observed one")
  );
}

/**
 * Checks that a transaction that sees one write of another transaction also sees its other writes. Returns undefined if
 * some order of the writes satisfies this. A violation is a cycle with one anti-dependency, so it is reported as
 * G-single.
 *
 * @param seen - Which of the transaction's reads must see those writes: all of them (`direct`), or only the subsequent
 *   ones (`monotonic`).
 */
function checkVisibility(state: CheckState, seen: "direct" | "monotonic"): LevelResult | undefined {
  const { inference, budget } = state;
  const childBudget = budget.child(Math.floor(budget.maxSteps / BUDGET_DIVISOR));
  const outcome = findVisibilityCycle(inference, seen, (steps) => childBudget.spend(steps));
  budget.absorb(childBudget);
  if (outcome === "running") return unknown(state, childBudget);
  if (outcome === "valid") return undefined;
  const isInternal = outcome.every(({ from, to }) => from === to);
  return invalid(state, outcome, "none", isInternal ? "internal" : "G-single");
}

/**
 * Checks causal consistency, in which visibility is transitive. The anomaly gets the `-process` suffix only if it
 * requires session order.
 */
export function checkTransactionalCausality(state: CheckState): LevelResult {
  const { inference, budget } = state;
  const cyclic = checkEdgeKinds(state, KIND.ww | KIND.wr | KIND.process, "sessions");
  if (cyclic !== undefined) return cyclic;
  const childBudget = budget.child(Math.floor(budget.maxSteps / BUDGET_DIVISOR));
  const spend = (steps: number): boolean => childBudget.spend(steps);
  const outcome = findVisibilityCycle(inference, "causal", spend);
  const plain = outcome === "valid" ? outcome : findVisibilityCycle(inference, "transitive", spend);
  budget.absorb(childBudget);
  if (outcome === "running") return unknown(state, childBudget);
  if (outcome === "valid") return validVisibility(state, "and their causal predecessors");
  return plain === "valid" || plain === "running"
    ? invalid(state, outcome, "sessions", "G-single-process")
    : invalid(state, plain, "none", "G-single");
}

function validVisibility({ inference }: CheckState, seen: string): LevelResult {
  return valid(
    `Some commit order explains all reads of ${formatTransactionCount(inference)} when each observes the transactions that it read from, ${seen}.`,
  );
}

function formOf(level: OrderLevel, transactions: number): OrderForm {
  const form = ORDERS[level];
  return { ...form, layout: form.isSplit ? splitLayout(transactions) : wholeLayout(transactions) };
}

/**
 * Checks that there is a valid total order of all transactions or, for snapshot levels, of their snapshots and commits.
 *
 * A cycle in the known dependencies proves a violation. If there is no cycle, the next step depends on the history:
 *
 * - Registers: reads reveal only part of the write order, so a search for an order is needed.
 * - Lists under snapshot isolation: two writers of a key must not overlap, so a search is needed if the order of some
 *   appends is unknown.
 * - Lists at other levels: the history is valid. Reads reveal the order of the appends that they returned, and the
 *   remaining appends can follow in any consistent order.
 */
export function checkTotalOrder(state: CheckState, level: OrderLevel): LevelResult {
  const { inference } = state;
  const form = formOf(level, inference.transactions.length);
  const cycle = findAnyCycle(state, graphOptionsOf(form), ALL_KINDS);
  if (state.budget.exceeded !== undefined) return unknown(state);
  if (cycle !== undefined) return invalid(state, cycle, form.time);
  if (inference.style === "list-append" && (!form.isExclusive || hasTotalVersionOrder(inference)))
    return valid(
      `The reads and writes of ${formatTransactionCount(inference)} determine their order, which has no cycle that ${level} forbids.`,
    );
  return searchOrder(state, level, form);
}

/**
 * Returns whether, for every list, the order in which transactions appended to it is fully known. Reads reveal the
 * order of the elements that they returned, and unread elements come afterward. The order is therefore known unless a
 * list has unread elements from two or more transactions.
 */
function hasTotalVersionOrder({ versions }: Inference): boolean {
  return versions.every(({ later }) => later.length <= 1);
}

function searchOrder(state: CheckState, level: OrderLevel, form: OrderForm): LevelResult {
  const { inference, budget } = state;
  const childBudget = budget.child(Math.floor(budget.maxSteps / 2));
  const outcome = findOrder(inference, form, childBudget);
  budget.absorb(childBudget);
  if (outcome === "found")
    return valid(`A search found an order of ${formatTransactionCount(inference)} that satisfies ${level}.`);
  if (outcome === "running") return unknown(state, childBudget);
  return state.isVerdictOnly ? { verdict: "invalid", why: "" } : explainUnsatisfiable(state, level, outcome);
}

/**
 * Explains why no order exists. It shrinks the history to a small unsatisfiable core. It then reports either a cycle in
 * that core, or a pair of writers with a cycle for each of their two possible orders.
 */
function explainUnsatisfiable(
  state: CheckState,
  level: OrderLevel,
  evidence: readonly number[],
): LevelResult {
  const budget = state.budget.child(CORE_STEPS);
  const formOfPart = (transactions: number): OrderForm => formOf(level, transactions);
  const part = findCore(state.inference, formOfPart, evidence, budget);
  const form = formOf(level, part.transactions.length);
  const ofPart = { ...state, inference: part };
  // Find the weakest ordering assumption that produces a cycle: none, then session order, then real-time order. That
  // assumption determines the anomaly's suffix (none, `-process` or `-realtime`). Looking at the cycle's edges would
  // not be enough, because an ordinary ww or rw edge may have been inferred from session or real-time order.
  for (const time of TIMES.slice(0, TIMES.indexOf(form.time) + 1)) {
    if (budget.exceeded !== undefined) break;
    const result = explainNoOrder(ofPart, { ...form, time }, budget);
    if (result !== undefined) return result;
  }
  const { transactions } = part;
  const why = `No order of these ${transactions.length} transactions satisfies ${level}.`;
  // The violation is proven, but time ran out before the anomaly could be identified, so leave its name (`pattern`)
  // unset. The name `no-order`, used below, would wrongly claim that a complete search found no known anomaly.
  if (budget.exceeded?.kind === "stopped")
    return {
      verdict: "invalid",
      why: `${why} The time limit was reached before the anomaly was identified; allow more time for a smaller witness.`,
      witness: { operations: transactions, relations: [] },
    };
  state.anomalies.add("no-order");
  return {
    verdict: "invalid",
    why,
    witness: { operations: transactions, relations: [], pattern: "no-order" },
  };
}

const TIMES: readonly TimeOrder[] = ["none", "sessions", "real-time"];
const SUFFIXES: Readonly<Record<TimeOrder, string>> = {
  none: "",
  sessions: "-process",
  "real-time": "-realtime",
};

function explainNoOrder(state: CheckState, form: OrderForm, budget: Budget): LevelResult | undefined {
  const { inference } = state;
  const nameOf = (cycle: readonly ExplainedDependency[]): string =>
    classifyCycleInHistory(inference, cycle).replace(/-(?:process|realtime)$/, "");
  const findCycleWith = (assumed: Inference): readonly ExplainedDependency[] | undefined =>
    findAnyCycle({ ...state, inference: assumed, budget }, graphOptionsOf(form), ALL_KINDS) ??
    deriveCycle(assumed, form, budget);
  const derived = deriveCycle(inference, form, budget);
  if (derived !== undefined) return invalid(state, derived, form.time, nameOf(derived) + SUFFIXES[form.time]);
  const cases = findEitherOrder(inference, findCycleWith, budget);
  if (cases === undefined) return undefined;
  const names = cases.map(({ cycle }) => nameOf(cycle));
  const pattern = (names[0] === names[1] ? names[0]! : "G2-item") + SUFFIXES[form.time];
  state.anomalies.add(pattern);
  return { verdict: "invalid", ...explainCases(inference, cases, pattern, state.callerOf) };
}

function deriveCycle(
  inference: Inference,
  form: OrderForm,
  budget: Budget,
): readonly ExplainedDependency[] | undefined {
  const derived = saturate(inference, { ...form, writersSeeEachOther: form.isExclusive }, budget);
  return derived !== undefined && "cycle" in derived
    ? shortenByTime(derived.cycle, inference.transactions, form.time)
    : undefined;
}

function graphOptionsOf({ layout, isExclusive, time }: OrderForm): Parameters<typeof buildGraph>[1] {
  return { layout, writersSeeEachOther: isExclusive, time };
}

const CORE_STEPS = 4_000_000;

/**
 * Finds a dependency cycle that uses only the edge kinds in `mask`. A cycle of data dependencies (ww, wr and rw) is
 * preferred over one that also needs session or real-time order. However, if real-time order is enforced and gives a
 * shorter cycle, the shorter cycle is returned.
 */
function findAnyCycle(
  { inference, budget }: CheckState,
  options: Parameters<typeof buildGraph>[1],
  mask: number,
): readonly Dependency[] | undefined {
  const { time = "none" } = options;
  if (time === "real-time") {
    const untimed = buildGraph(inference, { ...options, time: "sessions" });
    if (!budget.spend(untimed.graph.targets.length)) return undefined;
    if (hasRealTimeOrder(untimed, mask, inference.transactions)) return undefined;
  }
  const built = buildGraph(inference, options);
  if (!budget.spend(built.graph.targets.length) || !budget.reserveMemory(built.graph.bytes)) return undefined;
  const timed = findCycleIn(built, mask);
  if (timed === undefined || time === "none") return timed;
  const cycle = findCycleIn(built, mask & ~(KIND.process | KIND.realTime));
  if (time === "sessions" && cycle !== undefined) return cycle;
  const short = shortenByTime(timed, inference.transactions, time);
  return cycle !== undefined && cycle.length <= short.length ? cycle : short;
}

function findCycleIn(built: DependencyGraph, mask: number): Dependency[] | undefined {
  const { of, cyclic } = findComponents(built.graph, mask);
  if (cyclic.length === 0) return undefined;
  const smallest = cyclic.reduce((a, b) => (b.length < a.length ? b : a));
  return findCycle(built, smallest, of, { first: mask & ~KIND.gate, rest: mask });
}

function invalid(
  state: CheckState,
  found: readonly ExplainedDependency[],
  time: TimeOrder,
  name?: string,
): LevelResult {
  const cycle = shortenByTime(found, state.inference.transactions, time);
  const pattern = name ?? classifyCycleInHistory(state.inference, cycle);
  state.anomalies.add(pattern);
  return { verdict: "invalid", ...explainCycle(state.inference, cycle, pattern, state.callerOf) };
}

/**
 * Shortens a dependency cycle to make it easier to read. For example, if the cycle contains A -> B -> C, and A ended
 * before C began, those two edges become one edge A -> C. Such shortcuts are often absent from the graph, which omits
 * the real-time edges that follow by transitivity.
 *
 * Only a cycle that already has a real-time or process-order edge is shortened.
 */
function shortenByTime(
  cycle: readonly ExplainedDependency[],
  transactions: Inference["transactions"],
  time: TimeOrder,
): readonly ExplainedDependency[] {
  const isTimed = ({ kind }: ExplainedDependency): boolean => kind === KIND.realTime || kind === KIND.process;
  if (!cycle.some(isTimed)) return cycle;
  for (let skipped = cycle.length - 1; skipped > 1; skipped--) {
    for (const start of cycle.keys()) {
      const [from, to] = [cycle[start]!.from, cycle[(start + skipped) % cycle.length]!.from];
      const [before, after] = [transactions[from]!, transactions[to]!];
      if (before.type !== "ok" || before.completeEntry > after.invokeEntry) continue;
      const kind = before.process === after.process ? KIND.process : KIND.realTime;
      if (time === "sessions" && kind !== KIND.process) continue;
      const rotated = [...cycle.slice(start), ...cycle.slice(0, start)];
      return shortenByTime([{ from, to, kind }, ...rotated.slice(skipped)], transactions, time);
    }
  }
  return cycle;
}

function valid(why: string): LevelResult {
  return { verdict: "valid", why };
}

function unknown(state: CheckState, budget = state.budget): LevelResult {
  const exceeded = budget.exceeded ?? { kind: "steps", limit: budget.maxSteps };
  return {
    verdict: "unknown",
    why: `This was not decided: ${describeExceeded(exceeded)}.`,
    budget: exceeded,
  };
}

function formatTransactionCount({ transactions }: Inference): string {
  return transactions.length === 1 ? "1 transaction" : `${transactions.length} transactions`;
}
