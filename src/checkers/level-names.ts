import type { Family } from "./consistency-levels.ts";

/**
 * The level names, strongest first. Parsing a scenario needs only these; the definitions are in
 * `consistency-levels.ts`.
 */
export const LEVEL_NAMES: Readonly<Record<Family, readonly string[]>> = {
  objects: [
    "linearizable",
    "sequential",
    "causal-memory",
    "causal-convergence",
    "causal",
    "pram",
    "writes-follow-reads",
    "monotonic-reads",
    "monotonic-writes",
    "read-your-writes",
  ],
  transactions: [
    "strict-serializable",
    "strong-session-serializable",
    "serializable",
    "strong-snapshot-isolation",
    "strong-session-snapshot-isolation",
    "snapshot-isolation",
    "repeatable-read",
    "prefix",
    "causal",
    "read-atomic",
    "cursor-stability",
    "monotonic-atomic-view",
    "read-committed",
    "read-uncommitted",
  ],
};
