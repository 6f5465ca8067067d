import {
  checkLevels,
  levelsOf,
  models,
  weakerThan,
  type Family,
  type LevelResult,
} from "../../checkers/index.ts";
import type { Operation, Value } from "../../history/index.ts";
import { shapesOf, toCausalOrder, type Shape } from "./history-shapes.ts";
import { transactionShapesOf, type TransactionShape } from "./transaction-shapes.ts";
import { explainOrder } from "./explain-order.ts";

/**
 * A query for a history that satisfies one consistency model (the `holds` field) and violates another (the `broken`
 * field). The `family` field selects histories of single-object operations or of transactions.
 */
export interface HistoryQuery {
  readonly family: Family;
  readonly holds: string;
  readonly broken: string;
}

export interface SearchOptions {
  /** Maximum number of reads and writes in a history. */
  readonly maxOperations?: number;
  /** Maximum number of histories to check. */
  readonly maxHistories?: number;
  /** Polled periodically. Returns true to stop the search. */
  readonly shouldStop?: () => boolean;
  /** Called periodically to report progress. */
  readonly onProgress?: (progress: SearchProgress) => void;
}

export interface SearchProgress {
  /**
   * The number of reads and writes in the histories that are being tried now. All histories with fewer have been tried.
   */
  readonly operations: number;
  readonly checked: number;
}

/** The result of searching for a history that satisfies one consistency model and violates another. */
export type HistorySearchResult =
  | {
      readonly kind: "found";
      readonly operations: readonly Operation[];
      readonly checked: number;
      /** The check results for the satisfied model and the violated one. */
      readonly holds: LevelResult;
      readonly broken: LevelResult;
    }
  /** The query is impossible: every history that satisfies the model `holds` also satisfies the model `broken`. */
  | { readonly kind: "implied" }
  /** All histories up to the maximum size were tried, and none satisfies the first model while violating the second. */
  | { readonly kind: "none"; readonly operations: number; readonly checked: number }
  /** The search reached a limit or was stopped before it finished. */
  | { readonly kind: "stopped"; readonly operations: number; readonly checked: number };

const DEFAULT_MAX_OPERATIONS = 6;
const DEFAULT_MAX_HISTORIES = 2_000_000;
/** Number of histories between progress reports and stop checks. */
const POLL_INTERVAL = 512;

/**
 * Finds the smallest history that satisfies one consistency model and violates another. Tries histories in order of
 * their number of reads and writes, and then of their number of transactions. Skips histories that differ only in the
 * names of processes, keys and values.
 *
 * If the model `broken` respects real-time order, as strict serializability does, the generated transactions never
 * overlap in time. That imposes the most ordering constraints, so it gives the best chance of a violation.
 */
export function findHistory(
  { family, holds, broken }: HistoryQuery,
  options: SearchOptions = {},
): HistorySearchResult {
  const levels = levelsOf(family);
  if (holds === broken || weakerThan(levels, holds).includes(broken)) return { kind: "implied" };
  const maxOperations = options.maxOperations ?? DEFAULT_MAX_OPERATIONS;
  const maxHistories = options.maxHistories ?? DEFAULT_MAX_HISTORIES;
  let checked = 0;
  for (let size = 1; size <= maxOperations; size++) {
    for (const operations of historiesOf(size, { family, holds, broken })) {
      checked++;
      if (checked % POLL_INTERVAL === 0) {
        options.onProgress?.({ operations: size, checked });
        if (checked >= maxHistories || options.shouldStop?.() === true)
          return { kind: "stopped", operations: size, checked };
      }
      const found = checkCandidate(operations, { family, holds, broken });
      if (found !== undefined) return { kind: "found", ...found, checked };
    }
  }
  return { kind: "none", operations: maxOperations, checked };
}

function* historiesOf(
  size: number,
  { family, holds, broken }: HistoryQuery,
): Generator<readonly Operation[]> {
  if (family === "transactions") {
    const usesRealTime = ["strict-serializable", "strong-snapshot-isolation"].includes(broken);
    for (const shape of transactionShapesOf(size)) {
      const operations = toTransactions(shape, usesRealTime);
      if (operations !== undefined) yield operations;
    }
    return;
  }
  const needsInterleavings = [holds, broken].includes("linearizable");
  for (const shape of shapesOf(size, needsInterleavings)) {
    const timed = toCausalOrder(shape);
    if (timed !== undefined) yield toOperations(timed);
  }
}

type Witness = Pick<Extract<HistorySearchResult, { kind: "found" }>, "operations" | "holds" | "broken">;

function checkCandidate(
  operations: readonly Operation[],
  { family, holds, broken }: HistoryQuery,
): Witness | undefined {
  const model = models[family === "objects" ? "key-value" : "rw-register"]!;
  const checkLevel = (level: string): LevelResult =>
    checkLevels(operations, model, [level], { callerOf: ({ process }) => `p${process + 1}` }).results[level]!;
  const violated = checkLevel(broken);
  if (violated.verdict !== "invalid") return undefined;
  const satisfied = checkLevel(holds);
  if (satisfied.verdict !== "valid") return undefined;
  const why = explainOrder(operations, holds) ?? satisfied.why;
  return { operations, holds: { ...satisfied, why }, broken: violated };
}

/**
 * A completed operation in a generated history. `slot` says when it runs: operations with the same slot number are
 * concurrent, and all of them complete before the next slot begins.
 */
interface TimedCall {
  readonly process: number;
  readonly slot: number;
  readonly f: string;
  readonly key?: string;
  readonly input: Value;
  readonly output: Value;
}

const STEP_US = 1_500;
const LENGTH_US = 1_000;

/** Converts a list of reads and writes into a sequential history, in which no operations overlap. */
function toOperations(shape: Shape): Operation[] {
  return buildHistory(
    shape.map(({ process, f, key, value }, slot) => ({
      process,
      slot,
      f,
      key,
      input: f === "write" ? value : null,
      output: value,
    })),
  );
}

/**
 * Converts a list of transactions into a history.
 *
 * - If `inSequence` is false, the processes run concurrently, each executing its transactions in order.
 * - If it is true, the transactions run one at a time in list order. Returns undefined if a transaction would then read
 *   a value that has not been written yet.
 */
function toTransactions(shape: TransactionShape, inSequence: boolean): Operation[] | undefined {
  if (inSequence && readsTheFuture(shape)) return undefined;
  return buildHistory(
    shape.map(({ process, steps }, index) => ({
      process,
      slot: inSequence ? index : shape.slice(0, index).filter((one) => one.process === process).length,
      f: "txn",
      input: steps.map(([f, key, value]) => [f, key, f === "w" ? value : null]),
      output: steps,
    })),
  );
}

function readsTheFuture(shape: TransactionShape): boolean {
  const written = new Set<number>();
  for (const { steps } of shape) {
    for (const [f, , value] of steps) if (f === "r" && value !== null && !written.has(value)) return true;
    for (const [f, , value] of steps) if (f === "w") written.add(value!);
  }
  return false;
}

/**
 * Builds a history, numbering the invocations and completions in time order. Calls with the same `slot` number are
 * concurrent: all are invoked in the given order, and then all complete in that order.
 */
function buildHistory(calls: readonly TimedCall[]): Operation[] {
  const inOrder = calls.toSorted((a, b) => a.slot - b.slot);
  return inOrder.map((call, index): Operation => {
    const before = inOrder.filter(({ slot }) => slot < call.slot).length;
    const together = inOrder.filter(({ slot }) => slot === call.slot).length;
    const invokeEntry = 2 * before + (index - before);
    return {
      index,
      process: call.process,
      f: call.f,
      ...(call.key === undefined ? {} : { key: call.key }),
      type: "ok",
      input: call.input,
      output: call.output,
      invokeEntry,
      completeEntry: invokeEntry + together,
      invokeUs: STEP_US * call.slot,
      completeUs: STEP_US * call.slot + LENGTH_US,
    };
  });
}
