import { callerName, type Operation } from "../../history/index.ts";
import { Budget } from "../budget.ts";
import type { Initial } from "../initial-value.ts";
import type { LevelOptions, LevelResult } from "../level-result.ts";
import { findLostUpdate } from "./anomalies.ts";
import { throughCursors } from "./cursors.ts";
import { KIND } from "./edge-list.ts";
import { explainCycle } from "./explain.ts";
import { inferLists } from "./lists/infer-lists.ts";
import { inferRegisters } from "./infer-registers.ts";
import {
  judgeCausal,
  judgeCycles,
  judgeFinding,
  judgeMonotonicView,
  judgeOnce,
  judgeOrder,
  judgeReadAtomic,
  type Judge,
  type OrderLevel,
} from "./levels.ts";
import type { TransactionStyle } from "./misfit.ts";

/** The parameters of a check, apart from the history. */
export interface CheckContext {
  readonly style: TransactionStyle;
  readonly initial: Initial;
  readonly options: LevelOptions;
}

/** Infers the dependencies of a history and returns the state shared by all level checks. */
export function createJudge(
  operations: readonly Operation[],
  { style, initial, options }: CheckContext,
): Judge {
  const inference = style === "list-append" ? inferLists(operations) : inferRegisters(operations, initial);
  return {
    inference,
    inferCertain: () => inferLists(operations, false),
    budget: new Budget(options),
    callerOf: options.callerOf ?? callerName,
    anomalies: new Set(inference.findings.map(({ anomaly }) => anomaly)),
    answers: new Map(),
    isVerdictOnly: false,
  };
}

/** Checks one level. Findings that violate a weaker level also count, whether or not that level was requested. */
export function judgeLevel(name: string, judge: Judge): LevelResult {
  const dirty = judgeFinding(judge, "read-uncommitted");
  if (dirty !== undefined) return dirty;
  if (name === "read-uncommitted") return judgeUncommitted(judge);
  const found = judgeFinding(judge, "read-committed");
  if (found !== undefined) return found;
  if (name === "read-committed") return judgeCircular(judge);
  const answer = judgeCommitted(name, judge);
  if (answer.verdict !== "invalid") return answer;
  const circular = judgeCircular(judge);
  return circular.verdict === "invalid" ? circular : answer;
}

/** Checks a level above read committed. Most of these levels also require internal consistency. */
function judgeCommitted(name: string, judge: Judge): LevelResult {
  if (name === "monotonic-atomic-view") return judgeMonotonicView(judge);
  if (name === "cursor-stability") return judgeCursorStability(judge);
  return judgeFinding(judge, "read-atomic") ?? judgeAtomic(name, judge);
}

/** Checks for G1c (circular information flow), which PL-2 forbids. Stronger levels report it in preference to their own anomalies. */
function judgeCircular(judge: Judge): LevelResult {
  return judgeOnce(judge, "G1c", () => judgeCycles(judge, KIND.ww | KIND.wr));
}

/**
 * Checks read uncommitted (no G0 cycle). Registers reveal write order only through reads, which may be dirty at this
 * level, so they always pass. An indeterminate transaction whose writes were read may have aborted, so a cycle counts
 * only if it remains without such transactions.
 */
function judgeUncommitted(judge: Judge): LevelResult {
  if (judge.inference.style === "list-append") {
    const answer = judgeCycles({ ...judge, anomalies: new Set() }, KIND.ww);
    if (answer.verdict !== "invalid") return answer;
    const hasUnknown = judge.inference.transactions.some(({ type }) => type === "info");
    return judgeCycles(hasUnknown ? { ...judge, inference: judge.inferCertain() } : judge, KIND.ww);
  }
  return {
    verdict: "valid",
    why: "The history does not reveal the order of the writes, so it shows no conflicting orders.",
  };
}

/** Checks a level at which a transaction reads its own writes and observes other transactions atomically. */
function judgeAtomic(name: string, judge: Judge): LevelResult {
  if (name === "read-atomic") return judgeReadAtomic(judge);
  if (name === "causal") return judgeCausal(judge);
  const lost = name.endsWith("snapshot-isolation") ? judgeLostUpdate(judge) : undefined;
  if (lost !== undefined) return lost;
  const result = judgeOrder(judge, name as OrderLevel);
  // A lost update also forms a G2-item cycle, so prefer the more specific name. Prefix consistency allows lost updates.
  const mayBeLostUpdate = result.witness?.pattern === "G2-item" && name !== "prefix";
  return (mayBeLostUpdate ? judgeLostUpdate(judge) : undefined) ?? result;
}

/**
 * Checks read committed without lost updates: there must be an order in which no other write falls between a
 * transaction's read of a key and its write to that key.
 */
function judgeCursorStability(judge: Judge): LevelResult {
  const part = {
    ...judge,
    inference: throughCursors(judge.inference),
    answers: new Map<string, LevelResult>(),
  };
  return judgeLostUpdate(part) ?? judgeOrder(part, "cursor-stability");
}

/**
 * Reports two transactions that read the same version of a key and both wrote the key. Neither observed the other, so
 * no order is valid.
 */
function judgeLostUpdate({ inference, callerOf, anomalies }: Judge): LevelResult | undefined {
  const pair = findLostUpdate(inference);
  if (pair === undefined) return undefined;
  anomalies.add("lost-update");
  const [a, b] = pair;
  const cycle = [
    { from: a, to: b, kind: KIND.rw },
    { from: b, to: a, kind: KIND.rw },
  ];
  return { verdict: "invalid", ...explainCycle(inference, cycle, "lost-update", callerOf) };
}
