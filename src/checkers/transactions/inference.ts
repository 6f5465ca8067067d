import type { Operation, Value } from "../../history/index.ts";
import type { TransactionStyle } from "./misfit.ts";
import type { Occurrence } from "./occurrence.ts";

/** A version that nobody wrote: the one before the first write. */
export const INITIAL = -1;
/** The writer of a version whose transaction did not commit, or of which nothing is known. */
export const NOBODY = -2;

/**
 * The value of one key at one time, as reads and writes show it. Transactions are numbers, see {@link Inference}.
 */
export interface Version {
  readonly key: number;
  /** The element that was appended last, or the value; null for the initial version. */
  readonly value: Value;
  readonly writer: number;
  /** Its place among the key's versions; −1 for the initial one, undefined where that is not known. */
  readonly position: number | undefined;
  /** Transactions that read it from outside of themselves. */
  readers: number[];
  /** Writers whose versions of the key certainly come later: for lists all that can be the next, for registers some. */
  later: number[];
}

/** Who wrote a version, who read it, and who wrote next: enough for a graph. */
export type VersionLinks = Pick<Version, "writer" | "readers" | "later">;

/** Something wrong that needs no cycle: the weakest level that it violates, and the evidence. */
export interface Finding {
  /** Its name in the literature: `G1a`, `internal`, … */
  readonly anomaly: string;
  readonly occurrence: Occurrence;
  readonly breaks: "read-uncommitted" | "read-committed" | "read-atomic" | "snapshot-isolation";
  /** Whole sentences. Transactions are called T1, T2, … in the order of `operations`. */
  readonly why: string;
  readonly operations: readonly Operation[];
  readonly relations: readonly { readonly from: number; readonly to: number; readonly kind: string }[];
}

/** All that follows directly from the reads and writes of a history, before any order is searched for. */
export interface Inference {
  readonly style: TransactionStyle;
  /**
   * Committed transactions in order of invocation: `ok` ones, and unknown ones of which somebody read a write. Everywhere
   * else their index is meant.
   */
  readonly transactions: readonly Operation[];
  readonly keys: readonly string[];
  readonly versions: readonly Version[];
  /** The links of all `versions`, in the same order. Lists make them anew each time, so that a long history needs no versions. */
  readonly links: Iterable<VersionLinks>;
  /** By transaction: what it read from outside of itself, by key; more than one version only where that is a finding. */
  readonly reads: readonly (readonly Version[])[];
  /** By transaction: its last version of every key that it wrote. */
  readonly writes: readonly (readonly Version[])[];
  readonly findings: readonly Finding[];
  /** By key: the transaction with the longest read, which shows the order of versions. Lists only. */
  readonly shownBy: readonly (number | undefined)[];
  /**
   * True when a value is written to a key more than once, or equals its initial value. A read then does not identify its
   * write, and the other fields are a guess: see `assignment-search.ts`.
   */
  readonly hasRepeatedWrites: boolean;
}
