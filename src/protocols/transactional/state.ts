import type { ClientRequest, MicroOperation, NodeId, SyncedSteps, Value } from "../../runtime/index.ts";
import type { LockTable } from "../locks/lock-table.ts";
import type { FinishedRequests, RequestOutcome } from "../multi-version/finished-requests.ts";
import type { Versions } from "../multi-version/versions.ts";
import type { BugEvidence } from "../bug.ts";
import type { TransactionalOptions } from "./options.ts";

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
  /** The steps executed so far, with read values filled in. */
  readonly results: MicroOperation[];
  /** Buffered writes, by key. They become visible to other transactions on commit. */
  readonly writes: Map<string, Value>;
  /** The timestamp that the transaction reads at under snapshot isolation. */
  readonly snapshot: number;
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
