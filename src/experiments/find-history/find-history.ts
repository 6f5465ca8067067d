import {
  checkLevels,
  levelsOf,
  models,
  weakerThan,
  type Family,
  type LevelResult,
} from "../../checkers/index.ts";
import type { Operation } from "../../history/index.ts";
import { inTime, shapesOf } from "./history-shapes.ts";
import { toOperations, toTransactions } from "./small-history.ts";
import { transactionShapesOf } from "./transaction-shapes.ts";

/** A query for a history in `family` that satisfies the model `holds` and violates the model `broken`. */
export interface Wanted {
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
  readonly looked: number;
}

/** The result of a search. */
export type Found =
  | {
      readonly kind: "found";
      readonly operations: readonly Operation[];
      readonly looked: number;
      /** The check results for the satisfied model and the violated one. */
      readonly holds: LevelResult;
      readonly broken: LevelResult;
    }
  /** The first model implies the second, so no such history exists. */
  | { readonly kind: "implied" }
  /** No history up to the maximum size matches. */
  | { readonly kind: "none"; readonly operations: number; readonly looked: number }
  /** The search reached a limit or was stopped before it finished. */
  | { readonly kind: "stopped"; readonly operations: number; readonly looked: number };

const DEFAULT_OPERATIONS = 6;
const DEFAULT_HISTORIES = 2_000_000;
/** Number of histories between progress reports and stop checks. */
const SLICE = 512;

/**
 * Finds the smallest history that distinguishes two consistency models. Enumerates histories by number of reads and
 * writes, up to renaming of processes, keys and values. Among histories of equal size, those with fewer transactions
 * come first.
 *
 * For real-time models, transactions run sequentially, which is the strictest case. Other models ignore time.
 */
export function findHistory({ family, holds, broken }: Wanted, options: SearchOptions = {}): Found {
  const levels = levelsOf(family);
  if (holds === broken || weakerThan(levels, holds).includes(broken)) return { kind: "implied" };
  const maxOperations = options.maxOperations ?? DEFAULT_OPERATIONS;
  const maxHistories = options.maxHistories ?? DEFAULT_HISTORIES;
  let looked = 0;
  for (let size = 1; size <= maxOperations; size++) {
    for (const operations of historiesOf(size, { family, holds, broken })) {
      looked++;
      if (looked % SLICE === 0) {
        options.onProgress?.({ operations: size, looked });
        if (looked >= maxHistories || options.shouldStop?.() === true)
          return { kind: "stopped", operations: size, looked };
      }
      const found = hold(operations, { family, holds, broken });
      if (found !== undefined) return { kind: "found", ...found, looked };
    }
  }
  return { kind: "none", operations: maxOperations, looked };
}

function* historiesOf(size: number, { family, holds, broken }: Wanted): Generator<readonly Operation[]> {
  if (family === "transactions") {
    const looksAtClock = ["strict-serializable", "strong-snapshot-isolation"].includes(broken);
    for (const shape of transactionShapesOf(size)) {
      const operations = toTransactions(shape, looksAtClock);
      if (operations !== undefined) yield operations;
    }
    return;
  }
  const looksAtClock = [holds, broken].includes("linearizable");
  for (const shape of shapesOf(size, looksAtClock)) {
    const timed = inTime(shape);
    if (timed !== undefined) yield toOperations(timed);
  }
}

type Held = Pick<Extract<Found, { kind: "found" }>, "operations" | "holds" | "broken">;

function hold(operations: readonly Operation[], { family, holds, broken }: Wanted): Held | undefined {
  const model = models[family === "objects" ? "key-value" : "rw-register"]!;
  const judge = (level: string): LevelResult =>
    checkLevels(operations, model, [level], { callerOf: ({ process }) => `p${process + 1}` }).results[level]!;
  const violated = judge(broken);
  if (violated.verdict !== "invalid") return undefined;
  const kept = judge(holds);
  return kept.verdict === "valid" ? { operations, holds: kept, broken: violated } : undefined;
}
