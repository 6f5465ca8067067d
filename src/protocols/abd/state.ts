import type { PersistentMap } from "../../base/index.ts";
import type { ClientRequest, ClientResponse, NodeId } from "../../runtime/index.ts";
import type { BugEvidence } from "../bug.ts";
import type { AbdOptions } from "./options.ts";
import type { Version } from "./version.ts";

/**
 * The state of a node, as plain data. A node stores a copy of every key and coordinates the operations that clients
 * send to it.
 */
export interface AbdState {
  readonly options: AbdOptions;
  readonly observed: BugEvidence;
  readonly copies: PersistentMap<string, Version>;
  /** Operations that this node is coordinating, by call number. */
  readonly calls: Map<number, Call>;
  /**
   * The latest call number. It counts up from 0, or from a random number after a crash, so a late reply cannot match a
   * later call.
   */
  lastCall: number;
  /** The latest operation of each session on this node, with its response if it has completed. */
  readonly sessions: PersistentMap<number, Session>;
  /** Acknowledgments that are waiting for an fsync, oldest first. */
  readonly syncing: PendingAck[];
  syncs: number;
}

/** One read or write that this node coordinates. */
export interface Call {
  readonly request: ClientRequest;
  readonly client: NodeId;
  /** Start time on this node's clock, in microseconds. */
  readonly startUs: number;
  phase: "query" | "update";
  /**
   * Nodes that have replied in this phase. In the update phase, the coordinator counts once its own copy is durable.
   */
  responded: NodeId[];
  /** The newest version found in the query phase, then the version being written. */
  version: Version;
}

export interface Session {
  readonly id: number;
  /** The response. Absent while the operation is in flight, and permanently if a crash interrupted it. */
  readonly response?: ClientResponse;
}

/** An acknowledgment that is due when the fsync numbered `sync` completes. */
export interface PendingAck {
  readonly sync: number;
  readonly call: number;
  /** The coordinator to acknowledge, which may be this node. */
  readonly to: NodeId;
}
