import type { Operation, Value } from "../../history/index.ts";
import type { TransactionStyle } from "./steps.ts";

/** The writer of a key's initial version. */
export const INITIAL = -1;
/** The writer of a version whose transaction is unknown or did not commit. */
export const NO_WRITER = -2;

/**
 * A version of one key, as revealed by reads and writes. Transactions are identified by index; see {@link Inference}.
 */
export interface Version {
  readonly key: number;
  /** The last appended element or the register value. Null for a list's initial version. */
  readonly value: Value;
  readonly writer: number;
  /** The position in the key's version order: -1 for the initial version, or undefined if unknown. */
  readonly position: number | undefined;
  /** The transactions that read this version, excluding its writer. */
  readers: number[];
  /**
   * Transactions that are known to have written the key after this version.
   *
   * - For a list, this is the transaction that appended the next element. If no read shows a next element, the order of
   *   the remaining appends is unknown, so all of their transactions are listed.
   * - For a register, only some of the later writers are known.
   */
  later: number[];
}

/** The fields of a version that are needed to build the dependency graph. */
export type VersionLinks = Pick<Version, "writer" | "readers" | "later">;

/** A non-cyclic anomaly, with the weakest level that it violates and its evidence. */
export interface Finding {
  /** The anomaly's name in the literature, such as `G1a` or `internal`. */
  readonly anomaly: string;
  readonly occurrence: Occurrence;
  readonly violatedLevel: "read-uncommitted" | "read-committed" | "read-atomic" | "snapshot-isolation";
  /** An explanation in complete sentences. Transactions are named T1, T2 and so on, in the order of `operations`. */
  readonly why: string;
  readonly operations: readonly Operation[];
  readonly relations: readonly { readonly from: number; readonly to: number; readonly kind: string }[];
}

/** The facts that follow directly from a history's reads and writes, before any search for an order. */
export interface Inference {
  readonly style: TransactionStyle;
  /**
   * The committed transactions in invocation order: `ok` ones, and indeterminate ones whose writes were read. All other
   * fields refer to transactions by their index in this array.
   */
  readonly transactions: readonly Operation[];
  readonly keys: readonly string[];
  readonly versions: readonly Version[];
  /**
   * The same versions as in `versions`, in the same order, with only the fields needed to build the dependency graph.
   * Iterating over `links` uses less memory for a list-append history, because the entries are generated on the fly
   * instead of being stored.
   */
  readonly links: Iterable<VersionLinks>;
  /**
   * The versions that each transaction read, excluding its own writes. Reading more than one version of a key is an
   * anomaly, which is recorded in `findings`.
   */
  readonly reads: readonly (readonly Version[])[];
  /** Each transaction's final version of every key that it wrote. */
  readonly writes: readonly (readonly Version[])[];
  readonly findings: readonly Finding[];
  /**
   * For each key of a list-append history, the transaction that read the longest list from that key. That list reveals
   * the order of the appends. The entries are undefined for register histories.
   */
  readonly shownBy: readonly (number | undefined)[];
  /**
   * Whether a key received the same value twice, counting its initial value. If so, a read's result does not identify
   * the write that it observed, and the dependencies in this object rest on an arbitrary choice of writer. See
   * `assignment-search.ts` for how such histories are checked.
   */
  readonly hasRepeatedWrites: boolean;
}

/**
 * Counts the occurrences of one kind of anomaly, and tracks the earliest and latest transactions (by invocation) that
 * show it.
 */
export class Occurrence {
  /** The anomaly's name. */
  readonly name: string;
  /** The number of reads, or of disjoint cycles, that show the anomaly. */
  count = 1;
  /** The first and last transactions that show the anomaly, in invocation order. */
  first: Operation;
  last: Operation;

  constructor(name: string, operation: Operation) {
    this.name = name;
    this.first = operation;
    this.last = operation;
  }

  add(operation: Operation): void {
    this.count++;
    if (operation.index < this.first.index) this.first = operation;
    if (operation.index > this.last.index) this.last = operation;
  }
}
