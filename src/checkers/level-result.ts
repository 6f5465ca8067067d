import type { Operation } from "../history/index.ts";
import type { BudgetExceeded, BudgetOptions } from "./budget.ts";
import type { Family } from "./consistency-levels.ts";
import type { Occurrence } from "./transactions/inference.ts";

/** The result of checking a history against one consistency level. */
export interface LevelResult {
  readonly verdict: "valid" | "invalid" | "unknown";
  /** A one-paragraph explanation. For `valid`, it states what was found; for `unknown`, which limit was exceeded. */
  readonly why: string;
  readonly budget?: BudgetExceeded;
  readonly witness?: LevelWitness;
  /**
   * The level that this verdict was inferred from: a violated weaker level or a satisfied stronger one. Absent if this
   * level was checked directly.
   */
  readonly follows?: string;
}

/** Evidence that a history violates a level. These operations also violate the level on their own. */
export interface LevelWitness {
  /** The smallest set of operations found that shows the violation, in invocation order. */
  readonly operations: readonly Operation[];
  /** The edges of the cycle or bad pattern, as indexes into `operations`. */
  readonly relations: readonly Relation[];
  /** The pattern's name in the literature, such as `CyclicCO`, `WriteCORead` or `G-single`. */
  readonly pattern?: string;
}

/**
 * An ordering edge between two operations. `kind` is "process order", "reads from", "real time", "write order",
 * "causal" or "rw", or, between transactions, "ww", "wr" or "rw".
 */
export interface Relation {
  readonly from: number;
  readonly to: number;
  readonly kind: string;
}

/** The verdicts for one history at several levels of its family. */
export interface LevelsReport {
  readonly family: Family;
  /** The results for the requested levels, by name. */
  readonly results: Readonly<Record<string, LevelResult>>;
  /** Adya's names for the anomalies found, sorted, such as ["G-single", "lost-update"]. Transactions only. */
  readonly anomalies?: readonly string[];
  /**
   * How often each anomaly occurs. Set only for transactional histories. An anomaly that could not be traced to
   * specific transactions is listed in `anomalies` but omitted here.
   */
  readonly occurrences?: readonly Occurrence[];
}

/** Options for a check. The step and memory limits apply per level; `shouldStop` applies to all levels. */
export interface LevelOptions extends BudgetOptions {
  /**
   * Whether to check the single-object or the transactional levels. By default, this is inferred from the operations.
   * Set it if the history may be empty and thus gives no indication.
   */
  readonly family?: Family;
  /** Returns the client name to use in `why`. Default: the process number, as in `process 3`. */
  readonly callerOf?: (operation: Operation) => string;
}

/** Formats an exceeded limit as a clause that completes a sentence. */
export function describeExceeded({ kind, limit }: BudgetExceeded): string {
  if (kind === "stopped") return "the evaluation was interrupted or reached its time limit";
  return `more than ${limit} ${kind === "memory" ? "bytes of memory" : "steps"} would have been needed`;
}

/**
 * Levels whose verdict is displayed as an adjective, such as "Not linearizable". Verdicts on other levels use the
 * level's name, such as "Snapshot isolation violated".
 */
const ADJECTIVES: ReadonlyMap<string, readonly [adjective: string, noun: string]> = new Map([
  ["linearizable", ["linearizable", "linearizability"]],
  ["sequential", ["sequentially consistent", "sequential consistency"]],
  ["causal", ["causally consistent", "causal consistency"]],
  ["pram", ["PRAM consistent", "PRAM consistency"]],
  ["prefix", ["prefix consistent", "prefix consistency"]],
  ["serializable", ["serializable", "serializability"]],
  ["strict-serializable", ["strictly serializable", "strict serializability"]],
  ["strong-session-serializable", ["strong session serializable", "strong session serializability"]],
]);

/**
 * Formats the verdict on a consistency level as a phrase that needs no icon: "Linearizable", "Not linearizable",
 * "Linearizability unknown", "Read committed satisfied".
 */
export function formatLevelVerdict(level: string, verdict: LevelResult["verdict"] | "inapplicable"): string {
  const [adjective, noun = level.replaceAll("-", " ")] = ADJECTIVES.get(level) ?? [];
  const phrase = {
    valid: adjective ?? `${noun} satisfied`,
    invalid: adjective === undefined ? `${noun} violated` : `not ${adjective}`,
    unknown: `${noun} unknown`,
    inapplicable: `${noun} not checked`,
  }[verdict];
  return phrase.charAt(0).toUpperCase() + phrase.slice(1);
}
