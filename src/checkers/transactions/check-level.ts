import { callerName, type Operation } from "../../history/index.ts";
import { Budget } from "../budget.ts";
import type { Initial } from "../initial-value.ts";
import type { LevelOptions, LevelResult } from "../level-result.ts";
import { findLostUpdate } from "./anomalies.ts";
import { KIND } from "./graph.ts";
import { explainCycle } from "./explain.ts";
import { inferLists } from "./lists/infer-lists.ts";
import { inferRegisters } from "./infer-registers.ts";
import {
  checkCycles,
  checkFindings,
  checkMonotonicAtomicView,
  checkOnce,
  checkReadAtomic,
  checkTotalOrder,
  checkTransactionalCausality,
  type CheckState,
  type OrderLevel,
} from "./levels.ts";
import type { TransactionStyle } from "./steps.ts";
import { withItem } from "../../base/index.ts";
import type { Inference, Version } from "./inference.ts";
import { externalReads } from "./visibility.ts";

/** The parameters of a check, apart from the history. */
export interface CheckContext {
  readonly style: TransactionStyle;
  readonly initial: Initial;
  readonly options: LevelOptions;
}

/** Infers the dependencies of a history and returns the state shared by all level checks. */
export function createCheckState(
  operations: readonly Operation[],
  { style, initial, options }: CheckContext,
): CheckState {
  const inference = style === "list-append" ? inferLists(operations) : inferRegisters(operations, initial);
  return {
    inference,
    inferCertain: () => inferLists(operations, false),
    budget: new Budget(options),
    callerOf: options.callerOf ?? callerName,
    anomalies: new Set(inference.findings.map(({ anomaly }) => anomaly)),
    resultCache: new Map(),
    isVerdictOnly: false,
  };
}

/**
 * Checks the isolation level `name`. This includes checking for the anomalies that weaker levels forbid. For example, a
 * check of serializability also reports an aborted read.
 */
export function checkIsolationLevel(name: string, state: CheckState): LevelResult {
  const dirty = checkFindings(state, "read-uncommitted");
  if (dirty !== undefined) return dirty;
  if (name === "read-uncommitted") return checkReadUncommitted(state);
  const found = checkFindings(state, "read-committed");
  if (found !== undefined) return found;
  if (name === "read-committed") return checkCircularFlow(state);
  const levelResult = checkAboveReadCommitted(name, state);
  if (levelResult.verdict !== "invalid") return levelResult;
  const circular = checkCircularFlow(state);
  return circular.verdict === "invalid" ? circular : levelResult;
}

/** Checks a level above read committed. Most of these levels also require internal consistency. */
function checkAboveReadCommitted(name: string, state: CheckState): LevelResult {
  if (name === "monotonic-atomic-view") return checkMonotonicAtomicView(state);
  if (name === "cursor-stability") return checkCursorStability(state);
  return checkFindings(state, "read-atomic") ?? checkAtomicLevel(name, state);
}

/**
 * Checks for G1c (circular information flow), which read committed (Adya's PL-2) forbids. Stronger levels report G1c in
 * preference to their own anomalies.
 */
function checkCircularFlow(state: CheckState): LevelResult {
  return checkOnce(state, "G1c", () => checkCycles(state, KIND.ww | KIND.wr));
}

/**
 * Checks read uncommitted, which forbids G0: a cycle in the order in which transactions overwrite each other's writes.
 *
 * This level allows dirty reads, so reading a value does not prove that its writer committed. As a result:
 *
 * - A register history always passes. The order of register writes is inferred by assuming that reads return committed
 *   data, so at this level the order is unknown.
 * - In a list history, a cycle counts only if it consists of transactions that are known to have committed.
 */
function checkReadUncommitted(state: CheckState): LevelResult {
  if (state.inference.style === "list-append") {
    const levelResult = checkCycles({ ...state, anomalies: new Set() }, KIND.ww);
    if (levelResult.verdict !== "invalid") return levelResult;
    const hasUnknown = state.inference.transactions.some(({ type }) => type === "info");
    return checkCycles(hasUnknown ? { ...state, inference: state.inferCertain() } : state, KIND.ww);
  }
  return {
    verdict: "valid",
    why: "The history does not reveal the order of the writes, so no conflicting write orders can be detected.",
  };
}

/**
 * Checks read atomic or a stronger level. These levels require a transaction to read its own writes and to observe
 * either all or none of another transaction's writes.
 */
function checkAtomicLevel(name: string, state: CheckState): LevelResult {
  if (name === "read-atomic") return checkReadAtomic(state);
  if (name === "causal") return checkTransactionalCausality(state);
  const lostUpdate = name.endsWith("snapshot-isolation") ? checkLostUpdate(state) : undefined;
  if (lostUpdate !== undefined) return lostUpdate;
  const result = checkTotalOrder(state, name as OrderLevel);
  // A G2-item cycle may be a lost update. If so, report it as a lost update, which is more specific. Skip this for
  // prefix consistency, because lost updates do not violate that level.
  const mayBeLostUpdate = result.witness?.pattern === "G2-item" && name !== "prefix";
  return (mayBeLostUpdate ? checkLostUpdate(state) : undefined) ?? result;
}

/**
 * Checks read committed without lost updates: there must be an order in which no other write falls between a
 * transaction's read of a key and its write to that key.
 */
function checkCursorStability(state: CheckState): LevelResult {
  const part = {
    ...state,
    inference: restrictToCursorReads(state.inference),
    resultCache: new Map<string, LevelResult>(),
  };
  return checkLostUpdate(part) ?? checkTotalOrder(part, "cursor-stability");
}

/**
 * Reports two transactions that read the same version of a key and both wrote the key. Neither observed the other, so
 * no order is valid.
 */
function checkLostUpdate({ inference, callerOf, anomalies }: CheckState): LevelResult | undefined {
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

/**
 * Rewrites the inferred dependencies so that running the serializability check on them tests cursor stability (PL-CS in
 * Adya, MIT 1999, §4.1).
 *
 * - If a transaction reads a key and then writes it, no other write may come between its last read and its write.
 *   Serializability requires the same, so that read is left unchanged.
 * - All other reads are allowed to be stale. Each is moved to a new, private key, along with a copy of the write that
 *   it observed. The read still depends on that write, but nothing overwrites the new key, so the read gets no
 *   anti-dependency (rw) edges.
 */
function restrictToCursorReads(inference: Inference): Inference {
  const { transactions } = inference;
  const keys = [...inference.keys];
  const copies = new Map<Version, Version>();
  for (const version of inference.versions) copies.set(version, { ...version, readers: [] });
  const extra: Version[] = [];
  const writes = inference.writes.map((versions) => versions.map((one) => copies.get(one) ?? one));
  const reads = transactions.map((_, reader) => {
    const cursorReads = cursorReadsOf(inference, reader);
    return inference.reads[reader]!.flatMap((version) => {
      if (cursorReads.has(version)) {
        const copy = copies.get(version)!;
        copy.readers = withItem(copy.readers, reader);
        return [copy];
      }
      if (version.writer < 0) return [];
      const single = { ...version, key: keys.length, position: undefined, readers: [reader], later: [] };
      keys.push(inference.keys[version.key]!);
      extra.push(single);
      writes[version.writer]!.push(single);
      return [single];
    });
  });
  const shownBy = [...inference.shownBy, ...extra.map(() => undefined)];
  const versions = [...copies.values(), ...extra];
  return { ...inference, keys, versions, links: versions, reads, writes, shownBy };
}

/**
 * For each key that a transaction both reads and writes, returns the version seen by its last read before the write.
 */
function cursorReadsOf(inference: Inference, reader: number): ReadonlySet<Version> {
  const latest = new Map<number, Version>();
  for (const { read, isAfterWrite } of externalReads(inference, reader))
    if (!isAfterWrite) latest.set(read.key, read);
  const own = new Set(inference.writes[reader]!.map(({ key }) => key));
  return new Set([...latest].filter(([key]) => own.has(key)).map(([, version]) => version));
}
