import * as z from "zod";
import {
  distribution,
  type ClientRequest,
  type Distribution,
  type MicroOperation,
  type NodeId,
  type SyncedSteps,
  type Value,
} from "../../runtime/index.ts";
import type { LockTable } from "../lock-table.ts";
import type { FinishedRequests, RequestOutcome } from "../multi-version/requests.ts";
import type { Versions } from "../multi-version/versions.ts";
import type { ScanState } from "./scans.ts";
import type { BugEvidence } from "../bug.ts";

/** Isolation levels, weakest first. */
const ISOLATION = [
  "read-uncommitted",
  "read-committed",
  "repeatable-read",
  "snapshot-isolation",
  "serializable",
] as const;

/** Injectable bugs. Each is implemented as a short check next to the rule that it breaks. */
const BUGS = [
  "none",
  "no-write-conflict-check",
  "moving-snapshot",
  "dirty-read",
  "no-read-locks",
  "ack-before-sync",
] as const;

export interface TransactionalOptions {
  readonly isolation: (typeof ISOLATION)[number];
  readonly concurrencyControl: "pessimistic" | "optimistic";
  /** The time that each micro-operation takes. */
  readonly operationTime: Distribution;
  readonly bug: (typeof BUGS)[number];
}

export const transactionalOptions = z
  .strictObject({
    isolation: z
      .enum(ISOLATION)
      .default("serializable")
      .describe(
        "Isolation level, which determines how concurrent transactions can affect each other. `repeatable-read` is the locking level of the SQL standard; PostgreSQL's level of that name is `snapshot-isolation`.",
      ),
    concurrencyControl: z
      .enum(["pessimistic", "optimistic"])
      .default("pessimistic")
      .describe(
        "How `serializable` is enforced: with two-phase locking, or by validating a transaction's reads when it commits.",
      ),
    operationTime: distribution
      .prefault("exponential(2ms)")
      .describe("Duration of each micro-operation in a transaction, and of each page of a scan."),
    bug: z.enum(BUGS).default("none").describe("Deliberate bug to inject, for the checkers to find."),
  })
  .transform((options): TransactionalOptions => options);

/**
 * The state of a node, as plain data. The first replica holds all data, and the others forward requests to it. The
 * inherited `SyncedSteps` queues hold the numbers of the transactions whose commit or abort is waiting for an fsync.
 */
export interface TransactionalState extends SyncedSteps<number> {
  readonly options: TransactionalOptions;
  readonly observed: BugEvidence;
  readonly isPrimary: boolean;
  readonly versions: Versions;
  /** The timestamp of the latest commit. Commits are numbered consecutively from 1. */
  clock: number;
  /**
   * The number of transactions begun since the node started, which is also the number of the latest one. Smaller
   * numbers are older.
   */
  started: number;
  /** Unfinished transactions, by number, oldest first. */
  readonly active: Map<number, Transaction>;
  /** The outcome of each session's latest finished request. */
  readonly ended: FinishedRequests;
  readonly locks: LockTable;
  aborts: number;
  /** The totals of the scans of committed transactions. `scans` also includes the others. */
  readonly scanTotals: Record<"scans" | "phantoms" | "duplicates", number>;
  /** Whether a transaction has begun while another was active. */
  hasOverlap: boolean;
  /** The latest commit. Used by the invariants. */
  newest: Commit | undefined;
}

export interface Transaction {
  readonly number: number;
  readonly client: NodeId;
  readonly request: ClientRequest;
  readonly steps: readonly MicroOperation[];
  /** The steps of this transaction that have been executed so far. Each read step includes the value that it read. */
  readonly results: MicroOperation[];
  /** Buffered writes, by key. They become visible to other transactions on commit. */
  readonly writes: Map<string, Value>;
  /** The timestamp that the transaction reads at under snapshot isolation. */
  readonly snapshot: number;
  /** With optimistic concurrency control, the timestamp of the version of each key that the transaction has read. */
  reads?: Map<string, number>;
  scanned?: ScanState;
  status: "running" | "waiting" | "committing" | "aborting";
}

/** A log record: a transaction's outcome and, for a commit, its writes. */
export interface OutcomeRecord extends RequestOutcome {
  readonly writes: readonly (readonly [key: string, value: Value])[];
}

export interface Commit {
  readonly timestamp: number;
  readonly snapshot: number;
  readonly keys: readonly string[];
}
