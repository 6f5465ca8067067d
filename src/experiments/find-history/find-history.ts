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

/** The history wanted: of one family, satisfying `holds` and violating `broken`. */
export interface Wanted {
  readonly family: Family;
  readonly holds: string;
  readonly broken: string;
}

export interface SearchOptions {
  /** The most reads and writes of a history. */
  readonly maxOperations?: number;
  /** The most histories to check. */
  readonly maxHistories?: number;
  /** Asked now and then; true ends the search. */
  readonly shouldStop?: () => boolean;
  /** Called now and then with the progress of the search. */
  readonly onProgress?: (progress: SearchProgress) => void;
}

export interface SearchProgress {
  /** All histories of fewer reads and writes were checked. */
  readonly operations: number;
  readonly looked: number;
}

/** The result of a search. */
export type Found =
  | {
      readonly kind: "found";
      readonly operations: readonly Operation[];
      readonly looked: number;
      /** Why it satisfies the one, and violates the other. */
      readonly holds: LevelResult;
      readonly broken: LevelResult;
    }
  /** Every history that satisfies the one satisfies the other: there is nothing to find. */
  | { readonly kind: "implied" }
  /** No history up to the largest size is one. */
  | { readonly kind: "none"; readonly operations: number; readonly looked: number }
  /** The budget ran out before that. */
  | { readonly kind: "stopped"; readonly operations: number; readonly looked: number };

const DEFAULT_OPERATIONS = 6;
const DEFAULT_HISTORIES = 2_000_000;
/** Histories between two looks at the clock. */
const SLICE = 512;

/**
 * The smallest history that distinguishes two models. All histories of one read or write, of two, and so on, up to renaming of
 * processes, keys and values, are checked against both; of equally large histories, those of fewer transactions come first.
 * Transactions run one after another: the strictest case for real-time models. Other models ignore time.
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
