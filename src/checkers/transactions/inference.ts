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
   * The transactions that are known to have overwritten this version.
   *
   * - For a list, this is the transaction that appended the next element. If no read shows the next element, it is
   *   every transaction whose append to the list was never read, since any of them may have been next.
   * - For a register, it includes only some of the later writers.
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
   * The writer, readers and later writers of each element of `versions`, in the same order. For list-append histories,
   * this iterable recomputes its elements every time it is traversed, so that a long history need not store its
   * versions.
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
   * Whether some write stores a value that another write also stores in that key, or that equals the key's initial
   * value. If so, a read's result does not identify the write that it observed. The dependencies in this object then
   * rest on one arbitrary choice of writer; see `assignment-search.ts`.
   */
  readonly hasRepeatedWrites: boolean;
}

/** The number of times that an anomaly was found, and the range of transactions in which it occurs. */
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
