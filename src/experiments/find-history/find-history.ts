import {
  checkLevels,
  levelsOf,
  models,
  weakerThan,
  type Family,
  type LevelResult,
} from "../../checkers/index.ts";
import type { Operation } from "../../history/index.ts";
import { toCausalOrder, shapesOf } from "./history-shapes.ts";
import { toOperations, toTransactions } from "./small-history.ts";
import { transactionShapesOf } from "./transaction-shapes.ts";

/** A query for a history in `family` that satisfies the model `holds` and violates the model `broken`. */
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
  /** The current history size. All smaller histories have been checked. */
  readonly operations: number;
  readonly checked: number;
}

/** The result of a search. */
export type HistorySearchResult =
  | {
      readonly kind: "found";
      readonly operations: readonly Operation[];
      readonly checked: number;
      /** The check results for the satisfied model and the violated one. */
      readonly holds: LevelResult;
      readonly broken: LevelResult;
    }
  /** The first model implies the second, so no such history exists. */
  | { readonly kind: "implied" }
  /** No history up to the maximum size matches. */
  | { readonly kind: "none"; readonly operations: number; readonly checked: number }
  /** The search reached a limit or was stopped before it finished. */
  | { readonly kind: "stopped"; readonly operations: number; readonly checked: number };

const DEFAULT_MAX_OPERATIONS = 6;
const DEFAULT_MAX_HISTORIES = 2_000_000;
/** Number of histories between progress reports and stop checks. */
const POLL_INTERVAL = 512;

/**
 * Finds the smallest history that distinguishes two consistency models. Enumerates histories by number of reads and
 * writes, up to renaming of processes, keys and values. Among histories of equal size, those with fewer transactions
 * come first.
 *
 * For real-time models, transactions run sequentially, which is the strictest case. Other models ignore time.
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
  return satisfied.verdict === "valid" ? { operations, holds: satisfied, broken: violated } : undefined;
}
