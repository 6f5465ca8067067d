import type { ClientRequest, MicroOperation, NodeId, SyncedSteps, Value } from "../../runtime/index.ts";
import type { LockTable } from "../locks/lock-table.ts";
import type { EndedRequests, Ending } from "../multi-version/ended-requests.ts";
import type { Versions } from "../multi-version/versions.ts";
import type { BugEvidence } from "../bug.ts";
import type { TransactionalOptions } from "./options.ts";

/**
 * One node: the first replica holds all data, the others pass requests on to it. Plain data. The steps that follow from
 * syncs are the endings of transactions, by number.
 */
export interface TransactionalState extends SyncedSteps<number> {
  readonly options: TransactionalOptions;
  readonly observed: BugEvidence;
  readonly isPrimary: boolean;
  readonly versions: Versions;
  /** The timestamp of the newest commit: commits are numbered from 1 in their order. */
  clock: number;
  /** Transactions begun since the node started; also the number of the newest one. The smaller number is the older. */
  begun: number;
  /** Those that have not ended, by number, oldest first. */
  readonly active: Map<number, Transaction>;
  /** By session, how its newest request that has ended ended. */
  readonly ended: EndedRequests;
  readonly locks: LockTable;
  aborts: number;
  /** A transaction has begun while another was active. */
  hasOverlap: boolean;
  /** The newest commit, for those who watch. */
  newest: Commit | undefined;
}

export interface Transaction {
  readonly number: number;
  readonly client: NodeId;
  readonly request: ClientRequest;
  readonly steps: readonly MicroOperation[];
  /** The steps done so far, reads filled in. */
  readonly results: MicroOperation[];
  /** Its writes, by key: visible to others when it commits. */
  readonly writes: Map<string, Value>;
  /** It reads the versions up to this timestamp (snapshot isolation). */
  readonly snapshot: number;
  status: "running" | "waiting" | "committing" | "aborting";
}

/** An ending on disk: what a commit wrote, and when it had begun. */
export interface EndingRecord extends Ending {
  readonly writes: readonly (readonly [key: string, value: Value])[];
}

export interface Commit {
  readonly timestamp: number;
  readonly snapshot: number;
  readonly keys: readonly string[];
}
