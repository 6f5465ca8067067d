import type { Operation } from "../../history/index.ts";
import type { Budget } from "../budget.ts";
import { describeExceeded, type LevelResult } from "../level-result.ts";
import { findCycle, nameCycleOf, type Dependency } from "./cycles.ts";
import { buildGraph, splitLayout, wholeLayout, type DependencyGraph, type Time } from "./dependencies.ts";
import { KIND } from "./edge-list.ts";
import { explainCases, explainCycle, type Reasoned } from "./explain.ts";
import { findComponents } from "./graph.ts";
import type { Finding, Inference } from "./inference.ts";
import { hasOrderInTime } from "./order-in-time.ts";
import { findCore } from "./order/core.ts";
import { findEitherOrder } from "./order/either-order.ts";
import { findOrder } from "./order/find-order.ts";
import type { OrderForm } from "./order/problem.ts";
import { saturate } from "./saturate.ts";
import { findVisibilityCycle } from "./visibility.ts";

/** The state shared by all level checks of one history. The names of detected anomalies accumulate in `anomalies`. */
export interface Judge {
  readonly inference: Inference;
  /** Infers the dependencies assuming that every indeterminate transaction aborted. */
  readonly inferCertain: () => Inference;
  readonly budget: Budget;
  readonly callerOf: (operation: Operation) => string;
  readonly anomalies: Set<string>;
  /** Cached results of checks that several levels use. */
  readonly answers: Map<string, LevelResult>;
  /** Whether only the verdict is needed, so that witness shrinking can be skipped. */
  readonly isVerdictOnly: boolean;
}

/** The levels that require a total order of transactions, or of snapshots and commits if `isSplit` is set. */
const ORDERS = {
  "strict-serializable": { isSplit: false, isExclusive: false, time: "real-time" },
  "strong-session-serializable": { isSplit: false, isExclusive: false, time: "sessions" },
  serializable: { isSplit: false, isExclusive: false, time: "none" },
  // Differs from serializable (PL-3) only in phantoms, and these histories have no predicate reads.
  "repeatable-read": { isSplit: false, isExclusive: false, time: "none" },
  // Applied to a history that retains only cursor reads.
  "cursor-stability": { isSplit: false, isExclusive: false, time: "none" },
  "strong-snapshot-isolation": { isSplit: true, isExclusive: true, time: "real-time" },
  "strong-session-snapshot-isolation": { isSplit: true, isExclusive: true, time: "sessions" },
  "snapshot-isolation": { isSplit: true, isExclusive: true, time: "none" },
  prefix: { isSplit: true, isExclusive: false, time: "sessions" },
} as const;
export type OrderLevel = keyof typeof ORDERS;

/** A potentially unbounded search gets the budget divided by this number, so that no level starves the others. */
const SHARE = 5;

const ALL = KIND.ww | KIND.wr | KIND.rw | KIND.process | KIND.realTime | KIND.gate;

/** Runs a check that several levels use, caching its result. */
export function judgeOnce(judge: Judge, question: string, judgeIt: () => LevelResult): LevelResult {
  const known = judge.answers.get(question);
  if (known !== undefined) return known;
  const answer = judgeIt();
  judge.answers.set(question, answer);
  return answer;
}

/** Returns an `invalid` result for the first non-cyclic finding that violates the given level, if any. */
export function judgeFinding({ inference }: Judge, breaks: Finding["breaks"]): LevelResult | undefined {
  const finding = inference.findings.find((one) => one.breaks === breaks);
  if (finding === undefined) return undefined;
  const { why, operations, relations, anomaly } = finding;
  return { verdict: "invalid", why, witness: { operations, relations, pattern: anomaly } };
}

/** Checks PL-1 or PL-2 by looking for a cycle of the edge kinds in `mask`. */
export function judgeCycles(judge: Judge, mask: number): LevelResult {
  const cyclic = judgeKinds(judge, mask, "none");
  const kinds =
    mask === KIND.ww ? "The order of writes has" : "Who wrote over and who read what others wrote has";
  return cyclic ?? valid(`${kinds} no cycle among ${count(judge.inference)}.`);
}

function judgeKinds(judge: Judge, mask: number, time: Time): LevelResult | undefined {
  const layout = wholeLayout(judge.inference.transactions.length);
  const cycle = findAnyCycle(judge, { layout, time }, mask);
  if (judge.budget.exceeded !== undefined) return unknown(judge);
  return cycle === undefined ? undefined : invalid(judge, cycle, time);
}

/** Checks that each transaction observes either all or none of another transaction's writes. */
export function judgeReadAtomic(judge: Judge): LevelResult {
  return judgeSeen(judge, "direct") ?? explained(judge, "whole");
}

/**
 * Checks that once a transaction has observed a write of another, its later reads observe all of that transaction's
 * writes.
 */
export function judgeMonotonicView(judge: Judge): LevelResult {
  return (
    judgeSeen(judge, "monotonic") ?? explained(judge, "with all that it wrote once something of it was seen")
  );
}

/**
 * Returns undefined if some version order explains all reads. Otherwise, in every order some transaction observed
 * another but missed one of its writes. That is a single anti-dependency, so it is reported as G-single.
 */
function judgeSeen(judge: Judge, seen: "direct" | "monotonic"): LevelResult | undefined {
  const { inference, budget } = judge;
  const share = budget.aside(Math.floor(budget.maxSteps / SHARE));
  const answer = findVisibilityCycle(inference, seen, (steps) => share.spend(steps));
  budget.absorb(share);
  if (answer === "running") return unknown(judge, share);
  if (answer === "valid") return undefined;
  const isInternal = answer.every(({ from, to }) => from === to);
  return invalid(judge, answer, "none", isInternal ? "internal" : "G-single");
}

/**
 * Checks causal consistency, in which visibility is transitive. The anomaly gets the `-process` suffix only if it
 * requires session order.
 */
export function judgeCausal(judge: Judge): LevelResult {
  const { inference, budget } = judge;
  const cyclic = judgeKinds(judge, KIND.ww | KIND.wr | KIND.process, "sessions");
  if (cyclic !== undefined) return cyclic;
  const share = budget.aside(Math.floor(budget.maxSteps / SHARE));
  const spend = (steps: number): boolean => share.spend(steps);
  const answer = findVisibilityCycle(inference, "causal", spend);
  const plain = answer === "valid" ? answer : findVisibilityCycle(inference, "transitive", spend);
  budget.absorb(share);
  if (answer === "running") return unknown(judge, share);
  if (answer === "valid") return explained(judge, "and all that came before those");
  return plain === "valid" || plain === "running"
    ? invalid(judge, answer, "sessions", "G-single-process")
    : invalid(judge, plain, "none", "G-single");
}

function explained({ inference }: Judge, seen: string): LevelResult {
  return valid(
    `Some order of commits explains all reads of ${count(inference)} when each sees those that it read from, ${seen}.`,
  );
}

function formOf(level: OrderLevel, transactions: number): OrderForm {
  const form = ORDERS[level];
  return { ...form, layout: form.isSplit ? splitLayout(transactions) : wholeLayout(transactions) };
}

/**
 * Checks for a total order of all transactions, or of their snapshots and commits if those are split. The known
 * dependencies must be acyclic. For lists this is sufficient, because reads reveal the order of all observed versions
 * and unobserved versions can follow in any consistent order. The exception is snapshot isolation, where two writers of
 * a key must not overlap. All other cases require a search.
 */
export function judgeOrder(judge: Judge, level: OrderLevel): LevelResult {
  const { inference } = judge;
  const form = formOf(level, inference.transactions.length);
  const cycle = findAnyCycle(judge, knownOf(form), ALL);
  if (judge.budget.exceeded !== undefined) return unknown(judge);
  if (cycle !== undefined) return invalid(judge, cycle, form.time);
  if (inference.style === "list-append" && (!form.isExclusive || hasOneTail(inference)))
    return valid(
      `What ${count(inference)} read and wrote gives their order, and it has no cycle that ${level} forbids.`,
    );
  return searchOrder(judge, level, form);
}

/**
 * Returns whether each key has at most one transaction with unread appends, in which case the version order is total.
 */
function hasOneTail({ versions }: Inference): boolean {
  return versions.every(({ later }) => later.length <= 1);
}

function searchOrder(judge: Judge, level: OrderLevel, form: OrderForm): LevelResult {
  const { inference, budget } = judge;
  const share = budget.aside(Math.floor(budget.maxSteps / 2));
  const answer = findOrder(inference, form, share);
  budget.absorb(share);
  if (answer === "found")
    return valid(`A search found an order of ${count(inference)} that satisfies ${level}.`);
  if (answer === "running") return unknown(judge, share);
  return judge.isVerdictOnly ? { verdict: "invalid", why: "" } : withoutOrder(judge, level, answer);
}

/**
 * Explains why no order exists. It shrinks the history to a small unsatisfiable core, then reports either an
 * unconditional cycle or one cycle for each order of two writers.
 */
function withoutOrder(judge: Judge, level: OrderLevel, evidence: readonly number[]): LevelResult {
  const budget = judge.budget.aside(CORE_STEPS);
  const formOfPart = (transactions: number): OrderForm => formOf(level, transactions);
  const part = findCore(judge.inference, formOfPart, evidence, budget);
  const form = formOf(level, part.transactions.length);
  const ofPart = { ...judge, inference: part };
  // A derived edge can depend on session or real-time order although the cycle has no such edge, so try without them first.
  for (const time of TIMES.slice(0, TIMES.indexOf(form.time) + 1)) {
    if (budget.exceeded !== undefined) break;
    const result = explainNoOrder(ofPart, { ...form, time }, budget);
    if (result !== undefined) return result;
  }
  const { transactions } = part;
  const why = `No order of these ${transactions.length} transactions satisfies ${level}.`;
  // The violation is proven, but `no-order` would claim that the search for a cycle found none.
  if (budget.exceeded?.kind === "stopped")
    return {
      verdict: "invalid",
      why: `${why} The time limit was reached before the anomaly was identified; allow more time for a smaller witness.`,
      witness: { operations: transactions, relations: [] },
    };
  judge.anomalies.add("no-order");
  return {
    verdict: "invalid",
    why,
    witness: { operations: transactions, relations: [], pattern: "no-order" },
  };
}

const TIMES: readonly Time[] = ["none", "sessions", "real-time"];
const SUFFIXES: Readonly<Record<Time, string>> = { none: "", sessions: "-process", "real-time": "-realtime" };

function explainNoOrder(judge: Judge, form: OrderForm, budget: Budget): LevelResult | undefined {
  const { inference } = judge;
  const nameOf = (cycle: readonly Reasoned[]): string =>
    nameCycleOf(inference, cycle).replace(/-(?:process|realtime)$/, "");
  const findCycleWith = (assumed: Inference): readonly Reasoned[] | undefined =>
    findAnyCycle({ ...judge, inference: assumed, budget }, knownOf(form), ALL) ??
    concludeCycle(assumed, form, budget);
  const drawn = concludeCycle(inference, form, budget);
  if (drawn !== undefined) return invalid(judge, drawn, form.time, nameOf(drawn) + SUFFIXES[form.time]);
  const cases = findEitherOrder(inference, findCycleWith, budget);
  if (cases === undefined) return undefined;
  const names = cases.map(({ cycle }) => nameOf(cycle));
  const pattern = (names[0] === names[1] ? names[0]! : "G2-item") + SUFFIXES[form.time];
  judge.anomalies.add(pattern);
  return { verdict: "invalid", ...explainCases(inference, cases, pattern, judge.callerOf) };
}

function concludeCycle(
  inference: Inference,
  form: OrderForm,
  budget: Budget,
): readonly Reasoned[] | undefined {
  const drawn = saturate(inference, { ...form, writersSeeEachOther: form.isExclusive }, budget);
  return drawn !== undefined && "cycle" in drawn
    ? shortenByTime(drawn.cycle, inference.transactions, form.time)
    : undefined;
}

function knownOf({ layout, isExclusive, time }: OrderForm): Parameters<typeof buildGraph>[1] {
  return { layout, writersSeeEachOther: isExclusive, time };
}

const CORE_STEPS = 4_000_000;

/** Finds a cycle, preferring one with only data dependencies unless a real-time cycle is shorter. */
function findAnyCycle(
  { inference, budget }: Judge,
  options: Parameters<typeof buildGraph>[1],
  mask: number,
): readonly Dependency[] | undefined {
  const { time = "none" } = options;
  if (time === "real-time") {
    const untimed = buildGraph(inference, { ...options, time: "sessions" });
    if (!budget.spend(untimed.graph.targets.length)) return undefined;
    if (hasOrderInTime(untimed, mask, inference.transactions)) return undefined;
  }
  const built = buildGraph(inference, options);
  if (!budget.spend(built.graph.targets.length) || !budget.hold(built.graph.bytes)) return undefined;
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

function invalid(judge: Judge, found: readonly Reasoned[], time: Time, name?: string): LevelResult {
  const cycle = shortenByTime(found, judge.inference.transactions, time);
  const pattern = name ?? nameCycleOf(judge.inference, cycle);
  judge.anomalies.add(pattern);
  return { verdict: "invalid", ...explainCycle(judge.inference, cycle, pattern, judge.callerOf) };
}

/**
 * Shortens a cycle that uses time order. The graph stores only the transitive reduction of real-time order, so a path
 * of several edges, of any kind, can often be replaced by one real-time or process-order edge.
 */
function shortenByTime(
  cycle: readonly Reasoned[],
  transactions: Inference["transactions"],
  time: Time,
): readonly Reasoned[] {
  const isTimed = ({ kind }: Reasoned): boolean => kind === KIND.realTime || kind === KIND.process;
  if (!cycle.some(isTimed)) return cycle;
  for (let skipped = cycle.length - 1; skipped > 1; skipped--) {
    for (const start of cycle.keys()) {
      const [from, to] = [cycle[start]!.from, cycle[(start + skipped) % cycle.length]!.from];
      const [before, after] = [transactions[from]!, transactions[to]!];
      if (before.type !== "ok" || before.completeEntry > after.invokeEntry) continue;
      const kind = before.process === after.process ? KIND.process : KIND.realTime;
      if (time === "sessions" && kind !== KIND.process) continue;
      const turned = [...cycle.slice(start), ...cycle.slice(0, start)];
      return shortenByTime([{ from, to, kind }, ...turned.slice(skipped)], transactions, time);
    }
  }
  return cycle;
}

function valid(why: string): LevelResult {
  return { verdict: "valid", why };
}

function unknown(judge: Judge, budget = judge.budget): LevelResult {
  const exceeded = budget.exceeded ?? { kind: "steps", limit: budget.maxSteps };
  return {
    verdict: "unknown",
    why: `This was not decided: ${describeExceeded(exceeded)}.`,
    budget: exceeded,
  };
}

function count({ transactions }: Inference): string {
  return transactions.length === 1 ? "1 transaction" : `${transactions.length} transactions`;
}
